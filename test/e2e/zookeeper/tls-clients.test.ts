/** Who gets in through the extension's TLS port, compared with ZooKeeper by itself. */

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { duplexPair } from 'node:stream';
import { connect } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { CA_EXTENSION } from '../../support/openssl.ts';
import {
  AS_IF_BUSY,
  AS_IF_QUIET,
  type ClientOptions,
  copyJavaHome,
  createPki,
  exchangeOverTls,
  hasBoringSsl,
  hasExtension,
  identify,
  isEarly39,
  openTcp,
  readCounter,
  startTlsServers,
  type TlsServers,
} from '../../support/tls-server.ts';

/** By default, ZooKeeper 3.9.3 accepts only TLS 1.3, also without the extension. */
const PROTOCOLS = isEarly39 ? (['TLSv1.3'] as const) : (['TLSv1.2', 'TLSv1.3'] as const);

const pki = createPki();
pki.issue('rsa', { issuer: 'ca', key: 'rsa:2048', subject: '/O=Shop, Inc./CN=rsa' });
pki.issue('p384', { issuer: 'ca', key: 'ec:P-384' });
pki.issue('p521', { issuer: 'ca', key: 'ec:P-521' });
pki.issue('ed25519', { issuer: 'ca', key: 'ed25519' });
pki.issue('weak', { issuer: 'ca', key: 'rsa:768' });
pki.issue('only-server', { issuer: 'ca', extensions: ['extendedKeyUsage=serverAuth'] });
pki.issue('intermediate', { issuer: 'ca', extensions: [CA_EXTENSION] });
pki.issue('chained', { issuer: 'intermediate' });
pki.issue('below-leaf', { issuer: 'client' });
pki.issue('other-ca', { extensions: [CA_EXTENSION] });
pki.issue('stranger', { issuer: 'other-ca', subject: '/CN=stranger\nERROR forged' });
pki.issue('same-name', { subject: '/CN=ca', extensions: [CA_EXTENSION] });
pki.issue('impostor', { issuer: 'same-name', subject: '/CN=client' });
pki.issue('renewed', { issuer: 'ca' });
pki.issue('expired');
pki.openssl('x509 -in expired.crt -CA ca.crt -CAkey ca.key -days -1 -out expired.crt');

const withIssuer = (name: string, issuer: string) => ({
  ...pki.read(name),
  cert: pki.read(name).cert + pki.read(issuer).cert,
});
const INSECURE = { ciphers: 'ALL:@SECLEVEL=0' };
const TLS_1_2 = { maxVersion: 'TLSv1.2' } as const;

const CERTIFICATES: Record<string, ClientOptions> = {
  'P-256': pki.read('client'),
  'P-384': pki.read('p384'),
  RSA: pki.read('rsa'),
  'an intermediate CA': withIssuer('chained', 'intermediate'),
  'no certificate': {},
  'another CA': withIssuer('stranger', 'other-ca'),
  'another CA with the same name': withIssuer('impostor', 'same-name'),
  'a certificate that a client has issued': withIssuer('below-leaf', 'client'),
  'an expired certificate': pki.read('expired'),
  'a certificate only for servers': pki.read('only-server'),
  'a short RSA key': { ...pki.read('weak'), ...INSECURE },
};
const inBothVersions = (clients: Record<string, ClientOptions>) =>
  Object.entries(clients).flatMap(([name, options]): [string, ClientOptions][] => [
    [name, options],
    [`${name} with TLS 1.2`, { ...options, ...TLS_1_2 }],
  ]);
const CLIENTS: [string, ClientOptions][] = [
  ...inBothVersions(CERTIFICATES),
  ['TLS 1.1', { ...pki.read('client'), ...INSECURE, minVersion: 'TLSv1', maxVersion: 'TLSv1.1' }],
  [
    'only ChaCha20 with TLS 1.2',
    { ...pki.read('client'), ...TLS_1_2, ciphers: 'ECDHE-ECDSA-CHACHA20-POLY1305' },
  ],
  ['only CBC', { ...pki.read('client'), ...TLS_1_2, ciphers: 'ECDHE-ECDSA-AES128-SHA' }],
  ['only P-256 for the key exchange', { ...pki.read('client'), ecdhCurve: 'P-256' }],
];
/** BoringSSL cannot serve these, so they get in at their second attempt while a member is busy. */
const UNUSUAL_CLIENTS = inBothVersions({
  'P-521': pki.read('p521'),
  Ed25519: pki.read('ed25519'),
  'only X448 for the key exchange': { ...pki.read('client'), ecdhCurve: 'X448' },
});

