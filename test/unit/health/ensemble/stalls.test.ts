import { expect, it } from 'vitest';
import type { MemberResponses } from '../../../../src/health/ensemble/member-summary.ts';
import { respondToRequest } from '../../../../src/health/routes.ts';
import type { StallReport } from '../../../../src/quorum/stall-report.ts';
import { readRecordedResponse } from '../recorded-responses.ts';
import { createRouteInput } from '../route-input.ts';
import {
  collectFakeStatus,
  connectTimeout,
  createElectingMember,
  createSupervisedMember,
  forBothCommands,
} from './members.ts';

const LOG: StallReport = { volumes: [{ name: 'log', path: '/log', hasLog: true, seconds: 12 }] };
const DATA: StallReport = { volumes: [{ name: 'data', path: '/data', hasLog: false, seconds: 12 }] };
const SILENT = forBothCommands(connectTimeout);

function member(id: number, mode: string, stall?: StallReport): Omit<MemberResponses, 'address'> {
  const { srvr, report } = createSupervisedMember(id, mode);
  return { srvr, report: report && { ...report, stall } };
}

it.each([
  [
    'the leader is stalled',
    [member(1, 'leader', LOG), member(2, 'follower'), member(3, 'follower')],
    'degraded: a volume is stalled; 2 of 3 voters are serving; stop no other voter until zk-0',
  ],
  [
    'the leader is stalled and a follower is unreachable from here',
    [member(1, 'leader', LOG), member(2, 'follower'), SILENT],
    'degraded: a volume is stalled',
  ],
  [
    'only the snapshot volumes are stalled',
    [member(1, 'leader', DATA), member(2, 'follower', DATA), member(3, 'follower', DATA)],
    'degraded: 3 volumes are stalled',
  ],
  [
    'a follower waits although the leader responds',
    [member(1, 'leader'), member(2, 'follower', { volumes: [], waitingSeconds: 10 }), member(3, 'follower')],
    'healthy',
  ],
  [
    'an idle ensemble has two stalled volumes',
    [member(1, 'leader', LOG), member(2, 'follower', LOG), member(3, 'follower')],
    'no write can commit: 2 volumes are stalled; 1 of 3 voters is serving; repair the storage of zk-0, zk-1',
  ],
  [
    'the leader is stalled and a follower has left',
    [member(1, 'leader', LOG), member(2, 'follower'), createElectingMember(3, 5)],
    'no write can commit: a volume is stalled',
  ],
  [
    'the others have left a stalled leader',
    [member(1, 'leader', LOG), createElectingMember(2, 0), createElectingMember(3, 0)],
    'no write can commit until a new leader is elected; zk-1, zk-2 are electing',
  ],
  [
    'the leader commits nothing',
    [member(1, 'leader', { volumes: [], commitSeconds: 10 }), member(2, 'follower'), SILENT],
    'no write can commit: the leader gets too few acknowledgements; bring zk-2 back up',
  ],
  [
    'clients wait and the leader is silent',
    [SILENT, member(2, 'follower', { volumes: [], waitingSeconds: 10 }), member(3, 'follower')],
    'no write can commit: no leader responds',
  ],
  ['a single server is stalled', [member(1, 'standalone', LOG)], 'no write can commit: a volume is stalled'],
])('the verdict if %s', async (_name, members, verdict) => {
  const { quorum } = await collectFakeStatus(members);
  expect(quorum.sentence.slice(0, verdict.length)).toBe(verdict);
  expect(quorum.exists).toBe(!verdict.startsWith('no write'));
});

it.each([
  ['/readyz', 'serving', LOG, 503],
  ['/readyz', 'serving', DATA, 200],
  ['/readyz', 'ruok', LOG, 200],
  ['/ruok', 'serving', LOG, 200],
  ['/livez', 'serving', LOG, 200],
] as const)('%s names the stalled volume with ZK_READINESS=%s (%#)', (url, readiness, stall, status) => {
  const srvr = readRecordedResponse('3.9.6-leader-srvr');
  const input = createRouteInput({ readiness, stall, hasSoundPeer: true }, { ruok: 'imok', srvr });
  expect(respondToRequest({ method: 'GET', url }, input)).toMatchObject({
    status,
    body: expect.stringContaining(`no write to ${stall.volumes[0]?.path} has completed for 12 s`),
  });
});
