/** The manifest check resolves what the manifest determines, and gives no verdict on a guess. */
import { expect, it } from 'vitest';
import { formatCheckResults } from '../../../src/manifest/report.ts';
import {
  applyChanges,
  type Change,
  CONTAINER,
  checkManifestDocuments,
  loadBaseManifest,
  POD,
} from './manifests.ts';

const setEnv = (...env: object[]): Change => [`${CONTAINER}.env`, env];
const fromField = (name: string, fieldPath: string) => ({ name, valueFrom: { fieldRef: { fieldPath } } });
const fromSecret = (name: string) => ({ name, valueFrom: { secretKeyRef: { name: 'absent', key: 'k' } } });
const heapFrom = (resource: string): Change[] => [
  [`${CONTAINER}.resources`, { limits: { memory: '1Gi' }, requests: { memory: '512Mi' } }],
  setEnv(
    { name: 'MEM', valueFrom: { resourceFieldRef: { resource, divisor: '1Mi' } } },
    { name: 'JVMFLAGS', value: '-Xms$(MEM)m -Xmx$(MEM)m' },
  ),
];
const INDEX = "metadata.labels['apps.kubernetes.io/pod-index']";
const mount = (mountPath: string, source: object, subPath?: string): Change[] => [
  [`${POD}.volumes[10]`, { name: 'extra', ...source }],
  [`${CONTAINER}.volumeMounts[10]`, { name: 'extra', mountPath, subPath }],
];
const officialWithInitContainer = (subPath?: string): Change[] => [
  [`${CONTAINER}.envFrom`, []],
  setEnv({ name: 'ZOO_TICK_TIME', value: '2000' }),
  ...mount('/conf', { emptyDir: {} }, 'conf'),
  [
    `${POD}.initContainers`,
    [
      {
        command: ['sh', '-c', 'cp /from/* /to/'],
        volumeMounts: [{ name: 'extra', mountPath: '/to', subPath }],
      },
    ],
  ],
];

it.each<[string, RegExp, Change[]]>([
  ['a heap as large as the limit', /ZK-MEMORY-001 .*would not work/s, heapFrom('limits.memory')],
  ['a heap as large as the request', /would start/, heapFrom('requests.memory')],
  ['a heap from a limit that is not set', /not checked completely/, heapFrom('limits.ephemeral-storage')],
  ['a wrong id from the pod index', /ZK-IDENTITY-00.*would not work/s, [setEnv(fromField('ZK_MYID', INDEX))]],
  [
    'an address that only the pod knows',
    /not checked completely/,
    [setEnv(fromField('ZK_CLIENT_ADDRESS', 'status.podIP'))],
  ],
  ['flags from a missing Secret', /not checked completely/, [setEnv(fromSecret('JAVA_TOOL_OPTIONS'))]],
  ['passwords from a missing Secret', /would start/, [setEnv(fromSecret('ZK_CLIENT_USERS'))]],
  [
    'common flags',
    /would start/,
    [setEnv({ name: 'JVMFLAGS', value: '-XX:+UseG1GC -XX:MaxGCPauseMillis=50 -Da=b' })],
  ],
  [
    'two collectors',
    /not checked completely/,
    [setEnv({ name: 'JVMFLAGS', value: '-XX:+UseG1GC -XX:+UseZGC' })],
  ],
  ['a /conf that an init container fills', /not checked completely/, officialWithInitContainer()],
  [
    'a /conf that no init container can fill',
    /ZK-MANIFEST-015 .*would not work/s,
    officialWithInitContainer('tmp'),
  ],
  [
    'a script from a missing ConfigMap',
    /zookeeper-env.sh.*not checked completely/s,
    mount('/conf/zookeeper-env.sh', { configMap: { name: 'absent' } }, 'k'),
  ],
  [
    'a java.env, which is not run,',
    /java.env: the script runs only in the container.*not checked completely/s,
    [
      ...mount('/conf/java.env', { configMap: { name: 'zk-config' } }, 'env'),
      ['ConfigMap/zk-config data.env', 'JVMFLAGS=-Xmx1g'],
    ],
  ],
])('%s gives %s', async (_, expected, changes) => {
  const results = await checkManifestDocuments(applyChanges(loadBaseManifest(), ...changes));
  expect(formatCheckResults(results).join('\n')).toMatch(expected);
});
