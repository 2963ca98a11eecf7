import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { encodeSnapshot } from '../../support/data-files.ts';
import { createTempDirectory, LAUNCHER_PATH } from '../../support/run-program.ts';
import { createStoppedMember } from '../../support/stopped-member.ts';
import { type Container, isRunning, startContainer } from '../../support/supervised-process.ts';
import {
  buildMemberEnv,
  buildStateFile,
  createEmptyVolume,
  createEnsemble,
  createVolumeWithData,
  readStateFile,
  startFakePeer,
  type Volume,
} from './members.ts';

const readMemberStatus = async (member: Container) => JSON.parse((await member.get('/status')).body).member;
const putOnHold = ({ ZK_DATA_DIR }: Volume) => writeFileSync(join(ZK_DATA_DIR, 'zk-entrypoint.hold'), '');

/** Returns launch options that run the script in the supervisor's process before zk-entrypoint. */
function preload(script: string) {
  const path = join(createTempDirectory(), 'preload.cjs');
  writeFileSync(path, script);
  return { program: [process.execPath, '--require', path, '--', LAUNCHER_PATH] };
}

it('a member neither publishes nor saves a restore epoch that it has only heard from a peer', async () => {
  const ensemble = await createEnsemble();
  await startFakePeer(ensemble, 2, { mode: 'leader', restored: 1_000 });
  await startFakePeer(ensemble, 3, { mode: 'follower' });
  const volume = createEmptyVolume();
  const member = startContainer({}, { ...buildMemberEnv(ensemble), ...volume });
  await member.waitForJvm();
  expect([(await readMemberStatus(member)).restored, readStateFile(volume).restored]).toEqual([
    undefined,
    undefined,
  ]);
});

it.each(['the command', 'a file that is created by hand'])(
  'a hold stops the server even if inotify is unavailable (held by: %s)',
  async (method) => {
    const volume = createEmptyVolume();
    const withoutInotify = preload(
      `require('node:fs').watch = () => { throw Object.assign(new Error('EMFILE'), { code: 'EMFILE' }); };`,
    );
    const member = startContainer({ mode: 'standalone' }, volume, withoutInotify);
    await member.waitUntilResponding();
    if (method === 'the command') expect(await member.run('hold')).toMatchObject({ exitCode: 0 });
    else putOnHold(volume);
    await expect.poll(() => member.output()).toContain('stopping');
    await member.waitUntilBlockedOn(/held/);
  },
);

/** Starts a member with corrupt data that waits for a repair, because only one of its peers serves. */
async function startMemberThatAwaitsRepair(options?: Parameters<typeof startContainer>[2]) {
  const ensemble = await createEnsemble();
  await startFakePeer(ensemble, 2, { mode: 'follower', restored: 1_000 });
  const volume = createVolumeWithData(buildStateFile());
  writeFileSync(join(volume.ZK_DATA_DIR, 'version-2/snapshot.100000000'), 'corrupt');
  const variables = { ...buildMemberEnv(ensemble, { ZK_REPAIR: 'quorum' }), ...volume };
  const member = startContainer({}, variables, options);
  await member.waitUntilBlockedOn(/restored from a backup/);
  return member;
}

it('a member stops waiting for a repair once a manual restore has replaced its corrupt data', async () => {
  const member = await startMemberThatAwaitsRepair();
  expect(await member.run('restore', '--join')).toMatchObject({ exitCode: 0 });
  const waitReason = await member.waitUntilBlockedOn(/is corrupt|has no data/);
  expect(waitReason).toContain('has no data');
});

it('a SIGTERM that arrives just before the supervisor restarts in place is not lost', async () => {
  const member = await startMemberThatAwaitsRepair(
    preload(`const { execve } = process;
      process.execve = (...args) => { process.kill(process.pid, 'SIGTERM'); execve(...args); };`),
  );
  void member.run('restore', '--join');
  await member.waitForOutput(/aborting startup/);
  await expect.poll(() => isRunning(member.pid)).toBe(false);
});

