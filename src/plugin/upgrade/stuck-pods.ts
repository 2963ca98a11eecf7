import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { isOutdated } from '../outdated-pods.ts';
import { diagnosePod, findFailedNodes } from '../pod-report.ts';
import { getName, isReady, isTerminating, type Pod } from '../resources.ts';
import { formatCommand, ignoreFailure, type Session } from '../session.ts';
import { loadRelease } from './release.ts';

const CHECK_INTERVAL_MS = 5_000;
/** Lets the kubelet try again, and a node reconnect. */
const PATIENCE_MS = 30_000;
const MIN_RESTARTS = 3;
const CANNOT_START = /^(ImagePullBackOff|ErrImage\w+|InvalidImageName|CreateContainer\w*Error)$/;

/** A pod that is Pending or syncing may only need time. */
function cannotStart({ status }: Pod): boolean {
  return [...status.initContainerStatuses, ...status.containerStatuses].some(
    ({ state: { waiting, terminated }, restartCount }) =>
      CANNOT_START.test(waiting?.reason ?? '') ||
      (restartCount >= MIN_RESTARTS && (waiting !== undefined || Boolean(terminated?.exitCode))),
  );
}

/**
 * Returns a session whose `sleep` throws once waiting is pointless, because a new pod cannot start or a node is down.
 * Otherwise Helm would time out before the Job could report the cause.
 */
export function watchForStuckPods(session: Session, name: string): Session {
  const stuckSinceMs = new Map<string, number>();
  let checkedMs = session.now();
  const check = async () => {
    checkedMs = session.now();
    const release = await loadRelease(session, name).catch(ignoreFailure);
    if (release === undefined) return;
    const { pods } = release.ensemble;
    const failedNodes = await findFailedNodes(session, pods);
    for (const pod of pods) {
      const { uid } = pod.metadata;
      const node = failedNodes.get(getName(pod));
      if (isReady(pod)) stuckSinceMs.delete(uid);
      const isNew = !isTerminating(pod) && !isOutdated(pod, release.sets);
      if (node === undefined && !(isNew && cannotStart(pod))) continue;
      const sinceMs = stuckSinceMs.get(uid) ?? checkedMs;
      stuckSinceMs.set(uid, sinceMs);
      const { cause, lines } = diagnosePod(session, pod, node);
      if (checkedMs - sinceMs < PATIENCE_MS || cause === undefined) continue;
      const next = node === undefined ? `For details, run: ${formatCommand(session, cause.next)}` : [];
      throw new CliError(ExitCode.noAnswer, lines.concat(next).join('\n'));
    }
  };
  return {
    ...session,
    async sleep(ms) {
      if (session.now() - checkedMs >= CHECK_INTERVAL_MS) await check();
      await session.sleep(ms);
    },
  };
}
