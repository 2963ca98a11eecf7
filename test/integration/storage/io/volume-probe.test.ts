import { promises } from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { VolumeProbe } from '../../../../src/storage/io/volume-probe.ts';

/** Runs one check for each result of an fsync: `ok`, `hang`, or an error code. A result also ends a pending fsync. */
async function countChecks(results: readonly string[]): Promise<number[]> {
  let sync = Promise.withResolvers();
  const datasync = () => {
    sync = Promise.withResolvers();
    return sync.promise;
  };
  const file = { read: async () => {}, write: async () => {}, datasync };
  const open = vi.spyOn(promises, 'open').mockResolvedValue(file as unknown as promises.FileHandle);
  onTestFinished(() => open.mockRestore());
  const probe = new VolumeProbe('/data');
  const counts = [];
  for (const result of results) {
    counts.push(probe.check());
    await nextTurn();
    if (result === 'ok') sync.resolve(undefined);
    else if (result !== 'hang') sync.reject(Object.assign(new Error(result), { code: result }));
    await nextTurn();
  }
  return counts;
}

it.each([
  ['ok ok ok', [0, 0, 0]],
  ['hang hang ok ok', [0, 1, 2, 0]],
  ['hang hang EIO EIO EROFS ok ok', [0, 1, 2, 3, 4, 5, 0]],
  ['EIO ok ok', [0, 1, 0]],
  ['ENOSPC ENOSPC ENOSPC', [0, 0, 0]],
])('counts the checks without progress if the fsyncs end with: %s', async (results, counts) => {
  expect(await countChecks(results.split(' '))).toEqual(counts);
});
