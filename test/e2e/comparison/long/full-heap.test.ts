/** Compares ensembles with much data, while a member syncs or has a slow volume. */
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, describe, expect, it } from 'vitest';
import { APPLICATIONS } from '../../../comparison/applications.ts';
import { beginSlowSync, fillHeap, OVERFULL, STALLED_LEADER } from '../../../comparison/full-heap.ts';
import { type Case, describeComparison, listCases, useSides } from '../../../comparison/suite.ts';
import { hangVolume } from '../../../support/stalled-members.ts';

/** The manual recommends a heap of this many times the size of the snapshot. */
const RECOMMENDED_RATIO = 5;
const HEAP_MIB = 512;

describeComparison('with much data', () => {
  describe('on a heap that is too small', () => {
    const { compare, onBothSides } = useSides('NIO', true, OVERFULL.servers);
    beforeAll(() =>
      onBothSides((servers) => fillHeap(servers, OVERFULL.servers.heapMib, OVERFULL.ratio)).then(() => {}),
    );
    for (const each of listCases(OVERFULL.workloads, 'NIO', true))
      it(each.workload.title, () => compare(each));
  });

  describe('on the recommended heap', () => {
    const { compare, onBothSides } = useSides('NIO', true, {
      heapMib: HEAP_MIB,
      initLimit: 200,
      hangs: 'data',
    });
    beforeAll(() => onBothSides((servers) => fillHeap(servers, HEAP_MIB, RECOMMENDED_RATIO)).then(() => {}));
    /** Each application runs with one library, on the leader. */
    const cases = APPLICATIONS.map((workload, index): Case => {
      const choices = listCases([workload], 'NIO', true);
      return { ...(choices[index % choices.length] as Case), role: 'leader' };
    });

    it(STALLED_LEADER.title, () =>
      compare({ workload: STALLED_LEADER, library: 'Java', transport: 'NIO', role: 'leader' }),
    );

    it.each(cases)(
      "$workload.title, while the leader's volume hangs half of the time ($library)",
      async (each) => {
        const leaders = await onBothSides((servers) => servers.findMember('leader'));
        let isOver = false;
        const slowDown = async () => {
          for (; !isOver; await sleep(500)) {
            const recoveries = leaders.map(hangVolume);
            await sleep(500);
            for (const recover of recoveries) recover();
          }
        };
        await Promise.all([compare(each).finally(() => (isOver = true)), slowDown()]);
      },
    );

    it('all applications work while a member syncs for 40 s, and it joins at its first attempt', async () => {
      const leaders = await onBothSides((servers) => servers.findMember('leader'));
      const syncs = await onBothSides(beginSlowSync);
      // The applications write more than a leader of ours queues for a member, so the last ones can wait for the sync.
      const counts = sleep(40_000).then(() => Promise.all(syncs.map((endSync) => endSync())));
      for (const each of cases) await compare(each, leaders);
      expect(await counts).toEqual([1, 1]);
    });
  });
});
