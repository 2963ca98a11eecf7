/** Reads the kernel's tables of TCP sockets (Documentation/networking/proc_net_tcp.rst). */
import { closeSync, openSync, readdirSync, readlinkSync, readSync } from 'node:fs';
import { SocketAddress } from 'node:net';
import { endianness } from 'node:os';
import type { ListeningSocket } from '../../util/listening-socket.ts';
import { tryOrUndefined } from '../errors.ts';

const LISTEN = '0A';
const CHUNK_BYTES = 65_536;

/** Returns a function that lists the sockets on which a process listens. It lists none if it may not inspect the process. */
export function createSocketLister(): (pid: number) => ListeningSocket[] {
  let previous: { readonly key: string; readonly sockets: ListeningSocket[] } | undefined;
  return (pid) => {
    const rows = ['tcp', 'tcp6'].flatMap(
      (name) => tryOrUndefined(() => readListeningRows(`/proc/${pid}/net/${name}`)) ?? [],
    );
    // A server has a descriptor for each client, so they are searched only when a listener has changed.
    const key = [pid, ...rows.map(({ inode }) => inode)].join();
    if (previous?.key === key) return previous.sockets;
    const descriptors = tryOrUndefined(() => readdirSync(`/proc/${pid}/fd`));
    if (descriptors === undefined) return [];
    const targets = new Set(
      descriptors.map((fd) => tryOrUndefined(() => readlinkSync(`/proc/${pid}/fd/${fd}`))),
    );
    const sockets = rows.filter(({ inode }) => targets.has(`socket:[${inode}]`)).map(({ socket }) => socket);
    previous = { key, sockets };
    return sockets;
  };
}

/** The listening sockets come first, so the rest of the table is not read. */
function readListeningRows(path: string): { inode: string; socket: ListeningSocket }[] {
  const fd = openSync(path, 'r');
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  let text = '';
  const listRows = () =>
    text
      .split('\n')
      .slice(1, -1)
      .map((line) => line.trim().split(/ +/));
  try {
    for (let length = 1; length > 0 && listRows().every(([, , , state]) => state === LISTEN);) {
      length = readSync(fd, buffer);
      text += buffer.toString('latin1', 0, length);
    }
  } finally {
    closeSync(fd);
  }
  return listRows().flatMap(([, local = '', , state, , , , , , inode = '']) => {
    if (state !== LISTEN) return [];
    const [address = '', port = ''] = local.split(':');
    return { inode, socket: { address: decodeAddress(address), port: Number.parseInt(port, 16) } };
  });
}

/** Returns the address as Kubernetes writes it. The kernel prints each 32-bit word in the machine's byte order. */
export function decodeAddress(hex: string): string {
  const bytes = Buffer.from(hex, 'hex');
  if (endianness() === 'LE') bytes.swap32();
  if (bytes.length === 4) return bytes.join('.');
  const groups = bytes.toString('hex').match(/.{4}/g) ?? [];
  const { address } = new SocketAddress({ address: groups.join(':'), family: 'ipv6' });
  return address.replace(/^::ffff:(?=\d+\.)/, '');
}
