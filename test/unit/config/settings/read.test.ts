import { describe, expect, it } from 'vitest';
import { readSettings } from '../../../../src/config/settings/read.ts';
import type { SettingKey } from '../../../../src/config/settings/table.ts';
import { applyFindingPolicy } from '../../../../src/findings/store.ts';
import type { Variables } from '../../../../src/util/input.ts';
import { decodeFile } from '../../../../src/util/input.ts';
import { parseVariables } from './variables.ts';

const GIB = 1_073_741_824;
const heapOfGiB = (gib: number) => ({ kind: 'bytes', bytes: gib * GIB });
const FILES: Readonly<Record<string, string>> = {
  '/run/port': ' 2199\n',
  '/run/empty': '\n',
  '/run/dir': '/data',
};

/** Reads the settings from the variables. A *_FILE variable may point to any of the fake files in FILES. */
function read(variables: Variables, overrides: Partial<Parameters<typeof readSettings>[0]> = {}) {
  const files = new Map(Object.entries(FILES).map(([path, text]) => [path, { ok: true as const, text }]));
  return readSettings({ variables, files, ...overrides });
}

const listFindings = (variables: Variables) =>
  read(variables).findings.map(({ code, subject }) => `${code} ${subject}`);
const stringifyFindings = (variables: Variables) => JSON.stringify(read(variables).findings);

it.each<[string, SettingKey, unknown]>([
  ['', 'clientPort', 2181],
  ['ZK_CLIENT_PORT=', 'clientPort', 2181],
  ['ZK_CLIENT_PORT=02182\n', 'clientPort', 2182],
  ['ZK_TICK_TIME=500', 'minSessionTimeoutMs', 1_000],
  ['ZK_TICK_TIME=500', 'maxSessionTimeoutMs', 10_000],
  ['', 'purgeIntervalHours', 24],
  ['', 'heap', undefined],
  ['ZK_HEAP_SIZE=512m', 'heap', heapOfGiB(0.5)],
  ['ZK_HEAP_SIZE=1536Mi', 'heap', heapOfGiB(1.5)],
  ['ZK_HEAP_SIZE=50%', 'heap', { kind: 'share', percent: 50 }],
  ['ZK_LOG_LEVEL=debug', 'logLevel', 'DEBUG'],
  ['ZK_STOP_TIMEOUT=7', 'stopTimeoutMs', 7_000],
  ['ZK_STOP_TIMEOUT=1500ms', 'stopTimeoutMs', 1_500],
  ['ZK_DATA_DIR=/data/', 'dataDir', '/data'],
  ['', 'replicas', undefined],
  ['ZK_DOMAIN=zk.default.', 'domain', 'zk.default'],
])(
  'a setting is parsed from its environment variable, or gets its default if the variable is unset (environment %j, setting %s, expected value %j)',
  (variables, key, value) => {
    expect(read(parseVariables(variables)).settings[key]).toEqual(value);
  },
);

it('JVM flags are split on spaces, and roles in ZK_ENSEMBLE are case-insensitive', () => {
  const { settings } = read({ JVMFLAGS: '-Da=b  -Xmx1g', ZK_ENSEMBLE: 'zk-0;zk-1:2888:3888:OBSERVER' });
  expect(settings.jvmFlags).toEqual(['-Da=b', '-Xmx1g']);
  expect(settings.ensemble?.map(({ role }) => role)).toEqual(['participant', 'observer']);
});

