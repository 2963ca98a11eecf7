import { describe, expect, it } from 'vitest';
import { deriveEnsemble, type HostIdentity } from '../../../../src/config/ensemble/derive-myid.ts';
import { readSettings } from '../../../../src/config/settings/read.ts';
import { parseVariables } from '../settings/variables.ts';

const DOMAIN = 'zk-headless.default.svc.cluster.local';

interface Host extends Partial<HostIdentity> {
  readonly onVolume?: number;
}

/** Derives the server id and server list of a pod. By default, the pod has a DNS domain and no myid file. */
function deriveIdentity(text: string, hostName: string, { onVolume, ...host }: Host = {}) {
  const { settings } = readSettings({ variables: parseVariables(text), files: new Map() });
  const readIdFromVolume = () => onVolume;
  const { ensemble, findings } = deriveEnsemble(settings, {
    hostName,
    domain: DOMAIN,
    isPod: true,
    readIdFromVolume,
    ...host,
  });
  const members = ensemble?.members
    .map(({ id, host }) => `${id} ${host.replace(`.${DOMAIN}`, '')}`)
    .join(', ');
  return { ensemble, findings, members, codes: findings.map(({ code }) => code) };
}

describe('deriving the server id (myid)', () => {
  it.each<[string, string, number, Host?]>([
    ['ZK_REPLICAS=3', 'zk-0', 1],
    ['ZK_REPLICAS=3', `zk-1.${DOMAIN}`, 2, { domain: undefined }],
    ['ZK_REPLICAS=3', 'my-zoo-keeper-1', 2],
    ['ZK_REPLICAS=10', 'zk-08', 9],
    ['ZK_REPLICAS=12', 'zk-010', 11],
    ['ZK_REPLICAS=3 ZK_MYID_OFFSET=100', 'zk-1', 101],
    ['ZK_REPLICAS=3 ZK_MYID_OFFSET=0', 'zk-0', 0],
    ['ZK_REPLICAS=2 ZK_ORDINALS_START=5', 'zk-6', 7],
    [`ZK_REPLICAS=3 POD_NAME=zk-2 ZK_DOMAIN=${DOMAIN}`, 'node-7', 3],
    [`ZK_REPLICAS=3 POD_NAME=zk-2.${DOMAIN}`, 'node-7', 3, { domain: undefined }],
    ['ZK_REPLICAS=3 POD_NAME=my.set-2', 'my.set-2', 3],
    ['ZK_REPLICAS=1 ZK_MYID=4 ZK_MYID_OFFSET=4', 'laptop', 4],
    ['ZK_ENSEMBLE=127.0.0.1:1:2;127.0.0.1:3:4 ZK_MYID=2', 'laptop', 2],
    ['ZK_ENSEMBLE=alpha;beta;gamma', 'beta', 2],
    ['ZK_ENSEMBLE=server.1=zoo1;server.2=zoo2', 'zoo2', 2, { domain: undefined }],
    ['ZK_ENSEMBLE=a-0;a-1;b-0', 'b-0', 3],
    ['ZK_ENSEMBLE=server.0=a:1:2;server.1=b:1:2', 'a', 0],
    ['ZK_ENSEMBLE=alpha:1:2::0;0.0.0.0:1:2::7', 'beta', 7],
    ['ZK_ENSEMBLE=server.4=service-a;server.7=service-b', 'pod', 7, { onVolume: 7 }],
    // In the next two rows, the volume has the myid file of another pod. The id from the host name must still win.
    ['ZK_ENSEMBLE=service-a;service-b', 'pod-0', 1, { onVolume: 2 }],
    ['ZK_REPLICAS=3', 'zk-0', 1, { onVolume: 2 }],
  ])(
    'the server id is derived from the variables and the host name (variables %s, host %s, expected id %i)',
    (variables, hostName, id, host) => {
      expect(deriveIdentity(variables, hostName, host).ensemble?.myid).toBe(id);
    },
  );
});

