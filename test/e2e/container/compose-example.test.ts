import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createProject, hasCompose } from './compose.ts';

const EXAMPLE = join(import.meta.dirname, '../../../image/compose/compose.yaml');
const MEMBERS = ['zk1', 'zk2', 'zk3'];

/** A Compose override file that removes the published ports, because those ports may be in use on the test machine. */
const WITHOUT_PORTS = `services:\n${MEMBERS.map((name) => `  ${name}: {ports: !reset []}\n`).join('')}`;

describe.skipIf(!hasCompose)('the example Docker Compose file', () => {
  it('the containers become healthy once the ensemble has quorum, and the data survives `compose down` and `compose up`', async () => {
    const { compose, exec, waitUntilHealthy } = await createProject(WITHOUT_PORTS, EXAMPLE);
    await compose('up', '--detach', 'zk1');
    await expect.poll(() => compose('logs', 'zk1')).toContain('this member has no data and waits');
    await expect(exec('zk1', 'zk-ready')).rejects.toThrow('exited with code 1');

    await compose('up', '--detach');
    for (const member of MEMBERS) await waitUntilHealthy(member);
    await exec('zk1', 'zkCli.sh', 'create', '/kept', 'acknowledged');
    expect(await compose('logs')).not.toMatch(/(warning|error) ZK-/);
    await compose('down');

    await compose('up', '--detach');
    for (const member of MEMBERS) await waitUntilHealthy(member);
    expect(await exec('zk3', 'zkCli.sh', 'get', '/kept')).toContain('acknowledged');
  });
});
