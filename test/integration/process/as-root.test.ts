import {
  chmodSync,
  chownSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { execa, execaSync } from 'execa';
import { describe, expect, it } from 'vitest';
import { buildStandaloneEnv, createTempDirectory, LAUNCHER_PATH } from '../../support/run-program.ts';
import { createFakeJavaHome, readProcessFile, startContainer } from '../../support/supervised-process.ts';
import { findClosedPort } from '../../support/tcp-servers.ts';
import { buildMemberEnv, createEnsemble, extractConsent } from './members.ts';

const isRoot = process.getuid?.() === 0;
const canRunAsRoot = (...wrapper: string[]) => {
  const [file = '', ...args] = [...wrapper, 'true'];
  return isRoot && execaSync(file, args, { reject: false }).exitCode === 0;
};
const canDropCapabilities = canRunAsRoot('setpriv', '--bounding-set=-all', '--inh-caps=-all');
const canMount = canRunAsRoot('unshare', '--mount');

type Setup = (directory: string, decoy: string) => void;

/**
 * Creates a world-writable directory for a ZooKeeper member. Next to it, creates a decoy that stands in for /etc,
 * so that tests can verify that zk-entrypoint never changes system files.
 */
function createFixture(): { directory: string; decoy: string } {
  const home = createTempDirectory();
  chmodSync(home, 0o755);
  const [directory, decoy] = [join(home, 'member'), join(home, 'etc')];
  for (const path of [directory, decoy, join(directory, 'data'), join(decoy, 'ssl')]) mkdirSync(path);
  for (const name of ['passwd', 'ssl/key']) writeFileSync(join(decoy, name), 'root:secret');
  chmodSync(directory, 0o777);
  return { directory, decoy };
}

/** Lists the owner, mode and ctime of every file under a directory. */
const listFileMetadata = (directory: string) =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => {
    const { uid, gid, mode, ctimeMs } = lstatSync(join(directory, name));
    return `${name} ${uid}:${gid} ${mode.toString(8)} ${ctimeMs}`;
  });

/**
 * Runs a zk-entrypoint command as root with ZK_USER set, optionally under a wrapper command such as `unshare`. Exit
 * code 6 means that the start succeeded, because the fake JVM exits with that code.
 */
async function runAsRoot(name: string, directory: string, wrapper: readonly string[] = []) {
  const [file = '', ...args] = [...wrapper, process.execPath, '--', LAUNCHER_PATH, ...name.split(' ')];
  const variables = {
    ZK_USER: '4242:4343',
    ZK_CLIENT_PORT: `${await findClosedPort()}`,
    JAVA_HOME: createFakeJavaHome(directory, 'exit 6'),
  };
  const options = {
    env: buildStandaloneEnv(directory, variables),
    extendEnv: false,
    reject: false,
    all: true,
  } as const;
  const { exitCode, all } = await execa(file, args, options);
  expect(all).not.toMatch(/\n\s+at |\bbug\b|internal error/);
  return { exitCode, output: all };
}

type WrapperFactory = (directory: string) => string[];

/**
 * Runs a zk-entrypoint command in new directories, and returns its exit code. Asserts that the decoy system
 * directory is unchanged and, unless the JVM was started, that the output matches `cause`.
 */
async function runInFixture(name: string, setup: Setup, cause: RegExp, wrapper: WrapperFactory = () => []) {
  const { directory, decoy } = createFixture();
  setup(directory, decoy);
  const untouched = listFileMetadata(decoy);
  const { exitCode, output } = await runAsRoot(name, directory, wrapper(directory));
  if (exitCode !== 6) expect(output).toMatch(cause);
  expect(output).not.toContain('secret');
  expect(listFileMetadata(decoy)).toEqual(untouched);
  return exitCode;
}

