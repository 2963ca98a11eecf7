import { describe, expect, it } from 'vitest';
import { buildValuesFromPaths, HELM_PATH, tryRenderChart, type Values } from '../../support/helm.ts';

/** Values that the schema rejects, each for a different reason. */
const invalidValues: Readonly<Record<string, unknown>> = {
  replicaCount: 2.5,
  heapSize: 'lots',
  tickTime: '2s',
  syncLimit: 0,
  'autopurge.snapRetainCount': 1,
  logLevel: 'verbose',
  dataLogDir: 'log',
  stopDelay: 'five',
  'image.repository': '',
  'image.digest': '0123',
  'readinessProbe.timeoutSeconds': 0,
  'livenessProbe.probecommand': 2,
  tolerations: { key: 'a' },
  'persistence.accessModes': [],
  'service.ipFamilies': 'IPv6',
  'containerPorts.client': 70_000,
  'tls.client.auth': 'yes',
  'tls.quorum.existingSecretKeystoreKey': 'tls.crt',
  'auth.quorum.user': 'two words',
  'auth.kerberos.principal': 'zookeeper',
  'commonLabels.team': 5,
  'global.compatibility.openshift.adaptSecurityContext': 'yes',
};

/**
 * Returns the names of the rejected values, such as `a.b`, from Helm’s schema errors. An error has the form `- at
 * '/a/b': …` or `- at '/a': additional properties 'b' not allowed`.
 */
function parseRejectedPaths(stderr: string): string[] {
  return [...stderr.matchAll(/- at '(.*?)': (.*)/g)].flatMap(([, path = '', problem = '']) => {
    const [, unknown] = /^additional properties (.*) not allowed/.exec(problem) ?? [];
    const paths = unknown?.split(', ').map((name) => `${path}/${name.replaceAll("'", '')}`) ?? [path];
    return problem === 'validation failed' ? [] : paths.map((each) => each.slice(1).replaceAll('/', '.'));
  });
}

/**
 * Combinations of chart values that conflict or have no effect. `expectedPaths` lists the value name at the start
 * of each error line that the chart must print.
 */
