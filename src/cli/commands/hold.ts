import { setTimeout as sleep } from 'node:timers/promises';
import type { ResolvedConfig } from '../../config/resolve.ts';
import { monotonicMs } from '../../platform/clock.ts';
import { askSupervisor } from '../../platform/process/control-socket.ts';
import { HOLD_ANNOUNCEMENT_MS } from '../../quorum/announced-stops.ts';
import { formatQuorum } from '../../quorum/count-quorum.ts';
import { announceStop, withdrawStop } from '../../quorum/io/announce-stop.ts';
import { queryLocalServer } from '../../quorum/io/local-server.ts';
import { queryEnsembleMembers } from '../../quorum/io/query-peers.ts';
import { decideHold, markApprovedStops } from '../../quorum/safe-stop.ts';
import { isVolumeEmpty } from '../../storage/data-files.ts';
import { listVolume } from '../../storage/io/list-data-files.ts';
import { deleteHoldFile, readHoldFile, writeHoldFile } from '../../storage/io/marker-files.ts';
import { DROP_PRIVILEGES } from '../../supervisor/startup/drop-privileges.ts';
import { readInitialObservation } from '../../supervisor/startup/initial-observation.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { interpretSrvrResult, isVotingMode } from '../../zookeeper/four-letter/responses.ts';
import type { FlagsOf } from '../definitions.ts';
import { loadLocalConfig, requireValidConfig } from '../load-config.ts';
import { queryLocalSupervisor } from '../local-supervisor.ts';
import { print, printToStderr } from '../output.ts';
import { findSupervisorUser } from '../supervisor-process.ts';

const QUERY_TIMEOUT_MS = 3_000;
const RETRY_INTERVAL_MS = 100;

/**
 * Runs `zk-entrypoint hold`, which stops ZooKeeper for maintenance and keeps it stopped until the `release`
 * command is run. Exits with code 69 if the other voters would have no quorum without this member.
 */
export async function hold({
  reason,
  withoutQuorum,
  dryRun,
  ...configFlags
}: FlagsOf<'hold'>): Promise<number> {
  const config = requireValidConfig(
    (await loadLocalConfig(configFlags, DROP_PRIVILEGES)).resolution,
    'parsed',
  );
  const { dataDir, confDir } = config.settings;
  const isEmpty = isVolumeEmpty(listVolume(config.settings, config.distribution.version));
  if (isEmpty && findSupervisorUser(confDir) === undefined)
    printToStderr(
      `warning: ${dataDir} has no data and no supervisor runs here, so this may not be the member's volume; check the data directory, and reach an anonymous volume with docker run --volumes-from`,
    );
  if (readHoldFile(dataDir) !== undefined) {
    print('this member is already on hold; run zk-entrypoint release to let it start');
    return 0;
  }
  if (dryRun) {
    if (withoutQuorum !== true) await requireQuorumWithoutMember(config, async () => true);
    print('dry run: this member can be put on hold, and nothing was changed');
    return 0;
  }
  const announce = () => announceStop(confDir, 'hold');
  // Tell the peers that this member is about to stop, so that two members do not stop at the same time.
  // Withdraw this announcement only if the command fails. If the command succeeds, the peers must keep seeing
  // the announcement until the supervisor itself reports that it is stopping.
  try {
    if (withoutQuorum === true) await announce();
    else await requireQuorumWithoutMember(config, announce);
    writeHoldFile(dataDir, reason.replaceAll(/\s+/g, ' ').trim());
  } catch (error) {
    await withdrawStop(confDir);
    throw error;
  }
  // A supervisor that does not answer, such as one in another container, finds the hold file within seconds.
  await askSupervisor(confDir, { hold: true }, QUERY_TIMEOUT_MS);
  print(
    'held: this member is on hold until you run zk-entrypoint release; if ZooKeeper is running, it stops now, so wait until zk-entrypoint status shows "on hold" before you change its files',
  );
  return 0;
}

/**
 * Runs `zk-entrypoint release`, which lets ZooKeeper start again after the `hold` command has stopped it.
 * Exits with code 0 even if the member was not on hold.
 */
export async function release(flags: FlagsOf<'release'>): Promise<number> {
  const { dataDir } = requireValidConfig(
    (await loadLocalConfig(flags, DROP_PRIVILEGES)).resolution,
    'parsed',
  ).settings;
  const isOnHold = readHoldFile(dataDir) !== undefined;
  if (isOnHold) deleteHoldFile(dataDir);
  print(isOnHold ? 'released: startup continues within a few seconds' : 'this member is not on hold');
  return 0;
}

/**
 * Checks that the ensemble keeps its quorum when the server of this member stops.
 * @throws CliError if the quorum would be lost
 */
async function requireQuorumWithoutMember(
  config: ResolvedConfig,
  announce: () => Promise<boolean | undefined>,
): Promise<void> {
  const response = await queryLocalServer(config.settings, 'srvr', QUERY_TIMEOUT_MS);
  const srvr = interpretSrvrResult(response);
  const mode = srvr.serving ? srvr.mode : undefined;
  const hasNoVote = response.kind === 'refused' || mode === 'observer' || mode === 'standalone';
  if (hasNoVote) return;

  const { member } = readInitialObservation(config, '').observation;
  const { settings, ensemble } = member.config;
  const thisMember = {
    myid: ensemble.myid,
    isLeader: mode === 'leader',
    isServing: isVotingMode(mode),
    voters: member.voters,
  };
  // A `hold` command on a peer may have been killed after it announced that the peer would stop. The deadline
  // is long enough for such a stale announcement to expire.
  const deadlineMs = monotonicMs() + HOLD_ANNOUNCEMENT_MS + QUERY_TIMEOUT_MS;
  for (;;) {
    const isAnnounced = await announce();
    const [peers, local] = await Promise.all([
      queryEnsembleMembers(member, member.peers, settings, QUERY_TIMEOUT_MS),
      queryLocalSupervisor(settings),
    ]);
    // This member may itself have approved the restart of another one.
    const self = { member: ensemble.self, status: local?.member, noStatusReason: '' };
    const { kind, quorum } = decideHold({
      ...thisMember,
      peers: markApprovedStops([self, ...peers], ensemble.myid).slice(1),
    });
    if (kind === 'hold') {
      if (!isAnnounced)
        printToStderr(
          'warning: the supervisor did not answer, so the other members were not told that this member is stopping; if you are stopping another member at the same time, check the quorum with zk-entrypoint status',
        );
      return;
    }
    if (kind === 'refuse' || monotonicMs() > deadlineMs)
      throw new CliError(
        ExitCode.noAnswer,
        `the ensemble would have no quorum without this member (${formatQuorum(quorum)}); bring the other members back first (zk-entrypoint status), or stop this member anyway with --without-quorum`,
      );
    await sleep(RETRY_INTERVAL_MS);
  }
}
