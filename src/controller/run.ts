/** The Deployment of managed upgrades. It runs the rollout whenever a StatefulSet changes, until that succeeds. */
import { ignoreFailure, type Session } from '../operations/session.ts';
import { readDeclaration } from '../operations/upgrade-status/release.ts';
import {
  isSameRecord,
  type RollOutRecord,
  readRecord,
} from '../operations/upgrade-status/roll-out-record.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';
import { Backoff } from './backoff.ts';
import { rollOut } from './roll-out.ts';
import { runWatched } from './watch.ts';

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

/** Cancels an attempt, because the change may be the fix for what that attempt is waiting for. */
class SupersededError extends CliError {}

/** Runs until it is interrupted. While the record says that the StatefulSets are rolled out, it only reads. */
export async function runController(session: Session, options: ControllerOptions): Promise<never> {
  const { name, checksum, hasObservers, timeoutMs } = options;
  const backoff = new Backoff(session, name);
  let record: RollOutRecord | undefined;
  let isReady = false;
  let lastError = '';
  const printError = (message: string) => {
    if (message !== lastError) session.print(`error: ${message}`);
    lastError = message;
  };
  // If this fails, the next round writes the record again.
  const saveRecord = async (next: RollOutRecord) => {
    record = { hasServed: record?.hasServed, caSteps: record?.caSteps, ...next };
    await options.writeRecord(record).catch((error) => {
      ignoreFailure(error);
      printError(error.message);
    });
  };

  const attemptRollOut = async (version: string) => {
    const markRunning = async () => {
      backoff.reset();
      await saveRecord({ version, state: 'running' });
    };
    const findChange = async () => {
      const current = await readDeclaration(session, name).catch(ignoreFailure);
      if (current === undefined || current.version === version) return undefined;
      return new SupersededError(ExitCode.noAnswer, '');
    };
    if (record?.version !== version) await markRunning();
    try {
      await runWatched(session, findChange, (signal) =>
        rollOut(session, name, {
          timeoutMs,
          keepsRemovedMembers: true,
          acceptedCaSteps: record?.caSteps,
          signal,
          onDeleted: markRunning,
          backOff: (signal) => backoff.wait(signal),
        }),
      );
      await saveRecord({ version, state: 'complete' });
    } catch (error) {
      ignoreFailure(error);
      if (error instanceof SupersededError)
        return session.print(`${name} has changed again, so the rollout starts over`);
      const cause = (error as CliError).message;
      printError(cause);
      await saveRecord({ version, state: 'failed', cause, failedAtMs: session.now() });
      await backoff.addFailure();
      await backoff.wait();
    }
  };

  /** Returns the version of the StatefulSets if they need a rollout. Otherwise it marks this pod as Ready when that is due. */
  const findPendingVersion = async (): Promise<string | undefined> => {
    const { version, checksums, caSteps, hasReplicas } = await readDeclaration(session, name);
    const stored = await readRecord(session, name);
    record ??= stored;
    // A deployment tool that replaces the ConfigMap empties it.
    if (record !== undefined && !isSameRecord(record, stored)) await saveRecord(record);
    // Argo CD may leave this Deployment in place after managed upgrades were turned off.
    if (!checksums.voters) return undefined;
    if (record?.version !== version || record.state !== 'complete') return version;
    const achieved = { ...record, hasServed: record.hasServed || hasReplicas, caSteps };
    if (!isSameRecord(achieved, record)) await saveRecord(achieved);
    // Helm applies this Deployment before the StatefulSets.
    const isDeployed = checksums.voters === checksum && (!hasObservers || checksums.observers === checksum);
    if (isDeployed && !isReady) options.markReady();
    isReady ||= isDeployed;
    if (stored !== undefined) lastError = '';
    return undefined;
  };

  session.print(`watching the StatefulSet ${name}`);
  for (;;) {
    const version = await findPendingVersion().catch((error) => {
      ignoreFailure(error);
      printError(error.message);
      return undefined;
    });
    if (version === undefined) await session.sleep(POLL_INTERVAL_MS);
    else await attemptRollOut(version);
  }
}
