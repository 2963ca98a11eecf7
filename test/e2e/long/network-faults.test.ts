import { FAULT_SCENARIOS } from '../../support/network-faults.ts';
import { describeNetworkTable } from '../../support/network-table.ts';

for (const voters of [3, 5])
  describeNetworkTable({
    voters,
    observers: 0,
    variant: 'with the default timeouts',
    scenarios: FAULT_SCENARIOS,
  });