describe('invalid values in environment variables', () => {
  it.each<[string, string, string?]>([
    ['ZK_CLIENT_PORT', 'abc'],
    ['ZK_CLIENT_PORT', '65536', '65535'],
    ['ZK_TICK_TIME', '2000ms', 'milliseconds'],
    ['ZK_DATA_DIR', '/data/$(POD_NAME)', 'variable'],
    ['ZK_ZONE', '${ZONE}', 'variable'],
    ['JVMFLAGS', '-Djava.rmi.server.hostname=$(POD_IP)', 'variable'],
    ['ZK_QUORUM_PASSWORD', '$(QUORUM_PASSWORD)', 'variable'],
    ['ZK_HEAP_SIZE', '512', '512m'],
    ['ZK_HEAP_SIZE', '512mb'],
    ['ZK_HEAP_SIZE', '0%', '50%'],
    ['ZK_DATA_DIR', 'data', 'absolute'],
    ['ZK_DATA_DIR', '~/data', '~'],
    ['ZK_DATA_DIR', '/a\nb', '/a\\\\nb'],
    ['ZK_LOG_LEVEL', 'LOUD'],
    ['ZK_DOMAIN', '1.2.3'],
    ['ZK_CLIENT_ADDRESS', '0.0.0.0:2181'],
    ['ZK_HEALTH_ADDRESS', 'a/b'],
    ['JMXHOSTNAME', 'a/b'],
    ['ZK_4LW_WHITELIST', 'stat,rm', 'srvr'],
    ['ZK_ENSEMBLE', 'zk-0;[fd00%]', 'invalid entry ([fd00%])'],
    ['ZK_ENSEMBLE', 'zk-0;b@d', 'invalid entry (b@d)'],
    ['ZK_EXTRA_CONFIG', '"a=1"', 'line 1'],
    ['ZK_EXTRA_CONFIG', '- a=1', 'line 1'],
    ['ZK_EXTRA_CONFIG', 'a=1\na=2', 'twice'],
    ['ZK_EXTRA_CONFIG', 'a.b=c my.passwd=d', 'another key'],
    ['ZK_EXTRA_CONFIG', 'a=/x \\\nc.d=e', 'another key'],
    ['ZK_USER', 'a b'],
  ])(
    'an invalid value is rejected with an explanation (case: %s=%j)',
    (name, value, expectedText = value) => {
      expect(listFindings({ [name]: value })).toEqual([`ZK-SETTING-001 ${name}`]);
      expect(stringifyFindings({ [name]: value })).toContain(expectedText);
    },
  );

  it('several invalid variables are all reported in one run', () => {
    const invalid = 'ZK_CLIENT_PORT=a ZK_TICK_TIME=b ZK_HEAP_SIZE=c ZK_NONSENSE=d';
    expect(listFindings(parseVariables(invalid))).toHaveLength(4);
  });

  it.each([
    ['ZK_CLIENT_PORT', 'http://user:hunter2/x@host'],
    ['ZK_CLIENT_PORT', `tcp://user:hunter2${'a'.repeat(100)}@host:1`],
    ['ZK_ENSEMBLE', `zk://user:hunter2${'a'.repeat(100)}@host/`],
    ['ZK_EXTRA_CONFIG', 'password=hunter2\npassword=hunter2'],
  ])(
    'the error for an invalid value does not reveal a password that the value contains (case: %s=%s)',
    (name, value) => {
      expect(listFindings({ [name]: value })).toHaveLength(1);
      expect(stringifyFindings({ [name]: value })).not.toContain('hunter2');
    },
  );
});

