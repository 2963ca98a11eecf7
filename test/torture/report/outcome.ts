import type { InjectedFault } from '../checker/check-exits.ts';
import type { Violation } from '../checker/violation.ts';
import type { ContainerExit } from '../kubelet/container-exit.ts';
import type { WipedVolume } from '../runner/defects.ts';
import type { SyncCounts } from './syncs.ts';

/** The result of a torture run. */
export interface TortureResult {
  readonly violations: readonly Violation[];
  readonly faults: readonly InjectedFault[];
  readonly exits: readonly ContainerExit[];
  /** The volumes that were wiped because a known ZooKeeper bug had corrupted them. */
  readonly wipedVolumes: readonly WipedVolume[];
  readonly syncs: SyncCounts;
  /** The start time of the run, in milliseconds since the Unix epoch. */
  readonly fromMs: number;
  /** The end time of the run, in milliseconds since the Unix epoch. */
  readonly toMs: number;
  /** The number of writes with each outcome. A write is `unknown` if it got no response. */
  readonly writes: { readonly acknowledged: number; readonly refused: number; readonly unknown: number };
  /** The time at which each successful write was acknowledged, in milliseconds since the Unix epoch. */
  readonly acknowledgedAtMs: readonly number[];
  /** The directory with the logs and volumes. It is kept only after a violation. */
  readonly directory: string | undefined;
}
