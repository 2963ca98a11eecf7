import { join } from 'node:path';
import { InvalidArchiveError, listVerifiedEpochs } from '../../../backup/archive.ts';
import { commitReplacement } from '../../../backup/io/replace-data.ts';
import {
  type RestoreInputOptions,
  readFileChunks,
  withRestoreInput,
} from '../../../backup/io/restore-input.ts';
import { stageMember } from '../../../backup/io/stage-member.ts';
import { UploadListener } from '../../../backup/io/upload.ts';
import { createRestoredStateFile, type LocalMember } from '../../../backup/local-member.ts';
import { createFinding, type Finding } from '../../../findings/finding.ts';
import { decideArchiveBootstrap } from '../../../quorum/startup/archive-bootstrap.ts';
import { IMPORT_DIR } from '../../../storage/io/marker-files.ts';
import { CliError } from '../../../util/exit-codes.ts';
import { formatZxid } from '../../../zookeeper/zxid.ts';
import { getValidatedPeers, hasNoEnsembleData, type Observation } from '../../observation.ts';
import { type Gate, type GateOutcome, PASS } from '../run-gates.ts';
import type { StartupServices } from '../services.ts';

const DEFAULT_REMEDY =
  'start the other members, or repair their nodes; in a new ensemble, all need the same ZK_RESTORE_FROM';

/**
 * The archive id and the epoch of a restore that another member has already performed. This member must restore the
 * same archive with the same epoch.
 */
interface PeerRestore {
  readonly id: string;
  readonly epoch: number;
}

/**
 * Creates the startup step for ZK_RESTORE_FROM, which fills a new ensemble with the data of a backup archive instead of
 * starting it empty.
 */
export function createArchiveGate(
  localMember: LocalMember,
  source: string,
  { waiting }: StartupServices,
  restart: () => void,
): Gate {
  const isUpload = source === 'upload';
  const archiveName = isUpload ? 'the uploaded archive' : source;
  const waitForRestoreOutcome = createWaitOutcome(`this member is restoring ${archiveName}`);
  const uploadAdvice =
    localMember.config.platform === 'kubernetes'
      ? 'see the log of the restore job, or run kubectl zk restore'
      : 'run zk-entrypoint restore --members NAMES --exec COMMAND';
  const waitForUploadOutcome = createWaitOutcome(
    'this new member waits for the archive to be uploaded',
    `${uploadAdvice} with the archive; to start with no data, unset ZK_RESTORE_FROM`,
  );
  let uploadListener: UploadListener | undefined;
  let hasRestoreFailed = false;
  let isRestoreCommitted = false;

  const attemptRestore = async (peerRestore: PeerRestore | undefined): Promise<GateOutcome> => {
    if (isUpload) uploadListener ??= await UploadListener.open(localMember.config.settings.confDir);
    const upload = uploadListener?.take();
    if (isUpload && upload === undefined) return waitForUploadOutcome;
    waiting.report(waitForRestoreOutcome.wait);
    try {
      const path = upload ? '-' : source;
      const summary = await restoreArchive(localMember, path, upload?.read ?? readFileChunks, peerRestore);
      const message = `restored ${archiveName} ${summary}`;
      waiting.info(message);
      upload?.reply({ isRestored: true, message });
      isRestoreCommitted = true;
      restart();
      return waitForRestoreOutcome;
    } catch (error) {
      if (!(error instanceof InvalidArchiveError || error instanceof CliError)) throw error;
      const problem =
        error instanceof InvalidArchiveError ? `${archiveName} ${error.message}` : error.message;
      upload?.reply({ isRestored: false, message: problem });
      if (isUpload && (peerRestore === undefined || error instanceof InvalidArchiveError)) {
        waiting.warn(problem);
        return waitForUploadOutcome;
      }
      hasRestoreFailed = true;
      if (peerRestore === undefined) return { kind: 'refuse', findings: [createArchiveFinding(problem)] };
      waiting.warn(
        `this member could not restore the archive in ZK_RESTORE_FROM (${problem}), so it syncs from the member that has already restored the archive`,
      );
      return PASS;
    }
  };

  const decideOutcome = async (observation: Observation): Promise<GateOutcome> => {
    const { member, volume } = observation;
    const wasVolumeUsedBefore =
      !hasNoEnsembleData(volume) ||
      volume.membership.kind !== 'none' ||
      Boolean(volume.stateData?.members.length);
    // After the archive is restored, the startup must not continue in this run. The supervisor
    // restarts itself, as it does after any other restore.
    if (isRestoreCommitted) return waitForRestoreOutcome;
    if (wasVolumeUsedBefore || hasRestoreFailed) return PASS;
    const { myid } = localMember.config.ensemble;
    const decision = decideArchiveBootstrap(myid, member.voters, getValidatedPeers(observation));
    if (decision.kind === 'skip') return PASS;
    if (decision.kind === 'wait')
      return createWaitOutcome(
        `this member has no data, and waits to restore ${isUpload ? 'an archive' : source} only if the ensemble is new: ${decision.reason}`,
      );
    return attemptRestore(decision.expected);
  };

  return async (observation) => {
    const outcome = await decideOutcome(observation);
    if (outcome.kind !== 'wait' || isRestoreCommitted) {
      uploadListener?.close();
      uploadListener = undefined;
    }
    return outcome;
  };
}

function createWaitOutcome(message: string, remedy = DEFAULT_REMEDY): Extract<GateOutcome, { kind: 'wait' }> {
  // The pod reports ready while it waits, because with podManagementPolicy: OrderedReady the other pods are created
  // only after this pod is ready.
  return { kind: 'wait', wait: { reason: 'archive', message, remedy, isReady: true } };
}

function createArchiveFinding(problem: string): Finding {
  return createFinding('ZK-VOLUME-058', {
    subject: 'ZK_RESTORE_FROM',
    problem,
    remedy:
      'change the setting that the problem names, if any; otherwise provide an archive that zk-entrypoint backup --verify accepts, or unset ZK_RESTORE_FROM to start with no data',
  });
}

/**
 * Unpacks the archive into the staging directory, commits it as the new data of this member, and returns a description
 * of the restored state.
 */
async function restoreArchive(
  localMember: LocalMember,
  path: string,
  read: RestoreInputOptions['read'],
  peerRestore: PeerRestore | undefined,
): Promise<string> {
  const { members, config } = localMember;
  const { settings, ensemble } = config;
  const options = { read, scratchDir: join(settings.dataDir, IMPORT_DIR), atMs: settings.restoreAtMs };
  return withRestoreInput(path, options, async ({ chunks, caveats }) => {
    const { archive, epoch } = await stageMember(chunks, localMember, {
      atMs: settings.restoreAtMs,
      members,
      expected: peerRestore,
    });
    const stateData = createRestoredStateFile(localMember, {
      epoch,
      votersWithData: [ensemble.myid],
      members,
      restoreId: archive.id,
      verifiedEpochs: listVerifiedEpochs(archive.manifest),
    });
    commitReplacement(settings, stateData);
    const caveatNotes = caveats.map((caveat) => `; not verified: ${caveat}`).join('');
    return `up to zxid ${formatZxid(archive.chain.lastZxid)}${caveatNotes}`;
  });
}
