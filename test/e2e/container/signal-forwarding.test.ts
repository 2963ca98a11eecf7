import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import {
  canRunContainers,
  eventually,
  runEngine,
  useContainerNetwork,
} from '../../support/container-engine.ts';
import { startPod } from './pod.ts';

const TUTORIAL_COMMAND = 'zkGenConfig.sh && zkServer.sh start-foreground';

describe.skipIf(!canRunContainers)('a container whose command is a shell script', () => {
  const network = useContainerNetwork('shells');
  let lastOrdinal = -1;

  // These tests cover only signal forwarding, so any program that exits on SIGTERM can stand in for the JVM.
  beforeAll(() => {
    const bin = join(network().directory, 'java/bin');
    mkdirSync(bin, { recursive: true });
    writeFileSync(join(bin, 'java'), '#!/bin/sh\necho "the JVM runs"\nexec sleep 600\n');
    for (const path of [bin, join(bin, '..'), join(bin, 'java')]) chmodSync(path, 0o755);
  });

  /** Starts and stops a container. If SIGTERM is not forwarded, it exits with code 137 after the grace period. */
  async function startAndStop(command: string, script: string, graceSeconds = 120) {
    lastOrdinal += 1;
    const pod = await startPod(network(), {
      ordinal: lastOrdinal,
      variables: { POD_NAME: 'zk-0', JAVA_HOME: '/fake/java' },
      flags: ['-v', `${network().directory}/java:/fake/java:ro`],
      command: [...command.split(' '), script],
    });
    await eventually(async () => expect(await pod.log()).toContain('the JVM runs'));
    await runEngine('stop', '-t', String(graceSeconds), pod.container);
    return {
      log: await pod.log(),
      exitCode: (await pod.status()).exitCode,
      reason: pod.terminationMessage(),
    };
  }

  /**
   * Each case is a variant of the container command in the Kubernetes ZooKeeper tutorial. The commands start with a
   * shell as PID 1, which does not forward SIGTERM by default.
   */
  it.each([
    ['sh -c', TUTORIAL_COMMAND],
    ['bash -c', `\n  ${TUTORIAL_COMMAND}\n\n`],
    ['sh -ec', 'zkGenConfig.sh\nzkServer.sh start-foreground\n'],
    ['sh -c', `export ZK_TICK_TIME=1000; ${TUTORIAL_COMMAND} 2>&1 | tee /tmp/log`],
    ['sh -c', 'zk-entrypoint start & pid=$!; trap "kill $pid" TERM; wait $pid; wait $pid'],
  ])(
    'on SIGTERM, the container exits with code 0 and writes a termination message (command: %s %j)',
    async (command, script) => {
      const { log, exitCode, reason } = await startAndStop(command, script);
      expect([exitCode, reason]).toEqual([0, expect.stringContaining('SIGTERM')]);
      expect(log).not.toContain('PID 1 is');
    },
  );

  it('if the shell cannot forward SIGTERM, zk-entrypoint warns at startup, and the container is killed with SIGKILL when it is stopped', async () => {
    const { log, exitCode, reason } = await startAndStop('/bin/sh -c', `${TUTORIAL_COMMAND} 2>&1`, 1);
    expect([exitCode, reason]).toEqual([137, '']);
    expect(log).toContain('PID 1 is a shell');
  });
});
