/** Everything outside this process that an operation uses. */
import { CliError } from '../util/exit-codes.ts';
import type { Resources, ResourceType } from './cluster/resources.ts';

/** A file on this machine that can be read several times, also concurrently. */
export interface DataFile {
  readonly size: number;
  read(): AsyncIterable<Uint8Array>;
  append(chunk: Uint8Array): void;
  /** Frees the space of a temporary file before the process exits. */
  close(): void;
}

interface Query {
  /** Selects objects by name. Those that do not exist are left out. */
  readonly names?: readonly string[];
  readonly selector?: string;
  readonly fieldSelector?: string;
  readonly allNamespaces?: boolean;
  readonly withManagedFields?: boolean;
  readonly timeoutMs?: number;
}

export interface ExecOptions {
  /** The default is the container that the user has selected, or else the one that runs ZooKeeper. */
  readonly container?: string;
  readonly input?: string | DataFile;
  /** Where standard output goes instead of into the result. `terminal` gets no TTY, which would send Ctrl-C to the pod. */
  readonly output?: DataFile | 'terminal';
  /** Receives each line of standard error as it arrives. */
  readonly onMessage?: (line: string) => void;
  /** For how long the command may neither read nor write anything. */
  readonly timeoutMs?: number;
  /** A longer limit, which applies as long as the pod answers another command after each `timeoutMs`. */
  readonly busyTimeoutMs?: number;
  /** That other command. If it prints the same twice in a row, the silent one is hung. */
  readonly progressProbe?: readonly string[];
}

export interface ExecResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
  /** True if the end marker is missing. The command may or may not have run, `exitCode` is not 0, and `stdout` is empty. */
  readonly isLost: boolean;
}

export interface ChangeOptions {
  /** Lets the API server check the request, including the user's permission, without applying it. */
  readonly isDryRun?: boolean;
  readonly timeoutMs?: number;
}

interface DeleteOptions extends ChangeOptions {
  /** Spares an object that has replaced the one with this uid. kubectl has no flag for that, and ignores it. */
  readonly uid?: string;
}

/** Runs commands in the members. Every call has a deadline, and throws an `InterruptedError` after Ctrl-C. */
export interface Executor {
  exec(member: string, command: readonly string[], options?: ExecOptions): Promise<ExecResult>;
  /** Returns an executor for cleaning up. Its calls also work after Ctrl-C, and have a short deadline. */
  forCleanup(): Executor;
}

/**
 * One namespace of one cluster. Every call has a deadline. All of them throw a `ForbiddenError` if a permission is missing,
 * and an `InterruptedError` after Ctrl-C. `exec` returns its other failures, and the rest throw a `CliError`.
 */
export interface Cluster extends Executor {
  /** Empty if kubectl has no context, as in a pod that uses its ServiceAccount. */
  readonly context: string;
  readonly namespace: string;
  /** Reads the types in the given order. */
  get(types: readonly ResourceType[], query?: Query): Promise<Resources>;
  /** Does not wait until the objects are gone, and ignores those that do not exist. */
  delete(
    type: 'pods' | 'persistentvolumeclaims' | 'jobs' | 'secrets' | 'certificates',
    names: readonly string[],
    options?: DeleteOptions,
  ): Promise<void>;
  scale(statefulSet: string, replicas: number, options?: ChangeOptions): Promise<void>;
  patch(statefulSet: string, jsonPatch: readonly object[], options?: ChangeOptions): Promise<void>;
  create(manifest: object): Promise<void>;
  forCleanup(): Cluster;
}

/** The terminal, the files and the clock of the machine on which an operation runs. */
export interface Workstation {
  /** True if a person is watching standard error. */
  readonly isInteractive: boolean;
  /** Undefined unless standard output is a terminal. */
  readonly screen:
    | { readonly columns: number; readonly rows: number; readonly hasColors: boolean }
    | undefined;
  /** Writes a line to standard output. */
  print(text: string): void;
  /** Writes a line to standard error. */
  log(text: string): void;
  /** Shows text on standard error that the next call or line overwrites. */
  showTransient(text: string): void;
  /** Copies a file to standard output. */
  writeOutput(file: DataFile): Promise<void>;
  createTemporaryFile(): DataFile;
  /** Opens a file. A directory is packed into a tar file, and a pipe is copied. */
  openInput(path: string): Promise<DataFile>;
  /** The time in epoch milliseconds. */
  now(): number;
  /** @throws InterruptedError after Ctrl-C, or the reason of `signal` once that is aborted */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
}

/** All that a restore needs, so it also works without Kubernetes. */
export interface ExecSession extends Workstation {
  readonly cluster: Executor;
}

export interface Session extends ExecSession {
  readonly cluster: Cluster;
  /** The container that `-c` selects. */
  readonly container: string | undefined;
  /** The flags with which a printed command reaches the same namespace, such as `-n db --context prod`. */
  readonly targetFlags: string;
}

/** Completes a command that the user can paste. */
export function formatCommand({ targetFlags }: Pick<Session, 'targetFlags'>, command: string): string {
  return `${command} ${targetFlags}`.trim();
}

/** kubectl exits with this code after any error of its own. */
export const KUBECTL_EXIT_CODE = 1;

/** The API server or the members did not answer, so the error says nothing about the state of the ensemble. */
export class NoAnswerError extends CliError {}

export class ForbiddenError extends CliError {}

/** A refusal that no RBAC permission would lift: the credentials are invalid, or an admission policy denies the request. */
export class RejectedError extends ForbiddenError {}

/** A webhook chooses its own status code, which is 400 by default, so only the text identifies it. */
export const ADMISSION_DENIAL =
  /admission webhook ".*" denied the request|ValidatingAdmissionPolicy '.*' denied request/;

export class InterruptedError extends CliError {
  constructor() {
    super(130, 'interrupted');
  }
}

/** Adds a last line to the message of an error, which says in what state the command leaves the ensemble. */
export function addOutcome(error: unknown, outcome: string): unknown {
  if (error instanceof Error) error.message = [error.message, outcome].filter(Boolean).join('\n');
  return error;
}

/** For a call whose result is optional: returns undefined if it fails for any reason but Ctrl-C. */
export function ignoreFailure(error: unknown): undefined {
  if (error instanceof InterruptedError || !(error instanceof CliError)) throw error;
  return undefined;
}

/** Like `Promise.all`, but lets every call end before it throws, so that no call overlaps the cleanup. */
export async function awaitAll<T>(calls: readonly Promise<T>[]): Promise<T[]> {
  const results = await Promise.allSettled(calls);
  const errors = results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []));
  if (errors.length > 0) throw errors.find((error) => error instanceof InterruptedError) ?? errors[0];
  return Promise.all(calls);
}
