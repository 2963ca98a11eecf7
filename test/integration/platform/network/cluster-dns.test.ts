import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { decode, encode, type Question } from 'dns-packet';
import { expect, it, onTestFinished } from 'vitest';
import { probeName, resolveName } from '../../../../src/platform/network/cluster-dns.ts';

const RESPONSE_CODES: Readonly<Record<string, number>> = { 'zk-0.test': 0, 'zk-1.test': 3, 'broken.test': 2 };

/**
 * Starts a DNS server on loopback that answers queries for the names in RESPONSE_CODES and ignores all other queries.
 */
async function startServer() {
  const socket = createSocket('udp4');
  const questions: Question[] = [];
  socket.on('message', (message, client) => {
    const { id = 0, questions: [question] = [] } = decode(message);
    const flags = RESPONSE_CODES[question?.name ?? ''];
    if (question === undefined || flags === undefined) return;
    questions.push(question);
    const hasAnswer = flags === 0 && question.type === 'A';
    const answers = hasAnswer ? [{ type: 'A' as const, name: question.name, data: '10.0.0.9' }] : [];
    socket.send(
      encode({ id, type: 'response', flags, questions: [question], answers }),
      client.port,
      client.address,
    );
  });
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void socket.close());
  return { server: `127.0.0.1:${socket.address().port}`, questions };
}

it.each([
  ['zk-0.test', 'exists', ['10.0.0.9']],
  ['zk-1.test', 'missing', []],
  ['broken.test', 'unknown', undefined],
  ['silent.test', 'unknown', undefined],
])(
  'a DNS lookup distinguishes between a name that exists, a name that does not, and a failed query (name: %s, result: %s, addresses: %j)',
  async (name, existence, addresses) => {
    const { server } = await startServer();
    expect(await Promise.all([probeName(name, server), resolveName(name, 4, server)])).toEqual([
      existence,
      addresses,
    ]);
  },
);

it('successive checks of whether a DNS name exists each query a different record type, in order to bypass DNS caches', async () => {
  const { server, questions } = await startServer();
  for (let count = 0; count < 255; count += 1) await probeName('zk-1.test', server);
  const expected = Array.from({ length: 255 }, (_, index) => `UNKNOWN_${65_280 + index}`);
  expect(questions.map(({ type }) => type).toSorted()).toEqual(expected);
});
