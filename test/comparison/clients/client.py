"""Runs the requests of ../client.ts with kazoo."""

import sys
import zlib
from collections.abc import Callable
from typing import Any

from kazoo.client import KazooClient
from kazoo.interfaces import IAsyncResult
from kazoo.protocol.states import WatchedEvent
from kazoo.security import CREATOR_ALL_ACL, OPEN_ACL_UNSAFE, make_acl

EVENT_TYPES = {"CREATED": 1, "DELETED": 2, "CHANGED": 3, "CHILD": 4}
STATES = {"CONNECTED": "connected", "SUSPENDED": "disconnected", "LOST": "expired"}
PATTERN = bytes(range(251))


def say(*words: object) -> None:
    # Unlike print, this is one write, so the lines of two threads do not mix.
    sys.stdout.write(" ".join(map(str, words)) + "\n")
    sys.stdout.flush()


def report(event: WatchedEvent) -> None:
    say("event", EVENT_TYPES.get(event.type, -1), event.path)


def describe(reply: tuple[bytes, object]) -> str:
    return f"{len(reply[0])} {zlib.adler32(reply[0])}"


def ignore(_: object) -> str:
    return ""


def raise_first_error(results: list[object]) -> str:
    for result in results:
        if isinstance(result, Exception):
            raise result
    return ""


def send(
    operation: str, path: str, size: int, seed: int, mode: int, _ttl_ms: int, count: int
) -> tuple[IAsyncResult, Callable[[Any], object]]:
    """Returns the pending reply, and a function that describes it."""
    data = (PATTERN * (size // 251 + 2))[seed : seed + size]
    match operation:
        case "create":
            readers = [make_acl("digest", f"user-{index}:hash", read=True) for index in range(count)]
            return client.create_async(path, data, OPEN_ACL_UNSAFE + readers, ephemeral=mode == 1), ignore
        case "set":
            return client.set_async(path, data), lambda stat: stat.version
        case "get":
            return client.get_async(path), describe
        case "watch":
            return client.get_async(path, report), describe
        case "children":
            return client.get_children_async(path), len
        case "acl":
            return client.get_acls_async(path), lambda reply: len(reply[0])
        case "delete":
            return client.delete_async(path), ignore
        case "sync":
            return client.sync_async(path), ignore
        case "auth":
            return client.add_auth_async("digest", path), ignore
        case "multi":
            transaction = client.transaction()
            for index in range(count):
                transaction.create(f"{path}/{index}", acl=CREATOR_ALL_ACL)
            return transaction.commit_async(), raise_first_error
    raise ValueError(operation)


def run(request_id: str, operation: str, path: str, *numbers: str) -> None:
    pending, describe_reply = send(operation, path, *map(int, numbers))

    def answer(reply: IAsyncResult) -> None:
        try:
            say(request_id, 0, describe_reply(reply.get()))
        except Exception as error:
            say(request_id, getattr(error, "code", f"-1 {error!r}"))

    pending.rawlink(answer)


address, timeout_ms, *tls = sys.argv[1:]
tls_options: dict[str, object] = {}
for directory in tls:
    keys = f"{directory}/keys.pem"
    tls_options = {"use_ssl": True, "ca": f"{directory}/trusted.pem", "certfile": keys, "keyfile": keys}
client = KazooClient(
    address, int(timeout_ms) / 1000, connection_retry={"max_tries": -1, "max_delay": 1}, **tls_options
)
client.add_listener(lambda state: say("state", STATES[state]))
client.start(timeout=120)
for line in sys.stdin:
    run(*line.split())
client.stop()
