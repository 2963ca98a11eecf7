import { join } from 'node:path';
import { expect } from 'vitest';
import { eventually, image as testImage } from '../../support/container-engine.ts';
import { createProject } from './compose.ts';

const EXAMPLE = join(import.meta.dirname, '../../../image/compose/compose.yaml');
export const MEMBERS = ['zk1', 'zk2', 'zk3'];

/** Creates the example project without its published ports, which may be in use on the test machine. */
export async function createExample({ image = testImage, environment = {} } = {}) {
  const override = `{ports: !reset [], image: "${image}", environment: ${JSON.stringify(environment)}}`;
  const project = await createProject(
    `services:\n${MEMBERS.map((name) => `  ${name}: ${override}\n`).join('')}  application: {image: "${image}", profiles: [manual]}\n`,
    EXAMPLE,
  );
  const { compose, exec, waitUntilServing } = project;
  return {
    ...project,
    async start() {
      await compose('up', '--detach');
      await waitUntilServing(...MEMBERS);
    },
    /** Overwrites the beginning of every snapshot and log, and waits until the members have refused to start. */
    async corrupt(...members: readonly string[]) {
      await compose('stop', '--timeout', '0', ...members);
      const script =
        'for file in /var/lib/zookeeper/*/version-2/*.*; do echo corrupt | dd of=$file conv=notrunc; done';
      for (const member of members) await compose('run', '--rm', member, 'sh', '-c', script);
      await compose('start', ...members);
      for (const member of members)
        await eventually(async () => expect(await compose('logs', member)).toContain('refused to start'));
    },
    listRoot: async (member: string) => /^\[.*\]$/m.exec(await exec(member, 'zkCli.sh', 'ls', '/'))?.[0],
  };
}
