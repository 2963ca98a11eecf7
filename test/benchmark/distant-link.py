"""Makes the address FAR a distant alias of the local address NEAR, until the input ends.

Not every kernel has netem, and a TCP proxy would acknowledge at once, which hides the effect of the socket buffers.
So a TUN device returns each packet late, with its addresses swapped. That keeps its checksums valid.
"""

import fcntl
import os
import select
import struct
import subprocess
import sys
import time
from collections import deque

TUNSETIFF = 0x400454CA
IFF_TUN_NO_PI = 0x1001

near, far, round_trip_ms = sys.argv[1:]
device = os.open("/dev/net/tun", os.O_RDWR)
fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", b"distant", IFF_TUN_NO_PI))
for command in ("link set lo up", f"address add {near} peer {far} dev distant", "link set distant up mtu 9000 qlen 10000"):
    subprocess.run(["ip", *command.split()], check=True)
print("ready", flush=True)

packets: deque[tuple[float, bytes]] = deque()
while True:
    timeout = max(0, packets[0][0] - time.monotonic()) if packets else None
    readable = select.select([device, sys.stdin], [], [], timeout)[0]
    if sys.stdin in readable:
        break
    if readable and (packet := os.read(device, 9000))[0] >> 4 == 4:
        swapped = packet[:12] + packet[16:20] + packet[12:16] + packet[20:]
        packets.append((time.monotonic() + int(round_trip_ms) / 2000, swapped))
    while packets and packets[0][0] <= time.monotonic():
        os.write(device, packets.popleft()[1])
