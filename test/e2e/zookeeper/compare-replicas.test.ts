import { cpSync, existsSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createLocalEnsemble } from '../../../scripts/lib/local-ensemble/ensemble.ts';
import type { LocalMember } from '../../../scripts/lib/local-ensemble/member.ts';
import {
  forgetReach,
  openMemberSession,
  read,
  stop,
  write,
} from '../../../scripts/lib/local-ensemble/member-actions.ts';
import { Writer } from '../../../scripts/lib/local-ensemble/writer.ts';
import type { EnsembleStatus } from '../../../src/health/ensemble/ensemble-status.ts';
import { DATA_MARK_FILE } from '../../../src/storage/data-mark.ts';
import type { ClientConnection } from '../../../src/zookeeper/client-types.ts';
import { hasFeature } from '../../../src/zookeeper/features.ts';
import { runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  createPlainZooKeeperLaunch,
  getTestZooKeeperVersion,
  startMembers,
  waitForMemberLog,
  waitForServingMembers,
} from '../../support/real-members.ts';

const hasDigests = hasFeature(getTestZooKeeperVersion(), 'digestsInFiles');

type Transaction = (session: ClientConnection, index: number) => Promise<unknown>;

const createZnode =
  (value: string): Transaction =>
  (session, index) =>
    session.create({ path: `/n${index}`, value, ephemeral: false });

/** Runs transactions on a new plain ZooKeeper server, and copies its files to the members' volumes. */
async function prepareVolumes(members: readonly LocalMember[], count: number, transaction: Transaction) {
  const source = await startMembers({ size: 1, launch: createPlainZooKeeperLaunch() });
  onTestFinished(() => source.close());
  const [server] = source.members;
  const session = await openMemberSession(server);
  await Promise.all(Array.from({ length: count }, (_, index) => transaction(session, index)));
  await session.close();
  await stop(server);
  const sourceDir = join(server.directory, 'data/version-2');
  for (const { directory } of members)
    for (const name of readdirSync(sourceDir))
      cpSync(
        join(sourceDir, name),
        join(directory, name.startsWith('log.') ? 'datalog' : 'data', 'version-2', name),
      );
}

/**
 * Starts three members whose volumes end at the same zxid, so that ZooKeeper sees no reason to sync them. The first
 * one has other data, and joins last.
 */
async function startWithOddMember(count: number, oddTransaction: Transaction) {
  const ensemble = await createLocalEnsemble({ size: 3, launch: createEntrypointLaunch() });
  onTestFinished(() => ensemble.close());
  const [odd, ...others] = ensemble.members;
  await Promise.all([
    prepareVolumes(others, count, createZnode('right')),
    prepareVolumes([odd], count, oddTransaction),
  ]);
  for (const member of others) member.start();
  await waitForServingMembers(...others);
  odd.start();
  await waitForServingMembers(odd);
  return ensemble;
}

async function fetchStatus(member: LocalMember, ...flags: string[]) {
  const { exitCode, stdout } = await member.run(['status', '--output', 'json', '--timeout', '60s', ...flags]);
  return { exitCode, ...(JSON.parse(stdout) as EnsembleStatus) };
}

async function fetchText({ host, healthPort }: LocalMember, path: string): Promise<string> {
  return (await fetch(`http://${host}:${healthPort}${path}`)).text();
}

