import { expect, it } from 'vitest';
import { getValidatedPeers } from '../../../src/supervisor/observation.ts';
import { createPeer } from '../quorum/peer.ts';
import { createMember, createObservation, createVolume } from './startup/member.ts';

it.each([
  ['a standalone server', '1'],
  ['an ensemble member', '3'],
])(
  'an empty volume is not treated as data loss if the state file says that nothing was ever written (case: %s)',
  async (_server, replicas) => {
    const member = await createMember({ ZK_REPLICAS: replicas }, '3.4.13');
    const classifyData = (isUnwritten?: true) =>
      createVolume(member, { fileNames: [], record: { members: [1], isUnwritten } }).data;
    expect([classifyData(true), classifyData()]).toEqual(['served', 'empty']);
  },
);

it('if the address of a peer leads back to the member itself, the message suggests that ZK_MYID is wrong', async () => {
  const member = await createMember();
  const observation = createObservation(member, createVolume(member), [
    createPeer(3, { instance: member.instance }),
  ]);
  expect(getValidatedPeers(observation)[0]?.noStatusReason).toMatch(/itself.*ZK_MYID/);
});

it.each([
  ['acceptedEpoch', '5', {}, 5],
  ['nothing', '1', {}, 1],
  ['the recorded reach', '1', { reached: { zxids: ['500000007'], consents: 0 } }, 5],
  ['the previous start', '1', { begun: { voters: [1, 2, 3], epoch: 5 } }, 5],
])(
  'a currentEpoch above that of the data files counts only if it is confirmed (by: %s)',
  async (_, acceptedEpoch, record, expected) => {
    const epochFiles = { acceptedEpoch, currentEpoch: '5' };
    expect(createVolume(await createMember(), { epochFiles, record }).epoch).toBe(expected);
  },
);
