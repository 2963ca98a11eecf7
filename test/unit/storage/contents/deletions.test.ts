import { expect, it } from 'vitest';
import { DeletionTracker } from '../../../../src/storage/contents/deletions.ts';
import type { HistoryEntry } from '../../../../src/storage/contents/history-entry.ts';

function createTracker() {
  const tracker = new DeletionTracker();
  const add = (operation: 'create' | 'delete', path: string, timeMs: number, session = '0x1') => {
    const time = new Date(timeMs).toISOString();
    tracker.add({ operation, path, session, time, zxid: '0x1', restoreAt: time } as HistoryEntry, timeMs);
  };
  return { largest: tracker.largest, add };
}

it('a deletion is one, although its session creates znodes elsewhere meanwhile', () => {
  const { largest, add } = createTracker();
  for (let index = 0; index < 1_000; index += 1) {
    add('delete', `/app/${index}`, index);
    if (index % 100 === 0) add('create', `/log/${index}`, index);
  }
  expect(largest).toMatchObject([{ znodes: 1_000, path: '/app', restoreAt: new Date(0).toISOString() }]);
});

it('a session that creates and deletes in the same place adds up to no large deletion', () => {
  const { largest, add } = createTracker();
  for (let index = 0; index < 100; index += 1) {
    add('create', `/tasks/${index}`, index);
    add('delete', `/tasks/${index}`, index);
  }
  expect(largest[0]?.znodes).toBe(1);
});

it("hours of a queue's consumer do not outrank an accident", () => {
  const { largest, add } = createTracker();
  for (let second = 0; second < 7_200; second += 1) {
    add('delete', `/queue/${second}`, second * 1_000);
    if (second === 3_600)
      for (let index = 0; index < 200; index += 1) add('delete', `/app/${index}`, second * 1_000, '0x2');
  }
  expect(largest.map(({ path }) => path)).toEqual(['/app', '/queue']);
});
