import type { MissingCapabilities } from '../machine/capabilities.ts';
import { electionFaults } from './elections.ts';
import type { Fault } from './fault.ts';
import { fullVolumesFault } from './full-volumes.ts';
import { greedyFaults } from './greedy.ts';
import { laggingFault } from './lagging.ts';
import { leaderFaults } from './leaders.ts';
import { membershipFaults } from './membership.ts';
import { networkFaults } from './network.ts';
import { newHistoryFault } from './new-history.ts';
import { olderCopyFaults } from './older-copies.ts';
import { powerFaults } from './power.ts';
import { processFaults } from './processes.ts';
import { restoreFault } from './restore.ts';
import { rolloutFaults } from './rollouts.ts';
import { volumeFaults } from './volumes.ts';

/** The kinds of fault that a random torture run chooses from, in the order in which the report lists them. */
export const randomFaults: readonly Fault[] = [
  ...processFaults,
  ...powerFaults,
  ...leaderFaults,
  ...electionFaults,
  ...volumeFaults,
  fullVolumesFault,
  ...networkFaults,
  laggingFault,
  ...greedyFaults,
  ...rolloutFaults,
  restoreFault,
  newHistoryFault,
  ...olderCopyFaults,
];

const SINGLE_SERVER_KINDS = [
  'jvm KILL',
  'jvm TERM',
  'supervisor KILL',
  'supervisor TERM',
  'member KILL',
  'power loss',
  'volume full',
  'greedy client',
];

/** The kinds of fault that a server survives without getting data from others. */
export const singleServerFaults: readonly Fault[] = randomFaults
  .filter(({ name }) => SINGLE_SERVER_KINDS.includes(name))
  .map((fault) => ({ ...fault, canOverlap: false }));

/** All kinds of fault, including those that are used only by runs with a fixed sequence of faults. */
export const knownFaults: readonly Fault[] = [...randomFaults, ...membershipFaults];

/** Returns the fault with the given name. */
export function getFault(kind: string): Fault {
  const fault = knownFaults.find(({ name }) => name === kind);
  if (fault === undefined) throw new RangeError(`unknown fault: ${kind}`);
  return fault;
}

/** Returns the kinds of fault that this machine cannot inject, each with the reason. */
export function findUnsupportedFaults(missingCapabilities: MissingCapabilities): Map<string, string> {
  const entries = knownFaults.flatMap(({ name, requiredCapabilities }) => {
    const [missingCapability] = requiredCapabilities.filter((required) => missingCapabilities.has(required));
    return missingCapability === undefined
      ? []
      : [[name, missingCapabilities.get(missingCapability) ?? ''] as const];
  });
  return new Map(entries);
}
