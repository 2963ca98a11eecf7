import type { Capability } from '../machine/capabilities.ts';
import type { FaultKind } from '../plan/plan.ts';
import type { TestCluster } from '../runner/cluster.ts';
import type { ClusterMember } from '../runner/cluster-member.ts';

/** A function that undoes a fault. */
export type UndoFault = () => Promise<void> | void;

/** A kind of fault, with the code that injects it. */
export interface Fault extends FaultKind {
  /**
   * What the test machine must support to inject this fault, such as network namespaces. If anything is
   * missing, the fault is skipped.
   */
  readonly requiredCapabilities: readonly Capability[];
  /** Whether the containers of the affected members are allowed to exit. */
  readonly mayExit: boolean;
  /** Whether the fault sends SIGKILL to a supervisor. */
  readonly killsSupervisor?: true;
  /** Whether ZooKeeper may be unable to load the volume afterwards. */
  readonly mayDamageVolume?: true;
  /** The time that this fault adds to the time limit of the run. */
  readonly extraTimeMs?: number;
  /** Chooses the members to inject the fault into. Without this method, the members are chosen at random. */
  chooseTargets?(cluster: TestCluster): Promise<readonly ClusterMember[]>;
  /** Injects the fault into the given members and returns the function that undoes it. */
  inject(cluster: TestCluster, targets: readonly ClusterMember[]): Promise<UndoFault> | UndoFault;
}

/**
 * The undo function for faults that need no undoing, such as killing a process. The simulated kubelet
 * restarts the container.
 */
export const nothingToUndo: UndoFault = () => {};

/**
 * The default properties of faults that are administrative operations on the whole ensemble, such as a
 * restore or a resize.
 */
export const ENSEMBLE_FAULT_DEFAULTS = {
  requiredCapabilities: [],
  mayExit: true,
  scope: 'all',
  canOverlap: false,
  durationsMs: [200],
  extraTimeMs: 60_000,
} as const;
