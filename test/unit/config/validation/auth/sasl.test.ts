import { describe, expect, it } from 'vitest';
import type { Variables } from '../../../../../src/util/input.ts';
import { listFindings } from '../resolve-config.ts';

const DIGEST = 'org.apache.zookeeper.server.auth.DigestLoginModule required user_bob="x"';
const KERBEROS = 'com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true';
const section = (name: string, module: string) => `${name} { ${module}; };`;
const SASL = 'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider';
const FLAG = '-Djava.security.auth.login.config=/jaas.conf';

const findingsWithJaas = (variables: Variables, jaas?: string, release = '3.9.6') =>
  listFindings(variables, { release, files: jaas === undefined ? {} : { '/jaas.conf': jaas } });

async function expectCodes(
  release: string,
  ZK_EXTRA_CONFIG: string,
  jaas: string | undefined,
  codes: string,
) {
  const lines = await findingsWithJaas(
    { ZK_EXTRA_CONFIG, JVMFLAGS: jaas === undefined ? '' : FLAG },
    jaas,
    release,
  );
  expect(lines.map((line) => line.split(' ')[1]).join(' ')).toBe(codes);
}

describe('SASL for clients', () => {
  const required = `${SASL}\nenforce.auth.enabled=true\nenforce.auth.schemes=sasl`;
  it.each<[string, string, string | undefined, string]>([
    ['3.9.6', SASL, undefined, 'ZK-CONFIG-014'],
    ['3.4.13', SASL, undefined, 'ZK-CONFIG-014'],
    ['3.9.6', SASL.replace('.1', '.sasl'), undefined, 'ZK-CONFIG-014'],
    ['3.9.6', SASL, section('QuorumServer', KERBEROS), 'ZK-CONFIG-014'],
    ['3.9.6', required, undefined, 'ZK-CONFIG-013'],
    ['3.9.6', required, section('Client', KERBEROS), 'ZK-CONFIG-013'],
    ['3.9.6', required.replace('=sasl', '=sasl,digest'), undefined, 'ZK-LOGIN-006 ZK-CONFIG-014'],
    ['3.9.6', `${SASL}\nsessionRequireClientSASLAuth=true`, undefined, 'ZK-CONFIG-013'],
    ['3.9.6', `${SASL}\nsasl.serverconfig=Zoo`, section('Server', KERBEROS), 'ZK-CONFIG-014'],
    ['3.9.6', `${SASL}\nsasl.serverconfig=Zoo`, section('Zoo', KERBEROS), ''],
    ['3.9.6', SASL, section('Server', DIGEST), ''],
    ['3.9.6', 'fips-mode=true', section('Server', DIGEST), 'ZK-CONFIG-009'],
    ['3.9.6', `${SASL}\nfips-mode=false`, section('Server', DIGEST), ''],
    ['3.9.5', SASL, section('Server', DIGEST), ''],
    ['3.8.0', SASL, section('Server', DIGEST), ''],
    ['3.9.6', required, section('Server', KERBEROS), ''],
  ])(
    'a missing JAAS server section is reported, and so is DIGEST-MD5 in FIPS mode (ZooKeeper %s, config %j, JAAS file %j, expected codes %j)',
    expectCodes,
  );
});

describe('SASL between the members', () => {
  const enabled = 'quorum.auth.enableSasl=true';
  const quorumSections = (module: string) =>
    section('QuorumServer', module) + section('QuorumLearner', module);
  it.each<[string, string, string | undefined, string]>([
    ['3.9.6', enabled, undefined, ''],
    ['3.9.6', enabled, section('Server', KERBEROS), 'ZK-LOGIN-010'],
    ['3.9.6', enabled, quorumSections(KERBEROS), ''],
    [
      '3.9.6',
      `${enabled}\nquorum.auth.server.saslLoginContext=S\nquorum.auth.learner.saslLoginContext=L`,
      section('S', KERBEROS) + section('L', KERBEROS),
      '',
    ],
    ['3.9.6', enabled, quorumSections(DIGEST), ''],
    ['3.9.3', enabled, quorumSections(DIGEST), ''],
    ['3.8.5', enabled, quorumSections(DIGEST), ''],
    ['3.8.5', `${enabled}\nfips-mode=true`, quorumSections(DIGEST), 'ZK-CONFIG-009'],
  ])(
    'DIGEST-MD5 is rejected only if ZooKeeper’s FIPS mode would block it (ZooKeeper %s, config %j, JAAS file %j, expected codes %j)',
    expectCodes,
  );
});

describe('finding the server’s section in the JAAS file', () => {
  const ZK_EXTRA_CONFIG = `${SASL}\nsasl.serverconfig=Zoo`;
  it.each([
    'Zoo { m.B REQUIRED; };',
    '"Zoo" { m.B optional x="//" y=z; m.C sufficient; };',
    'A { m.B required\n  principal="zk/_HOST@EXAMPLE.COM"; }; Zoo{m.B required;};',
  ])(
    'the section is found regardless of quoting, spacing and other sections in the file (file: %j)',
    async (jaas) => {
      const expected: string[] = [];
      expect(await findingsWithJaas({ ZK_EXTRA_CONFIG, JVMFLAGS: FLAG }, jaas)).toEqual(expected);
    },
  );

  it.each([
    '// Zoo { m.B required; };',
    '/* all of it\nZoo { */',
    'MyZoo { m.B required; };',
    'Zoo { };',
    '',
  ])('a section that is missing or commented out causes a warning (file: %j)', async (jaas) => {
    const expected = ['warning ZK-CONFIG-014 JVMFLAGS'];
    expect(await findingsWithJaas({ ZK_EXTRA_CONFIG, JVMFLAGS: FLAG }, jaas)).toEqual(expected);
  });

  it.each(['=/', '==/', '=file:/', '=file:///'])(
    'the JAAS file is found whether -Djava.security.auth.login.config gives a path or a file: URL (prefix: %s)',
    async (prefix) => {
      const JVMFLAGS = FLAG.replace('=/', prefix);
      expect(await findingsWithJaas({ ZK_EXTRA_CONFIG, JVMFLAGS }, '')).toEqual([
        'warning ZK-CONFIG-014 JVMFLAGS',
      ]);
      expect(await findingsWithJaas({ ZK_EXTRA_CONFIG, JVMFLAGS }, 'Zoo { m.B required; };')).toEqual([]);
    },
  );
});
