import { describe, expect, it } from 'vitest';
import { readDocumentedBlocks } from '../../support/cluster/documentation.ts';
import { hasCompose } from './compose.ts';
import { createExample, MEMBERS } from './compose-example.ts';

describe.skipIf(!hasCompose)('the example Docker Compose file', () => {
  it('the containers become healthy once the ensemble has quorum, and the data survives `compose down` and `compose up`', async () => {
    const { compose, exec, waitUntilHealthy } = await createExample();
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

  it('the commands in the manual back up, restore and undo, and recover from members that keep exiting', async () => {
    const { start, exec, shell, listRoot, corrupt } = await createExample();
    const [backUp, restore = '', undo = '', cleanUp = ''] = readDocumentedBlocks(
      'docs/compose.md',
      'Back up and restore',
    );
    await start();
    await exec('zk1', 'zkCli.sh', 'create', '/early');
    await shell(backUp);
    await exec('zk1', 'zkCli.sh', 'create', '/late');

    expect((await shell(restore)).stderr).toContain(undo);
    expect(await listRoot('zk2')).toBe('[early, zookeeper]');
    await shell(undo);
    expect(await listRoot('zk3')).toBe('[early, late, zookeeper]');
    expect((await shell(cleanUp)).stdout).toMatch(/zk1:\ndeleted .*zk2:\ndeleted .*zk3:\ndeleted /s);

    await corrupt('zk1', 'zk2');
    const [holdAndRestore] = readDocumentedBlocks('docs/compose.md', 'If the members keep exiting');
    await shell(holdAndRestore.replace('restore zk.tar', 'recover'));
    expect(await listRoot('zk1')).toBe('[early, late, zookeeper]');
  }, 900_000);
});
