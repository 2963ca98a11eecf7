import * as v from 'valibot';
import { parseJson } from '../util/json.ts';
import type { MemberStatus, PendingStop } from './member-status.ts';
import { type Status, StatusSchema } from './status-schema.ts';

/** The parsed /status response of a member. A missing or invalid value is undefined. */
export interface PeerStatus {
  /** Undefined if the supervisor is an older version, or if it has refused to start ZooKeeper. */
  readonly member: MemberStatus | undefined;
  /** The mode that `srvr` reports, or undefined while the server is not serving. */
  readonly mode: string | undefined;
  readonly waiting: Status['entrypoint']['waiting'];
  readonly myid?: number | undefined;
  /** True if the member is stopping or has announced that it wants to stop. */
  readonly isStopping?: boolean;
  readonly pendingStop?: PendingStop;
  readonly server?: ReturnType<typeof selectServerState>;
  readonly details?: MemberDetails;
  readonly replica?: Status['replica'];
  readonly dataMark?: Status['dataMark'];
  readonly stall?: Status['stall'];
}

/** The parts of /status that are only displayed. The field names are part of `status --output json`. */
export type MemberDetails = ReturnType<typeof selectDetails>;

/** Parses the body of a /status response. Returns undefined if it does not come from zk-entrypoint. */
export function parsePeerStatus(body: string): PeerStatus | undefined {
  const result = v.safeParse(StatusSchema, parseJson(body), { abortEarly: true });
  if (!result.success) return undefined;
  const status = result.output;
  const { myid, state, pendingStop, waiting } = status.entrypoint;
  return {
    mode: status.zookeeper?.mode,
    member: status.member,
    waiting,
    ...(myid !== undefined && { myid }),
    isStopping: state === 'stopping' || state === 'stopped' || pendingStop !== undefined,
    ...(pendingStop && { pendingStop }),
    server: selectServerState(status),
    details: selectDetails(status),
    ...(status.replica && { replica: status.replica }),
    ...(status.dataMark && { dataMark: status.dataMark }),
    ...(status.stall && { stall: status.stall }),
  };
}

/** Returns undefined if the status says neither that ZooKeeper is serving nor why it is not. */
function selectServerState({ zookeeper, survey }: Status) {
  if (zookeeper === undefined) return undefined;
  const { mode, zxid, nodeCount, connections, latencyMs, version, withoutQuorumSeconds } = zookeeper;
  const { problem, cause, clientPort, synced, uptimeSeconds } = survey ?? {};
  if ((mode ?? problem ?? withoutQuorumSeconds) === undefined) return undefined;
  return {
    problem,
    cause,
    clientPort,
    zxid,
    nodeCount,
    connections,
    latencyMs,
    synced,
    version,
    uptimeSeconds,
    withoutQuorumSeconds,
  };
}

function selectDetails({ probes, findings = [], resources, contents, zookeeper, survey, member }: Status) {
  return {
    alive: probes?.live?.ok,
    ready: probes?.ready?.ok,
    findings,
    resources,
    ...(contents && { contents }),
    activity: zookeeper?.activity,
    rejectedConnections: survey?.rejectedConnections,
    /** The ids of the voters that this member knows to have stored the ensemble's data, now or in the past. */
    known: member?.known,
    volume: member?.volume,
    restored: member?.restored,
    history: member?.history,
  };
}
