import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { commandDefinitions } from '../../../src/cli/definitions.ts';
import { TestCertificateAuthority } from '../../support/mounted-secret.ts';
import { buildStandaloneEnv, createTempDirectory, runEntrypoint } from '../../support/run-program.ts';
import {
  type Container,
  findFreePortString,
  readProcessFile,
  startContainer,
} from '../../support/supervised-process.ts';
import {
  buildCanary,
  buildOtherImageSecret,
  CANARY_ID,
  OTHER_IMAGE_SECRET_VARIABLES,
  SECRET_SETTINGS,
  writeManifestWithSecrets,
} from './canary-secrets.ts';

/** Returns each fake secret that appears unencoded in the text, with up to 40 preceding characters. */
function findPlainCanaries(text: string): string[] {
  return [...new Set(text.toLowerCase().match(new RegExp(`.{0,40}${CANARY_ID}[\\w-]*`, 'g')) ?? [])];
}

/**
 * Returns the fake secrets that appear in the text, whether unencoded, in hex or in Base64. A string has three
 * possible Base64 encodings, depending on its byte offset, so all three are searched for.
 */
function findCanaries(text: string): string[] {
  const base64 = ['', 'x', 'xx'].map((prefix) =>
    Buffer.from(prefix + CANARY_ID)
      .toString('base64')
      .slice(4, -4),
  );
  const encodings = [...base64, Buffer.from(CANARY_ID).toString('hex')];
  return [...findPlainCanaries(text), ...encodings.filter((entry) => text.includes(entry))];
}

/** Returns variables that supply the secrets either directly or through _FILE variables. */
function buildSecretEnv(source: string): Record<string, string> {
  const directory = createTempDirectory();
  const entry = SECRET_SETTINGS.map(({ variable, text }) => {
    if (source === 'variables') return [variable, text];
    writeFileSync(join(directory, variable), text, { mode: 0o400 });
    return [`${variable}_FILE`, join(directory, variable)];
  });
  return Object.fromEntries(entry);
}

/** Creates a certificate directory whose key is encrypted with the password, and returns the TLS variables. */
function createCertificates(getKeyPassword: string): Record<string, string> {
  const authority = new TestCertificateAuthority();
  onTestFinished(() => authority.remove());
  const [directory, work] = [createTempDirectory(), createTempDirectory()];
  const files = {
    ...authority.issue('DNS:localhost', 'encrypted', { password: getKeyPassword }),
    'ca.crt': authority.certificate,
  };
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(directory, name), text, { mode: 0o400 });
  return { ZK_CLIENT_TLS_DIR: directory, ZK_TLS_WORK_DIR: join(work, 'tls') };
}

/**
 * Lists the files under a directory that leak a fake secret. A file may contain a secret only if ZooKeeper needs
 * the secret in that file and no other user can read the file.
 */
function findLeakingFiles(directory: string): string[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((name) => join(directory, name))
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile())
    .filter((path) => findCanaries(readFileSync(path, 'latin1')).length > 0)
    .filter((path) => !mayContainSecrets(path));
}

/**
 * The files that ZooKeeper reads secrets from. Each entry has a pattern for the file path and a pattern for the
 * fake secrets that are allowed in that file.
 */
const FILES_WITH_SECRETS: readonly (readonly [RegExp, RegExp])[] = [
  [/\/zoo\.cfg$/, /-(ZK-EXTRA-CONFIG|ZOO[A-Z-]*)$/i],
  [/\/jaas\.conf$/, /-ZK-(QUORUM-PASSWORD|QUORUM-USERS|CLIENT-USERS)$/i],
];

function mayContainSecrets(path: string): boolean {
  const isOwnerOnly = (statSync(path).mode & 0o077) === 0;
  const all = readFileSync(path, 'latin1').match(new RegExp(`${CANARY_ID}-[\\w-]+`, 'gi')) ?? [];
  const [, allowedCanaries] = FILES_WITH_SECRETS.find(([name]) => name.test(path)) ?? [];
  return isOwnerOnly && allowedCanaries !== undefined && all.every((entry) => allowedCanaries.test(entry));
}

/**
 * Returns, for each zk-entrypoint command, the argument lists with which it is tested for leaked secrets. When you
 * add a command, add it here too, or the coverage test below fails.
 */
