import type { Status } from '../../quorum/status-schema.ts';

/** The parts of /status that `status` passes on. The field names are part of `status --output json`. */
export type MemberDetails = ReturnType<typeof selectDetails>;

export function selectDetails(status: Status) {
  const { probes, findings = [], resources, contents, zookeeper, survey, member, info } = status;
  return {
    ...info,
    /** When the supervisor started, which also tells it from that of another ensemble. */
    startedAt: status.entrypoint.startedAt,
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
