import { describe, expect, it } from 'vitest';
import { formatSanityReport, runSanityCheck } from '../../../src/health/sanity-check.ts';
import { createFailure, createFakeEnsemble, type FakeEnsemble } from './fake-ensemble.ts';

const THREE_HOSTS = ['zk-0', 'zk-1', 'zk-2'];
const timeout = createFailure('timeout', 'did not answer within 3000 ms');

function runCheck(ensemble: FakeEnsemble, path = '/hello') {
  let clock = 0;
  return runSanityCheck({
    members: ensemble.members,
    path,
    value: 'sanity-7',
    connect: ensemble.connect,
    now: () => (clock += 12.6),
  });
}

describe('the write-and-read sanity check on a healthy ensemble', () => {
  it('the check writes a test znode through one member, and reads it from every other member after a sync', async () => {
    const ensemble = createFakeEnsemble(THREE_HOSTS);
    const { ok, node, members, leftovers } = await runCheck(ensemble);
    expect({ ok, node, leftovers }).toEqual({ ok: true, node: '/hello', leftovers: [] });
    expect(members.map(({ name, kind }) => `${name} ${kind}`)).toEqual([
      'zk-0 written',
      'zk-1 read',
      'zk-2 read',
    ]);
    expect(ensemble.requests.filter((request) => request.startsWith('zk-1'))).toEqual([
      'zk-1 sync /hello',
      'zk-1 get /hello',
    ]);
  });

  it('the check reads the value back in a second session if there is only one member', async () => {
    const ensemble = createFakeEnsemble(['zk-0']);
    const { ok, members } = await runCheck(ensemble);
    expect(ok).toBe(true);
    expect(members.map(({ name, kind }) => `${name} ${kind}`)).toEqual(['zk-0 written', 'zk-0 read']);
    expect(ensemble.openSessions()).toBe(0);
  });
});

describe('the write-and-read sanity check when znodes already exist', () => {
  it.each([
    { path: '/hello', before: [], node: '/hello' },
    { path: '/hello', before: ['/hello'], node: '/hello-sanity-7' },
    { path: '/a/b/c', before: [], node: '/a/b/c' },
    { path: '/a/b/c', before: ['/a'], node: '/a/b/c' },
    { path: '/a/b', before: ['/a', '/a/b', '/a/b/child'], node: '/a/b-sanity-7' },
    { path: '/', before: [], node: '/sanity-7' },
  ])(
    'the check writes to an unused path and leaves existing znodes unchanged (--path: $path; test znode: $node; existing znodes: $before)',
    async ({ path, before, node }) => {
      const ensemble = createFakeEnsemble(THREE_HOSTS);
      for (const existing of before) ensemble.tree.set(existing, 'precious');
      const report = await runCheck(ensemble, path);
      expect(report).toMatchObject({ ok: true, node, leftovers: [] });
      expect([...ensemble.tree]).toEqual(before.map((existing) => [existing, 'precious']));
    },
  );

  it('during cleanup, the check does not delete a parent znode that it created if another client has added a child to it', async () => {
    const ensemble = createFakeEnsemble(THREE_HOSTS);
    const connect = ensemble.connect;
    const concurrentlyModified = {
      ...ensemble,
      connect: async (to: Parameters<typeof connect>[0]) => {
        const session = await connect(to);
        if (session.kind === 'failed') return session;
        return {
          ...session,
          sync: async () => ({ kind: 'done', value: void ensemble.tree.set('/a/x', '') }) as const,
        };
      },
    };
    const { ok, leftovers } = await runCheck(concurrentlyModified, '/a/b');
    expect(ok).toBe(true);
    expect(leftovers).toEqual([
      '/a was created by this check but not deleted, because other clients have created znodes under it',
    ]);
    expect([...ensemble.tree.keys()]).toEqual(['/a', '/a/x']);
  });
});

