import { describe, expect, it } from 'vitest';
import { keytabHasPrincipal } from '../../../../../src/config/validation/auth/credentials.ts';
import type { Variables } from '../../../../../src/util/input.ts';
import type { MachineDescription } from '../../../../support/fake-machine.ts';
import { listFindings, resolveWith } from '../resolve-config.ts';

const PASSWORD = 'between-members-1';
const QUORUM = { ZK_QUORUM_USER: 'zk', ZK_QUORUM_PASSWORD: PASSWORD };
const CLIENTS = { ZK_CLIENT_USERS: 'alice:of-clients-1\nbob:of-clients-2' };
const KEYTAB = { ZK_KERBEROS_KEYTAB: '/keytab', ZK_KERBEROS_PRINCIPAL: 'zookeeper/_HOST@E.COM' };

const findingsWithKrb5 = (variables: Variables, overrides: MachineDescription = {}) =>
  listFindings(variables, { files: { '/krb5.conf': '' }, ...overrides });

async function renderEntries(variables: Variables, release: string): Promise<string[]> {
  const { validationInput } = await resolveWith(variables, { release });
  return validationInput.entries
    .filter(({ variable }) => Object.hasOwn(variables, variable))
    .map(({ key, value }) => `${key}=${value}`);
}

describe('the SASL settings', () => {
  it.each<[string, Variables]>([
    ['for members', QUORUM],
    ['for clients', CLIENTS],
    ['for members and clients', { ...QUORUM, ...CLIENTS, ZK_SUPER_USER: 'bob' }],
    ['at the rollout step accept', { ...QUORUM, ZK_QUORUM_LOGIN: 'accept' }],
    ['with a user but ZK_QUORUM_LOGIN=off', { ...QUORUM, ZK_QUORUM_LOGIN: 'off' }],
  ])('valid SASL settings are accepted on ZooKeeper 3.8 and 3.9 (case: SASL %s)', async (_, variables) => {
    for (const release of ['3.8.0', '3.9.3', '3.9.6'])
      expect(await findingsWithKrb5(variables, { release })).toEqual([]);
  });

  it('SASL settings are written to zoo.cfg, with fips-mode=false only on ZooKeeper versions whose FIPS mode would block DIGEST-MD5', async () => {
    expect(await renderEntries({ ...QUORUM, ZK_QUORUM_LOGIN: 'both' }, '3.9.3')).toEqual([
      'quorum.auth.enableSasl=true',
      'quorum.auth.learnerRequireSasl=true',
      'quorum.auth.serverRequireSasl=false',
    ]);
    expect(await renderEntries(CLIENTS, '3.9.4')).not.toContain('fips-mode=false');
    expect(await renderEntries(QUORUM, '3.9.4')).toContain('fips-mode=false');
    expect(await renderEntries(CLIENTS, '3.9.6')).toContain('fips-mode=false');
  });

  it.each<[code: string, Variables]>([
    ['ZK-SETTING-006 ZK_QUORUM_USER', { ZK_QUORUM_USER: 'zk' }],
    ['ZK-SETTING-006 ZK_QUORUM_PASSWORD', { ZK_QUORUM_PASSWORD: PASSWORD }],
    ['ZK-LOGIN-001 ZK_QUORUM_PASSWORD', { ZK_QUORUM_USER: 'zk-user', ZK_QUORUM_PASSWORD: 'zk-user-12' }],
    ['ZK-LOGIN-001 ZK_QUORUM_USERS', { ...QUORUM, ZK_QUORUM_USERS: 'zk:another-one-1' }],
    ['ZK-LOGIN-001 ZK_QUORUM_LOGIN', { ZK_QUORUM_LOGIN: 'accept' }],
    ['ZK-SETTING-006 ZK_KERBEROS_PRINCIPAL', { ZK_KERBEROS_PRINCIPAL: 'zookeeper/_HOST@E.COM' }],
    ['ZK-LOGIN-001 ZK_CLIENT_LOGIN', { ZK_CLIENT_LOGIN: 'require' }],
    ['ZK-LOGIN-001 ZK_SUPER_USER', { ...CLIENTS, ZK_SUPER_USER: 'carol' }],
    ['ZK-SETTING-007 ZK_EXTRA_CONFIG', { ...QUORUM, ZK_EXTRA_CONFIG: 'quorum.auth.enableSasl=true' }],
    ['ZK-LOGIN-001 JVMFLAGS', { ...QUORUM, JVMFLAGS: '-Djava.security.auth.login.config=/jaas' }],
    ['ZK-CONFIG-009 ZK_EXTRA_CONFIG', { ...QUORUM, ZK_EXTRA_CONFIG: 'fips-mode=true' }],
    ['ZK-LOGIN-001 ZK_KERBEROS_KEYTAB', { ...KEYTAB, ZK_MEMBERSHIP: 'dynamic', ZK_CLIENT_LOGIN: 'accept' }],
  ])('incomplete or contradictory SASL settings are rejected (error %s for %j)', async (code, variables) => {
    expect(await findingsWithKrb5(variables)).toContain(`error ${code}`);
  });

  it('mandatory client authentication is rejected on ZooKeeper 3.4, which cannot enforce it', async () => {
    const release = '3.4.13';
    expect(await findingsWithKrb5(CLIENTS, { release })).toContain('error ZK-CONFIG-002 ZK_CLIENT_USERS');
    expect(await findingsWithKrb5({ ...CLIENTS, ZK_CLIENT_LOGIN: 'accept' }, { release })).toEqual([]);
  });
});