function listCommandVariants(directory: string): Readonly<Record<string, readonly string[]>> {
  const manifest = writeManifestWithSecrets(directory);
  return {
    // The `start` command needs no entry of its own, because it is already running as the container under test.
    start: [],
    render: [
      '',
      '--explain',
      '--output json',
      '--explain --output json',
      '--hostname zk-1.zk.default.svc.cluster.local --explain',
      '--zookeeper-version 3.4 --explain',
      '--from bitnami --explain',
      `--out ${directory}/out`,
    ],
    check: [
      '',
      '--output json',
      '--explain',
      `--manifest ${manifest}`,
      `--manifest ${manifest} --output json`,
    ],
    settings: ['--output json'],
    live: [''],
    ready: [''],
    status: ['--timeout 1s', '--output json --timeout 1s'],
    sanity: ['--timeout 300ms'],
    inspect: ['', '--history'],
    top: ['--interval 10ms'],
    'log-level': ['DEBUG --for 1s', 'reset'],
    'plan-tool-heap': ['zkCleanup.sh'],
    scale: ['1 --timeout 1s'],
    consent: ['00000000'],
    release: [''],
    hold: ['--reason a-look --without-quorum'],
    backup: [`--to ${directory}/zk.tar`, `--list ${directory}/zk.tar`],
    'backup-step': ['record --taken 2026-01-31T03:00:00Z'],
    restore: [`${directory}/zk.tar`],
    recover: ['--members zk1 --exec false'],
    'restore-step': ['report', 'report --undo', 'wants-upload'],
    'plan-restart': ['--statefulset zk'],
    controller: ['zk'],
    'upgrade-step': ['roll-out zk'],
    'plan-replace-volume': ['zk-0'],
  };
}

/** Collects the output of every HTTP route and every command of a container. */
async function collectAllOutput(
  container: Container,
  commandVariants: ReturnType<typeof listCommandVariants>,
) {
  const outputs: string[] = [];
  for (const path of ['/status', '/status', '/metrics', '/livez?verbose', '/readyz?verbose', '/', '/x'])
    outputs.push((await container.get(path)).body);
  process.kill(container.pid, 'SIGUSR1');
  await container.waitForOutput(/JVM pid/);
  for (const [command, variants] of Object.entries(commandVariants)) {
    for (const args of variants) {
      const { stdout, stderr, exitCode } = await container.run(command, ...args.split(' ').filter(Boolean));
      expect([command, args, exitCode]).not.toEqual([command, args, undefined]);
      outputs.push(stdout, stderr);
    }
  }
  return outputs;
}

/** Adds empty Netty jar files to the fake ZooKeeper installation, because enabling TLS requires those jars. */
function addNettyJars(directory: string): void {
  mkdirSync(join(directory, 'home/lib'), { recursive: true });
  for (const name of ['buffer', 'codec', 'common', 'handler', 'resolver', 'transport'])
    writeFileSync(join(directory, `home/lib/netty-${name}-4.1.119.Final.jar`), '');
}

const getKeyPassword = () =>
  SECRET_SETTINGS.find(({ variable }) => variable === 'ZK_TLS_KEY_PASSWORD')?.text ?? '';