describe('the comparison of the replicas', () => {
  it('names a member that lacks znodes, until it has been given the data of the majority', async () => {
    const ensemble = await startWithOddMember(40, (session, index) =>
      index === 0 ? createZnode('wrong')(session, index) : session.set('/n0', 'wrong'),
    );
    const [odd, second, third] = ensemble.members;
    const oddMemberNamed = { exitCode: 1, data: { result: 'different', odd: [odd.host] } };
    expect(await fetchStatus(second)).toMatchObject(oddMemberNamed);
    const { stdout } = await odd.run(['status', '--timeout', '60s']);
    expect(stdout).toMatch(/^Degraded: the members hold different data/);
    expect(stdout).toMatch(/127\.0\.0\.1 .* data differs/);
    expect(await fetchStatus(second, '--connect', ensemble.connectString)).toMatchObject({
      exitCode: 1,
      data: { odd: [expect.stringContaining(odd.host)] },
    });
    await expect.poll(() => fetchText(odd, '/')).toContain('data differs from the majority');
    await expect.poll(() => fetchText(odd, '/metrics')).toContain('\nzk_entrypoint_data_differs 1\n');
    await waitForMemberLog(odd, "this member's data differs from the majority's");

    await write(second, '/written', '');
    const writer = new Writer([second, third], '/written');
    onTestFinished(async () => void (await writer.end()));
    await expect.poll(() => writer.acknowledgedCount).toBeGreaterThan(600);
    if (hasDigests) expect(await fetchStatus(second)).toMatchObject(oddMemberNamed);

    // Follow the advice. The member gets a snapshot while the client keeps writing.
    await runMemberCommand(odd, 'hold');
    await waitForMemberLog(odd, /this member is held/);
    for (const name of ['data', 'datalog'])
      renameSync(join(odd.directory, name, 'version-2'), join(odd.directory, name, 'version-2.differs'));
    await runMemberCommand(odd, 'release');
    await waitForServingMembers(odd);
    expect((await fetchStatus(second)).data?.result).not.toBe('different');
    if (hasDigests)
      await expect.poll(() => fetchStatus(second)).toMatchObject({ exitCode: 0, data: { result: 'same' } });
    await writer.end();
    await expect.poll(() => fetchStatus(second)).toMatchObject({ exitCode: 0 });
    expect(await read(odd, '/n39')).toBe('right');
    expect(await fetchText(odd, '/readyz')).toMatch(/^ok/);
  });

  it.runIf(hasDigests)('finds other values by the digest, and remembers that when they spread', async () => {
    const ensemble = await startWithOddMember(130, createZnode('wrong'));
    const [odd, second, third] = ensemble.members;
    expect(await fetchStatus(second)).toMatchObject({
      exitCode: 1,
      data: { odd: [odd.host] },
      members: [{ data: { basis: 'digest' } }, {}, {}],
    });
    await expect.poll(() => fetchText(odd, '/readyz')).toMatch(/^data: this member's data differs/);
    expect(await fetchText(odd, '/ruok')).toMatch(/^ok/);

    // The second member gets a copy of the odd member's files, as if it had synced from it.
    await expect.poll(() => existsSync(join(odd.directory, 'data', DATA_MARK_FILE))).toBe(true);
    await stop(odd, second);
    for (const name of ['data/version-2', 'datalog/version-2']) {
      rmSync(join(second.directory, name), { recursive: true });
      cpSync(join(odd.directory, name), join(second.directory, name), { recursive: true });
    }
    rmSync(join(second.directory, 'data', DATA_MARK_FILE));
    forgetReach(second);
    for (const member of [odd, second]) member.start();
    await waitForServingMembers(...ensemble.members);
    const { data, members } = await fetchStatus(third);
    expect(members[0]?.dataMark).toBeDefined();
    expect(data?.odd).toContain(odd.host);
    expect(data?.odd).not.toContain(third.host);
    expect(await fetchText(third, '/readyz')).toMatch(/^ok/);
  });

  it.runIf(hasDigests)('finds other values at the next write if there is no digest yet', async () => {
    const [odd, second] = (await startWithOddMember(10, createZnode('wrong'))).members;
    let count = 0;
    const writeAndFetchStatus = async () => {
      await write(second, `/written${count++}`, '');
      return fetchStatus(second);
    };
    await expect.poll(writeAndFetchStatus).toMatchObject({
      exitCode: 1,
      data: { odd: [odd.host] },
      members: [{ data: { basis: 'transactions' } }, {}, {}],
    });
  });
});
