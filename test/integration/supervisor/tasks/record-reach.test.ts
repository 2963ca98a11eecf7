import { promises } from 'node:fs';
import { basename } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { listVolume } from '../../../../src/storage/io/list-data-files.ts';
import { MemberState } from '../../../../src/supervisor/member-state.ts';
import { StateFileWriter } from '../../../../src/supervisor/state-file-writer.ts';
import { ReachRecorder } from '../../../../src/supervisor/tasks/record-reach.ts';
import { buildTxns, encodeLog, encodeSnapshot, writeVolume } from '../../../support/data-files.ts';
import { createTempDirectory } from '../../../support/run-program.ts';
import { startRespondingServer } from '../../../support/tcp-servers.ts';
import { createMember, createObservation, createVolume } from '../../../unit/supervisor/startup/member.ts';

/** Creates the recorder of a follower with the extension. */
async function createRecorder(onQuery = (_recorder: ReachRecorder) => {}) {
  const server = await startRespondingServer(() => {
    onQuery(recorder);
    return 'Zookeeper version: 3.9.6\nZxid: 0x100000005\nMode: follower\n';
  });
  onTestFinished(async () => server[Symbol.asyncDispose]());
  const dataDir = createTempDirectory();
  const directories = { dataDir, dataLogDir: dataDir };
  writeVolume(directories, {
    'snapshot.0': encodeSnapshot([]),
    'log.100000001': encodeLog(buildTxns(1, 1, 5)),
    currentEpoch: Buffer.from('1'),
  });
  const base = await createMember();
  const settings = { ...base.config.settings, ...directories, clientPort: server.port };
  const member = { ...base, config: { ...base.config, settings, input: { extension: { jar: 'a.jar' } } } };
  const stateData = { consents: [], begun: { voters: [1, 2, 3], syncedAfter: '0' } };
  const contents = { listing: listVolume(directories, base.config.distribution.version) };
  const recorder: ReachRecorder = new ReachRecorder({
    signal: new AbortController().signal,
    state: { member, observation: { member }, volume: { ...createVolume(base), contents, stateData } },
    stateFile: {
      update: async (change: (data: object) => object) => Object.assign(stateData, change(stateData)),
    },
  } as never);
  return { recorder, stateData, directories };
}

it.each([
  ['ends the notice of an earlier sync', false, undefined],
  ['keeps the notice of a sync that begins while it measures', true, '0'],
])('a new record %s', async (_, beginsSync, syncedAfter) => {
  const { recorder, stateData } = await createRecorder((each) => beginsSync && void each.expectSnapshot());
  await recorder.poll();
  expect(stateData.begun.syncedAfter).toBe(syncedAfter);
});

/** Returns a function that polls the recorder, and tells whether that flushed the first snapshot. */
function watchFlushes(recorder: ReachRecorder) {
  const flushedNames: string[] = [];
  const { open } = promises;
  const spy = vi.spyOn(promises, 'open').mockImplementation(async (path, flags) =>
    Object.assign(await open(path, flags), {
      sync: async () => void flushedNames.push(basename(String(path))),
    }),
  );
  onTestFinished(() => spy.mockRestore());
  return async () => {
    flushedNames.length = 0;
    await recorder.poll();
    return flushedNames.includes('snapshot.0');
  };
}

it('the first snapshot of a volume is flushed once it is complete, and then left alone', async () => {
  const { recorder, directories } = await createRecorder();
  const pollFlushes = watchFlushes(recorder);
  writeVolume(directories, { 'snapshot.0': '' });
  await recorder.poll();
  writeVolume(directories, { 'snapshot.0': encodeSnapshot([]) });
  expect([await pollFlushes(), await pollFlushes()]).toEqual([true, false]);
});

it('the first snapshot is flushed again with the first log, because a new leader may have rewritten it', async () => {
  const { recorder, directories } = await createRecorder();
  const pollFlushes = watchFlushes(recorder);
  await promises.rm(`${directories.dataLogDir}/version-2/log.100000001`);
  expect([await pollFlushes(), await pollFlushes()]).toEqual([true, false]);
  writeVolume(directories, { 'log.100000001': encodeLog(buildTxns(1, 1, 5)) });
  expect([await pollFlushes(), await pollFlushes()]).toEqual([true, false]);
});

it('a start keeps the notice of a sync whose snapshot was never recorded', async () => {
  const dataDir = createTempDirectory();
  const base = await createMember({ ZK_DATA_DIR: dataDir, ZK_DATA_LOG_DIR: dataDir });
  const input = { ...base.config.input, extension: { jar: 'a.jar' } };
  const member = { ...base, config: { ...base.config, input } } as typeof base;
  const record = { begun: { voters: [1, 2, 3], epoch: 1, syncedAfter: '100000005' } };
  const volume = createVolume(member, { record } as never);
  writeVolume(member.config.settings, { 'snapshot.100000009': '' });
  const listing = listVolume(member.config.settings, member.config.distribution.version);
  const state = new MemberState(
    createObservation(member, { ...volume, contents: { ...volume.contents, listing } }),
  );
  const scope = { log: { write() {} }, signal: new AbortController().signal };
  new StateFileWriter(state, member.config.settings as never, scope as never).recordStart();
  expect(state.volume.stateData?.begun?.syncedAfter).toBe('100000005');
});
