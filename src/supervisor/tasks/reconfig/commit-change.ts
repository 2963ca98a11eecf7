/** Reads and changes the dynamic configuration of the ensemble through the local server. */

import {
  type CommittedConfiguration,
  includesMember,
  listConfigVoterIds,
} from '../../../config/ensemble/dynamic-config.ts';
import type { Member } from '../../../config/ensemble/member.ts';
import type { ResolvedConfig } from '../../../config/resolve.ts';
import { getClientAuthMode, requiresClientCertificate } from '../../../config/settings/sasl.ts';
import { getPlaintextAddress } from '../../../config/settings/tls.ts';
import { formatProblem } from '../../../findings/finding.ts';
import { sleepUnlessAborted } from '../../../platform/poll.ts';
import { loadClientCredentials } from '../../../quorum/io/client-credentials.ts';
import { queryLocalSrvr } from '../../../quorum/io/local-server.ts';
import {
  discoverPeersByDns,
  PEER_TIMEOUT_MS,
  queryEnsembleMembers,
  queryPeers,
} from '../../../quorum/io/query-peers.ts';
import {
  fetchCommittedConfig,
  type ReconfigResult,
  sendReconfig,
} from '../../../quorum/io/reconfig-client.ts';
import { formatStaticMemberIds } from '../../../quorum/reconfig/leave-static-list.ts';
import {
  buildNoOpReconfig,
  planNextRemoval,
  type ReconfigRequest,
  type RemovalStep,
} from '../../../quorum/reconfig/next-change.ts';
import { clearStoppingFlags } from '../../../quorum/safe-stop.ts';
import { readDataMark } from '../../../storage/io/data-mark.ts';
import { getLocalConnectAddress } from '../../../util/loopback.ts';
import type { SessionOptions } from '../../../zookeeper/io/session.ts';
import type { MemberContext } from '../../context.ts';
import type { MemberDescription } from '../../observation.ts';
import { buildMemberStatus } from '../../status-for-peers.ts';

const SESSION_TIMEOUT_MS = 10_000;
const RETRY_DELAY_MS = 300;

/** Reads the committed configuration from the local server, after a sync with the leader. */
export async function readEnsembleConfig({ state, superPassword }: MemberContext): Promise<ReconfigResult> {
  const config = state.member.config;
  const connectOptions = await getConnectOptions(config);
  if ('kind' in connectOptions) return connectOptions;
  const result = await fetchCommittedConfig({ ...connectOptions, password: superPassword });
  const startMode = config.input.membership?.startMode;
  // A joining server starts with a configuration file in which it has added itself as an observer. Until the next
  // reconfig, the server wrongly reports that file as the committed configuration (Learner.syncWithLeader,
  // ZKDatabase.initConfigInZKDatabase). In that case, return the configuration that was really committed, which has the
  // same version but does not list this server.
  const isReportingStartupFile =
    result.kind === 'done' &&
    startMode?.kind === 'join' &&
    startMode.configuration.version === result.configuration.version;
  return isReportingStartupFile ? { ...result, configuration: startMode.configuration } : result;
}

/** Sends a reconfig request to the local server, which forwards it to the leader. */
export async function commitReconfig(
  { state, superPassword }: MemberContext,
  change: ReconfigRequest,
): Promise<ReconfigResult> {
  const connectOptions = await getConnectOptions(state.member.config);
  if ('kind' in connectOptions) return connectOptions;
  return sendReconfig({ ...connectOptions, change, password: superPassword });
}

/**
 * Queries the given members, and also all pods of the headless Service. The Service is included to find a `scale`
 * command that runs in a pod which the command has already removed from the ensemble.
 */
export function queryMembersAndService(localMember: MemberDescription, members: readonly Member[]) {
  const { settings } = localMember.config;
  return Promise.all([
    queryPeers(members, settings, PEER_TIMEOUT_MS),
    discoverPeersByDns(localMember.self, settings, PEER_TIMEOUT_MS),
  ]);
}

/**
 * Returns the address and credentials for a session with the local server. The session normally uses the plaintext port
 * on loopback, with SASL if the server requires authentication. It uses the TLS port if the server requires a client
 * certificate.
 */
async function getConnectOptions({
  settings,
  ensemble,
}: ResolvedConfig): Promise<SessionOptions | Extract<ReconfigResult, { kind: 'failed' }>> {
  const timeoutMs = SESSION_TIMEOUT_MS;
  const plaintextOptions = {
    host: getLocalConnectAddress(getPlaintextAddress(settings)),
    port: settings.clientPort,
    timeoutMs,
  };
  if (getClientAuthMode(settings) !== 'require') return plaintextOptions;
  const credentials = await loadClientCredentials(settings);
  if ('code' in credentials)
    return {
      kind: 'failed',
      isRetryable: true,
      message: `requires a client certificate (${formatProblem(credentials)})`,
    };
  return requiresClientCertificate(settings)
    ? { host: ensemble.self.host, port: settings.secureClientPort, timeoutMs, credentials }
    : { ...plaintextOptions, credentials: { user: credentials.user } };
}

