import { expect, it } from 'vitest';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import {
  findUnlistedMembers,
  type LocalEnsembleConfig,
  listConfiguredMembers,
  listDiscoveredConfigurations,
} from '../../../../src/health/ensemble/members.ts';
import type { MemberStatus } from '../../../../src/quorum/member-status.ts';
import type { Peer } from '../../../../src/quorum/peer.ts';
import { createFakeMachine } from '../../../support/fake-machine.ts';

const variables = {
  ZK_REPLICAS: '2',
  ZK_MEMBERSHIP: 'dynamic',
  POD_NAME: 'zk-0',
  ZK_DOMAIN: 'zk.default.svc',
};
const { config: ready } = await resolveConfig(createFakeMachine({ release: '3.9.6', variables }), {
  versionAssumption: { kind: 'nothing' },
});
const config = ready as LocalEnsembleConfig;

it('the ensemble status finds running members that are missing from the server list, and ignores pods of other ensembles', async () => {
  const createPeer = (id: number, servers: readonly string[]): Peer => ({
    member: { ...config.ensemble.self, id, host: `10.0.0.${id}` },
    noStatusReason: '',
    status: { id, servers } as MemberStatus,
  });
  const knownServer = '1=zk-0.zk.default.svc:2888:3888';
  const found = findUnlistedMembers(
    config,
    [
      createPeer(2, [knownServer, '2=zk-1.zk.default.svc:2888:3888']),
      createPeer(3, [knownServer, '3=zk-2.zk.default.svc:2888:3888:observer']),
      createPeer(4, ['1=db-0.zk.default.svc:2888:3888', '4=db-3.zk.default.svc:2888:3888']),
      { member: config.ensemble.self, noStatusReason: 'does not answer' },
    ],
    listConfiguredMembers(config),
  );
  expect(found).toMatchObject([{ id: 3, name: 'zk-2.zk.default.svc', host: '10.0.0.3', votes: false }]);
});

it.each([
  ['this ensemble', ['zk-0.zk.default.svc', 'zk-1.zk.default.svc', 'zk-2.zk.default.svc'], 1],
  ['another ensemble', ['db-0.zk.default.svc', 'db-1.zk.default.svc'], 0],
  ['a host in another domain', ['zk-0.zk.default.svc', 'zk-1.zk.other.svc'], 0],
])('from a discovered pod that lists %s (%j), the status takes %d configurations', (_, hosts, count) => {
  const { self } = config.ensemble;
  const members = hosts.map((host, index) => ({ ...self, host, id: index + 1 }));
  const servers = members.map(({ id, host }) => `${id}=${host}:2888:3888`);
  const status = { id: 3, servers, committed: { version: '5', servers } } as unknown as MemberStatus;
  const peer = { member: self, noStatusReason: '', status, committed: { version: 5n, members } };
  expect(listDiscoveredConfigurations(config, [{ ...peer, mode: 'follower' }])).toHaveLength(count);
  expect(listDiscoveredConfigurations(config, [peer]), 'a pod that does not serve').toEqual([]);
});
