import { expect, it } from 'vitest';
import { checkManifestDocuments } from '../manifests.ts';

const DATA_MOUNT = { name: 'data', mountPath: '/data' };
const READ_ONLY_ROOT = { securityContext: { readOnlyRootFilesystem: true } };
const OTHER_USER = { runAsUser: 1001, runAsGroup: 1001, fsGroup: 1001 };
const withLogDir = { env: [{ name: 'ZOO_LOG_DIR', value: '/logs' }] };

it.each<[string, object, object, string[]]>([
  ['no volume', { volumeMounts: [] }, { fsGroup: 1000 }, ['error ZK-VOLUME-017']],
  ['a read-only root file system', READ_ONLY_ROOT, { fsGroup: 1000 }, []],
  ['an arbitrary uid', {}, OTHER_USER, []],
  [
    'a chosen directory on a read-only root',
    { ...READ_ONLY_ROOT, ...withLogDir },
    { fsGroup: 1000 },
    ['error ZK-VOLUME-003'],
  ],
  ['a chosen directory of another user', withLogDir, OTHER_USER, ['error ZK-VOLUME-003']],
  ['a chosen directory and group 0', withLogDir, { ...OTHER_USER, supplementalGroups: [0] }, []],
  [
    'a read-only data volume',
    { volumeMounts: [{ ...DATA_MOUNT, readOnly: true }] },
    { fsGroup: 1000 },
    ['error ZK-VOLUME-003'],
  ],
  ['no fsGroup', {}, {}, ['note ZK-MANIFEST-047']],
  ['no fsGroup, but root', {}, { runAsUser: 0 }, []],
])(
  'the check predicts whether the server can use its directories (case: %s)',
  async (_case, overrides, securityContext, expected) => {
    const env = [{ name: 'ZOO_MY_ID', value: '1' }];
    const spec = {
      securityContext,
      containers: [{ name: 'zk', image: 'zk-entrypoint:3.9', env, volumeMounts: [DATA_MOUNT], ...overrides }],
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
    };
    const [result] = await checkManifestDocuments([
      { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'zk' }, spec },
    ]);
    const findings = result?.findings.filter(
      ({ code, severity }) => severity === 'error' || code === 'ZK-MANIFEST-047',
    );
    expect(findings?.map(({ severity, code }) => `${severity} ${code}`)).toEqual(expected);
  },
);
