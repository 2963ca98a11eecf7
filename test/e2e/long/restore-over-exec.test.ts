/** `restore --members` and `recover` on containers whose names are not those of their members. */

import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { readDocumentedBlocks } from '../../support/cluster/documentation.ts';
import { image as currentImage, runEngine } from '../../support/container-engine.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { findMissingWrites, Writer } from '../../support/local-ensemble/writer.ts';
import { LATEST_RELEASE } from '../../support/releases.ts';
import { hasCompose } from '../container/compose.ts';
import { createExample, MEMBERS } from '../container/compose-example.ts';

/** The last release whose members were restored only by the plugin or by hand. */
const [BACK_UP] = readDocumentedBlocks('docs/compose.md', 'Back up and restore');

async function getImage(version: string): Promise<string> {
  if (version === 'current') return currentImage;
  await execa(join(import.meta.dirname, '../../../scripts/earlier-image'), [version]);
  return `zk-entrypoint:${version}`;
}

/** The writer needs only the address of a member. */
async function locate(container: string): Promise<LocalMember> {
  const host = await runEngine(
    'inspect',
    '-f',
    '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}',
    container,
  );
  return { host, port: 2181 } as LocalMember;
}

const formatCommand = (args: string, containers: readonly string[]) =>
  `exec zk-entrypoint ${args} --members ${containers.join(',')} --exec 'docker exec -i'`;

describe.skipIf(!hasCompose).each([
  { version: 'current', membership: 'dynamic' },
  { version: LATEST_RELEASE, membership: 'static' },
])(
  'members of version $version with $membership membership',
  { timeout: 1_800_000 },
  ({ version, membership }) => {
    const startExample = async () => {
      const example = await createExample({
        image: await getImage(version),
        environment: { ZK_MEMBERSHIP: membership },
      });
      await example.start();
      await example.exec('zk1', 'zkCli.sh', 'create', '/early');
      await example.shell(BACK_UP);
      const containers = MEMBERS.map(example.containerName);
      return {
        ...example,
        containers,
        run: (args: string, names = containers) => example.shell(formatCommand(args, names)),
      };
    };

    it('keep every acknowledged write through an interrupted restore, its undo and a recovery', async () => {
      const { exec, run, compose, containers, listRoot, waitUntilServing } = await startExample();
      await exec('zk1', 'zkCli.sh', 'create', '/writes');
      const writer = new Writer(await Promise.all(containers.map(locate)), '/writes', { pauseMs: 50 });
      onTestFinished(async () => void (await writer.end()));
      await expect.poll(() => writer.acknowledgedCount).toBeGreaterThan(10);

      for (const [step, outcome] of [
        ['[2/4]', 'nothing was changed'],
        ['[4/4]', 'run the same command again'],
      ] as const) {
        const interrupted = run('restore zk.tar');
        interrupted.stderr.on('data', (chunk) => String(chunk).includes(step) && interrupted.kill('SIGINT'));
        await expect(interrupted).rejects.toThrow(outcome);
      }
      expect((await run('restore zk.tar')).stderr).toContain('complete an interrupted restore');
      expect(await listRoot('zk2')).toBe('[early, zookeeper]');

      await compose('stop', '--timeout', '0', 'zk3');
      await expect(run('restore --undo')).rejects.toThrow(`add --without ${containers[2]}`);
      await run(`restore --undo --without ${containers[2]}`);
      const { acknowledged } = await writer.end();
      const expectAllWrites = async () => {
        await waitUntilServing(...MEMBERS);
        for (const container of containers)
          expect(await findMissingWrites(await locate(container), '/writes', acknowledged)).toEqual([]);
      };
      await compose('start', 'zk3');
      await expectAllWrites();

      await compose('down', '--volumes', '--timeout', '0', 'zk1', 'zk2');
      await compose('up', '--detach', '--no-recreate');
      await run('recover');
      await expectAllWrites();
    });

    it('are restored as the manual says if all of them are corrupt, but not with a member of a twin project', async () => {
      const { run, corrupt, shell, containers, listRoot } = await startExample();
      const twin = await startExample();
      await expect(run('restore zk.tar', containers.with(2, twin.containerName('zk3')))).rejects.toThrow(
        /do not belong to one ensemble.*\nnothing was changed/,
      );
      await twin.compose('stop', '--timeout', '0');

      await corrupt(...MEMBERS);
      const [hold, , restore] = readDocumentedBlocks('docs/compose.md', 'If the members keep exiting');
      await shell(`${hold}${restore}`);
      for (const member of MEMBERS) expect(await listRoot(member)).toBe('[early, zookeeper]');
    });
  },
);
