import { join } from 'node:path';
import { expect, it } from 'vitest';
import { inspectTlsStore } from '../../../../src/config/io/tls-key-stores.ts';
import type { TlsStoreRequest } from '../../../../src/config/validation/tls/store-contents.ts';
import { CA_EXTENSION, createOpensslWorkspace } from '../../../support/openssl.ts';

const { directory: opensslDir, text, write, openssl, issue } = createOpensslWorkspace();
const describeStore = (name: string, overrides: Partial<TlsStoreRequest> = {}): TlsStoreRequest => ({
  key: 'ssl.keyStore',
  path: join(opensslDir, name),
  type: 'PEM',
  password: undefined,
  java: 25,
  ...overrides,
});
const getProblem = (...args: Parameters<typeof describeStore>) =>
  inspectTlsStore(describeStore(...args)).problem?.problem ?? '';

issue('rsa', { subject: '/O=x/CN=zk-0.zk', key: 'rsa:2048' });
const NAMES = 'subjectAltName=DNS:*.zk.svc,DNS:zk-0,IP:10.0.0.1,IP:fd00::1';
issue('named', { existingKeyFile: 'rsa.key', extensions: [NAMES] });
openssl('ecparam -name prime256v1 -genkey -noout -out sec1.key');
openssl('pkcs8 -topk8 -nocrypt -in sec1.key -out ec.key');
openssl('genpkey -algorithm ed25519 -out ed25519.key');
openssl('rsa -in rsa.key -traditional -out pkcs1.key');
openssl('rsa -in rsa.key -traditional -aes256 -passout pass:right -out traditional.key');
openssl('pkcs8 -topk8 -in rsa.key -passout pass:right -out pbes2.key');
openssl('pkcs8 -topk8 -v2 des3 -in rsa.key -passout pass:right -out des3.key');
openssl('pkcs8 -topk8 -scrypt -in rsa.key -passout pass:right -out scrypt.key');
openssl('pkcs8 -topk8 -v1 PBE-SHA1-3DES -in rsa.key -passout pass:right -out pbes1.key');
openssl('pkcs12 -export -in named.crt -inkey rsa.key -out store.p12 -passout pass:right');
const KEY_FORMATS = [
  'rsa',
  'ec',
  'ed25519',
  'sec1',
  'pkcs1',
  'traditional',
  'pbes2',
  'des3',
  'scrypt',
  'pbes1',
];
for (const format of KEY_FORMATS) write(`${format}.pem`, text(`${format}.key`) + text('rsa.crt'));

/** Each expected result was observed by loading the same kind of file with ZooKeeper's PemReader on Java 17 and 25. */
it.each<[string, string | undefined, string, java?: number]>([
  ['rsa.pem', undefined, ''],
  ['rsa.pem', '', ''],
  ['rsa.pem', 'right', 'ZooKeeper cannot read'],
  ['ec.pem', undefined, 'does not start with'],
  ['ed25519.pem', undefined, 'of type ed25519'],
  ['sec1.pem', undefined, 'ZooKeeper cannot read'],
  ['pkcs1.pem', undefined, 'ZooKeeper cannot read'],
  ['traditional.pem', 'right', 'ZooKeeper cannot read'],
  ['pbes2.pem', undefined, 'no password is set'],
  ['pbes2.pem', 'right', ''],
  ['pbes2.pem', 'right', 'ZooKeeper cannot read', 17],
  ['pbes2.pem', 'wrong', 'cannot'],
  ['des3.pem', 'right', 'ZooKeeper cannot read'],
  ['scrypt.pem', 'right', 'ZooKeeper cannot read'],
  ['pbes1.pem', 'right', '', 17],
  ['pbes1.pem', 'wrong', 'cannot'],
  ['rsa.crt', undefined, 'no complete PEM private key'],
  ['rsa.key', undefined, 'no PEM certificate'],
  ['nowhere.pem', undefined, 'does not exist'],
])(
  'a PEM key store is accepted only if ZooKeeper can use it (file %s, password %j, expected problem %j)',
  (name, password, expected, java = 25) => {
    const problem = getProblem(name, { password, java });
    expect(problem).toContain(expected);
    expect(problem === '').toBe(expected === '');
  },
);

it('the host names of a certificate are read from its subject alternative names, or from its common name if it has none', () => {
  write('named.pem', text('rsa.key') + text('named.crt'));
  const names = ['*.zk.svc', 'zk-0', '10.0.0.1', 'FD00:0:0:0:0:0:0:1'];
  expect(inspectTlsStore(describeStore('named.pem')).certificates).toMatchObject([{ name: 'named', names }]);
  expect(inspectTlsStore(describeStore('rsa.pem')).certificates).toMatchObject([
    { name: 'zk-0.zk', names: ['zk-0.zk'] },
  ]);
});

it('a PKCS#12 key store opens only with the right password, whether the configured store type is PKCS12 or JKS', () => {
  for (const type of ['PKCS12', 'JKS'] as const) {
    for (const password of ['wrong', undefined])
      expect(getProblem('store.p12', { type, password })).toContain(
        'cannot be opened with the configured password',
      );
    const result = inspectTlsStore(describeStore('store.p12', { type, password: 'right' }));
    expect(result).toMatchObject({ problem: undefined, certificates: [{ name: 'named' }] });
  }
});

