import { expect, it } from 'vitest';
import { FindingStore } from '../../../../src/findings/store.ts';
import { NAME_DOES_NOT_RESOLVE } from '../../../../src/quorum/peer.ts';
import { MemberState } from '../../../../src/supervisor/member-state.ts';
import { runGates } from '../../../../src/supervisor/startup/run-gates.ts';
import { createMember, createObservation, createVolume } from './member.ts';

it.each([
  [NAME_DOES_NOT_RESOLVE, /^check that the headless Service zk-hs exists .*; start the other members$/],
  ['cannot be reached', /^start the other members$/],
])('if each peer %s, the remedy of any wait matches %s', async (noStatusReason, expected) => {
  const member = await createMember();
  const peers = [1, 2].map((ordinal) => ({
    member: { id: ordinal + 1, host: `zk-${ordinal}.zk-hs.default.svc.cluster.local` },
    noStatusReason,
  }));
  const state = new MemberState(createObservation(member, createVolume(member), peers as never));
  const abortController = new AbortController();
  const remedies: string[] = [];
  const waiting = {
    signal: abortController.signal,
    report: ({ remedy }: { remedy: string }) => remedies.push(remedy),
    pause: async () => abortController.abort(),
  };
  const wait = { reason: 'any', message: 'waiting', remedy: 'start the other members', isReady: true };
  const services = { findingStore: new FindingStore({ ignoredFindings: [], strict: false }), waiting };

  await runGates([() => ({ kind: 'wait', wait })], state, services as never, async () => {});
  expect(remedies).toEqual([expect.stringMatching(expected)]);
});
