import { expect, it } from 'vitest';
import { mayTurnClientsAway } from '../../../../src/health/replicas/readiness.ts';

const sound = { serves: true, votes: true, stops: false };
const down = { ...sound, serves: false };
const marked = { ...sound, dataMark: { zxid: '0x1', basis: 'digest', detail: 'another digest' } } as const;

it.each([
  ['both others serve', [sound, sound], true, true],
  ['an observer is down', [sound, sound, { ...down, votes: false }], true, true],
  ['a voter is down', [sound, down], true, false],
  ['the only other serving member is marked too', [marked, down], false, false],
  ['no other member serves', [down, down], false, false],
  ['there is no other member', [], false, false],
])('whether a marked member fails readiness if %s', (_name, others, withServing, withRuok) => {
  expect(mayTurnClientsAway(others, 'serving')).toBe(withServing);
  expect(mayTurnClientsAway(others, 'ruok')).toBe(withRuok);
});