it('a report describes the restored data if the supervisor finishes the replacement while the command starts', async () => {
  const member = await createStoppedMember({ 'snapshot.0': encodeSnapshot([]) });
  const restore = { epoch: 1_000, hasServed: false, isConfirmed: false };
  const stateFile = buildStateFile({ restored: 1_000, restoreId: 'archive', restore });
  const { program } = preload(`const fs = require('node:fs'), { existsSync } = fs;
    fs.existsSync = (path) => {
      if (String(path).endsWith('decided.json')) fs.writeFileSync('data/zk-entrypoint.json', ${JSON.stringify(stateFile)});
      return existsSync(path);
    };`);
  const { stdout } = await member.shell(`${program.join(' ')} restore-step report`);
  expect(stdout).toMatch(/^unserved /m);
});

it('a report says that a stopped member is not serving', async () => {
  const member = await createStoppedMember({ 'snapshot.0': encodeSnapshot([]) });
  expect((await member.run('restore-step', 'report')).stdout).toMatch(/^not-serving /m);
});

it('the steps of a restore refuse a plan that was made for the member of the same name in another cluster', async () => {
  const files = { 'snapshot.0': encodeSnapshot([]) };
  const [planned, other] = [await createStoppedMember(files), await createStoppedMember(files)];
  await planned.run('backup', '--to', planned.archive);
  const readValue = (key: string, { stdout }: { stdout: string }) =>
    new RegExp(`^${key} (.*)`, 'm').exec(stdout)?.[1];
  const report = `--report=${readValue('report', await planned.run('restore-step', 'report'))}`;
  const runStep = (member: typeof other, args: string) =>
    member.shell(`$ZK restore-step ${args} < ${planned.archive}`);
  const plan = `--plan=${readValue('plan', await runStep(planned, `plan ${report}`))}`;
  for (const args of [`plan ${report}`, `stage ${plan}`, `switch ${plan}`, `verify ${plan} --timeout 1s`])
    expect(await runStep(other, args)).toMatchObject({
      exitCode: 78,
      stderr: expect.stringContaining('planned for another pod or volume'),
    });
  expect(await runStep(planned, `stage ${plan}`)).toMatchObject({ exitCode: 0 });
});

const history = (id: string) => ({ id: id.repeat(16), origin: 'empty', since: '2026-01-02T03:04:05.678Z' });

const NO_HISTORY = { history: undefined, isHistoryConfirmed: false };
const PROVISIONAL_HISTORY = { history: history('b'), isHistoryConfirmed: false };

it.each([
  ['it has the same data', {}, {}, 78],
  ['it has another history', {}, { history: history('b') }, 0],
  ['it has another confirmed history', {}, { history: history('b'), isHistoryConfirmed: true }, 0],
  ['it has restored data', {}, { restored: 1_000 }, 0],
  ['it has restored data, and this member has no history yet', NO_HISTORY, { restored: 1_000 }, 0],
  ['it has no history yet', {}, NO_HISTORY, 78],
  ['this member has no history yet', NO_HISTORY, {}, 78],
  ['its history is provisional', {}, PROVISIONAL_HISTORY, 78],
  ['the history of this member is provisional', PROVISIONAL_HISTORY, {}, 78],
])(
  '`restore --join` needs a reason to prefer a member on hold (%s)',
  async (_, ownState, state, exitCode) => {
    const ensemble = await createEnsemble();
    const volume = createVolumeWithData(buildStateFile({ history: history('a'), ...ownState }));
    const peerVolume = createVolumeWithData(buildStateFile({ id: 2, history: history('a'), ...state }), {
      epoch: 1_000,
    });
    for (const heldVolume of [volume, peerVolume]) putOnHold(heldVolume);
    const member = startContainer({}, { ...buildMemberEnv(ensemble), ...volume });
    const peer = startContainer({}, { ...buildMemberEnv(ensemble, {}, 2), ...peerVolume });
    for (const container of [member, peer]) await container.waitUntilBlockedOn(/held/);
    expect(await member.run('restore', '--join')).toMatchObject({ exitCode });
    expect(readdirSync(join(volume.ZK_DATA_DIR, 'version-2')).length > 0).toBe(exitCode !== 0);
  },
);

const STOPPING_FOLLOWER = { mode: 'follower', entrypoint: { pendingStop: 'hold' } };

