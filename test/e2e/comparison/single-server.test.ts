/** Compares the workloads that need a server with settings of their own, or all to themselves. */
import { it } from 'vitest';
import { DIFFERENCES } from '../../comparison/differences.ts';
import { LIMITS } from '../../comparison/limits.ts';
import { TRANSPORTS } from '../../comparison/servers.ts';
import { describeComparison, listCases, useSides } from '../../comparison/suite.ts';
import { isLongTestRun } from '../../support/long.ts';

const WORKLOADS = LIMITS.filter(({ servers }) => servers !== undefined);

for (const transport of TRANSPORTS)
  for (const [servers, cases] of Map.groupBy(
    listCases(transport === 'NIO' ? [...WORKLOADS, ...DIFFERENCES] : WORKLOADS, transport, isLongTestRun),
    ({ workload }) => workload.servers,
  ))
    describeComparison(transport, () => {
      const { compare } = useSides(transport, isLongTestRun, servers);
      for (const each of cases) it(each.workload.title, () => compare(each));
    });
