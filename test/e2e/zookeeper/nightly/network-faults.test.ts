/** A sample of the table of network faults. test/e2e/long/network-*.test.ts run all of it. */
import { expect, it } from 'vitest';
import { FAULT_SCENARIOS } from '../../../support/network-faults.ts';
import { listSplitScenarios } from '../../../support/network-splits.ts';
import { describeNetworkTable } from '../../../support/network-table.ts';

const SAMPLE = [
  'a blip of 3 s on all members',
  'a cut of the inbound packets on the leader',
  'dropped connects on all members, and a pause of the leader',
  'dropped connects on all members, and a pause of the followers',
  'dropped connects on the leader, and a pause of the leader',
  'a split that leaves the leader with 0 of the followers and the observer',
];
const scenarios = [...FAULT_SCENARIOS, ...listSplitScenarios(3)].filter(({ title }) =>
  SAMPLE.includes(title),
);

it('samples scenarios that exist', () => {
  expect(scenarios).toHaveLength(SAMPLE.length);
});

describeNetworkTable({ voters: 3, observers: 1, variant: 'with the default timeouts', scenarios });