it.each([
  ['one voter has no quorum, and the other is down', [{}], 78],
  ['one voter is read-only, and the other is down', [{ mode: 'read-only' }], 78],
  ['one voter has no quorum, and the other has no data', [{}, { volume: 'empty' }], 78],
  ['one voter is about to stop, and the other is down', [STOPPING_FOLLOWER], 78],
  ['one voter waits because of the other, which is down', [{ rivalId: 3, waiting: true }], 78],
  ['both voters have their data, but no quorum', [{}, {}], 0],
  ['one voter serves', [{ mode: 'leader' }], 0],
  ['one voter has restored data, but no quorum', [{ restored: 1_000 }], 0],
  ['one voter has another history, but no quorum', [{ history: history('b'), isHistoryConfirmed: true }], 0],
])(
  '`restore --join` keeps data that may have the only copy of a write (%s)',
  async (_, reports, exitCode) => {
    const ensemble = await createEnsemble();
    for (const [index, report] of reports.entries())
      await startFakePeer(ensemble, index + 2, { history: history('a'), ...report } as never);
    const volume = createVolumeWithData(buildStateFile({ history: history('a') }));
    putOnHold(volume);
    const member = startContainer({}, { ...buildMemberEnv(ensemble), ...volume });
    await member.waitUntilBlockedOn(/held/);
    expect(await member.run('restore', '--join')).toMatchObject({ exitCode });
    expect(readdirSync(join(volume.ZK_DATA_DIR, 'version-2')).length > 0).toBe(exitCode !== 0);
  },
);

it('members whose volumes were rolled back can join the member with the newer data once it is on hold', async () => {
  const ensemble = await createEnsemble();
  const newerVolume = createVolumeWithData(buildStateFile(), { epoch: 2 });
  const inEpochOne = { zookeeper: { zxid: '0x100000005' } };
  const fakePeers = [
    await startFakePeer(ensemble, 2, { mode: 'leader', ...inEpochOne }),
    await startFakePeer(ensemble, 3, { mode: 'follower', ...inEpochOne }),
  ];
  const waiting = startContainer({}, { ...buildMemberEnv(ensemble), ...newerVolume });
  await waiting.waitUntilBlockedOn(/rolled back/);
  await waiting.run('hold', '--without-quorum');
  await waiting.waitUntilBlockedOn(/held/);
  for (const peer of fakePeers) await peer.close();

  // The holds can cause elections, so the epoch no longer shows which data is newer.
  const olderVolume = createVolumeWithData(buildStateFile({ id: 2 }), { epoch: 2 });
  putOnHold(olderVolume);
  const older = startContainer({}, { ...buildMemberEnv(ensemble, {}, 2), ...olderVolume });
  await older.waitUntilBlockedOn(/held/);
  expect(await older.run('restore', '--join')).toMatchObject({ exitCode: 0 });
  expect(existsSync(join(olderVolume.ZK_DATA_DIR, 'version-2/currentEpoch'))).toBe(false);
});

it('a request to switch to dynamic membership has an effect only if a waiting member confirms it', async () => {
  const ensemble = await createEnsemble();
  const newMember = { ensemble: null, changes: 'later', waiting: true, volume: 'empty' } as const;
  await startFakePeer(ensemble, 2, { mode: 'leader', changes: 'later' });
  await startFakePeer(ensemble, 3, { mode: 'follower', changes: 'later' });
  await startFakePeer(ensemble, 4, newMember);
  await startFakePeer(ensemble, 5, { ...newMember, waiting: false });
  const variables = buildMemberEnv(ensemble, { ZK_MEMBERSHIP: 'dynamic' });
  const member = startContainer(
    { mode: 'follower' },
    { ...variables, ...createVolumeWithData(buildStateFile()) },
  );
  await member.waitUntilResponding();
  for (const path of ['/x?change', '/status?change', `/status?change&from=5@${ensemble.net}.5`])
    for (let attempt = 0; attempt < 5; attempt += 1) {
      await member.get(path);
      await sleep(200);
    }
  expect(member.output()).not.toContain('a membership change was requested');

  const requestAsNewMember = () =>
    member.get(`/status?change&from=4@${ensemble.net}.4`).catch(() => undefined);
  await expect
    .poll(() => requestAsNewMember().then(member.output))
    .toContain('a membership change was requested');
});
