import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { createFinding } from '../../../../src/findings/finding.ts';
import { FindingStore } from '../../../../src/findings/store.ts';
import { recheckFindings } from '../../../../src/supervisor/tasks/recheck-findings.ts';

it('the supervisor waits for the volume to respond before it rechecks its startup warnings, so that a hung volume cannot block it', async () => {
  const findingStore = new FindingStore({ strict: false, ignoredFindings: [] });
  const findings = [createFinding('ZK-VOLUME-026', { subject: 'x', problem: 'y', remedy: 'z' })];
  const volumeStateAtRecheck: boolean[] = [];
  let hasVolumeResponded = false;
  findingStore.recordCheck('volume', findings, () => {
    volumeStateAtRecheck.push(hasVolumeResponded);
    return [];
  });
  const waiting = { warn: () => {}, pause: async () => {}, signal: new AbortController().signal };
  await recheckFindings(findingStore, waiting, {
    isStarting: () => false,
    waitForVolumes: async () => {
      hasVolumeResponded = await setImmediate(true);
    },
  });
  expect(volumeStateAtRecheck).toEqual([true]);
  expect(findingStore.findings).toEqual([]);
});
