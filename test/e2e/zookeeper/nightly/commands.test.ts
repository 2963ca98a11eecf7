import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openMemberSession, write } from '../../../support/local-ensemble/member-actions.ts';
import { createEntrypointLaunch, startMembers } from '../../../support/real-members.ts';
import { runEntrypoint } from '../../../support/run-program.ts';

let ensemble: Awaited<ReturnType<typeof startMembers<3>>>;
beforeAll(async () => {
  ensemble = await startMembers({ size: 3, launch: createEntrypointLaunch() });
});
afterAll(() => ensemble?.close());

interface CommandReport {
  readonly exitCode: number;
  readonly members: readonly { readonly mode: string; readonly port: number }[];
}

/** Runs a command from outside the ensemble, with only the connect string, and returns its JSON output. */
async function runJsonCommand(
  command: 'status' | 'sanity',
  ...args: readonly string[]
): Promise<CommandReport> {
  const commonFlags = ['--connect', ensemble.connectString, '--timeout', '10s', '--output', 'json'];
  const { exitCode, stdout } = await runEntrypoint([command, ...commonFlags, ...args]);
  return { exitCode, ...JSON.parse(stdout) };
}

/** These tests use a healthy ensemble. Ensembles without a quorum are covered in test/integration/process/status.test.ts. */
describe('the `status` and `sanity` commands on a three-member ensemble', () => {
  it('the `status` command reports the role of each member and how many member failures the ensemble can tolerate', async () => {
    await expect.poll(() => runJsonCommand('status')).toMatchObject({ exitCode: 0 });
    const { members, ...report } = await runJsonCommand('status');
    expect(members.map(({ mode }) => mode)).toEqual([...(await ensemble.roles()).values()]);
    expect(report).toMatchObject({ quorum: { exists: true, serving: 3, survives: 1 } });
  });

  it('the `sanity` command removes the test znodes that it created, and keeps the znodes that existed before', async () => {
    const [first] = ensemble.members;
    await write(first, '/kept', 'precious');
    // Create /busy in advance, because two concurrent `sanity` runs use it. If one run created /busy, that run could
    // not delete it while the other run still had a child znode there.
    await write(first, '/busy', '');
    const runs = ['/made/for/it', '/kept', '/busy/node', '/busy/node'].map((path) =>
      runJsonCommand('sanity', '--path', path),
    );
    for (const result of await Promise.all(runs))
      expect(result).toMatchObject({ exitCode: 0, ok: true, leftovers: [] });
    const session = await openMemberSession(first);
    for (const path of ['/made', '/busy/node'])
      expect(await session.get(path)).toMatchObject({ reason: 'no-node' });
    expect(await session.get('/kept')).toEqual({ kind: 'done', value: 'precious' });
    await session.close();
  });
});

describe('the built-in ZooKeeper client', () => {
  it('the client returns the result or the error that the server sends for create, set, get and remove requests', async () => {
    const session = await openMemberSession(ensemble.members[0]);
    const znode = { path: '/client', value: 'one', ephemeral: false };
    const done = (value?: unknown) => ({ kind: 'done', value });
    expect(await session.create(znode)).toEqual(done());
    expect(await session.create(znode)).toMatchObject({ reason: 'node-exists' });
    expect(await session.set('/client', 'zwei ✓')).toEqual(done());
    expect(await session.get('/client')).toEqual(done('zwei ✓'));
    expect(await session.create({ ...znode, path: '/client/child' })).toEqual(done());
    expect(await session.remove('/client')).toMatchObject({ reason: 'not-empty' });
    for (const path of ['/client/child', '/client']) expect(await session.remove(path)).toEqual(done());
    for (const request of [session.remove('/client'), session.set('/client', ''), session.get('/client')])
      expect(await request).toMatchObject({ reason: 'no-node' });
    await session.create({ ...znode, ephemeral: true });
    await session.close();
    const newSession = await openMemberSession(ensemble.members[0]);
    expect(await newSession.get('/client')).toMatchObject({ reason: 'no-node' });
    await newSession.close();
  });
});
