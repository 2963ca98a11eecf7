import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { buildStandaloneEnv, createTempDirectory, runEntrypoint } from '../../support/run-program.ts';

const HOST = ['--hostname', 'zk-1.zk-headless.default.svc.cluster.local'];

const render = (variables: Record<string, string>, ...args: string[]) =>
  runEntrypoint(['render', ...HOST, ...args], { ZK_REPLICAS: '3', ...variables });

/**
 * The content of the rendered files is compared with the golden files in test/fixtures/golden. The redaction of
 * secrets is tested in secret-leaks.test.ts.
 */
describe('the render command', () => {
  it('the command prints each configuration file and the java command line, without writing anything or needing Java or ZooKeeper', async () => {
    const directory = createTempDirectory();
    const { exitCode, stdout } = await render({
      ZK_DATA_DIR: `${directory}/data`,
      ZK_CONF_DIR: `${directory}/conf`,
    });
    expect(exitCode).toBe(0);
    expect(stdout).toContain(`=== ${directory}/conf/zoo.cfg (mode 0644)\n`);
    expect(stdout).toContain(`=== ${directory}/data/myid (mode 0644)\n2\n`);
    expect(stdout).toContain('=== java command\n');
    expect(readdirSync(directory)).toEqual([]);
  });

  it('--output json lists the files and java arguments for the ZooKeeper version given in --zookeeper-version', async () => {
    const { stdout } = await render({}, '--output', 'json', '--zookeeper-version', '3.4.13');
    const { files, java } = JSON.parse(stdout);
    const paths = files.map(({ path }: { path: string }) => path);
    expect(paths).toEqual(
      expect.arrayContaining(['/opt/zookeeper/conf/zoo.cfg', '/opt/zookeeper/conf/log4j.properties']),
    );
    expect(java.args.at(-1)).toBe('/opt/zookeeper/conf/zoo.cfg');
    expect(files).toContainEqual(
      expect.objectContaining({ path: '/opt/zookeeper/conf/zoo.cfg', remade: true }),
    );
  });

  it('environment variables override --env-file, and --explain shows the source of each value', async () => {
    const file = join(createTempDirectory(), 'zk.env');
    writeFileSync(file, 'ZK_CLIENT_PORT=1111\nZK_TICK_TIME=500\n');
    const { stdout } = await render({ ZK_CLIENT_PORT: '2222' }, '--explain', '--env-file', file);
    expect(stdout).toMatch(/^ZK_CLIENT_PORT +2222 +variable +zoo\.cfg clientPort$/m);
    expect(stdout).toMatch(/^ZK_TICK_TIME +500 +env file: .* +zoo\.cfg tickTime$/m);
    expect(stdout).toMatch(/^ZK_MIN_SESSION_TIMEOUT +1000 +derived: 2 × ZK_TICK_TIME +/m);
    expect(stdout).toMatch(/^\(id\) +2 /m);
  });

  it('if the environment mixes variables of different ZooKeeper images, the command fails unless --from selects one image', async () => {
    const mixed = { ZK_REPLICAS: '', ZOO_SERVER_ID: '2', ZOO_MY_ID: '3' };
    expect(await render(mixed)).toMatchObject({
      exitCode: 78,
      stderr: expect.stringContaining('ZK-DIALECT-001'),
    });
    const { exitCode, stdout } = await render(mixed, '--from', 'docker-library');
    expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/\/myid \(mode 0644\)\n3\n/)]);
    expect((await render(mixed, '--from', 'pravega')).exitCode).toBe(64);
  });
});

describe('the render command outside a pod', () => {
  it.each([[{}], [{ ZK_REPLICAS: '5' }]])(
    'the command previews the configuration of pod zk-0 and states its assumptions (variables: %j)',
    async (variables) => {
      const { exitCode, stdout, stderr } = await runEntrypoint(['render'], variables);
      expect(exitCode).toBe(0);
      expect(stdout.match(/^server\.\d=zk-\d\.zk-headless\./gm)).toHaveLength(
        'ZK_REPLICAS' in variables ? 5 : 3,
      );
      expect(stderr).toMatch(/preview is for zk-0\.zk-headless.*--hostname/);
      expect(stderr.includes('assumes ZK_REPLICAS=3')).toBe(!('ZK_REPLICAS' in variables));
    },
  );

  it('example settings are never assumed if ZK_REPLICAS is invalid, Kubernetes is detected, --out is given, or the command is `check`', async () => {
    const out = join(createTempDirectory(), 'out');
    const results = [
      await runEntrypoint(['render'], { ZK_REPLICAS: 'three' }),
      await runEntrypoint(['render'], { KUBERNETES_SERVICE_HOST: '192.0.2.1' }),
      await runEntrypoint(['check']),
      await runEntrypoint(['render', '--out', out]),
    ];
    for (const result of results)
      expect(result).toMatchObject({ exitCode: 78, stderr: expect.not.stringContaining('preview') });
    expect(existsSync(out)).toBe(false);
  });
});

describe('render --write', () => {
  it('the command writes the files to their configured paths, and does not rewrite unchanged files', async () => {
    const directory = createTempDirectory();
    const write = () => runEntrypoint(['render', '--write'], buildStandaloneEnv(directory));
    expect((await write()).exitCode).toBe(0);
    expect(readdirSync(join(directory, 'conf')).toSorted()).toEqual(['java.env', 'logback.xml', 'zoo.cfg']);
    expect(readFileSync(join(directory, 'data/myid'), 'utf8')).toBe('1\n');
    const before = statSync(join(directory, 'conf/zoo.cfg'));
    expect((await write()).exitCode).toBe(0);
    expect(statSync(join(directory, 'conf/zoo.cfg')).ino).toBe(before.ino);
  });

  it('the command exits with 78 if the volume has a different myid, and with 73 if a file cannot be written', async () => {
    const [other, blocked] = [createTempDirectory(), createTempDirectory()];
    mkdirSync(join(other, 'data'));
    writeFileSync(join(other, 'data/myid'), '3\n');
    const refused = await runEntrypoint(['render', '--write'], buildStandaloneEnv(other));
    expect(refused).toMatchObject({ exitCode: 78, stderr: expect.stringContaining('ZK-VOLUME-001') });
    expect(existsSync(join(other, 'conf'))).toBe(false);
    mkdirSync(join(blocked, 'conf/zoo.cfg'), { recursive: true });
    const failed = await runEntrypoint(['render', '--write'], buildStandaloneEnv(blocked));
    expect(failed).toMatchObject({
      exitCode: 73,
      stderr: expect.stringContaining(`cannot write: ${blocked}/conf/zoo.cfg`),
    });
  });

  it('--out writes the files under another directory, and refuses a directory in which they would overwrite the live configuration', async () => {
    const directory = createTempDirectory();
    expect((await render({}, '--out', join(directory, 'out'))).exitCode).toBe(0);
    expect(readFileSync(join(directory, 'out/var/lib/zookeeper/data/myid'), 'utf8')).toBe('2\n');
    const directories = {
      ZK_CONF_DIR: directory,
      ZK_DATA_DIR: directory,
      ZK_DATA_LOG_DIR: directory,
      ZK_LOG_DIR: directory,
    };
    expect((await render(directories, '--out', '/')).exitCode).toBe(64);
    expect(readdirSync(directory)).toEqual(['out']);
  });
});
