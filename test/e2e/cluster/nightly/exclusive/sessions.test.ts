import { expect, it } from 'vitest';
import {
  installForSessions,
  MEMBER_SERVICES,
  openClusterSessions,
  turnOffNodeOf,
} from '../../../../support/cluster/sessions.ts';

it("the next leader marks the pod on a dead leader's node, and Java clients keep their sessions through both kinds of Service", async () => {
  const release = await installForSessions('--set=service.perMember.internal=true,markDeadPods=true');
  const { namespace } = release;
  const leader = (await release.leader()).name;
  const follower = await release.follower();
  const clients = await Promise.all(
    ['zk:2181', MEMBER_SERVICES].map((servers) => openClusterSessions(namespace, servers, 30)),
  );

  const repair = await turnOffNodeOf(release, leader);
  expect(await Promise.all(clients.map((finish) => finish()))).toMatchObject([{ lost: 0 }, { lost: 0 }]);
  expect(await namespace.kubectl('describe', 'pod', leader)).toMatch(
    new RegExp(`the ZooKeeper leader zk-\\d marked ${leader} as not ready`),
  );
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: follower } };
  namespace.writeFile('eviction.json', JSON.stringify(eviction));
  const path = `/api/v1/namespaces/${namespace.name}/pods/${follower}/eviction?dryRun=All`;
  await expect(namespace.kubectl('create', `--raw=${path}`, '--filename=eviction.json')).rejects.toThrow(
    'disruption budget',
  );
  await repair();
});