describe('the sources of a setting', () => {
  const envFile = {
    path: 'zk.env',
    variables: parseVariables('ZK_DATA_DIR=/data ZK_USER=1000 ZK_CLIENT_PORT=1 ZK_TICK_TIME=1000'),
  };
  const image = parseVariables('ZK_DATA_DIR=/var/lib/zookeeper/data ZK_USER=zookeeper');

  it('an environment variable overrides the same variable in the env file, and the source of each value is recorded', () => {
    const { settings, origins } = read(parseVariables('ZK_CLIENT_PORT=2 ZK_DATA_DIR=/mine'), { envFile });
    expect(settings).toMatchObject({ clientPort: 2, dataDir: '/mine', tickTimeMs: 1_000 });
    expect(origins.get('tickTimeMs')?.label).toBe('ZK_TICK_TIME in zk.env');
  });

  it('a default from the container image can be overridden by the env file or by a *_FILE variable', () => {
    expect(read(image).settings).toMatchObject({ dataDir: '/var/lib/zookeeper/data', user: 'zookeeper' });
    expect(read(image, { envFile }).settings).toMatchObject({ dataDir: '/data', user: '1000' });
    expect(read({ ...image, ZK_DATA_DIR_FILE: '/run/dir' })).toMatchObject({
      settings: { dataDir: '/data' },
      findings: [],
    });
  });

  it('ZK_CLIENT_PORT_FILE supplies the port from a file, and an empty file leaves the default in place', () => {
    const { settings, origins } = read({ ZK_CLIENT_PORT_FILE: '/run/port' });
    expect([settings.clientPort, origins.get('clientPort')?.kind]).toEqual([2199, 'file']);
    expect(read({ ZK_CLIENT_PORT_FILE: '/run/empty' }).settings.clientPort).toBe(2181);
  });

  it.each<[string, string]>([
    ['ZK-SETTING-001 ZK_CLIENT_PORT', 'ZK_CLIENT_PORT=1 ZK_CLIENT_PORT_FILE=/run/port'],
    ['ZK-SETTING-003 ZK_CLIENT_PORT_FILE', 'ZK_CLIENT_PORT_FILE=/run/missing'],
    // An empty credentials file must be an error. Treating it as an unset variable would silently disable
    // authentication.
    ...['ZK_CLIENT_USERS', 'ZK_QUORUM_PASSWORD', 'ZK_SUPER_DIGEST', 'ZK_PEER_KEY'].map(
      (name): [string, string] => [`ZK-SETTING-003 ${name}_FILE`, `${name}_FILE=/run/empty`],
    ),
  ])(
    'a *_FILE variable is rejected if its file is missing, its credentials file is empty, or the variable without _FILE is also set (error %s, variables %s)',
    (expected, variables) => {
      expect(listFindings(parseVariables(variables))).toEqual([expected]);
    },
  );

  it('the byte order mark and the final newline of a password file are removed, but other whitespace is kept', () => {
    const readPassword = (text: string) =>
      read({ ZK_QUORUM_PASSWORD_FILE: '/p' }, { files: new Map([['/p', decodeFile(Buffer.from(text))]]) });
    expect(readPassword('\ufeffa long one 1\r\n').settings.quorumPassword).toBe('a long one 1');
    expect(readPassword('a long one 1 \n').findings).toHaveLength(1);
  });
});

describe('unknown environment variables', () => {
  it.each<[string, string | undefined]>([
    ['ZK_CLEINT_PORT', 'ZK_CLIENT_PORT?'],
    ['ZK_HEAPSIZE', 'ZK_HEAP_SIZE?'],
    ['zk-heap.size', 'ZK_HEAP_SIZE?'],
    ['ZK_CLIENT_PORT_FILE_X', 'ZK_CLIENT_PORT_FILE?'],
    ['ZK_ZZZZZZZZZZZZZZZZZ', 'settings'],
    // The variables below are not typos. ZooKeeper's own scripts read ZK_SERVER_HEAP and ZK_CLIENT_HEAP, and
    // Kubernetes injects the ZK_CS_* variables for a Service named zk-cs.
    ['ZK_SERVER_HEAP', 'ZK_HEAP_SIZE?'],
    ['ZK_CLIENT_HEAP', undefined],
    ['ZK_CS_SERVICE_HOST', undefined],
    ['ZK_CS_SERVICE_PORT_CLIENT', undefined],
    ['ZK_CS_PORT_2181_TCP_ADDR', undefined],
    ['PATH', undefined],
  ])(
    'a correction is suggested only for an unknown variable that looks like a misspelled setting (variable %s, suggestion %s)',
    (name, expectedText) => {
      expect(read({ [name]: 'x' }).findings[0]?.remedy).toEqual(
        expectedText && expect.stringContaining(expectedText),
      );
    },
  );

  it('with ZK_STRICT=true, a misspelled variable is an error, but an invalid ZK_SERVER_HEAP remains a warning', () => {
    const { settings, findings } = read({ ZK_STRICT: 'true', ZK_SERVER_HEAP: '4g', ZK_HEAPSIZE: '4g' });
    const severities = applyFindingPolicy(findings, settings).map(({ subject, severity }) => [
      subject,
      severity,
    ]);
    expect(severities).toEqual([
      ['ZK_SERVER_HEAP', 'warning'],
      ['ZK_HEAPSIZE', 'error'],
    ]);
  });

  it.each([
    ['ZK_PORT', []],
    ['ZK_CS_PORT', []],
    ['ZK_CLIENT_PORT', ['ZK-SETTING-005 ZK_CLIENT_PORT']],
  ])(
    'the tcp://address:port variables that Kubernetes injects for Services do not change the client port (variable: %s)',
    (name, expected) => {
      const variables = { [name]: 'tcp://10.0.0.1:2181' };
      expect([read(variables).settings.clientPort, listFindings(variables)]).toEqual([2181, expected]);
    },
  );
});