describe('the write-and-read sanity check when a member fails', () => {
  it.each([
    { fault: 'connect', sentence: 'did not answer within 3000 ms' },
    { fault: 'sync', sentence: 'did not answer within 3000 ms (sync)' },
    { fault: 'get', sentence: 'did not answer within 3000 ms (reading /hello)' },
  ] as const)(
    'when a request to one member fails, the check reports the reason and still reads from the other members (request: $fault)',
    async ({ fault, sentence }) => {
      const ensemble = createFakeEnsemble(THREE_HOSTS, [{ host: 'zk-1', operation: fault, answer: timeout }]);
      const report = await runCheck(ensemble);
      expect(report.ok).toBe(false);
      expect(report.members.map(({ name, kind }) => `${name} ${kind}`)).toEqual([
        'zk-0 written',
        ...(fault === 'connect' ? ['zk-2 read', 'zk-1 failed'] : ['zk-1 failed', 'zk-2 read']),
      ]);
      expect(report.members.find(({ name }) => name === 'zk-1')).toMatchObject({ sentence });
      expect([...ensemble.tree.keys()]).toEqual([]);
      expect(ensemble.openSessions()).toBe(0);
    },
  );

  it.each([
    {
      answer: createFailure('no-node', 'has no such node'),
      message: 'does not have /hello, even after a sync',
    },
    {
      answer: { kind: 'done', value: 'older' } as const,
      message: 'returned "older" instead of "sanity-7"',
    },
  ])(
    'the check fails if a member does not return the value that was written (case: the member $message)',
    async ({ answer, message }) => {
      const report = await runCheck(
        createFakeEnsemble(THREE_HOSTS, [{ host: 'zk-2', operation: 'get', answer }]),
      );
      expect(report.ok).toBe(false);
      expect(report.members.at(-1)).toMatchObject({
        name: 'zk-2',
        kind: 'failed',
        sentence: expect.stringContaining(message),
      });
    },
  );

  it('the check writes through the next member if the first is unreachable', async () => {
    const report = await runCheck(
      createFakeEnsemble(THREE_HOSTS, [{ host: 'zk-0', operation: 'connect', answer: timeout }]),
    );
    expect(report.members.map(({ name, kind }) => `${name} ${kind}`)).toEqual([
      'zk-1 written',
      'zk-2 read',
      'zk-0 failed',
    ]);
  });

  it('if the write fails, the check skips the reads and deletes the parent znodes that it created', async () => {
    const answer = createFailure('not-allowed', 'refuses it');
    const ensemble = createFakeEnsemble(THREE_HOSTS, [
      { host: 'zk-0', operation: 'create', path: '/a/b', answer },
    ]);
    const report = await runCheck(ensemble, '/a/b');
    expect(report.node).toBeUndefined();
    expect(report.members.map(({ name, kind }) => `${name} ${kind}`)).toEqual([
      'zk-0 failed',
      'zk-1 not-asked',
      'zk-2 not-asked',
    ]);
    expect(report.members[0]).toMatchObject({ sentence: 'refuses it (creating /a/b)' });
    expect([...ensemble.tree.keys()]).toEqual([]);
  });

  it.each([[THREE_HOSTS], [['zk-0']]])(
    'if all members are unreachable, the check reports each of them as failed exactly once (members: %j)',
    async (hosts) => {
      const faults = hosts.map((host) => ({ host, operation: 'connect', answer: timeout }) as const);
      const report = await runCheck(createFakeEnsemble(hosts, faults));
      expect(report.members.map(({ kind }) => kind)).toEqual(hosts.map(() => 'failed'));
    },
  );
});

it('the sanity check does not need permission to create a parent znode that already exists', async () => {
  const answer = createFailure('not-allowed', 'refuses it');
  const ensemble = createFakeEnsemble(THREE_HOSTS, [
    { host: 'zk-0', operation: 'create', path: '/a', answer },
  ]);
  ensemble.tree.set('/a', '');
  expect(await runCheck(ensemble, '/a/b')).toMatchObject({ ok: true, node: '/a/b' });
});

describe('the text report of the write-and-read sanity check', () => {
  const formatReport = async (ensemble: FakeEnsemble) =>
    formatSanityReport(await runCheck(ensemble), '/hello');

  it('the report has one line per member and a summary', async () => {
    expect(await formatReport(createFakeEnsemble(THREE_HOSTS))).toEqual([
      'zk-0  wrote /hello in 13 ms (connected in 38 ms)',
      'zk-1  read it after a sync in 25 ms (connected in 38 ms)',
      'zk-2  read it after a sync in 25 ms (connected in 38 ms)',
      'ok: one write, 2 reads, the same value everywhere',
    ]);
  });

  it('the report names failed members, test znodes that could not be deleted, and the fallback path used when /hello already exists', async () => {
    const ensemble = createFakeEnsemble(THREE_HOSTS, [
      { host: 'zk-1', operation: 'get', answer: timeout },
      { host: 'zk-0', operation: 'remove', answer: timeout },
    ]);
    ensemble.tree.set('/hello', 'precious');
    expect(await formatReport(ensemble)).toEqual([
      '/hello already exists and was left unchanged; the check used /hello-sanity-7 instead',
      'zk-0  wrote /hello-sanity-7 in 13 ms (connected in 38 ms)',
      'zk-1  FAILED: did not answer within 3000 ms (reading /hello-sanity-7)',
      'zk-2  read it after a sync in 13 ms (connected in 38 ms)',
      '/hello-sanity-7 could not be deleted: the member did not answer within 3000 ms',
      'failed: zk-1',
    ]);
  });

  it('the report says that nothing was written if the write fails', async () => {
    const answer = createFailure('not-allowed', 'refuses it');
    expect(
      await formatReport(createFakeEnsemble(THREE_HOSTS, [{ host: 'zk-0', operation: 'create', answer }])),
    ).toEqual([
      'zk-0  FAILED: refuses it (creating /hello)',
      'zk-1  was skipped because nothing was written',
      'zk-2  was skipped because nothing was written',
      'failed: zk-0; nothing was written',
    ]);
  });
});
