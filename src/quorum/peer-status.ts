import * as v from 'valibot';
import { parseJson } from '../util/json.ts';
import type { PendingStop } from './member-status.ts';
import { type Status, StatusSchema } from './status-schema.ts';

/** The parsed /status response of a member, and what follows from it. A missing or invalid value is undefined. */
export interface PeerStatus extends Partial<Status> {
  /** The mode that `srvr` reports, or undefined while the server is not serving. */
  readonly mode: string | undefined;
  readonly waiting: Status['entrypoint']['waiting'];
  readonly myid?: number | undefined;
  /** True if the member is stopping or has announced that it wants to stop. */
  readonly isStopping?: boolean;
  readonly pendingStop?: PendingStop | undefined;
  readonly server?: ReturnType<typeof selectServerState>;
  readonly details?: MemberDetails;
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
    ...status,
    mode: status.zookeeper?.mode,
    waiting,
    myid,
    pendingStop,
    isStopping: state === 'stopping' || state === 'stopped' || pendingStop !== undefined,
    server: selectServerState(status),
    details: selectDetails(status),
  };
}

/** Returns undefined if the status says neither that ZooKeeper is serving nor why it is not. */
function selectServerState({ zookeeper, survey }: Status) {
  const isKnown = (zookeeper?.mode ?? survey?.problem ?? zookeeper?.withoutQuorumSeconds) !== undefined;
  return zookeeper !== undefined && isKnown ? { ...survey, ...zookeeper } : undefined;
}

function selectDetails({
  probes,
  findings = [],
  resources,
  contents,
  zookeeper,
  survey,
  member,
  info,
}: Status) {
  return {
    ...info,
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
