import { listSplitScenarios } from '../../support/network-splits.ts';
import { describeNetworkTable } from '../../support/network-table.ts';

for (const variant of [
  'with the default timeouts',
  'of which every second runs without the extension',
] as const)
  for (const voters of [3, 5])
    describeNetworkTable({ voters, observers: 1, variant, scenarios: listSplitScenarios(voters) });
