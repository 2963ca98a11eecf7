import { listSplitScenarios } from '../../support/network-splits.ts';
import { describeNetworkTable } from '../../support/network-table.ts';

/** Long enough for a successor to expire a session of 18 s. */
const SPLIT_MS = 34_000;

for (const voters of [3, 5]) {
  const scenarios = listSplitScenarios(voters, SPLIT_MS);
  describeNetworkTable({ voters, observers: 1, variant: "with the tutorial's syncLimit", scenarios });
}
