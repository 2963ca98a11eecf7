import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { readRecordedKeys } from '../../../scripts/zookeeper-keys.ts';
import { DEFAULT_VERSION, formatZooKeeperVersion } from '../../../src/zookeeper/version.ts';
import { createTempDirectory } from '../../support/run-program.ts';
import { listenForTest } from '../../support/tcp-servers.ts';

const script = join(import.meta.dirname, '../../../scripts/fetch-zookeeper');
const pinnedVersion = formatZooKeeperVersion(DEFAULT_VERSION);

/** Creates a copy of the Apache archive, whose distributions have only the files that the script looks for. */
function createArchive(...versions: string[]): string {
  const archive = createTempDirectory();
  for (const version of versions) {
    const directory = join(archive, `zookeeper-${version}`);
    for (const name of ['bin', 'lib']) mkdirSync(join(directory, 'home', name), { recursive: true });
    writeFileSync(join(directory, 'home/bin/zkServer.sh'), '', { mode: 0o755 });
    writeFileSync(join(directory, `home/lib/zookeeper-${version}.jar`), '');
    const tarball = join(directory, `apache-zookeeper-${version}-bin.tar.gz`);
    execFileSync('tar', ['-czf', tarball, '-C', directory, 'home']);
    writeFileSync(`${tarball}.sha512`, createHash('sha512').update(readFileSync(tarball)).digest('hex'));
  }
  return pathToFileURL(archive).href;
}

const fetchZooKeeper = (archive: string, cache: string, ...args: string[]) =>
  execa(script, args, {
    env: { ZK_ENTRYPOINT_APACHE_ARCHIVE: archive, ZK_ENTRYPOINT_CACHE: cache },
    reject: false,
  });

it('a series stands for its fixed version although a newer one exists, and the output names the build', async () => {
  const [archive, cache] = [createArchive('3.7.2', '3.7.99'), createTempDirectory()];
  expect(await fetchZooKeeper(archive, cache, '--release', '3.7', '--source', 'apache')).toMatchObject({
    stdout: join(cache, 'zookeeper-3.7.2'),
    stderr: expect.stringContaining("ZooKeeper 3.7.2 (Apache's binary distribution)"),
  });
  expect(await fetchZooKeeper(archive, cache, '--release', '3.7', '--print')).toMatchObject({ exitCode: 0 });
});

it('the default version must have the pinned checksum, and not only the published one', async () => {
  const result = await fetchZooKeeper(
    createArchive(pinnedVersion),
    createTempDirectory(),
    '--source',
    'apache',
  );
  expect(result).toMatchObject({ exitCode: 65, stderr: expect.stringContaining('scripts/lib/common.sh') });
});

it('a download from before the pinned version was raised is not used', async () => {
  const [archive, cache] = [createArchive('3.9.1'), createTempDirectory()];
  expect(await fetchZooKeeper(archive, cache, '--release', '3.9.1', '--source', 'apache')).toMatchObject({
    exitCode: 0,
  });
  writeFileSync(join(cache, '.zookeeper-3.9'), '3.9.1\n3.9.1\n');
  expect(await fetchZooKeeper(archive, cache, '--print')).toMatchObject({ exitCode: 1 });
});

it.each(['3.4', '3.8', '3.9'])(
  'the series %s stands for a version whose keys the tests know',
  async (series) => {
    const { stderr } = await fetchZooKeeper(
      createArchive(),
      createTempDirectory(),
      '--release',
      series,
      '--source',
      'apache',
    );
    expect(new Set([...readRecordedKeys().values()].flat())).toContain(
      /zookeeper-([\d.]+)\//.exec(stderr)?.[1],
    );
  },
);

