import { expect, it } from 'vitest';
import { getValidatedPeers } from '../../../../src/supervisor/startup/observation.ts';
import { createPeer } from '../../quorum/peer.ts';
import { createMember, createObservation, createVolume } from './member.ts';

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