describe('deriving the server list', () => {
  it.each<[string, string, string, Host?]>([
    ['ZK_REPLICAS=3', 'zk-0', '1 zk-0, 2 zk-1, 3 zk-2'],
    ['ZK_REPLICAS=2 ZK_ORDINALS_START=5', 'zk-6', '6 zk-5, 7 zk-6'],
    ['ZK_ENSEMBLE=zk-0;zk-1.a.b;10.0.0.3;[fd00::4]', 'zk-0', '1 zk-0, 2 zk-1.a.b, 3 10.0.0.3, 4 fd00::4'],
    ['ZK_ENSEMBLE=zk-2;zk-0;zk-1', 'zk-0', '1 zk-0, 2 zk-1, 3 zk-2'],
    ['ZK_ENSEMBLE=zk-0.a.b;zk-1.a.b', 'zk-0', '1 zk-0.a.b, 2 zk-1.a.b', { domain: undefined }],
    ['ZK_REPLICAS=3 ZK_OBSERVER_OF=zk', 'zko-1', '1 zk-0, 2 zk-1, 3 zk-2, 102 zko-1'],
    ['ZK_REPLICAS=1 ZK_OBSERVER_OF=zk.other.svc', 'zko-0', '1 zk-0.other.svc, 101 zko-0'],
    ['ZK_REPLICAS=2 ZK_MEMBERSHIP=dynamic', 'zk-4', '1 zk-0, 2 zk-1, 5 zk-4'],
    // A standalone server may have any host name. A StatefulSet pod gets its id from its ordinal. Any other
    // standalone server keeps the id from its existing myid file (`onVolume`).
    ['ZK_REPLICAS=1', 'zk-0', '1 zk-0', { domain: undefined, onVolume: 2 }],
    ['ZK_REPLICAS=1', 'zookeeper', '3 zookeeper', { domain: undefined, onVolume: 3 }],
    ['ZK_REPLICAS=1', 'zookeeper-7d9f8b6c5d-24579', '1 zookeeper-7d9f8b6c5d-24579', { domain: undefined }],
    ['ZK_REPLICAS=1', 'ip-10-0-0-12', '8 ip-10-0-0-12', { domain: undefined, isPod: false, onVolume: 8 }],
  ])(
    'the server list is derived from the variables and the host name (variables %s, host %s, expected list %s)',
    (variables, hostName, members, host) => {
      expect(deriveIdentity(variables, hostName, host).members).toBe(members);
    },
  );

  it.each([
    ['ZK_REPLICAS=3 ZK_OBSERVER_OF=zk', 'zko-1', 'observer'],
    ['ZK_REPLICAS=3 ZK_MEMBERSHIP=dynamic', 'zk-4', 'participant'],
  ])(
    'a pod that joins an existing ensemble lists itself as an observer at first (variables %s, pod %s, final role %s)',
    (variables, hostName, targetRole) => {
      expect(deriveIdentity(variables, hostName).ensemble).toMatchObject({
        targetRole,
        self: { role: 'observer' },
      });
    },
  );
});

