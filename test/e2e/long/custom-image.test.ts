import { copyFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  canRunContainers,
  engine,
  runEngine,
  tryEngine,
  useContainerNetwork,
} from '../../support/container-engine.ts';
import { type Pod, startPod, waitForServingPod } from '../container/pod.ts';

const root = join(import.meta.dirname, '../../..');

/** The example Dockerfile for a custom image, changed to accept an APT mirror whose Release files have expired. */
const dockerfile = readFileSync(join(root, 'image/own/Dockerfile'), 'utf8').replace(
  'apt-get -q update',
  'apt-get -o Acquire::Check-Valid-Until=false -q update',
);
/** The base image that scripts/build-image creates if no registry is reachable. */
const BASE_IMAGE = 'localhost/zk-entrypoint-base:trixie';

describe.skipIf(!canRunContainers)(
  'a custom image that contains zk-entrypoint as a single executable file',
  () => {
    const network = useContainerNetwork('own');
    let pod: Pod;
    afterAll(async () => void (await tryEngine('rmi', '-f', network().name)));

    beforeAll(async () => {
      const { name, directory } = network();
      writeFileSync(join(directory, 'Dockerfile'), dockerfile);
      copyFileSync(join(root, 'build/zk-entrypoint'), join(directory, 'zk-entrypoint'));
      cpSync(process.env['ZK_HOME'] ?? '', join(directory, 'zookeeper'), { recursive: true });
      const { exitCode: inspectExitCode } = await tryEngine('image', 'inspect', BASE_IMAGE);
      const base = inspectExitCode === 0 ? ['--build-arg', `BASE=${BASE_IMAGE}`] : [];
      const build = ['build', '-q', '--network', 'host', ...base, '-t', name, directory];
      const { exitCode, stderr } = await execa(engine, build, { reject: false });
      expect(exitCode, stderr).toBe(0);
      pod = await startPod(network(), { ordinal: 0, image: name });
      await waitForServingPod(pod);
    });

    it('the image runs ZooKeeper although it does not contain Node.js', async () => {
      const { stdout } = await pod.exec('bash', '-c', 'cat /proc/[0-9]*/comm');
      expect(stdout.split('\n')).toContain('java');
      expect((await pod.exec('find', '/', '-xdev', '-name', 'node', '-type', 'f')).stdout).toBe('');
    });

    it.each([['ready'], ['live'], ['status'], ['sanity'], ['check']])(
      'the diagnostic commands of zk-entrypoint succeed in the container (command: %s)',
      async (command) => {
        const { exitCode, stdout, stderr } = await pod.exec('/usr/local/bin/zk-entrypoint', command);
        expect(exitCode, stdout + stderr).toBe(0);
      },
    );

    it('the container exits with code 0 when it is stopped', async () => {
      await runEngine('stop', '-t', '120', pod.container);
      expect((await pod.status()).exitCode).toBe(0);
    });
  },
);
