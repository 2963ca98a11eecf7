/** Compares what clients see on three members with what they see on plain ZooKeeper. */
import { describe, expect, it } from 'vitest';
import { APPLICATIONS } from '../../comparison/applications.ts';
import { runThroughElection } from '../../comparison/election.ts';
import { type Library, listLibraries } from '../../comparison/libraries.ts';
import { LIMITS } from '../../comparison/limits.ts';
import type { Outcome } from '../../comparison/scene.ts';
import { TRANSPORTS } from '../../comparison/servers.ts';
import {
  type Case,
  describeComparison,
  expectSameOutcome,
  listCases,
  useSides,
} from '../../comparison/suite.ts';
import { isLongTestRun } from '../../support/long.ts';

const WORKLOADS = [...APPLICATIONS, ...LIMITS].filter(({ servers }) => servers === undefined);

const name = ({ workload, library, role }: Case) => `${workload.title} (${library}, ${role})`;

describeComparison.each(TRANSPORTS)('%s', (transport) => {
  const { compare, onBothSides } = useSides(transport, isLongTestRun);
  const cases = listCases(WORKLOADS, transport, isLongTestRun);

  describe.concurrent('side by side', () => {
    for (const each of cases) if (each.workload.waits) it(name(each), () => compare(each));
  });

  for (const each of cases) if (!each.workload.waits) it(name(each), () => compare(each));

  if (isLongTestRun || transport === 'NIO')
    it('all applications work through an election, and the members have the same data afterwards', async () => {
      // The Node.js and Rust clients take no part.
      const libraries = listLibraries(transport).slice(0, 4);
      const mix = APPLICATIONS.map((workload, index) => {
        const choices = libraries.filter((library) => workload.libraries?.includes(library) ?? true);
        return { workload, library: choices[index % choices.length] as Library };
      });
      const [ours, plain] = await onBothSides((servers, commands) =>
        runThroughElection(mix, commands, servers),
      );
      for (const [index, { workload }] of mix.entries())
        expectSameOutcome(workload, ours.outcomes[index] as Outcome, plain.outcomes[index] as Outcome);
      expect(ours.data).toEqual(plain.data);
      for (const result of ours.data) expect(result).toMatch(/^ok [1-9]/);
      expect(ours.replicas).toEqual(Array(3).fill(ours.replicas[0]));
    });
});
