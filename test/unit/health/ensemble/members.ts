import { collectEnsembleStatus } from '../../../../src/health/ensemble/ensemble-status.ts';
import { selectDetails } from '../../../../src/health/ensemble/member-details.ts';
import type { MemberResponses, MemberTarget } from '../../../../src/health/ensemble/member-summary.ts';
import type { CommittedMembers } from '../../../../src/health/ensemble/members.ts';
import { readReplica } from '../../../../src/health/replicas/sample.ts';
import { respondToRequest } from '../../../../src/health/routes.ts';
import type { SupervisorPhase, WaitingStatus } from '../../../../src/health/supervisor-state.ts';
import type { MemberStatus } from '../../../../src/quorum/member-status.ts';
import { parseStatus, type Status } from '../../../../src/quorum/status-schema.ts';
import type { RequestResult } from '../../../../src/util/request-result.ts';
import { readRecordedResponse } from '../recorded-responses.ts';
import { createCommandResult, createRouteInput, SERVING_SUPERVISOR } from '../route-input.ts';

export const responseTimeout: RequestResult = {
  kind: 'timeout',
  stage: 'answer',
  timeoutMs: 3_000,
  received: '',
  tookMs: 3_000,
};

export const connectTimeout: RequestResult = { ...responseTimeout, stage: 'connect' };
export const noRoute: RequestResult = { kind: 'unreachable', code: 'EHOSTUNREACH', tookMs: 3 };
export const connectionRefused: RequestResult = { kind: 'refused', tookMs: 0.2 };

/**
 * Returns the `srvr` and `mntr` responses recorded from a real server. `state` names the recording, such as
 * `3.9.6-leader`.
 */
export const loadResponses = (state: string) => ({
  srvr: createCommandResult(readRecordedResponse(`${state}-srvr`)),
  mntr: createCommandResult(readRecordedResponse(`${state}-mntr`)),
});

/** Returns the responses of a fake member that gives the same result for the `srvr` and `mntr` commands. */
export const forBothCommands = (exchange: RequestResult) => ({ srvr: exchange, mntr: exchange });

export const leader = loadResponses('3.9.6-leader');
export const follower = loadResponses('3.9.6-follower');
export const withoutQuorum = loadResponses('3.9.6-no-quorum');
export const standalone = loadResponses('3.9.6-standalone');
export const readOnly = loadResponses('3.9.6-read-only');
export const unsynced = {
  ...follower,
  mntr: createCommandResult(
    readRecordedResponse('3.9.6-follower-mntr').replace(
      'following - broadcast',
      'following - synchronization',
    ),
  ),
};

export const SINCE = '2026-01-02T03:04:05.678Z';

/** Returns the responses of a member whose supervisor reports that it has been without quorum for `seconds`. */
export function createElectingMember(id: number, seconds: number): Omit<MemberResponses, 'address'> {
  const withoutQuorumSinceMs = SERVING_SUPERVISOR.nowMs - 1_000 * seconds;
  const member = () => ({ ...createMemberStatus(id), waiting: false });
  const facts = createRouteInput(
    { member, withoutQuorumSinceMs },
    { ruok: 'imok', srvr: readRecordedResponse('3.9.6-no-quorum-srvr') },
  );
  const { body } = respondToRequest({ method: 'GET', url: '/status' }, facts);
  return { report: parseStatus(body) };
}

/** Returns the responses of a member whose supervisor reports that ZooKeeper is serving in the given mode. */
export function createSupervisedMember(
  id: number,
  mode: string,
  overrides: Partial<MemberStatus> = {},
  phase: SupervisorPhase = 'serving',
): Omit<MemberResponses, 'address'> {
  const member = () => ({ ...createMemberStatus(id), waiting: false, ...overrides });
  const srvr = readRecordedResponse('3.9.6-follower-srvr').replace('Mode: follower', `Mode: ${mode}`);
  const { body } = respondToRequest(
    { method: 'GET', url: '/status' },
    createRouteInput({ member, phase }, { ruok: 'imok', srvr }),
  );
  return { srvr: createCommandResult(srvr), report: parseStatus(body) };
}

/** Returns the parsed /status response of a member that is waiting to start ZooKeeper. */
export const createWaitingReport = (id: number) =>
  parseStatus(
    respondToRequest(
      { method: 'GET', url: '/status' },
      createRouteInput({
        phase: 'preparing',
        jvmRunning: false,
        member: () => createMemberStatus(id),
        waiting: WAITING,
      }),
    ).body,
  ) as Status;

/**
 * Returns the responses of a member that is waiting to start ZooKeeper: its client port is closed, but /status
 * responds.
 */
export const createWaitingMember = (id: number) => ({
  ...forBothCommands(connectionRefused),
  report: createWaitingReport(id),
});

const WAITING: WaitingStatus = {
  message:
    'without data this member waits until a quorum serves, or all members have answered: zk-2 does not resolve',
  sinceMs: Date.parse(SINCE),
  remedy: 'to continue anyway, only this time: ZK_CONSENT=empty-volume:zk-0:1f0c9a3e',
};

function createMemberStatus(id: number): MemberStatus {
  const list = { servers: [], voters: [1, 2, 3], known: [] };
  return { id, instance: 'x', ensemble: null, domain: null, ...list, volume: 'empty', waiting: true };
}

/**
 * Builds the status of a fake ensemble with one member for each entry of `responses`. `observers` lists the indexes of
 * the members that do not vote.
 */
export function collectFakeStatus(
  responses: readonly Omit<MemberResponses, 'address'>[],
  observers: readonly number[] = [],
  committed?: CommittedMembers,
) {
  const members = responses.map(
    (_, index): MemberTarget => ({
      name: `zk-${index}`,
      id: index + 1,
      host: `zk-${index}`,
      port: 2181,
      votes: !observers.includes(index),
      healthPort: 8090,
    }),
  );
  const query = async ({ name, id }: MemberTarget) => {
    const response = responses[Number(name.slice(3))] as Omit<MemberResponses, 'address'>;
    const send = async () => response.srvr ?? connectionRefused;
    const reading = await readReplica(send, Promise.resolve(response.mntr), () => 0);
    return { address: `10.0.0.${id}`, reading, ...response };
  };
  return collectEnsembleStatus({ members, committed, name: { name: 'zk', domain: null } }, query);
}

/** Parses a /status response that has only the given top-level fields, and returns the parts that are displayed. */
export const parseDetails = (fields: object) =>
  selectDetails(parseStatus(JSON.stringify({ entrypoint: {}, ...fields })) as Status);
