import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { type Answer, decode, encode, type Question } from 'dns-packet';

/**
 * A DNS server that replaces cluster DNS in the container tests. Like CoreDNS, it resolves pod names and
 * immediately returns NXDOMAIN for unknown names (https://coredns.io/plugins/kubernetes/). The container
 * engine's own DNS server forwards unknown names upstream, where the lookup may time out. ZooKeeper holds its
 * leader election lock during such a lookup.
 */
const NAMES_FILE = process.env['NAMES'] ?? '/dns/names.json';
/** The default TTL of pod records in CoreDNS. */
const TTL_SECONDS = 5;

/** Reads the addresses by pod name. The file is read for every query, because tests add pods at any time. */
const readRecords = () => JSON.parse(readFileSync(NAMES_FILE, 'utf8')) as Record<string, string>;

function resolveQuestion({ name, type }: Question): { nameExists: boolean; answers: Answer[] } {
  const queriedName = name.toLowerCase();
  const pods = Object.entries(readRecords());
  if (type === 'PTR') {
    const address = queriedName
      .replace(/\.in-addr\.arpa$/, '')
      .split('.')
      .reverse()
      .join('.');
    const matches = pods.filter(([, podAddress]) => podAddress === address);
    return {
      nameExists: matches.length > 0,
      answers: matches.map(([data]) => ({ name, type, ttl: TTL_SECONDS, data })),
    };
  }
  const matches = pods.filter(([pod]) => pod === queriedName);
  const answers: Answer[] = matches.map(([, data]) => ({ name, type: 'A', ttl: TTL_SECONDS, data }));
  return { nameExists: matches.length > 0, answers: type === 'A' ? answers : [] };
}

const AUTHORITATIVE = 1 << 10;
const NXDOMAIN = 3;

const socket = createSocket('udp4');
socket.on('message', (message, sender) => {
  const { id, questions = [] } = decode(message);
  const results = questions.map(resolveQuestion);
  const rcode = results.every(({ nameExists }) => nameExists) ? 0 : NXDOMAIN;
  const answers = results.flatMap((result) => result.answers);
  const flags = AUTHORITATIVE | rcode;
  socket.send(
    encode({ id: id ?? 0, type: 'response', flags, questions, answers }),
    sender.port,
    sender.address,
  );
});
socket.bind(53);
