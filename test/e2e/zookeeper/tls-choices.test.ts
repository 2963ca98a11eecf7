/** What a user has chosen about TLS takes effect, even on a member that would otherwise use BoringSSL. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isListening } from '../../../src/platform/network/is-listening.ts';
import { read, write } from '../../support/local-ensemble/member-actions.ts';
import { isLongTestRun } from '../../support/long.ts';
import { CA_EXTENSION } from '../../support/openssl.ts';
import { getTestJavaHome, getTestZooKeeperHome } from '../../support/real-members.ts';
import {
  AS_IF_BUSY,
  AS_IF_QUIET,
  copyJavaHome,
  createPki,
  exchangeOverTls,
  hasBoringSsl,
  hasExtension,
  identify,
  isEarly39,
  startTlsServers,
  type TlsServers,
} from '../../support/tls-server.ts';

const pki = createPki();
pki.issue('p521', { issuer: 'ca', key: 'ec:P-521' });
const client = pki.read('client');
const TLS_1_2 = { ...client, maxVersion: 'TLSv1.2' } as const;

async function start({ flags = '', ...options }: Parameters<typeof startTlsServers>[1] = {}) {
  const server = await startTlsServers(pki, { ...options, flags: `${AS_IF_BUSY} ${flags}` });
  onTestFinished(() => server.close());
  return server;
}

/** Only the JDK can verify this key, so the first attempt shows which implementation has answered. */
async function expectJdk({ address }: TlsServers): Promise<void> {
  expect(await identify(address, { ...pki.read('p521'), localAddress: '127.0.0.98' })).toBe('CN=p521');
}

