import { describe, expect, it } from 'vitest';
import {
  canRunContainers,
  plainImage,
  runEngine,
  useContainerNetwork,
} from '../../support/container-engine.ts';
import { HELM_PATH } from '../../support/helm.ts';
import { TestCertificateAuthority } from '../../support/mounted-secret.ts';
import { startChart } from '../container/chart-pods.ts';
import { queryPodMode } from '../container/pod.ts';

/** Creates a Secret with a CA and a wildcard certificate for the DNS name that chart/templates/certificate.yaml uses. */
function createTlsSecret(): object {
  const authority = new TestCertificateAuthority();
  const pair = authority.issue('DNS:*.zoo-zookeeper-headless.default.svc.cluster.local');
  const stringData = { ...pair, 'ca.crt': authority.certificate };
  authority.remove();
  return { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'stores' }, stringData };
}

/** Converts a volume to the Bitnami layout: snapshots and logs in `data`, owned by uid 1001, without zk-entrypoint's files. */
const CONVERT_TO_BITNAMI_LAYOUT = `cd /volume && mv log/version-2/log.* data/version-2/ && rm -r log data/zk-entrypoint.* &&
  chown -R 1001:1001 . && chmod -R u=rwX,go=rX . && find data -type f`;

describe.skipIf(!canRunContainers || HELM_PATH === '')(
  'containers that are started from the rendered Helm chart',
  () => {
    const [tls, claims] = [useContainerNetwork('chart-tls'), useContainerNetwork('chart-claims')];

    it('the containers form an ensemble with client TLS, quorum TLS and an observer', async () => {
      const stores = { enabled: true, existingSecret: 'stores' };
      const { pods } = await startChart(tls(), {
        observers: { replicaCount: 1 },
        tls: { client: stores, quorum: stores },
        extraDeploy: [createTlsSecret()],
      });
      const roles = await Promise.all(pods.map(queryPodMode));
      expect(roles.toSorted()).toEqual(['follower', 'follower', 'leader', 'observer']);
      const client = `const c = require('node:tls').connect({ port: 3181, host: '127.0.0.1', rejectUnauthorized: false },
      () => { console.log(c.getPeerCertificate().subjectaltname); c.end() })`;
      expect((await pods[0]?.exec('node', '-e', client))?.stdout).toContain('zoo-zookeeper-headless');
    });

    it('the containers serve existing data from PVCs that have the directory layout of the Bitnami chart', async () => {
      const { pods, rendered } = await startChart(claims());
      const created = await pods[0]?.exec('zkCli.sh', 'create', '/kept', 'world');
      expect(`${created?.stdout}${created?.stderr}`).toContain('Created /kept');
      for (const { container } of pods) await runEngine('stop', '-t', '120', container);
      for (const [index, { podName }] of rendered.entries()) {
        await runEngine('rm', '-f', pods[index]?.container ?? '');
        const volume = `${claims().name}-data-${podName}:/volume`;
        const args = ['run', '--rm', '--user', '0', '-v', volume, '--entrypoint', 'sh', plainImage];
        const files = await runEngine(...args, '-c', CONVERT_TO_BITNAMI_LAYOUT);
        expect(files).toMatch(/data\/version-2\/log\./);
        expect(files).not.toContain('zk-entrypoint');
      }
      const migrated = await startChart(claims(), { dataLogDir: '/var/lib/zookeeper/data' });
      const result = await migrated.pods[1]?.exec('zkCli.sh', 'get', '/kept');
      expect(result?.stdout).toMatch(/^world$/m);
    });
  },
);