let addressCount = 0;
/** A member remembers the addresses for which BoringSSL has failed. */
const fromNewAddress = (options: ClientOptions) => ({
  ...options,
  localAddress: `127.0.1.${++addressCount}`,
});

/** Node.js cannot choose the signature of the client alone. */
function signWithSha1({ address }: TlsServers): string {
  const files = ['-cert', join(pki.directory, 'rsa.crt'), '-key', join(pki.directory, 'rsa.key')];
  const flags = ['-quiet', '-tls1_2', '-cipher', 'ALL:@SECLEVEL=0', '-client_sigalgs', 'RSA+SHA1'];
  const args = ['s_client', '-connect', `${address.host}:${address.port}`, ...files, ...flags];
  try {
    return execFileSync('openssl', args, { input: 'ruok', encoding: 'utf8', stdio: 'pipe', timeout: 60_000 });
  } catch (error) {
    return (error as { stdout: string }).stdout;
  }
}

describe.runIf(hasExtension)('the TLS port', () => {
  let plain: TlsServers;
  beforeAll(async () => {
    plain = await startTlsServers(pki, { env: { ZK_EXTENSION: 'false' } });
  });
  afterAll(() => plain.close());

  describe.each([
    ['quiet', AS_IF_QUIET],
    ['busy', AS_IF_BUSY],
  ])('of a %s server', (_, flags) => {
    let server: TlsServers;
    const usesBoringSsl = hasBoringSsl && flags === AS_IF_BUSY;
    beforeAll(async () => {
      server = await startTlsServers(pki, { flags, config: { 'client.certReload': 'true' } });
    });
    afterAll(() => server.close());

    it('says once which TLS implementation it uses', async () => {
      expect(await identify(server.address, pki.read('client'))).toBe('CN=client');
      expect(server.member.readLog().match(/Client connections use (BoringSSL|the JDK)/g)).toEqual([
        `Client connections use ${hasBoringSsl ? 'BoringSSL' : 'the JDK'}`,
      ]);
    });

    it('counts and logs nothing for TCP health checks, or for a client that cancels its handshake', async () => {
      for (let check = 0; check < 20; check += 1) {
        const socket = await openTcp(server.address, '127.0.0.99');
        if (check % 2 === 0) socket.end();
        else socket.resetAndDestroy();
      }
      const [clientSide, serverSide] = duplexPair();
      const client = connect({ socket: clientSide, maxVersion: 'TLSv1.2' });
      const [hello] = await once(serverSide, 'data');
      client.destroy();
      // The alert user_canceled, as a warning and as an error.
      for (const level of [1, 2]) {
        const socket = await openTcp(server.address, '127.0.0.99', hello);
        await once(socket, 'data');
        await once(socket.end(Buffer.from([21, 3, 3, 0, 2, level, 90])).resume(), 'close');
      }
      expect(await identify(server.address, pki.read('client'))).toBe('CN=client');
      for (const name of ['tls_handshake_rejected', 'tls_handshake_exceeded', 'unsuccessful_handshake'])
        expect([name, await readCounter(server.member, name)]).toEqual([name, 0]);
      expect(server.member.readLog()).not.toMatch(/Rejected|Unsuccessful handshake|Exception caught/);
      expect((await server.member.run(['status'])).stdout).not.toMatch(/rejected|turned away/);
    });

    it('logs one line with the address, the subject and the reason for a rejected client, and status reports it', async () => {
      const logLength = server.member.readLog().length;
      await identify(server.address, { ...pki.read('expired'), localAddress: '127.0.2.1' });
      await identify(server.address, { ...pki.read('stranger'), localAddress: '127.0.2.2' });
      await openTcp(server.address, '127.0.2.3', Buffer.from('GET /?password=secret'));
      const readLines = () =>
        server.member
          .readLog()
          .slice(logLength)
          .trimEnd()
          .split('\n')
          .filter((line) => !/ INFO /.test(line));
      await expect
        .poll(readLines)
        .toEqual([
          expect.stringMatching(
            /WARN .*Rejected the TLS client 127\.0\.2\.1:\d+ with the subject "CN=expired": .*NotAfter/,
          ),
          expect.stringMatching(
            /127\.0\.2\.2:\d+ with the subject "CN=stranger\?ERROR forged": .*certification path/,
          ),
          expect.stringMatching(/127\.0\.2\.3:\d+: it does not use TLS$/),
        ]);
      await expect
        .poll(async () => (await server.member.run(['status'])).stdout)
        .toMatch(/rejected\s+3\s+TLS\s+handshakes/);
    });

    it('limits the rate of those lines', async () => {
      const countLines = () => server.member.readLog().split('Rejected the TLS client').length;
      const [linesBefore, startMs] = [countLines(), Date.now()];
      await Promise.all(
        Array.from({ length: 200 }, (_, index) =>
          openTcp(server.address, `127.0.3.${index + 1}`, Buffer.from('plaintext')),
        ),
      );
      const count = async (name: string) => readCounter(server.member, `tls_handshake_${name}`);
      await expect.poll(async () => (await count('rejected')) + (await count('exceeded'))).toBe(203);
      expect(countLines() - linesBefore).toBeLessThanOrEqual(10 * (2 + (Date.now() - startMs) / 10_000));
    });

    it.each(CLIENTS)('treats a client with %s as ZooKeeper does', async (_, options) => {
      const expected = await identify(plain.address, options);
      const client = fromNewAddress(options);
      const first = await identify(server.address, client);
      expect([first, await identify(server.address, client)]).toEqual([expected, expected]);
    });

    it.each(UNUSUAL_CLIENTS)(
      'treats a client with %s as ZooKeeper does, if need be at its second attempt',
      async (_, options) => {
        const expected = await identify(plain.address, options);
        const client = fromNewAddress(options);
        expect(usesBoringSsl ? [expected, 'rejected'] : [expected]).toContain(
          await identify(server.address, client),
        );
        expect(await identify(server.address, client)).toBe(expected);
      },
    );

    it('accepts a signature with SHA-1 only if ZooKeeper does', () => {
      expect(signWithSha1(server)).toBe(signWithSha1(plain));
    });

    it.each(PROTOCOLS)('resumes no session with %s', async (maxVersion) => {
      const first = await exchangeOverTls(
        server.address,
        fromNewAddress({ ...pki.read('client'), maxVersion }),
        'ruok',
      );
      const resumption = fromNewAddress({ maxVersion, ...(first.session && { session: first.session }) });
      const second = await exchangeOverTls(server.address, resumption, 'ruok');
      expect([first.response, second.response, second.isResumed]).toEqual(['imok', '', false]);
    });

    it('presents a renewed certificate to the next connection', async () => {
      expect(await exchangeOverTls(server.address, pki.read('client'), 'ruok')).toMatchObject({
        server: 'server',
      });
      server.replaceKeyStore(pki.readKeyStore('renewed'));
      expect(await exchangeOverTls(server.address, pki.read('client'), 'ruok')).toMatchObject({
        server: 'renewed',
        response: 'imok',
      });
    });

    it('rejects the next connection from a CA that has been removed, and accepts one from a new CA', async () => {
      server.replaceTrustStore(pki.text('other-ca.crt'));
      expect(await identify(server.address, fromNewAddress(pki.read('client')))).toBe('rejected');
      // ZooKeeper's authentication provider learns of the new CA by watching the file.
      if (hasBoringSsl)
        await expect.poll(() => identify(server.address, pki.read('stranger'))).toMatch(/^CN=stranger/);
    });

    it('admits no stranger while the trust store is unreadable, and recovers by itself', async () => {
      server.replaceTrustStore('garbage');
      expect(await identify(server.address, pki.read('impostor'))).toBe('rejected');
      server.replaceTrustStore(pki.text('ca.crt'));
      await expect.poll(() => identify(server.address, pki.read('client'))).toBe('CN=client');
    });
  });

  // This needs TLS 1.2 (see PROTOCOLS).
  it.skipIf(isEarly39)('refuses a signature with SHA-1 if the JDK is one that disables it', async () => {
    const javaHome = copyJavaHome(pki, 'jdk.tls.disabledAlgorithms=SSLv3, TLSv1, TLSv1.1, rsa_pkcs1_sha1');
    const server = await startTlsServers(pki, { flags: `${AS_IF_BUSY} -Djava.home=${javaHome}` });
    onTestFinished(() => server.close());
    expect(await identify(server.address, { ...pki.read('rsa'), ...TLS_1_2 })).toBe('CN=rsa,O=Shop\\, Inc.');
    expect(signWithSha1(server)).toBe('');
  });

  it('of ZooKeeper by itself admits the valid clients, so the comparison means something', async () => {
    const identities = [];
    for (const options of Object.values(CERTIFICATES))
      identities.push(await identify(plain.address, options));
    expect(identities).toEqual([
      'CN=client',
      'CN=p384',
      'CN=rsa,O=Shop\\, Inc.',
      'CN=chained',
      ...Array(7).fill('rejected'),
    ]);
    expect(await identify(plain.address, pki.read('p521'))).toBe('CN=p521');
  });
});