it('a *_FILE variable that points to a world-readable file causes a warning only if the file contains a secret', async () => {
  const files = { '/users': 'alice:of-clients-1\n', '/port': '2181', '/more': 'zk2:of-members-1' };
  const variables = {
    ...QUORUM,
    ZK_CLIENT_USERS_FILE: '/users',
    ZK_CLIENT_PORT_FILE: '/port',
    ZK_QUORUM_USERS_FILE: '/more',
  };
  const machine = {
    inspectTlsStore: async () => ({ certificates: [], readAtMs: 0 }),
    isReadableByAll: () => true,
  };
  expect((await listFindings(variables, { files }, machine)).toSorted()).toEqual([
    'warning ZK-LOGIN-005 ZK_CLIENT_USERS_FILE',
    'warning ZK-LOGIN-005 ZK_QUORUM_USERS_FILE',
  ]);
});

it('trailing spaces in a password file are part of the password', async () => {
  const variables = { ZK_TLS_KEY_PASSWORD_FILE: '/password', ZK_QUORUM_USERS_FILE: '/users', ...QUORUM };
  const files = { '/password': 'a password \n', '/users': 'zk2:of-members-1 \n' };
  const { settings, findings } = await resolveWith(variables, { files });
  expect(settings.tlsKeyPassword).toBe('a password ');
  expect(findings.map(({ subject, problem }) => `${subject} ${problem}`)).toContainEqual(
    expect.stringMatching(/^ZK_QUORUM_USERS .*starts or ends with a space/),
  );
});

it.each([
  ['a password with a tab', { ...QUORUM, ZK_QUORUM_PASSWORD: 'of-\tmembers-1' }, 'such as a tab'],
  [
    'a user name with an @',
    { ZK_CLIENT_USERS: 'alice@example:of-clients-1' },
    'only letters, digits, dots, underscores and hyphens in the user name',
  ],
])(
  'the error for a forbidden character in a user name or password explains the rule (case: %s)',
  async (_, variables, expectedText) => {
    const { findings } = await resolveWith(variables);
    expect(findings.map(({ problem, remedy }) => `${problem}; ${remedy}`).join('\n')).toContain(expectedText);
  },
);

describe('validating the Kerberos keytab', () => {
  const withLengthPrefix = (text: string) =>
    Buffer.concat([Buffer.from([0, text.length]), Buffer.from(text)]);
  /** Builds a keytab file in the MIT Kerberos format. An 8-byte unused gap (a "hole") precedes its only entry. */
  const buildKeytab = (realm: string, ...parts: string[]) => {
    const keyFields = Buffer.from([0, 0, 0, 1, 0, 0, 0, 0, 2, 0, 18, 0, 4, 1, 2, 3, 4]);
    const entry = Buffer.concat([
      Buffer.from([0, parts.length]),
      ...[realm, ...parts].map(withLengthPrefix),
      keyFields,
    ]);
    const hole = Buffer.from([0xff, 0xff, 0xff, 0xf8, 0, 0, 0, 0, 0, 0, 0, 0]);
    return Buffer.concat([Buffer.from([5, 2]), hole, Buffer.from([0, 0, 0, entry.length]), entry]).toString();
  };
  const KERBEROS_ERROR = 'error ZK-LOGIN-004 ZK_KERBEROS';
  const localKeytab = buildKeytab('E.COM', 'zookeeper', 'zk-0.zk-headless.default.svc.cluster.local');

  async function expectKeytabFindings(variables: Variables, keytab: string | undefined, expected: string[]) {
    const files = { '/krb5.conf': '', ...(keytab === undefined ? {} : { '/keytab': keytab }) };
    expect(await findingsWithKrb5({ ...KEYTAB, ...variables }, { files })).toEqual(expected);
  }

  it('a keytab is accepted if it contains the principal of the local server', () =>
    expectKeytabFindings({}, localKeytab, []));

  it('a keytab is accepted if the principal is configured without a realm', () =>
    expectKeytabFindings({ ZK_KERBEROS_PRINCIPAL: 'zookeeper/_HOST' }, localKeytab, []));

  it('a keytab is rejected if it contains only the principal of another server', () =>
    expectKeytabFindings({}, buildKeytab('E.COM', 'zookeeper', 'zk-1'), [`${KERBEROS_ERROR}_KEYTAB`]));

  it('a missing keytab and a missing krb5.conf are both reported in one run', () =>
    expectKeytabFindings({ ZK_KERBEROS_CONF: '/none' }, undefined, [
      `${KERBEROS_ERROR}_CONF`,
      `${KERBEROS_ERROR}_KEYTAB`,
    ]));

  it('a keytab entry matches only the complete principal name, not a part of it', () => {
    const [long, short] = [`zk-0.${'n'.repeat(140)}.svc`, 'zk-0'];
    const text = buildKeytab('E.COM', 'zookeeper', long);
    expect(keytabHasPrincipal(`zookeeper/${long}@E.COM`, text)).toBe(true);
    for (const other of [`zookeeper/${short}`, `zookeeper/${long}@COM`, `keeper/${long}`])
      expect(keytabHasPrincipal(other, text)).toBe(false);
  });
});
