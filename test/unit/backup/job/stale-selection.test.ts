import { expect, it } from 'vitest';
import type { StoredArchive } from '../../../../src/backup/job/catalog.ts';
import { explainStaleSelection } from '../../../../src/backup/job/stale-selection.ts';

const day = (number: number) => `2026-01-0${number}T00:00:00.000Z`;
const archive = (takenOn: number, history?: object) =>
  ({ name: `day-${takenOn}.tar`, manifest: { takenAt: day(takenOn), history } }) as StoredArchive;
const restoredOnDay4 = { id: 'b', origin: 'restore', since: day(4) };
const [first, second] = [1, 3].map((takenOn) =>
  archive(takenOn, { id: 'a', origin: 'empty', since: day(1) }),
);
const before = [first, second] as StoredArchive[];
const all = [...before, archive(5, restoredOnDay4), archive(7, restoredOnDay4)];

it.each<[string, StoredArchive[], StoredArchive | undefined, number | undefined, boolean]>([
  ['a name from before a restore', all, first, undefined, true],
  ['a time from before a restore', all, all[3], 2, true],
  ['an older archive in the first disaster', before, first, undefined, false],
  ['an earlier time in the first disaster', before, second, 2, false],
  ['an older archive from after the restore', all, all[2], undefined, false],
  ['a time after the restore', all, all[3], 6, false],
  ['the archive of another ensemble', [], first, 2, false],
  ['an archive whose manifest cannot be read', all, undefined, undefined, false],
])(
  'only a selection that a later restore has outdated is refused (%s)',
  (_, stored, selected, atDay, isStale) => {
    const problem = explainStaleSelection(stored, selected, atDay && Date.parse(day(atDay)));
    expect(problem).toEqual(isStale ? expect.stringContaining('day-7.tar has newer data') : undefined);
  },
);
