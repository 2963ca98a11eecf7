import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { eventually, IMAGE_NAME } from '../cluster-ensemble/cluster.ts';
import type { Namespace } from '../cluster-ensemble/namespace.ts';
import { getTestJavaHome, getTestZooKeeperHome } from '../real-members.ts';
import { readDocumentedCommands } from './documentation.ts';

export const SERVERS = 'zk-0:3181,zk-1:3181,zk-2:3181';
const CONTROL_PLANE = 'node-role.kubernetes.io/control-plane';

/** Runs Ledger.java in a copy of the guide's pod, on a node that stays on. The pod outlasts the program. */
export async function startLedger(namespace: Namespace): Promise<void> {
  await execa(join(getTestJavaHome(), 'bin/javac'), [
    ...['-Xlint:all,-path,-classfile', '-Werror', '-proc:none', '-cp', `${getTestZooKeeperHome()}/lib/*`],
    ...['-d', namespace.directory, join(import.meta.dirname, 'Ledger.java')],
  ]);
  const commands = readDocumentedCommands('docs/install.md', 'Connect an application');
  const { spec } = parse(/<<END\n(.*)^END$/ms.exec(commands)?.[1] ?? '');
  const metadata = { name: 'ledger' };
  const flags =
    '-Xmx128m -XX:TieredStopAtLevel=1 -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider';
  const script = `java ${flags} -cp '/ledger:/opt/zookeeper/lib/*' Ledger ${SERVERS}; sleep infinity`;
  Object.assign(spec.containers[0], {
    image: IMAGE_NAME,
    command: ['sh', '-c', script],
    resources: { requests: { cpu: '250m' } },
  });
  spec.containers[0].volumeMounts.push({ ...metadata, mountPath: '/ledger' });
  spec.volumes.push({ ...metadata, configMap: metadata });
  spec.nodeSelector = { [CONTROL_PLANE]: '' };
  spec.tolerations = [{ key: CONTROL_PLANE, operator: 'Exists' }];
  const binaryData = { 'Ledger.class': readFileSync(join(namespace.directory, 'Ledger.class'), 'base64') };
  await namespace.apply(
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, binaryData },
    { apiVersion: 'v1', kind: 'Pod', metadata, spec },
  );
  await eventually(async () => expect(await namespace.kubectl('logs', 'ledger')).toContain('writing'));
}

/** Stops the writer, and asserts that it has kept its session and that every member has its writes. */
export async function verifyLedger(namespace: Namespace): Promise<void> {
  await namespace.exec('ledger', 'touch', '/tmp/stop');
  await eventually(async () => expect(await namespace.kubectl('logs', 'ledger')).toMatch(/kept|Exception/));
  expect(await namespace.kubectl('logs', 'ledger')).toMatch(/^kept \d+ writes$/m);
}