interface RemovalOptions {
  /** Returns a predicate that is true for the ids of the members to keep. */
  createKeepFilter(committed: CommittedConfiguration): (id: number) => boolean;
  /** Aborted when the removal times out or is canceled. */
  readonly signal: AbortSignal;
  /**
   * True to raise the configuration version even if no member has to be removed. A request to join is valid only for
   * one configuration version. A new version therefore forces members that are about to join to check again whether
   * they are still wanted.
   */
  readonly invalidatesPendingJoins?: true;
  /** True when this member removes itself during its shutdown. */
  readonly isStopping?: true;
  /** False to finish once the removal is committed, without waiting until the remaining members have saved it. */
  readonly waitsUntilSaved?: boolean;
  reportProgress(message: string): void;
}

type RemovalResult =
  | {
      readonly kind: 'done';
      readonly committed: CommittedConfiguration;
      readonly removedIds: readonly number[];
    }
  | { readonly kind: 'failed'; readonly reason: string };

/** Removes members one at a time, highest id first, and only while a majority of the remaining voters is synced. */
export async function removeMembers(context: MemberContext, options: RemovalOptions): Promise<RemovalResult> {
  const { signal, reportProgress } = options;
  const removedIds: number[] = [];
  let previousConfig: CommittedConfiguration | undefined;
  let needsNewVersion = options.invalidatesPendingJoins === true;
  let failureReason = 'the removal was canceled before the first request';
  while (!signal.aborted) {
    const readResult = await readEnsembleConfig(context);
    if (readResult.kind === 'failed') {
      failureReason = `the server of this member ${readResult.message}`;
      await sleepUnlessAborted(RETRY_DELAY_MS, signal);
      continue;
    }
    const committed = readResult.configuration;
    // Detect removed members by comparing the configuration with the previous one. The response to the reconfig request
    // is not reliable, because it can be lost when the leader is removed.
    const newlyRemovedMembers =
      previousConfig?.members.filter(({ id }) => !includesMember(committed, id)) ?? [];
    for (const { id, host } of newlyRemovedMembers) {
      removedIds.push(id);
      reportProgress(
        `member ${id} (${host}) is removed; the voters are ${listConfigVoterIds(committed).join(', ')}`,
      );
    }
    previousConfig = committed;

    const step = await planRemovalStep(context, committed, options);
    if (step.kind === 'done' && !needsNewVersion) return { kind: 'done', committed, removedIds };
    if (step.kind === 'wait') {
      failureReason = `the removal ${step.reason}`;
    } else {
      const change = step.kind === 'change' ? step.change : buildNoOpReconfig(committed);
      const changeResult = await commitReconfig(context, change);
      if (changeResult.kind === 'done') {
        needsNewVersion = false;
        continue;
      }
      failureReason = `the server of this member ${changeResult.message}`;
      if (!changeResult.isRetryable) break;
    }
    await sleepUnlessAborted(RETRY_DELAY_MS, signal);
  }
  return { kind: 'failed', reason: failureReason };
}

/**
 * Decides whether to remove the next member, to wait, or to finish. A member that is serving is assumed to be synced.
 * The leader verifies that assumption, and rejects an unsafe reconfig with NewConfigNoQuorum.
 */
async function planRemovalStep(
  { state, membership }: MemberContext,
  committed: CommittedConfiguration,
  options: RemovalOptions,
): Promise<RemovalStep> {
  const shouldKeep = options.createKeepFilter(committed);
  const { settings, ensemble } = state.member.config;
  const otherMembers = committed.members.filter(({ id }) => id !== ensemble.myid);
  const responses = await queryEnsembleMembers(state.member, otherMembers, settings, PEER_TIMEOUT_MS);
  if (committed.members.every(({ id }) => shouldKeep(id))) {
    await membership.refresh();
    if (options.waitsUntilSaved === false) return { kind: 'done' };
    // The removal is complete only when the remaining members have saved the new configuration. A server with a full
    // volume applies the configuration without saving it. After a restart, that server would wait for the removed
    // members.
    const localResponse = { member: state.member.self, committed: state.volume.membership.configuration };
    const outdatedHosts = [...(shouldKeep(ensemble.myid) ? [localResponse] : []), ...responses]
      .filter((response) => (response.committed?.version ?? committed.version) < committed.version)
      .map(({ member }) => member.host);
    return outdatedHosts.length === 0
      ? { kind: 'done' }
      : { kind: 'wait', reason: `is not yet saved on the volume of ${outdatedHosts.join(', ')}` };
  }
  const staticMemberIds = formatStaticMemberIds(responses);
  if (staticMemberIds !== '')
    return {
      kind: 'wait',
      reason: `must wait for the members that still use a static server list: ${staticMemberIds}`,
    };
  const srvr = await queryLocalSrvr(settings);
  const self = {
    member: state.member.self,
    mode: srvr.serving ? srvr.mode : undefined,
    report: {
      stall: state.stall,
      // A stalled member does not count anyway, and its volume may hang.
      dataMark: state.stall?.volumes.length ? undefined : await readDataMark(settings.dataDir),
    },
    status: { ...buildMemberStatus(state.observation), voters: listConfigVoterIds(committed) },
  };
  // When this member leaves during its shutdown, peers that are also shutting down still count toward the quorum. A
  // scale-down stops several pods together. If those pods did not count, none of them could leave, and all would remain
  // voters.
  const peers = options.isStopping ? clearStoppingFlags(responses) : responses;
  return planNextRemoval(committed, [self, ...peers], shouldKeep);
}
