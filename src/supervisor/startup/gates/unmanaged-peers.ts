import {
  type CommittedConfiguration,
  listConfigVoterIds,
  pickNewerConfig,
} from '../../../config/ensemble/dynamic-config.ts';
import type { Member } from '../../../config/ensemble/member.ts';
import { isPeerServing, NAME_DOES_NOT_RESOLVE, type Peer } from '../../../quorum/peer.ts';
import { createSecondQuorumFinding } from '../../../quorum/startup/static-list-change.ts';
import { majoritiesOverlap } from '../../../quorum/voter-sets.ts';
import { interpretSrvrResult, isVotingMode } from '../../../zookeeper/four-letter/responses.ts';
import { sendFourLetterCommand } from '../../../zookeeper/io/four-letter-client.ts';
import { describeMemberInMode, type MemberDescription, type Observation } from '../../observation.ts';
import { formatMemberIds } from '../initial-observation.ts';
import { type Gate, type GateResult, PASS, RECHECK } from '../run-gates.ts';
import type { StartupServices } from '../services.ts';

/**
 * How long to wait for peers that are busy or electing a leader. This wait happens only at the first start after a
 * member is migrated to zk-entrypoint.
 */
const MAX_WAIT_FOR_PEERS_MS = 10_000;
const QUERY_TIMEOUT_MS = 2_000;
const RETRY_DELAY_MS = 250;
/** Each query opens a session, so a member that keeps waiting repeats it only this often. */
const QUERY_INTERVAL_MS = 5_000;

/** What a server without zk-entrypoint reveals to a client. */
interface OldServer {
  readonly member: Member;
  readonly mode?: string;
  readonly isElecting?: boolean;
  /** True if the request for the configuration timed out, or lost its connection. */
  readonly needsRetry?: boolean;
  readonly configuration?: CommittedConfiguration;
}

/**
 * Creates the startup check that reads the configuration of the peers that run without zk-entrypoint:
 * - If they have reconfig enabled, its version is above 0, and this member cannot join them with a lower one
 *   (see quorum/reconfig/leave-static-list.ts).
 * - If their voters differ too much from this member's, the migrated members could form a second quorum.
 *
 * Such peers have no /status, so the check reads the world-readable znode /zookeeper/config. A server writes that znode
 * once it has found its leader (ZKDatabase.initConfigInZKDatabase, since 3.5). The check passes if no peer can be queried.
 */
export function createUnmanagedPeersGate({ volume }: Observation, { nowMs }: StartupServices): Gate {
  const isMigratingData = volume.stateData === undefined && volume.data === 'served';
  const deadlineMs = nowMs() + MAX_WAIT_FOR_PEERS_MS;
  const mayBeOldServer = (peer: Peer) =>
    isMigratingData
      ? peer.status === undefined && peer.noStatusReason !== NAME_DOES_NOT_RESOLVE
      : peer.report === undefined && isPeerServing(peer);
  let servers: readonly OldServer[] = [];
  let nextQueryMs = 0;
  return async (observation) => {
    const { member, responses } = observation;
    const { clientPort, membership } = member.config.settings;
    if (nowMs() >= nextQueryMs) {
      const peers = responses.filter(mayBeOldServer);
      servers = await Promise.all(peers.map((peer) => queryOldServer(peer.member, clientPort)));
      const electingServers = servers.filter(({ isElecting }) => isElecting);
      if (electingServers.length > 0 && nowMs() < deadlineMs) return waitForElection(electingServers);
      if (servers.some(({ needsRetry }) => needsRetry) && nowMs() < deadlineMs + MAX_WAIT_FOR_PEERS_MS)
        return RECHECK;
      if (servers.length > 0) nextQueryMs = nowMs() + QUERY_INTERVAL_MS;
    }
    if (membership === 'dynamic')
      return {
        kind: 'pass',
        observed: { responses: responses.map((peer) => addConfiguration(peer, servers)) },
      };
    const isVoter = member.self.role === 'participant';
    return (
      (isMigratingData && isVoter && refuseSecondQuorum(member, servers)) || adoptVersion(member, servers)
    );
  };
}

