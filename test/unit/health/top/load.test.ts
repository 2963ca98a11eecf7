import { expect, it } from 'vitest';
import {
  buildLoadReport,
  describeMissingMember,
  type MemberLoad,
} from '../../../../src/health/top/load-report.ts';
import { formatLoad } from '../../../../src/health/top/load-text.ts';
import { compareSamples, parseSample, type ServerSample } from '../../../../src/health/top/sample.ts';
import { WriteCounter } from '../../../../src/health/top/write-counter.ts';
import { encodeOperation, op } from '../../../support/transactions.ts';

const measure = (member: string, before: string, after: string) =>
  compareSamples(member, parseSample(before) as ServerSample, parseSample(after) as ServerSample);

const buildReport = (members: MemberLoad[], pods?: Map<string, string>) =>
  buildLoadReport(
    {
      time: '2026-01-31T03:00:00.000Z',
      intervalMs: 2_000,
      members,
      writes: new WriteCounter().summarize(2_000),
    },
    pods,
  );

it('the connections of one address are added up over all members, and get the name of their pod', () => {
  const address = 'fd00:0:0:0:0:0:0:7%eth0';
  const members = [
    measure(
      'zk-0',
      `server 0 50\nconnection a1 ${address} 1 50 0 0 GETD`,
      `server 2000 250\nconnection a1 ${address} 1 250 3 10 GETD`,
    ),
    measure('zk-1', 'server 0 0', `server 2000 20\nconnection b1 ${address} 2 20 1 5 PING`),
    describeMissingMember('zk-2', 'ZooKeeper is not running'),
  ];
  const report = buildReport(members, new Map([['fd00::7', 'web-1']]));
  expect(report.clients).toEqual([
    {
      address: 'fd00::7',
      pod: 'web-1',
      requestsPerSecond: 110,
      connections: 2,
      newConnections: 1,
      newSessionsPerSecond: 0,
      outstanding: 4,
      watches: 15,
    },
  ]);
  expect(formatLoad(report, 5)[0]).toBe(
    'PARTIAL RESULT: the clients of zk-2 are missing: ZooKeeper is not running.',
  );
});

it('an idle client with many watches is shown beside the busy ones, and so is the load of closed connections', () => {
  const connections = Array.from(
    { length: 20 },
    (_, id) => `connection ${id} 10.0.0.${id} 1 ${100 * id} 0 ${id === 0 ? 140_000 : 0} GETD`,
  );
  const before = connections.map((line) => line.replace(/(?<=\.\d+) 1 \d+/, ' 1 0'));
  const member = measure(
    'zk-0',
    ['server 0 0', ...before].join('\n'),
    ['server 2000 29000', ...connections].join('\n'),
  );
  const text = formatLoad(buildReport([member]), 5).join('\n');
  expect(text).toContain('Clients (6 of 20)');
  expect(text).toMatch(/140,000 +10\.0\.0\.0\n5,250 .*\(other clients\)\n5,000 .*closed connections\)/);
});

it('a client whose connections have all closed again is named, with its new sessions', () => {
  const member = measure(
    'zk-0',
    'server 0 0\nopened 10.0.0.7 40\nopened 10.0.0.8 1',
    'server 2000 600\nopened 10.0.0.7 240\nopened 10.0.0.8 1',
  );
  const report = buildReport([member]);
  expect(report.clients).toMatchObject([{ address: '10.0.0.7', connections: 0, newSessionsPerSecond: 100 }]);
  expect(formatLoad(report, 5).join('\n')).toMatch(/ 100 +0 +0 +10\.0\.0\.7\n +300 .*closed connections/);
});

it('writes that are spread over many znodes count for their common ancestor', () => {
  const counter = new WriteCounter();
  const operations = [
    ...Array.from({ length: 3_000 }, (_, index) => op.create(`/shop/queue/item-${index}/state`)),
    ...Array.from({ length: 1_000 }, () => op.setData('/shop/counter', 'x')),
    op.setData('/large', 'x'.repeat(9_000)),
  ];
  for (const operation of operations) counter.add(encodeOperation(operation, 1).subarray(12, -1));
  expect(counter.summarize(1_000).paths).toEqual([
    { path: '/shop/queue/*', writesPerSecond: 3_000, bytesPerSecond: 0 },
    { path: '/shop/counter', writesPerSecond: 1_000, bytesPerSecond: 1_000 },
    { path: '/large', writesPerSecond: 1, bytesPerSecond: 9_000 },
  ]);
});

it.each([
  ['subject=CN%3Dmy+app&issuer=CN%3Dzk-clients-ca', { subject: 'CN=my app', issuer: 'CN=zk-clients-ca' }],
  ['-', null],
  ['', undefined],
])("a session has the names in its client's certificate: %j", (names, certificate) => {
  const sample = `server 0 0\nconnection a1 10.0.0.1 1 1 0 0 PING 0 ${names}`;
  expect(measure('zk-0', sample, sample).sessions.map((session) => session.certificate)).toEqual([
    certificate,
  ]);
});