describe('searching for leaks of secret settings', () => {
  it('the leak tests in this file cover every secret setting and every command', () => {
    expect(SECRET_SETTINGS.length).toBeGreaterThan(4);
    const refused = SECRET_SETTINGS.filter(({ row, text }) => !row.kind.parse(text).ok).map(
      ({ variable }) => variable,
    );
    // If this assertion fails for a new secret setting, add the format of its value to SECRET_FORMATS in
    // canary-secrets.ts.
    expect(refused).toEqual([]);
    expect(OTHER_IMAGE_SECRET_VARIABLES.length).toBeGreaterThan(10);
    expect(Object.keys(listCommandVariants(createTempDirectory())).toSorted()).toEqual(
      Object.keys(commandDefinitions).toSorted(),
    );
  });

  it.each(['variables', 'files'])(
    'no secret appears in logs, HTTP responses, command output, or files that do not need it (secrets supplied as %s)',
    async (source) => {
      const overrides = {
        ZK_SECURE_CLIENT_PORT: await findFreePortString(),
        ZK_LOG_LEVEL: 'DEBUG',
        ZK_QUORUM_USER: 'zk',
      };
      const variables = { ...buildSecretEnv(source), ...createCertificates(getKeyPassword()), ...overrides };
      const container = startContainer({ mode: 'standalone' }, variables, { prepare: addNettyJars });
      const jvm = await container.waitForJvm();
      await container.waitUntilResponding();
      const [jvmCommandLine, environment] = [
        readProcessFile(jvm, 'cmdline'),
        readProcessFile(jvm, 'environ'),
      ];
      expect(findCanaries(readProcessFile(container.pid, 'cmdline') + environment)).toEqual([]);
      expect(environment).toContain('ZK_CONF_DIR');
      // Secrets are redacted in the same way whether they come from variables or from files. To save time, secrets
      // from files are tested only with the commands that print where a value came from.
      const sourceCommands = { render: ['--explain'], check: ['--output json'], hold: ['--without-quorum'] };
      const outputs = await collectAllOutput(
        container,
        source === 'files' ? sourceCommands : listCommandVariants(container.directory),
      );
      await container.waitUntilBlockedOn(/held/);
      const { output, reason } = await container.stop();
      expect(findCanaries([...outputs, output, reason].join('\n'))).toEqual([]);
      expect(findLeakingFiles(container.directory)).toEqual([]);
      // The only secrets allowed on the JVM's command line are those that the user put into JVM flags.
      const settingNames = jvmCommandLine
        .match(new RegExp(`${CANARY_ID}-[\\w-]+`, 'gi'))
        ?.map((entry) => entry.split('-').at(-1));
      expect([...new Set(settingNames)]).toEqual(['JVMFLAGS']);
    },
  );

  it('secrets in the variables of other ZooKeeper images do not leak into output, files or the JVM environment', async () => {
    const all = Object.fromEntries(
      OTHER_IMAGE_SECRET_VARIABLES.map((name) => [name, buildOtherImageSecret(name)]),
    );
    // Variables of several images are accepted as leftovers if zk-entrypoint's own decide who is admitted.
    const container = startContainer({}, { ...all, ZK_CLIENT_USERS: 'alice:Zx81kq0Lm3Vb7Tn5' });
    const jvm = await container.waitForJvm();
    expect(findCanaries(readProcessFile(jvm, 'environ'))).toEqual([]);
    expect(readProcessFile(jvm, 'environ')).toContain('ZK_CONF_DIR');
    for (const args of ['render --explain', 'render --output json', 'render --write', 'check']) {
      const { stdout, stderr } = await container.run(...args.split(' '));
      expect([args, findCanaries(stdout + stderr)]).toEqual([args, []]);
    }
    const { output, reason } = await container.stop();
    expect(findCanaries(output + reason)).toEqual([]);
    expect(findLeakingFiles(container.directory)).toEqual([]);
  });
});

/** Invalid values of individual settings are covered in test/unit/config/secrets.test.ts. */
describe('an invalid secret', () => {
  it('a wrong password for the TLS key does not leak into output or files', async () => {
    const variables = { ...createCertificates('another password'), ZK_TLS_KEY_PASSWORD: getKeyPassword() };
    const container = startContainer('exit 3', variables);
    const { exitCode, output, reason } = await container.waitForExit();
    const { stdout, stderr } = await container.run('check', '--output', 'json');
    const outputs = [output, reason, stdout, stderr].join('\n');
    expect([exitCode, outputs]).toEqual([78, expect.stringContaining('tls.key')]);
    expect([findCanaries(outputs), findLeakingFiles(container.directory)]).toEqual([[], []]);
  });

  it('secrets in an --env-file that has malformed lines do not leak into output or files', async () => {
    const directory = createTempDirectory();
    const path = join(createTempDirectory(), 'zk.env');
    const lines = SECRET_SETTINGS.map(({ variable, text }) => `${variable}=${JSON.stringify(text)}`);
    writeFileSync(path, [...lines, buildCanary('alone'), `A=${buildCanary('a')}#x`].join('\n'));
    for (const command of ['check', 'render', 'start']) {
      const { stdout, stderr } = await runEntrypoint(
        [command, '--env-file', path],
        buildStandaloneEnv(directory),
      );
      expect(findCanaries(stdout + stderr)).toEqual([]);
    }
    expect(findLeakingFiles(directory)).toEqual([]);
  });
});

it('the leak detector that these tests use finds a secret that was deliberately written to a file', async () => {
  const directory = createTempDirectory();
  writeFileSync(join(directory, 'zoo.cfg'), buildCanary('ZK_EXTRA_CONFIG'), { mode: 0o644 });
  writeFileSync(join(directory, 'other'), Buffer.from(buildCanary('x')).toString('base64'), { mode: 0o600 });
  expect(findLeakingFiles(directory)).toHaveLength(2);
  chmodSync(join(directory, 'zoo.cfg'), 0o600);
  expect(findLeakingFiles(directory)).toEqual([join(directory, 'other')]);
  const variables = buildStandaloneEnv(directory, {
    ZK_EXTRA_CONFIG: `my.passwd=${buildCanary('ZK_EXTRA_CONFIG')}`,
  });
  await runEntrypoint(['render', '--write'], variables);
  expect(readFileSync(join(directory, 'conf/zoo.cfg'), 'utf8')).toContain(CANARY_ID);
});