function waitForElection(servers: readonly OldServer[]): GateResult {
  const hosts = servers.map(({ member }) => member.host).join(', ');
  return {
    kind: 'wait',
    wait: {
      reason: 'unmanaged peers',
      message: `this member waits up to ${MAX_WAIT_FOR_PEERS_MS / 1_000} s to read the server list from ${hosts}`,
      remedy: 'no action is needed',
      isReady: false,
      retryDelayMs: RETRY_DELAY_MS,
    },
  };
}

/** Describes an old server as its supervisor would, so that the usual rules choose how this member starts. */
function addConfiguration(peer: Peer, servers: readonly OldServer[]): Peer {
  const { mode, configuration } = servers.find(({ member }) => member.id === peer.member.id) ?? {};
  if (configuration === undefined || peer.status !== undefined) return peer;
  const { version, members } = configuration;
  if (version === 0n) return { ...peer, hasStaticList: true };
  return { ...peer, mode, committed: { version, members } };
}

function refuseSecondQuorum(
  { voters }: MemberDescription,
  servers: readonly OldServer[],
): GateResult | undefined {
  const listVoters = ({ configuration }: OldServer) => configuration && listConfigVoterIds(configuration);
  const conflictingVoters = servers
    .map(listVoters)
    .find((others) => others && !majoritiesOverlap(others, voters));
  if (conflictingVoters === undefined) return undefined;
  const conflictingPeers = servers
    .filter((server) => listVoters(server)?.join() === conflictingVoters.join())
    .map(({ member }) => member);
  return {
    kind: 'refuse',
    findings: [createSecondQuorumFinding(voters, conflictingVoters, conflictingPeers)],
  };
}

/** Gives a static server list the version of the committed configuration, provided that both have the same members. */
function adoptVersion({ config, instance }: MemberDescription, servers: readonly OldServer[]): GateResult {
  const committed = servers.map(({ configuration }) => configuration).reduce(pickNewerConfig, undefined);
  const startMode = config.input.membership?.startMode;
  const ownVersion = startMode?.kind === 'resume' ? startMode.configuration.version : 0n;
  if (committed === undefined || committed.version <= ownVersion) return PASS;
  const { members } = config.ensemble;
  if (formatMemberIds(members) !== formatMemberIds(committed.members))
    return {
      kind: 'wait',
      wait: {
        reason: 'unmanaged configuration',
        message: `the other servers have reconfig enabled and have committed the members ${formatMemberIds(committed.members)}, so this member cannot join them with the static list ${formatMemberIds(members)}`,
        remedy: 'set ZK_MEMBERSHIP=dynamic',
        isReady: false,
      },
    };
  const configuration = { version: committed.version, members };
  const member = describeMemberInMode(config, instance, { kind: 'resume', configuration }, config.ensemble);
  return { kind: 'pass', observed: { member } };
}

async function queryOldServer(member: Member, clientPort: number): Promise<OldServer> {
  const address = { host: member.host, port: member.clientPort ?? clientPort, timeoutMs: QUERY_TIMEOUT_MS };
  const response = await sendFourLetterCommand({ ...address, command: 'srvr', maxBytes: 65_536 });
  const srvr = interpretSrvrResult(response);
  if (!srvr.serving) {
    const isElecting = srvr.cause === 'no-quorum' || ['timeout', 'empty', 'reset'].includes(response.kind);
    return { member, isElecting };
  }
  if (!isVotingMode(srvr.mode)) return { member };
  const { fetchCommittedConfig } = await import('../../../quorum/io/reconfig-client.ts');
  const result = await fetchCommittedConfig(address);
  return result.kind === 'done'
    ? { member, mode: srvr.mode, configuration: result.configuration }
    : { member, needsRetry: result.isRetryable };
}