describe('errors in the server id or server list', () => {
  it.each<[string, string, string, string, Host?]>([
    ['ZK-SETTING-006', '', 'zk-0', 'ZK_REPLICAS'],
    ['ZK-SETTING-012', 'ZK_REPLICAS=3 ZK_ELECTION_PORT=2888', 'zk-0', '2888'],
    ['ZK-IDENTITY-001', 'ZK_REPLICAS=3', 'laptop', '"laptop"'],
    // This host name has no StatefulSet ordinal, so the host names of the other members cannot be derived from
    // it. Setting ZK_MYID does not help.
    ['ZK-IDENTITY-001', 'ZK_REPLICAS=3 ZK_MYID=2', 'laptop', 'ZK_ENSEMBLE'],
    ['ZK-IDENTITY-001', 'ZK_ENSEMBLE=service-a;service-b', 'pod', 'ZK_MYID', { onVolume: 0 }],
    ['ZK-IDENTITY-002', 'ZK_REPLICAS=3', 'zk-3', 'id 4'],
    ['ZK-IDENTITY-002', 'ZK_REPLICAS=1', 'zk-2', 'id 3', { onVolume: 3 }],
    // A ZK_MYID in the pod template would give every pod of the StatefulSet the same server id.
    ['ZK-IDENTITY-002', 'ZK_REPLICAS=3 ZK_MYID=1', 'zk-1', 'member 2'],
    ['ZK-IDENTITY-002', 'ZK_REPLICAS=3 ZK_MYID=1 ZK_MEMBERSHIP=dynamic', 'zk-4', 'member 5'],
    ['ZK-IDENTITY-002', 'ZK_REPLICAS=1 ZK_MYID=4', 'zk-0', 'ZK_MYID_OFFSET'],
    ['ZK-IDENTITY-002', 'ZK_REPLICAS=3 ZK_ORDINALS_START=1', 'zk-0', 'ZK_ORDINALS_START'],
    ['ZK-IDENTITY-002', 'ZK_ENSEMBLE=zk-0;zk-1 ZK_MYID=2', 'zk-0', 'member 1'],
    ['ZK-IDENTITY-002', 'ZK_ENSEMBLE=zk-0.a;zko-0.a:1:2:observer', 'zko-0', 'zko-0.a', { domain: 'b' }],
    ['ZK-IDENTITY-002', 'ZK_ENSEMBLE=zk-0;zk-1;zko-0:1:2:observer', 'zkx-0', 'member 1'],
    ['ZK-IDENTITY-002', 'ZK_REPLICAS=3 ZK_OBSERVER_OF=zk ZK_MYID_OFFSET=1', 'zko-0', 'zk-0'],
    ['ZK-IDENTITY-003', 'ZK_REPLICAS=3', 'zk-0', 'ZK_DOMAIN', { domain: undefined }],
    ['ZK-IDENTITY-003', 'ZK_REPLICAS=3', 'worker-1', 'hostNetwork, set POD_NAME', { domain: undefined }],
    ['ZK-IDENTITY-003', 'ZK_ENSEMBLE=zoo1;zoo2', 'zoo1', 'server.1=zoo1', { domain: undefined }],
    ['ZK-IDENTITY-003', 'ZK_REPLICAS=3 POD_NAME=zk-2', 'node-7.dc', 'node-7.dc'],
    ['ZK-IDENTITY-004', 'ZK_ENSEMBLE=zk-0;zk-1.h;ZK-1.H:2888:3888', 'zk-0', 'zk-1.h:2888'],
    ['ZK-IDENTITY-004', 'ZK_ENSEMBLE=[fd00::1];[FD00:0:0::1] ZK_MYID=1', 'zk-0', '[fd00::1]:2888'],
    ['ZK-IDENTITY-002', 'ZK_REPLICAS=3 ZK_MYID_OFFSET=254', 'zk-0', '256'],
    ['ZK-IDENTITY-002', 'ZK_REPLICAS=3 ZK_ENSEMBLE=zk-0;zk-1', 'zk-0', '2 members'],
    ['ZK-IDENTITY-002', 'ZK_REPLICAS=3 ZK_PEER_TYPE=observer', 'zk-0', 'member 1'],
    ['ZK-IDENTITY-002', 'ZK_REPLICAS=3 ZK_OBSERVER_OF=zk', 'zk-1', 'member 2'],
    ['ZK-IDENTITY-002', 'ZK_ENSEMBLE=zk-0:1:2:observer;zk-1:1:2:observer', 'zk-0', 'observer'],
    // Here only the observer pods set ZK_MYID_OFFSET. The offset shifts every id in their server list, so the
    // observers and the voters would disagree about the ids of the voters.
    ['ZK-IDENTITY-002', 'ZK_ENSEMBLE=zk-0;zko-0:1:2:observer ZK_MYID_OFFSET=4', 'zko-0', 'all members'],
  ])(
    'contradictory or incomplete membership settings are rejected with an explanation (error %s, variables %s, host %s, message mentions %s)',
    (code, variables, hostName, expectedText, host) => {
      const { ensemble, findings } = deriveIdentity(variables, hostName, host);
      expect(ensemble).toBeUndefined();
      const match = findings.find((finding) => finding.code === code);
      expect(`${match?.subject} ${match?.problem}; ${match?.remedy}`).toContain(expectedText);
    },
  );

  it('a host name without a StatefulSet ordinal causes exactly one error', () => {
    expect(deriveIdentity('ZK_REPLICAS=3', 'web.example').codes).toEqual(['ZK-IDENTITY-001']);
  });
});
