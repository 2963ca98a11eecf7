import { isIPv4 } from 'node:net';
import { errorCode } from '../errors.ts';

// The functions in this module query the cluster's DNS server directly, bypassing the hosts file and the
// search list. Their promises never reject.

const DNS_TIMEOUT_MS = 1_000;
const RCODE_NOERROR = 0;
const RCODE_NXDOMAIN = 3;
/** The range of DNS record types that is reserved for private use (RFC 6895, section 3.1). */
const PRIVATE_RECORD_TYPES = { first: 65_280, count: 255 } as const;

let recordTypeCounter = Math.floor(Math.random() * PRIVATE_RECORD_TYPES.count);

export type DnsNameStatus = 'exists' | 'missing' | 'unknown';

/**
 * Checks whether a DNS name exists right now, without reading or affecting the DNS server's cached addresses.
 *
 * An ordinary lookup of a pod that is not published yet would be cached as NXDOMAIN for all clients,
 * typically for 30 s. CoreDNS caches by name and record type, so each call asks for a different, unused
 * record type. The answer has no records, but its response code shows whether the name exists (RFC 2308,
 * section 2).
 */
export function probeName(name: string, server = readSystemNameServer()): Promise<DnsNameStatus> {
  // Load node:dgram on demand to save memory, because only the pods of a StatefulSet need it.
  const { createSocket } = process.getBuiltinModule('node:dgram');
  const { hostname, port } = new URL(`dns://${server}`);
  const queryId = Math.floor(Math.random() * 0x10000);
  const recordType = PRIVATE_RECORD_TYPES.first + (recordTypeCounter++ % PRIVATE_RECORD_TYPES.count);
  const socket = createSocket(isIPv4(hostname) ? 'udp4' : 'udp6');
  const { promise, resolve } = Promise.withResolvers<DnsNameStatus>();
  const timer = setTimeout(resolve, DNS_TIMEOUT_MS, 'unknown');
  socket
    .on('error', () => resolve('unknown'))
    .on('connect', () => socket.send(encodeQuery(queryId, name, recordType)))
    .on('message', (reply) => {
      if (reply.length < 4 || reply.readUInt16BE(0) !== queryId) return;
      const responseCode = reply.readUInt16BE(2) & 0xf;
      if (responseCode === RCODE_NOERROR) resolve('exists');
      else resolve(responseCode === RCODE_NXDOMAIN ? 'missing' : 'unknown');
    })
    .connect(Number(port || 53), hostname.replace(/^\[|\]$/g, ''));
  return promise.finally(() => {
    clearTimeout(timer);
    socket.close();
  });
}

/**
 * Resolves a name, possibly from the DNS server's cache. Returns undefined if the server does not respond.
 */
export async function resolveName(
  name: string,
  family: 4 | 6,
  server?: string,
): Promise<readonly string[] | undefined> {
  const { Resolver } = process.getBuiltinModule('node:dns/promises');
  // Create a new resolver for each query. It gets a new source port, so successive queries are spread over
  // the DNS server's replicas.
  const resolver = new Resolver({ timeout: DNS_TIMEOUT_MS, tries: 1 });
  if (server !== undefined) resolver.setServers([server]);
  try {
    return await (family === 4 ? resolver.resolve4(name) : resolver.resolve6(name));
  } catch (error) {
    return errorCode(error) === 'ENOTFOUND' || errorCode(error) === 'ENODATA' ? [] : undefined;
  }
}

/** Returns the first name server of /etc/resolv.conf, with an IPv6 address in brackets. */
function readSystemNameServer(): string {
  const [server = '127.0.0.1'] = process.getBuiltinModule('node:dns').getServers();
  return /^[\da-f:]+$/i.test(server) ? `[${server}]` : server;
}

/** Encodes a DNS query that has one question and the "recursion desired" flag (RFC 1035, section 4.1). */
function encodeQuery(id: number, name: string, type: number): Buffer {
  const header = [id >> 8, id & 0xff, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0];
  const labels = name.split('.').flatMap((label) => [label.length, ...Buffer.from(label)]);
  const classInternet = [0, 1];
  return Buffer.from([...header, ...labels, 0, type >> 8, type & 0xff, ...classInternet]);
}