/** Changing the ownership of directories is covered in test/integration/platform/fs/chown.test.ts. */
describe.skipIf(!isRoot)(
  'zk-entrypoint started as root, with ZK_USER naming the unprivileged user to switch to',
  () => {
    it('zk-entrypoint does not use its root privileges to read a file that ZK_USER may not read', async () => {
      const setup: Setup = (directory, decoy) => {
        symlinkSync(`${decoy}/passwd`, `${directory}/data/zk-entrypoint.json`);
        chmodSync(`${decoy}/passwd`, 0o600);
      };
      for (const name of ['check', 'start'])
        expect(await runInFixture(name, setup, /zk-entrypoint.json:? the path may not be accessed/)).toBe(78);
    });

    it('files that an image has written as root since the last start are chowned, as `check` predicts', async () => {
      const setup: Setup = (directory, decoy) => {
        mkdirSync(join(directory, 'data/version-2'));
        for (const name of ['myid', 'version-2/acceptedEpoch', 'version-2/currentEpoch'])
          writeFileSync(join(directory, 'data', name), '1', { mode: 0o600 });
        // A file that is unsafe to chown, but that ZooKeeper does not need, stops neither the walk nor the start.
        linkSync(`${decoy}/passwd`, join(directory, 'data/version-2/a-link'));
        chownSync(join(directory, 'data'), 4_242, 4_343);
      };
      expect(await runInFixture('start', setup, /^$/)).toBe(6);
      await runInFixture('check', setup, /^(?!.*error ZK-)/s);
    });

    it.each<[string, Setup]>([
      [
        'the conf directory',
        (directory, decoy) => {
          mkdirSync(join(directory, 'conf'));
          symlinkSync(`${decoy}/passwd`, `${directory}/conf/zoo.cfg`);
        },
      ],
      [
        'place of the termination log (symbolic link)',
        (directory, decoy) => symlinkSync(`${decoy}/passwd`, `${directory}/termination-log`),
      ],
      [
        'place of the termination log (hard link)',
        (directory, decoy) => linkSync(`${decoy}/passwd`, `${directory}/termination-log`),
      ],
    ])(
      'the `start` command does not overwrite an unrelated system file by following a link to it (the link is in %s)',
      async (_, setup) => {
        expect(await runInFixture('start', setup, /^$/)).toBe(6);
      },
    );

    it('the supervisor already runs as ZK_USER while it waits for its peers, and root can still end that wait with the `consent` command', async () => {
      const container = startContainer({}, buildMemberEnv(await createEnsemble(), { ZK_USER: '4242:4343' }));
      const { token } = extractConsent(await container.waitUntilBlockedOn(/ZK_CONSENT/));
      const processStatus = readProcessFile(container.pid, 'status');
      for (const line of [
        /^Uid:(\t4242){4}$/m,
        /^Gid:(\t4343){4}$/m,
        /^Groups:\t4343\s*$/m,
        /^CapEff:\t0+$/m,
      ])
        expect(processStatus).toMatch(line);
      expect((await container.run('consent', token)).exitCode).toBe(0);
      expect(readProcessFile(await container.waitForJvm(), 'status')).toMatch(/^Uid:(\t4242){4}$/m);
    });

    it('render --write creates files that are owned by ZK_USER', async () => {
      const { directory } = createFixture();
      expect((await runAsRoot('render --write', directory)).exitCode).toBe(0);
      for (const path of ['conf/zoo.cfg', 'data/myid'])
        expect(lstatSync(join(directory, path)).uid).toBe(4_242);
    });
  },
);

describe.skipIf(!canDropCapabilities)(
  'zk-entrypoint started as root with some Linux capabilities dropped',
  () => {
    const dropCapabilities = (capabilities: string) => () => [
      'setpriv',
      `--bounding-set=${capabilities}`,
      '--inh-caps=-all',
    ];
    const ownedBy = (uid: number) => (directory: string) => {
      for (const name of ['data', 'datalog', 'conf', 'log']) {
        mkdirSync(join(directory, name), { recursive: true });
        chownSync(join(directory, name), uid, 4_343);
        chmodSync(join(directory, name), 0o775);
      }
    };

    it.each<[string, string, number, number]>([
      ['exits with 77 and suggests running as ZK_USER if it has no capabilities', '-all', 0, 77],
      ['does not need CAP_CHOWN if ZK_USER already owns the directories', '-chown', 4_242, 6],
    ])(
      'the start fails only if zk-entrypoint needs one of the dropped capabilities (case: it %s)',
      async (_case, capabilities, uid, expectedExitCode) => {
        expect(
          await runInFixture(
            'start',
            ownedBy(uid),
            /(runAsUser: |user: "|set uid )4242/,
            dropCapabilities(capabilities),
          ),
        ).toBe(expectedExitCode);
      },
    );
  },
);

describe.skipIf(!canMount)('an unwritable conf directory', () => {
  const withMountedConf = (mountCommand: string) => (directory: string) => {
    const conf = `${directory}/conf`;
    const script = `mkdir -p ${conf} && mount -t tmpfs none ${conf} && ${mountCommand.replaceAll('CONF', conf)} && exec "$@"`;
    return ['unshare', '--mount', 'sh', '-c', script, 'sh'];
  };

  it.each<[string, string, RegExp]>([
    [
      'whose zoo.cfg is a mount point',
      ': >CONF/zoo.cfg && mount --bind CONF/zoo.cfg CONF/zoo.cfg',
      /mount point/,
    ],
    ['that is read-only', 'mount -o remount,ro CONF', /read-only/],
  ])(
    'the `start` command fails with a message that explains why it cannot write its configuration (case: a directory %s)',
    async (_, mountCommand, cause) => {
      expect(await runInFixture('start', () => undefined, cause, withMountedConf(mountCommand))).toBeOneOf([
        73, 78,
      ]);
    },
  );
});
