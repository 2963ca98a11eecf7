import { describe, expect, it } from 'vitest';
import { applyChanges, type Change, CONTAINER, listFindings, loadBaseManifest } from '../manifests.ts';

const exec = (...command: string[]) => ({ exec: { command }, timeoutSeconds: 5 });
const shell = (line: string) => exec('sh', '-c', line);
const http = (path: string, port: string | number = 8090) => ({ httpGet: { path, port }, timeoutSeconds: 5 });
const ORDERED_READY: Change = ['StatefulSet spec.podManagementPolicy', 'OrderedReady'];
const HEALTH_ON_LOOPBACK: Change = ['ConfigMap data.ZK_HEALTH_ADDRESS', '127.0.0.1'];
const RUOK_READINESS: Change = ['ConfigMap data.ZK_READINESS', 'ruok'];

const checkProbe = (name: string, probe: object, ...changes: Change[]) =>
  listFindings(applyChanges(loadBaseManifest(), [`${CONTAINER}.${name}`, probe], ...changes));

describe('check --manifest on container probes', () => {
  it.for<readonly [name: string, probe: object, expected: string, ...changes: Change[]]>([
    ['livenessProbe', http('/readyz'), 'warning ZK-MANIFEST-011'],
    ['livenessProbe', shell('echo mntr | nc 127.0.0.1 2181 | grep zk_'), 'warning ZK-MANIFEST-011'],
    ['startupProbe', { ...http('/readyz'), failureThreshold: 60 }, 'warning ZK-MANIFEST-011'],
    ['startupProbe', http('/startupz'), 'warning ZK-MANIFEST-040'],
    [
      'livenessProbe',
      { tcpSocket: { port: 2181 } },
      'warning ZK-MANIFEST-040',
      [`${CONTAINER}.startupProbe`, undefined],
    ],
    // These readiness probes deadlock with podManagementPolicy: OrderedReady. Kubernetes creates the second pod only
    // after the first is ready, but the first needs the second to form a quorum.
    ['readinessProbe', http('/readyz'), 'error ZK-MANIFEST-003', ORDERED_READY],
    ['readinessProbe', exec('zk-ready'), 'error ZK-MANIFEST-003', ORDERED_READY],
    [
      'readinessProbe',
      shell('echo ruok | nc localhost 2181'),
      'error ZK-MANIFEST-003',
      ORDERED_READY,
      RUOK_READINESS,
    ],
    [
      'readinessProbe',
      { tcpSocket: { port: 'client' } },
      'error ZK-MANIFEST-003',
      ORDERED_READY,
      RUOK_READINESS,
    ],
    ['readinessProbe', exec('zkServer.sh', 'status'), 'error ZK-MANIFEST-003', ORDERED_READY, RUOK_READINESS],
    // The ZK-MANIFEST-026 rows are probes that can never succeed, for example because they use the wrong port.
    ['readinessProbe', shell('echo stat | nc localhost 2181 | grep Mode'), 'error ZK-MANIFEST-026'],
    ['livenessProbe', http('/livez', 8080), 'error ZK-MANIFEST-026'],
    ['livenessProbe', http('/livez', 'client'), 'error ZK-MANIFEST-026'],
    ['livenessProbe', { tcpSocket: { port: 2182 } }, 'error ZK-MANIFEST-026'],
    ['livenessProbe', http('/livez'), 'error ZK-MANIFEST-026', HEALTH_ON_LOOPBACK],
    ['livenessProbe', http('/livez'), 'error ZK-MANIFEST-026', ['ConfigMap data.ZK_HEALTH_PORT', '0']],
    ['readinessProbe', http('/metrics'), 'warning ZK-MANIFEST-036'],
  ])(
    'a misconfigured probe causes a warning or error (probe: %s %j, expected: %s)',
    async ([name, probe, expected, ...changes]) => {
      expect(await checkProbe(name, probe, ...changes)).toContainEqual(
        expect.stringContaining(`${expected} StatefulSet/zk ${name}`),
      );
    },
  );

  it.for<readonly [name: string, probe: object, ...changes: Change[]]>([
    ['livenessProbe', http('/livez?verbose', 'health')],
    ['livenessProbe', exec('zk-live')],
    ['livenessProbe', shell('pgrep java')],
    ['livenessProbe', { tcpSocket: { port: 'election' } }],
    ['livenessProbe', exec('/scripts/zk-alive.sh')],
    [
      'livenessProbe',
      http('/x', 9999),
      [`${CONTAINER.replace('[0]', '[1]')}`, { name: 'sidecar', image: 'x' }],
    ],
    ['readinessProbe', exec('zk-ready')],
    ['readinessProbe', exec('/opt/zookeeper/bin/zkOk.sh'), ORDERED_READY, RUOK_READINESS],
    ['readinessProbe', http('/readyz'), ORDERED_READY, RUOK_READINESS],
    [
      'readinessProbe',
      shell('echo stat | nc localhost 2181 | grep Mode'),
      ['ConfigMap data.ZK_4LW_WHITELIST', 'stat'],
    ],
  ])(
    'a correctly configured probe causes no warning or error (probe: %s %j)',
    async ([name, probe, ...changes]) => {
      expect(await checkProbe(name, probe, ...changes)).toEqual([]);
    },
  );
});