const conflictingValues: readonly (readonly [title: string, values: Values, expectedPaths: string])[] = [
  [
    'unknown keys',
    {
      replicas: 3,
      ticktime: 2000,
      'autopurge.purgeIntervall': 1,
      'podLabels.team': 'a',
      'image.PullPolicy': null,
    },
    'autopurge.purgeIntervall replicas ticktime',
  ],
  [
    'authentication without its Secrets',
    { 'auth.client.enabled': true, 'auth.quorum.enabled': true, 'auth.quorum.user': 'zk' },
    'auth.client.enabled auth.quorum.user',
  ],
  [
    'Kerberos authentication with dynamic membership',
    { 'auth.client.enabled': true, 'auth.quorum.enabled': true, 'auth.kerberos.existingSecret': 'a' },
    'auth.client.required auth.quorum.enabled',
  ],
  [
    'a transaction log directory that is not on a volume',
    { dataLogDir: '/bitnami/zookeeper/log' },
    'dataLogDir',
  ],
  ['a time without a time zone', { restore: { from: 'latest', at: '2026-01-31 03:00' } }, 'restore.at'],
  ['backups that would all be deleted', { 'backup.enabled': true, 'backup.keep': 0 }, 'backup.keep'],
  [
    'requests above their limits',
    {
      resources: { requests: { memory: '4Gi' }, limits: { memory: '3G' } },
      'observers.replicaCount': 1,
      'observers.resources': { requests: { cpu: 3 }, limits: { cpu: '2500m' } },
    },
    'observers.resources.requests.cpu resources.requests.memory',
  ],
  [
    'two monitors, one with a key that has no effect',
    { metrics: { podMonitor: { enabled: true }, serviceMonitor: { enabled: true, intervall: '5s' } } },
    'metrics.serviceMonitor.enabled metrics.serviceMonitor.intervall',
  ],
  ['quorum authentication without a user', { 'auth.quorum.enabled': true }, 'auth.quorum.enabled'],
  [
    'authentication options while authentication is disabled',
    {
      'auth.client.existingSecret': 'a',
      'auth.quorum.existingSecret': 'a',
      'auth.quorum.mode': 'both',
      'auth.kerberos.existingSecret': 'a',
      'auth.peers.mode': 'want',
      'auth.superUser': 'alice',
    },
    'auth.client.existingSecret auth.quorum.user auth.quorum.mode auth.kerberos.existingSecret auth.peers.mode auth.superUser',
  ],
  [
    'cert-manager without an issuer, and a Java trust store without a Java key store',
    {
      'tls.client.enabled': true,
      'tls.client.existingSecretTruststoreKey': 'trust.jks',
      'tls.certManager.enabled': true,
    },
    'tls.client.existingSecretTruststoreKey tls.certManager.issuerRef.name',
  ],
  [
    'TLS options while TLS is disabled',
    {
      'tls.quorum.existingSecret': 'a',
      'tls.quorum.mode': 'both',
      'tls.trustBundle.configMapName': 'a',
      'tls.certManager': { enabled: true, issuerRef: { name: 'ca' } },
      'service.disableBaseClientPort': true,
    },
    'tls.quorum.existingSecret tls.certManager.enabled tls.quorum.mode tls.trustBundle.configMapName service.disableBaseClientPort',
  ],
  ['client TLS without a certificate', { 'tls.client.enabled': true }, 'tls.client.enabled'],
  [
    'different password Secrets for the client and quorum PEM keys',
    {
      'tls.client': { enabled: true, existingSecret: 'a', passwordsSecretName: 'a' },
      'tls.quorum': { enabled: true, existingSecret: 'a', passwordsSecretName: 'b' },
    },
    'tls.client.passwordsSecretName',
  ],
  [
    'conflicting storage, pod, monitoring and network values',
    {
      persistence: { existingClaim: 'a', dataLogDir: { enabled: true } },
      pdb: { minAvailable: 2, maxUnavailable: 1 },
      podManagementPolicy: 'OrderedReady',
      'metrics.prometheusRule.enabled': true,
      networkPolicy: { ingressNSMatchLabels: { a: 'b' }, extraEgress: [{}] },
    },
    'persistence.existingClaim persistence.dataLogDir.enabled pdb.minAvailable podManagementPolicy metrics.prometheusRule.enabled networkPolicy.ingressNSMatchLabels networkPolicy.extraEgress',
  ],
  [
    'backup values that contradict each other',
    {
      'image.digest': `sha256:${'0'.repeat(64)}`,
      backup: { enabled: true, remote: 'store:zk', existingClaim: 'a' },
      'restore.at': '2026-01-31T03:00:00Z',
    },
    'image.digest backup.remote, restore.at',
  ],
  [
    'values meant for a parent chart or the Bitnami image',
    {
      enabled: false,
      'image.repository': 'bitnamilegacy/zookeeper',
      extraEnvVars: [{ name: 'BITNAMI_DEBUG', value: 'true' }],
    },
    'enabled image.repository extraEnvVars',
  ],
];

describe.skipIf(HELM_PATH === '')('the Helm chart with invalid values', () => {
  it('the chart reports all schema violations in one error, each with its path', async () => {
    const { exitCode, stderr } = await tryRenderChart(buildValuesFromPaths(invalidValues));
    expect(exitCode).toBe(1);
    expect(parseRejectedPaths(stderr).toSorted()).toEqual(Object.keys(invalidValues).toSorted());
  });

  it.each(conflictingValues)(
    'the chart rejects values that conflict or have no effect, and names each of them (case: %s)',
    async (_, values, expectedPaths) => {
      const { exitCode, stderr } = await tryRenderChart(buildValuesFromPaths(values));
      expect(exitCode).toBe(1);
      expect([...stderr.matchAll(/^- (\S+)/gm)].map(([, name]) => name).join(' ')).toBe(expectedPaths);
    },
  );

  it.each([{}, { enabled: true, save: 'cat >/dev/null', load: 'true' }])(
    'the chart accepts backup.keep=0 where the value is unused (backup: %j)',
    async (backup) => {
      const { exitCode, stdout, stderr } = await tryRenderChart({ backup: { ...backup, keep: 0 } });
      expect(exitCode, stderr).toBe(0);
      expect(stdout).not.toMatch(/name: KEEP\s+value: "0"/);
    },
  );

  it('the chart rejects a fullnameOverride that would make the generated object names too long', async () => {
    const { exitCode, stderr } = await tryRenderChart({ fullnameOverride: 'z'.repeat(45) });
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining('45 characters')]);
  });
});
