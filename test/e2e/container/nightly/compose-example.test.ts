import { describe, expect, it } from 'vitest';
import { readDocumentedBlocks } from '../../../support/cluster/documentation.ts';
import { image } from '../../../support/container-engine.ts';
import { hasCompose } from '../compose.ts';
import { createExample, MEMBERS } from '../compose-example.ts';

const listOpenPorts = (host: string) =>
  `for port in 2181 3888; do if nc -z -w 5 ${host} $port 2>/dev/null; then echo $port; fi; done`;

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
    const [ownNetwork, defaultNetwork] = await Promise.all([
      exec('zk1', 'sh', '-c', listOpenPorts('zk2.internal')),
      compose('run', '--rm', '--no-TTY', 'application', 'sh', '-c', listOpenPorts('zk2')),
    ]);
    expect([ownNetwork, defaultNetwork]).toEqual(['2181\n3888', '2181']);
    await compose('down');

    await compose('up', '--detach');
    for (const member of MEMBERS) await waitUntilHealthy(member);
    expect(await exec('zk3', 'zkCli.sh', 'get', '/kept')).toContain('acknowledged');
  });

  it('the commands in the manual back up, restore and undo, and recover from members that keep exiting', async () => {
    const { start, exec, shell, listRoot, corrupt, containerName } = await createExample();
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

    const refusal = await shell(`${restore.replace('restore zk.tar', 'recover').trim()} || true`);
    const [, advisedCommand = 'false'] = /nothing to recover; see (.*)/.exec(refusal.stderr) ?? [];
    expect((await shell(advisedCommand)).stdout).toContain('3 of 3');

    await corrupt('zk1', 'zk2');
    const [hold, preview = ''] = readDocumentedBlocks('docs/compose.md', 'If the members keep exiting');
    const [getCommand] = readDocumentedBlocks('docs/compose.md', 'Get the command');
    const status = await shell('docker compose exec -T zk3 zk-entrypoint status || true');
    expect(status.stdout.replaceAll(/^ +/gm, '')).toContain(
      `${getCommand.replace('zk1', 'zk3')}${preview.trim()}`,
    );

    const holdContainer = readDocumentedBlocks('docs/compose.md', 'Hold a container')[0]
      .replaceAll('zk1', containerName('zk1'))
      .replace('zk-entrypoint:3.9', image);
    await expect(shell(holdContainer.replace('/var/lib/zookeeper/data', '/data'))).rejects.toThrow(
      'No such file',
    );
    await shell(holdContainer);
    expect((await shell(hold)).stdout).toMatch(/already on hold.*held.*held/s);

    // Only the copy from the image is left.
    const recover = preview.replace(' --dry-run', '');
    await shell(`rm node_modules/.bin/zk-entrypoint\n${getCommand}${recover}`);
    expect(await listRoot('zk1')).toBe('[early, late, zookeeper]');
  }, 900_000);
});