describe.runIf(hasExtension)('a server', () => {
  it('keeps to the chosen protocol, with a password-protected PKCS12 key store', async () => {
    pki.openssl('pkcs12 -export -in server.crt -inkey server.key -passout pass:secret -out server.p12');
    const { address } = await start({
      config: {
        'ssl.enabledProtocols': 'TLSv1.3',
        'ssl.protocol': 'TLSv1.3',
        'ssl.ciphersuites': 'TLS_AES_128_GCM_SHA256',
        'ssl.keyStore.location': join(pki.directory, 'server.p12'),
        'ssl.keyStore.password': 'secret',
      },
    });
    expect(await exchangeOverTls(address, client, 'ruok')).toMatchObject({
      response: 'imok',
      cipher: 'TLS_AES_128_GCM_SHA256',
    });
    expect(await identify(address, { ...client, ciphers: 'TLS_AES_256_GCM_SHA384' })).toBe('rejected');
    expect(await identify(address, TLS_1_2)).toBe('rejected');
  });

  it('keeps to TLS 1.2 on a unified port, which also serves plaintext', async () => {
    const { member } = await start({
      config: { 'ssl.enabledProtocols': 'TLSv1.2', 'client.portUnification': 'true' },
    });
    const unified = { host: member.host, port: member.port };
    expect(await identify(unified, client)).toBe('CN=client');
    expect(await identify(unified, {})).toBe('rejected');
    expect(await identify(unified, { ...client, minVersion: 'TLSv1.3' })).toBe('rejected');
    await write(member, '/plaintext', 'value');
    expect(await read(member, '/plaintext')).toBe('value');
  });

  it.each([
    ['disabled', ''],
    ['paranoid', '-Dio.netty.leakDetection.level=paranoid'],
  ])('runs Netty’s leak detector at the level %s with JAVA_TOOL_OPTIONS="%s"', async (level, options) => {
    const { address, member } = await start({ env: { ZK_LOG_LEVEL: 'DEBUG', JAVA_TOOL_OPTIONS: options } });
    expect(await identify(address, client)).toBe('CN=client');
    await expect.poll(() => member.readLog()).toContain(`-Dio.netty.leakDetection.level: `);
    expect(member.readLog()).toContain(`-Dio.netty.leakDetection.level: ${level}`);
  });

  it('is ready only when its TLS port is open', async () => {
    const { address } = await start({ env: { ZK_READINESS: 'ruok', ZK_EXTENSION: 'false' } });
    expect(await isListening(address.host, address.port)).toBe(true);
  });

  it('keeps the identity of each client if certificates are optional', async () => {
    const server = await start({ config: { 'ssl.clientAuth': 'want' } });
    await expectJdk(server);
    expect(await identify(server.address, {})).toBe('anonymous');
  });

  it('checks for revocation', async () => {
    const crlServer = createServer((_, response) =>
      response.end(readFileSync(join(pki.directory, 'ca.crl'))),
    );
    await once(crlServer.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void crlServer.close());
    const { port } = crlServer.address() as { port: number };
    for (const name of ['valid', 'revoked'])
      pki.issue(name, {
        issuer: 'ca',
        extensions: [`crlDistributionPoints=URI:http://127.0.0.1:${port}/ca.crl`],
      });
    pki.write('index', '');
    pki.write(
      'ca.cnf',
      '[ca]\ndefault_ca=own\n[own]\ndatabase=index\ndefault_md=sha256\ndefault_crl_days=9\n',
    );
    pki.openssl('ca -config ca.cnf -cert ca.crt -keyfile ca.key -revoke revoked.crt');
    pki.openssl('ca -config ca.cnf -cert ca.crt -keyfile ca.key -gencrl -out ca.crl');
    const { address, member } = await start({ config: { 'ssl.crl': 'true' } });
    expect(await identify(address, pki.read('valid'))).toBe('CN=valid');
    expect(await identify(address, pki.read('revoked'))).toBe('rejected');
    await expect.poll(() => member.readLog()).toMatch(/with the subject "CN=revoked": .*revoked/);
  });

  it('starts with the TLS of the JDK if BoringSSL cannot be loaded, and says so once', async () => {
    const server = await start({ flags: '-Dio.netty.native.workdir=/proc' });
    await expectJdk(server);
    await expectJdk(server);
    expect(
      server.member.readLog().match(/use the JDK's TLS.*BoringSSL cannot be (loaded|used)/g),
    ).toHaveLength(1);
    expect(await server.member.run(['check'])).toMatchObject({ exitCode: 0 });
  });

  it("refuses an algorithm that the JDK's own java.security disables", async () => {
    const javaHome = copyJavaHome(
      pki,
      'jdk.tls.disabledAlgorithms=SSLv3, TLSv1, TLSv1.1, TLS_AES_128_GCM_SHA256',
    );
    const { address } = await start({ flags: `-Djava.home=${javaHome}` });
    expect(await identify(address, { ...client, ciphers: 'TLS_AES_128_GCM_SHA256' })).toBe('rejected');
    expect(await identify(address, client)).toBe('CN=client');
  });

  const CA_ALGORITHMS = [
    ['ed25519', ''],
    ['ec:P-521', '-sha512'],
    ['ec:P-256', '-sha512'],
  ];

  it.each(isLongTestRun ? CA_ALGORITHMS : CA_ALGORITHMS.slice(0, 1))(
    'admits the clients of a CA with the key %s %s at their first attempt',
    async (key, extraArgs) => {
      pki.issue('other-ca', { key, extraArgs, extensions: [CA_EXTENSION] });
      pki.issue('other', { issuer: 'other-ca', extraArgs });
      pki.write('both.pem', pki.text('ca.crt') + pki.text('other-ca.crt'));
      const server = await start({ config: { 'ssl.trustStore.location': join(pki.directory, 'both.pem') } });
      expect(await identify(server.address, pki.read('other'))).toBe('CN=other');
      await expectJdk(server);
    },
  );

  const JDK_CHOICES: [string, Parameters<typeof start>[0]][] = [
    [
      'runs with another security provider',
      { flags: overrideSecurity('security.provider.1=SunEC\nsecurity.provider.3=SUN') },
    ],
    ['has chosen the provider JDK', { config: { 'ssl.sslProvider': 'JDK' } }],
    ['has turned on fips-mode', { config: { 'fips-mode': 'true' } }],
    ['has restricted the named groups', { flags: '-Djdk.tls.namedGroups=x25519,secp256r1,secp521r1' }],
    [
      'has disabled other algorithms',
      { flags: overrideSecurity('jdk.tls.disabledAlgorithms=SSLv3, secp384r1') },
    ],
  ];

  it.each(isLongTestRun ? JDK_CHOICES : JDK_CHOICES.slice(0, 1))(
    'uses only the JDK if the user %s',
    async (_, options) => {
      await expectJdk(await start(options));
    },
  );

  it.runIf(hasBoringSsl)('uses only BoringSSL if the user has chosen it', async () => {
    const { address } = await start({ config: { 'ssl.sslProvider': 'OPENSSL' }, flags: AS_IF_QUIET });
    expect(await identify(address, client)).toBe('CN=client');
    for (let attempt = 0; attempt < 2; attempt += 1)
      expect(await identify(address, pki.read('p521'))).toBe('rejected');
  });

  it("uses the user's own connection factory and context supplier", async () => {
    const classes = join(pki.directory, 'classes');
    const sources = ['OpenNettyFactory', 'OwnFactory', 'OwnSupplier'].map((name) =>
      join(import.meta.dirname, `java/${name}.java`),
    );
    const compiler = [
      'com.sun.tools.javac.Main',
      '-Xlint:all,-path,-classfile',
      '-Werror',
      '-proc:none',
      '-d',
      classes,
    ];
    const home = join(pki.directory, 'zookeeper');
    await execa('cp', ['-RL', getTestZooKeeperHome(), home]);
    const java = join(getTestJavaHome(), 'bin/java');
    await execa(java, ['-cp', `${home}/lib/*`, ...compiler, ...sources]);
    await execa(java, [
      '-m',
      'jdk.jartool/sun.tools.jar.Main',
      '-cf',
      `${home}/lib/zz-own.jar`,
      '-C',
      classes,
      '.',
    ]);
    pki.issue('supplied', { issuer: 'ca' });
    pki.write('supplied.pem', pki.readKeyStore('supplied'));

    const withSupplier = await start({
      env: { ZK_HOME: home },
      config: { 'ssl.context.supplier.class': 'own.OwnSupplier' },
      flags: `-Down.keyStore=${join(pki.directory, 'supplied.pem')}`,
    });
    await expectJdk(withSupplier);
    // The client port of ZooKeeper 3.9.3 ignores the supplier, also without the extension.
    expect(await exchangeOverTls(withSupplier.address, client, 'ruok')).toMatchObject({
      server: isEarly39 ? 'server' : 'supplied',
    });

    const factory = 'own.OwnFactory';
    const withFactory = await start({ env: { ZK_HOME: home }, config: { serverCnxnFactory: factory } });
    await expectJdk(withFactory);
    expect(withFactory.member.readLog()).toContain(`Using ${factory} as server connection factory`);
  });
});

function overrideSecurity(properties: string): string {
  const name = `security-${properties.length}`;
  pki.write(name, `${properties}\n`);
  return `-Djava.security.properties=${join(pki.directory, name)}`;
}
