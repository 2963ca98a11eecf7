import { expect, it } from 'vitest';
import type { Log } from '../../../../src/platform/logging/logger.ts';
import { MemberState } from '../../../../src/supervisor/member-state.ts';
import { createFirstJoinCheck } from '../../../../src/supervisor/tasks/first-join.ts';
import { createMember, createObservation, createVolume } from '../startup/member.ts';

it.each([
  ['is unready if the old servers appear only after its start', 'follower', false, false],
  ['is ready if they are down, so that their pods are created', undefined, false, true],
  ['is ready if its name would otherwise stay out of DNS', 'follower', true, true],
])('a migrated member %s', async (_case, mode, isNameMissing, isReady) => {
  const member = await createMember({});
  const responses = member.peers.map((peer) => ({ member: peer, noStatusReason: 'does not answer' }));
  const volume = { ...createVolume(member, {}), data: 'served', stateData: undefined } as const;
  const state = new MemberState({ ...createObservation(member, volume), responses });
  const check = createFirstJoinCheck(
    { state, log: {} as Log },
    { isOwnNameMissing: async () => isNameMissing },
    async () => responses.map((peer) => ({ ...peer, mode })),
  );
  expect(state.firstJoinProblem).toBeDefined();
  await check();
  expect(state.firstJoinProblem).toEqual(isReady ? undefined : expect.stringContaining('has not joined'));
});