describe('with stand-ins for the servers', () => {
  type Fault = (response: ServerResponse, file: Buffer) => unknown;
  const answerWith =
    (status: number): Fault =>
    (response) =>
      response.writeHead(status).end();
  const stallHalfway: Fault = (response, file) =>
    response.writeHead(200, { 'content-length': file.length }).write(file.subarray(0, 100));

  /** `faults` has, for a pattern of paths, what happens at the first requests. Maven and Debian's mirror always fail. */
  async function startServers(faults: Record<string, Fault[]>) {
    const archive = fileURLToPath(createArchive('3.8.8'));
    const [cache, programs] = [createTempDirectory(), createTempDirectory()];
    writeFileSync(join(programs, 'mvn'), '#!/bin/sh\necho "[ERROR] offline"; exit 1', { mode: 0o755 });
    const requests: string[] = [];
    const server = await listenForTest(
      createServer(({ url = '', headers }, response) => {
        requests.push(`${url} ${headers.range ?? ''}`.trim());
        const path = join(archive, url.replace(/^\/\w+/, ''));
        if (!existsSync(path)) return response.writeHead(404).end();
        const file = readFileSync(path);
        const fault = Object.entries(faults)
          .find(([pattern]) => url.match(pattern))?.[1]
          .shift();
        if (fault !== undefined) return fault(response, file);
        const start = Number(/\d+/.exec(headers.range ?? '') ?? 0);
        if (start > 0)
          response.writeHead(206, { 'content-range': `bytes ${start}-${file.length - 1}/${file.length}` });
        return response.end(file.subarray(start));
      }),
    );
    onTestFinished(async () => server[Symbol.asyncDispose]());
    const url = `http://127.0.0.1:${server.port}`;
    const env = {
      ZK_ENTRYPOINT_APACHE_ARCHIVE: `${url}/cdn ${url}/archive`,
      ZK_ENTRYPOINT_DEBIAN_MIRROR: `${url}/debian`,
      ZK_ENTRYPOINT_CACHE: cache,
      PATH: `${programs}:${process.env['PATH']}`,
      no_proxy: '127.0.0.1',
    };
    const start = (variables = {}) =>
      execa(script, ['--release', '3.8'], { env: { ...env, ...variables }, reject: false });
    return { start, requests, cache };
  }

  it.each<[string, Record<string, Fault[]>, RegExp]>([
    ['the CDN has the version', {}, /^\/cdn.*gz$/],
    ['only the archive has it', { cdn: Array(3).fill(answerWith(404)) }, /^\/archive.*gz$/],
    ['the CDN forbids the download', { 'cdn.*gz$': [answerWith(403)] }, /^\/archive.*gz$/],
    [
      'the CDN sends a page for the checksum',
      { cdn: [(response) => response.end('<html>')] },
      /^\/archive.*gz$/,
    ],
    ['a server throttles', { gz$: [answerWith(429)] }, /^\/cdn.*gz$/],
    ['the request for the checksum stalls', { sha512: [() => undefined] }, /^\/cdn.*gz$/],
    ['the transfer stalls', { gz$: [stallHalfway] }, /^\/cdn.*gz bytes=100-$/],
    [
      'a server cannot resume',
      { gz$: [stallHalfway, (response, file) => response.end(file)] },
      /^\/cdn.*gz$/,
    ],
  ])('the download succeeds if %s', async (_case, faults, lastRequest) => {
    const { start, requests, cache } = await startServers(faults);
    expect(await start({ ZK_ENTRYPOINT_STALL_SECONDS: '2' })).toMatchObject({
      exitCode: 0,
      stdout: join(cache, 'zookeeper-3.8.8'),
    });
    expect(requests.at(-1)).toMatch(lastRequest);
  });

  it('a slow download shows its progress', async () => {
    const finishAfterProgress: Fault = (response, file) => {
      stallHalfway(response, file);
      download.stderr.on(
        'data',
        (text) => /so far|waiting for the server/.test(text) && response.end(file.subarray(100)),
      );
    };
    const download = (await startServers({ gz$: [finishAfterProgress] })).start();
    expect(await download).toMatchObject({
      exitCode: 0,
      stderr: expect.not.stringContaining('trying again'),
    });
  });

  it('a wrong checksum stops everything, and the next run starts afresh', async () => {
    const { start, requests } = await startServers({ gz$: [(response) => response.end('other')] });
    expect(await start()).toMatchObject({ exitCode: 65, stderr: expect.not.stringContaining('Maven') });
    expect(requests.filter((path) => !path.startsWith('/cdn'))).toEqual([]);
    expect(await start()).toMatchObject({ exitCode: 0 });
  });

  it('the first cause is the last line if every source fails', async () => {
    const { start } = await startServers({ cdn: Array(3).fill(answerWith(404)), archive: [answerWith(403)] });
    expect(await start()).toMatchObject({
      exitCode: 69,
      stderr: expect.stringMatching(
        /Maven failed[\s\S]*the first cause: cannot download \S+\/archive.*403.*$/,
      ),
    });
  });

  it('a kept tarball needs no server, but is verified again', async () => {
    const { start, requests, cache } = await startServers({});
    await start();
    requests.length = 0;
    rmSync(join(cache, 'zookeeper-3.8.8'), { recursive: true });
    expect([(await start()).exitCode, requests]).toEqual([0, []]);
    rmSync(join(cache, 'zookeeper-3.8.8'), { recursive: true });
    writeFileSync(join(cache, 'downloads/apache-zookeeper-3.8.8-bin.tar.gz'), 'other');
    expect(await start()).toMatchObject({ exitCode: 65 });
  });
});
