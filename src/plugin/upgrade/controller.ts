/** The Deployment of managed upgrades. It runs the roll-out whenever a StatefulSet changes, until that succeeds. */
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { ignoreFailure, type Session } from '../session.ts';
import { readDeclaration } from './release.ts';
import { rollOut } from './roll-out.ts';
import { isSameRecord, type RollOutRecord, readRecord } from './roll-out-record.ts';

const POLL_INTERVAL_MS = 5_000;

export interface ControllerOptions {
  /** The StatefulSet of the voters. */
  readonly name: string;
  /** The checksum of the StatefulSets with which this pod was deployed. */
  readonly checksum: string;
  readonly hasObservers: boolean;
  /** How long each pod may take to rejoin. */
  readonly timeoutMs: number;
  writeRecord(record: RollOutRecord): Promise<void>;
  /** Makes this pod Ready for good. */
  markReady(): void;
}

/** Runs until it is interrupted. While the record says that the StatefulSets are rolled out, it only reads. */
export async function runController(session: Session, options: ControllerOptions): Promise<never> {
  const { name, checksum, hasObservers } = options;
  let record: RollOutRecord | undefined;
  let isReady = false;
  let lastError = '';
  const printError = (message: string) => {
    if (message !== lastError) session.print(`error: ${message}`);
    lastError = message;
  };

  /** Returns true if it has completed a roll-out, which the next round then confirms. */
  const runRound = async (): Promise<boolean> => {
    const { version, checksums } = await readDeclaration(session, name);
    const stored = await readRecord(session, name);
    // A deployment tool that replaces the ConfigMap empties it.
    if (record === undefined) record = stored;
    else if (!isSameRecord(record, stored)) await options.writeRecord(record).catch(ignoreFailure);
    // Argo CD may leave this Deployment in place after managed upgrades were turned off.
    if (!checksums.voters) return false;

    if (record?.version === version && record.state === 'complete') {
      // Helm applies this Deployment before the StatefulSets.
      const isDeployed = checksums.voters === checksum && (!hasObservers || checksums.observers === checksum);
      if (isDeployed && !isReady) options.markReady();
      isReady ||= isDeployed;
      lastError = '';
      return false;
    }
    let isStalled = record?.version === version && record.state === 'failed';
    const onProgress = async () => {
      isStalled = false;
      record = { version, state: 'running' };
      await options.writeRecord(record).catch(ignoreFailure);
    };
    try {
      const attempt = superviseAttempt(session, name, version, () => isStalled, onProgress);
      await rollOut(attempt, name, options.timeoutMs, { keepsRemovedMembers: true });
      record = { version, state: 'complete' };
    } catch (error) {
      ignoreFailure(error);
      const cause = (error as CliError).message;
      printError(cause);
      record = { version, state: 'failed', cause, failedAtMs: session.now() };
    }
    await options.writeRecord(record);
    return record.state === 'complete';
  };

  session.print(`watching the StatefulSet ${name}`);
  for (;;) {
    const hasCompleted = await runRound().catch((error) => {
      ignoreFailure(error);
      printError(error.message);
    });
    if (!hasCompleted) await session.sleep(POLL_INTERVAL_MS);
  }
}

/**
 * Returns the session for one attempt. It stops waiting once the StatefulSets change, because the change may be the fix.
 * It polls slowly while an earlier failure lasts, because each query starts a process in a member.
 */
function superviseAttempt(
  session: Session,
  name: string,
  version: string,
  isStalled: () => boolean,
  onProgress: () => Promise<void>,
): Session {
  let checkedMs = session.now();
  return {
    ...session,
    cluster: {
      ...session.cluster,
      async delete(type, names, options) {
        await session.cluster.delete(type, names, options);
        if (!options?.isDryRun) await onProgress();
      },
    },
    async sleep(ms) {
      await session.sleep(isStalled() ? Math.max(ms, POLL_INTERVAL_MS) : ms);
      if (session.now() - checkedMs < POLL_INTERVAL_MS) return;
      checkedMs = session.now();
      const current = await readDeclaration(session, name).catch(ignoreFailure);
      if (current !== undefined && current.version !== version)
        throw new CliError(ExitCode.noAnswer, `${name} has changed again, so the roll-out starts over`);
    },
  };
}
