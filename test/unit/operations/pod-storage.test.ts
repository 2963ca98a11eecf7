import { expect, it } from 'vitest';
import { listEphemeralMounts } from '../../../src/operations/cluster/pod-storage.ts';
import type { Pod } from '../../../src/operations/cluster/resources.ts';

it('the mounts that are deleted with a pod are listed as the kernel names them, whatever their volumes are called', () => {
  const volumes = [
    { name: 'data', persistentVolumeClaim: { claimName: 'data-zk-0' } },
    { name: 'logs', emptyDir: {} },
    { name: 'scratch', ephemeral: {} },
    { name: 'timezone', hostPath: {} },
  ];
  const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/var//${name}/` }));
  const pod = { spec: { volumes, containers: [{ volumeMounts }] } } as unknown as Pod;
  expect(listEphemeralMounts(pod)).toEqual(['/var/logs', '/var/scratch']);
});
