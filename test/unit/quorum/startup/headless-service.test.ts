import { expect, it } from 'vitest';
import { NAME_DOES_NOT_RESOLVE, type Peer } from '../../../../src/quorum/peer.ts';
import { checkPeerNames } from '../../../../src/quorum/startup/headless-service.ts';

const peer = (host: string, noStatusReason = NAME_DOES_NOT_RESOLVE) =>
  ({ member: { host }, noStatusReason }) as Peer;
const [second, third] = ['zk-1.zk-hs.default.svc.cluster.local', 'zk-2.zk-hs.default.svc.cluster.local'];

it('the headless Service is named if the name of no peer resolves', () => {
  expect(checkPeerNames([peer(second), peer(third)])?.remedy).toContain('the headless Service zk-hs exists');
});

it.each<[string, Peer[]]>([
  ['one peer resolves', [peer(second), peer(third, 'cannot be reached')]],
  ['the peers are not pods', [peer('zk-1.example.com'), peer('zk-2.example.com')]],
  ['there are no peers', []],
])('no Service is named if %s', (_, peers) => {
  expect(checkPeerNames(peers)).toBeUndefined();
});