it('validation reports no error for a key store in an unrecognized format, because Java may still be able to read it', () => {
  for (const type of ['PKCS12', 'JKS', 'BCFKS'] as const)
    expect(inspectTlsStore(describeStore('rsa.crt', { type }))).toMatchObject({
      problem: undefined,
      certificates: [],
    });
});

const caExtensions = [CA_EXTENSION];
issue('ca', { extensions: caExtensions });
issue('other', { extensions: caExtensions });
issue('same-name', { subject: '/CN=ca', extensions: caExtensions });
issue('intermediate', { issuer: 'ca', extensions: caExtensions });
issue('direct', { issuer: 'ca' });
issue('server-auth-only', { issuer: 'ca', extensions: ['extendedKeyUsage=serverAuth'] });
issue('indirect', { issuer: 'intermediate' });
write('both.crt', text('other.crt') + text('ca.crt'));
for (const name of ['direct', 'server-auth-only', 'indirect'])
  write(`${name}.pem`, text(`${name}.key`) + text(`${name}.crt`));
write('indirect-with-chain.pem', text('indirect.pem') + text('intermediate.crt'));

it.each<[string, string, string]>([
  ['direct', 'ca', ''],
  ['direct', 'both', ''],
  ['direct', 'direct', 'no CA'],
  ['direct', 'other', 'no CA'],
  ['direct', 'same-name', 'no CA'],
  ['server-auth-only', 'ca', 'client auth'],
  ['indirect', 'ca', 'no CA'],
  ['indirect', 'intermediate', ''],
  ['indirect-with-chain', 'ca', ''],
  ['indirect-with-chain', 'other', 'no CA'],
  ['direct', 'missing', ''],
  ['direct', '', 'no CA'],
])(
  'a certificate for quorum TLS is accepted only if the other members would trust it (certificate %j, trust store %j, expected problem %j)',
  (certificate, trust, expected) => {
    const key = 'ssl.quorum.keyStore';
    const trusted =
      trust === '' ? 'public CAs' : describeStore(`${trust}.crt`, { key: 'ssl.quorum.trustStore' });
    const refusal =
      inspectTlsStore(describeStore(`${certificate}.pem`, { key, trust: trusted })).rejection?.problem ?? '';
    expect(refusal).toContain(expected);
    expect(refusal === '').toBe(expected === '');
  },
);

it('the reported certificate chain omits a cross-signed CA certificate if the trust store already contains that CA', () => {
  issue('new', { extensions: caExtensions });
  issue('cross', { issuer: 'ca', existingKeyFile: 'new.key', subject: '/CN=new', extensions: caExtensions });
  issue('leaf', { issuer: 'new' });
  write('crossed.pem', text('leaf.key') + text('leaf.crt') + text('cross.crt'));
  const getChainNames = (trust?: TlsStoreRequest) => {
    const { certificates, rejection } = inspectTlsStore(describeStore('crossed.pem', { trust }));
    expect(rejection).toBeUndefined();
    return certificates.map(({ name }) => name);
  };
  expect(getChainNames()).toEqual(['leaf', 'new']);
  expect(getChainNames(describeStore('other.crt', { key: 'ssl.trustStore' }))).toEqual(['leaf', 'new']);
  expect(getChainNames(describeStore('new.crt', { key: 'ssl.trustStore' }))).toEqual(['leaf']);
});

const PKCS12 = { type: 'PKCS12', password: 'right' } as const;
const PKCS12_TRUST_STORE = { ...PKCS12, key: 'ssl.trustStore' } as const;

it.each(['AES-256-CBC', 'AES-128-CBC', 'NONE'])(
  'a PKCS#12 file from "openssl pkcs12 -export -nokeys" is rejected as a key store (encryption: %s)',
  (encryption) => {
    const name = `no-keys-${encryption}.p12`;
    openssl(`pkcs12 -export -nokeys -certpbe ${encryption} -in ca.crt -out ${name} -passout pass:right`);
    expect(getProblem(name, PKCS12)).toContain('no private key');
  },
);

it('a PKCS#12 trust store that keytool created is accepted as a trust store but rejected as a key store', () => {
  const path = join(import.meta.dirname, '../../../fixtures/keytool-trust-store.p12');
  const options = { path, password: 'changeit' };
  expect(getProblem('', { ...PKCS12_TRUST_STORE, ...options })).toBe('');
  expect(getProblem('', { ...PKCS12, ...options })).toContain('no private key');
});

it('a PKCS#12 key store is also accepted as a trust store, because Java trusts the certificate that belongs to a stored private key', () => {
  expect(getProblem('store.p12', PKCS12_TRUST_STORE)).toBe('');
});

it('validation reports no error for a PKCS#12 trust store with legacy 3DES encryption, because only Java can decrypt it', () => {
  openssl('pkcs12 -export -nokeys -certpbe PBE-SHA1-3DES -in ca.crt -out legacy.p12 -passout pass:right');
  expect(getProblem('legacy.p12', PKCS12_TRUST_STORE)).toBe('');
});
