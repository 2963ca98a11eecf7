import { describe, expect, it } from 'vitest';
import { canRunContainers, useContainerNetwork } from '../../support/container-engine.ts';
import { startPod, waitForServingPod } from './pod.ts';

describe.skipIf(!canRunContainers).each([
  { name: 'fitting', flag: '-XX:+UseSerialGC', source: 'shared objects file' },
  { name: 'unfitting', flag: '-XX:-UseCompactObjectHeaders', source: 'zk-entrypoint.jar' },
  { name: 'conflicting', flag: '-Xshare:off', source: 'zk-entrypoint.jar' },
])('the ahead-of-time cache with a $name flag', ({ name, flag, source }) => {
  const network = useContainerNetwork(`aot-${name}`);

  it(`leaves the classes to ${source}, and logs no error`, async () => {
    // Diagnostic flags stay unlocked beside those of the cache, and Java can log to a directory of Confluent's image.
    const migratedFlags =
      name === 'unfitting' ? '-XX:+DebugNonSafepoints -Xlog:gc:file=/var/log/kafka/gc.log' : '';
    const variables = {
      JAVA_TOOL_OPTIONS: migratedFlags && '-XX:+UnlockDiagnosticVMOptions',
      JVMFLAGS: `${flag} ${migratedFlags} -Xlog:class+load:file=/tmp/classes`,
    };
    const pod = await startPod(network(), { ordinal: 0, variables });
    await waitForServingPod(pod);
    const { stdout } = await pod.exec('grep', 'zkentrypoint.QuorumPeerMain source', '/tmp/classes');
    expect(stdout).toContain(source);
    expect(await pod.log()).not.toMatch(/\[(error|warning) *\]\[(aot|cds)| ERROR /);
  });
});
