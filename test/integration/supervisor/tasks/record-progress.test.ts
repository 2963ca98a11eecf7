import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { LockedVolume } from '../../../../src/storage/io/volume-lock.ts';
import { MemberState } from '../../../../src/supervisor/member-state.ts';
import type { Observation } from '../../../../src/supervisor/observation.ts';
import { StateFileWriter } from '../../../../src/supervisor/state-file-writer.ts';
import { trackFirstWrite, waitUntilServing } from '../../../../src/supervisor/tasks/record-progress.ts';
import { parseZooKeeperVersion } from '../../../../src/zookeeper/version.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

/** Creates the context of a running member whose volume has no snapshots or transaction logs yet. */
function createEmptyMember(version: string) {
  const root = createTempDirectory();
  const settings = { dataDir: join(root, 'data'), dataLogDir: join(root, 'log') };
  for (const directory of Object.values(settings))
    mkdirSync(join(directory, 'version-2'), { recursive: true });
  // Nothing listens on port 0.
  const client = { clientAddress: '127.0.0.1', clientPort: 0 };
  const config = {
    settings: { ...settings, ...client },
    distribution: { version: parseZooKeeperVersion(version) },
  };
  const member = { config, stateFilePath: join(settings.dataDir, 'zk-entrypoint.json') };
  const state = new MemberState({
    member,
    volume: {
      stateData: { members: [1] },
      epoch: 1,
      contents: { listing: { data: { path: join(settings.dataDir, 'version-2') } } },
    },
  } as unknown as Observation);
  const scope = {
    log: { write: vi.fn(), flush: async () => undefined },
    signal: new AbortController().signal,
  };
  const context = { ...scope, state, stateFile: new StateFileWriter(state, settings as LockedVolume, scope) };
  return { context, settings, isUnwritten: () => state.volume.stateData?.isUnwritten };
}

it('with ZooKeeper 3.4, the state file records that the volume has never had data, until the first transaction log appears', async () => {
  const { context, settings, isUnwritten } = createEmptyMember('3.4.13');
  const tracking = trackFirstWrite(context);
  await expect.poll(isUnwritten).toBe(true);
  writeFileSync(join(settings.dataLogDir, 'version-2/log.100000001'), '');
  await tracking;
  expect(isUnwritten()).toBeUndefined();
});

it('with ZooKeeper 3.9, unlike 3.4, the state file does not record that an empty volume has never had data', async () => {
  const { context, isUnwritten } = createEmptyMember('3.9.6');
  await trackFirstWrite(context);
  expect(isUnwritten()).toBeUndefined();
});

it('a server whose epoch has grown has served, even if its quorum ended before the next poll', async () => {
  const { context, settings } = createEmptyMember('3.9.6');
  const controller = new AbortController();
  onTestFinished(() => controller.abort());
  const epochFile = join(settings.dataDir, 'version-2/currentEpoch');
  writeFileSync(epochFile, '1');
  void waitUntilServing({ ...context, signal: controller.signal });
  await expect.poll(() => context.state.volume.membership).toBeDefined();
  expect(context.state.observation.hasServed).toBeUndefined();
  writeFileSync(epochFile, '2');
  await expect.poll(() => context.state.volume.epoch).toBe(2);
  expect(context.state.observation.hasServed).toBe(true);
});
