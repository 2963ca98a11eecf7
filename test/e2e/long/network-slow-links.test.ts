import { SLOW_LINK_SCENARIOS } from '../../support/network-slow-links.ts';
import { describeNetworkTable } from '../../support/network-table.ts';

describeNetworkTable({
  voters: 3,
  observers: 1,
  variant: 'with the default timeouts',
  scenarios: SLOW_LINK_SCENARIOS,
});
