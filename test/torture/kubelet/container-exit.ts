/** The record of a container exit, similar to the last state in `kubectl describe pod`. */
export interface ContainerExit {
  readonly member: string;
  /**
   * Which start of the member's container this was: 1 for the first start, 2 for the first restart, and so
   * on.
   */
  readonly startNumber: number;
  /** The time of the exit, in milliseconds since the Unix epoch. */
  readonly atMs: number;
  readonly uptimeMs: number;
  readonly exitCode: number | null;
  readonly signal: string | null;
  /** The termination message, or an empty string if there is none. */
  readonly reason: string;
  /** The reason that the kubelet stopped the container, or undefined if it exited by itself. */
  readonly stopReason: string | undefined;
  /** True if the grace period expired and the kubelet sent SIGKILL. */
  readonly killedByKubelet: boolean;
  /** The processes that were still running after the supervisor had exited. */
  readonly leakedProcesses: readonly string[];
  /** The number of JVMs that ran in the container. More than one means that the JVM was restarted in place. */
  readonly jvmCount: number;
  /** How many of them the `hold` command stopped, after which the container keeps running. */
  readonly holdCount: number;
}
