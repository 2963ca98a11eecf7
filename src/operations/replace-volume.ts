import { CliError, ExitCode } from '../util/exit-codes.ts';
import { announceLoss, announceTarget, type ChangeFlags } from './announce.ts';
import { formatRecord, formatVolumeRecords } from './cluster/pod-listing.ts';
import { getName } from './cluster/resources.ts';
import { findEnsemble } from './cluster/select-ensemble.ts';
import { addOutcome, awaitAll, formatCommand, ignoreFailure, type Session } from './session.ts';
import { runSteps } from './step-loop.ts';

/** The PVCs are listed after the pods, so that a new pod is never seen without the PVCs that were created for it. */
const TYPES = ['pods', 'statefulsets', 'persistentvolumeclaims'] as const;

/** Replaces the PVCs of a pod in the steps that `zk-entrypoint plan-replace-volume` chooses. */
export async function replaceVolume(
  session: Session,
  pod: string,
  flags: ChangeFlags & { readonly timeout: number },
): Promise<number> {
  const deleted: string[] = [];
  await runReplacement(session, pod, flags, deleted).catch((error) => {
    throw addOutcome(
      error,
      deleted.length === 0
        ? 'nothing was changed'
        : `the replacement has begun but is not confirmed. Unless kubectl zk status shows that ${pod} is syncing, run this command again.`,
    );
  });
  return 0;
}

async function runReplacement(
  session: Session,
  pod: string,
  flags: ChangeFlags & { readonly timeout: number },
  deleted: string[],
): Promise<void> {
  const { cluster, print } = session;
  const [initial, classes] = await Promise.all([
    cluster.get(TYPES),
    cluster.get(['storageclasses']).catch(ignoreFailure),
  ]);
  const ensemble = findEnsemble(pod, initial.pods, initial.statefulsets);
  const set = initial.statefulsets.find((candidate) => getName(candidate) === ensemble?.statefulSet);
  if (ensemble?.namedPod === undefined || set === undefined)
    throw new CliError(
      ExitCode.noAnswer,
      `${pod} is not a pod of a StatefulSet in the namespace ${cluster.namespace}; specify a pod, and its namespace with -n`,
    );
  announceTarget(session, ensemble);
  const claims = set.spec.volumeClaimTemplates.map((template) => `${getName(template)}-${pod}`);
  await awaitAll([
    cluster.delete('pods', [pod], { isDryRun: true }),
    ...(claims.length > 0 ? [cluster.delete('persistentvolumeclaims', claims, { isDryRun: true })] : []),
  ]);
  const loss = `The data on ${claims.join(', ')} will be deleted, including any quarantine. ${pod} then syncs from the leader.`;

  // An approved step must follow at once, so the countdown comes after a dry run, and before the real checks.
  let isPreview = flags.dryRun === true || (session.isInteractive && !flags.yes);
  let isAnnounced = false;
  const deletedUids = new Set<string>();
  await runSteps(session, {
    ensemble,
    initial,
    deleted,
    types: TYPES,
    timeoutMs: flags.timeout,
    blockedReason: `the volume of ${pod} is not safe to delete yet`,
    timeoutAdvice: `See ${formatCommand(session, `kubectl zk status ${pod}`)}`,
    describe: (resources) => ({
      args: ['plan-replace-volume', pod, ...(isPreview ? ['--dry-run'] : [])],
      records: [
        ...formatVolumeRecords(resources),
        ...(classes ? [formatRecord('classes', classes.storageclasses.map(getName))] : []),
        ...(isPreview ? ['dry-run'] : []),
      ],
    }),
    async perform({ kind, names, message }, resources, timeoutMs) {
      if (kind === 'unsupported')
        throw new CliError(
          ExitCode.noAnswer,
          `${message}; upgrade the image, or replace the volume by hand, as described in docs/recovery.md`,
        );
      const isDeletion = kind === 'delete-claims' || kind === 'delete-pod';
      if (isDeletion && flags.dryRun)
        throw new CliError(ExitCode.noAnswer, 'a member asked for a deletion during a dry run');
      if (!isAnnounced && (isPreview ? kind === 'done' : isDeletion)) {
        isAnnounced = true;
        isPreview = flags.dryRun === true;
        if (await announceLoss(session, loss, flags)) return 'changed';
      }
      if (kind === 'done') print(message);
      if (!isDeletion) return kind === 'done' ? 'done' : 'wait';
      if (kind === 'delete-claims' && !names.every((name) => claims.includes(name)))
        throw new CliError(
          ExitCode.noAnswer,
          `a member asked to delete the PVC ${names.join(', ')}, but ${pod} has only ${claims.join(', ')}`,
        );

      const [type, targets] =
        kind === 'delete-claims' ? (['persistentvolumeclaims', names] as const) : (['pods', [pod]] as const);
      const uids = resources[type].flatMap(({ metadata }) =>
        targets.includes(metadata.name) ? metadata.uid : [],
      );
      if (uids.some((uid) => deletedUids.has(uid)))
        throw new CliError(
          ExitCode.noAnswer,
          `kubectl delete succeeded, but ${targets.join(', ')} is unchanged`,
        );
      for (const uid of uids) deletedUids.add(uid);
      print(`deleting ${type === 'pods' ? 'pod' : 'PVC'} ${targets.join(' ')} (${message})`);
      const isFirstChange = deleted.length === 0;
      if (isFirstChange) deleted.push(pod);
      await cluster.delete(type, targets, { timeoutMs });
      if (isFirstChange) return 'changed';
      // New pods can keep getting the old PVC, so deleting them does not extend the timeout.
      return deletedUids.size <= claims.length + 1 ? 'again' : 'wait';
    },
  });
}
