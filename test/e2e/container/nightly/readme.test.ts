import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { canRunContainers, engine, image, runEngine, tryEngine } from '../../../support/container-engine.ts';
import { createTempDirectory, writeShellScript } from '../../../support/run-program.ts';

it.skipIf(!canRunContainers)(
  "the README's `docker run` line starts a server that accepts writes",
  async () => {
    const name = `zkep-${process.pid}-readme`;
    onTestFinished(async () => void (await tryEngine('rm', '--force', '--volumes', name)));
    const cwd = createTempDirectory();
    writeShellScript(join(cwd, 'scripts/build-image'), '');
    // The test machine may already use the name and the port.
    const commands = readDocumentedCommands('README.md', 'One container')
      .replaceAll('docker ', `${engine} `)
      .replaceAll(' zk ', ` ${name} `)
      .replace(':2181:', '::')
      .replace('zk-entrypoint:3.9', image);
    const { stdout } = await execa('bash', ['-ec', commands], { cwd, timeout: 300_000 });
    expect(stdout).toContain('Healthy');
    await runEngine('exec', name, 'zk-entrypoint', 'sanity');
    expect(await runEngine('port', name)).toMatch(/^2181\/tcp -> 127\.0\.0\.1:\d+$/);
  },
);
