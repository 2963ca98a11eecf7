import { createPrivateKey, X509Certificate } from 'node:crypto';
import { chmodSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { convertTlsDirectory } from '../../../../src/config/io/tls-directory.ts';
import { CA_EXTENSION, createOpensslWorkspace } from '../../../support/openssl.ts';

const PASSWORD = 'a-long-password';
const { directory: opensslDirectory, text, openssl, issue } = createOpensslWorkspace();

/** Maps the name of each unencrypted private key format to the openssl command that writes a key in that format. */
const UNENCRYPTED: Readonly<Record<string, string>> = {
  pkcs8: 'pkey -in rsa.key',
  pkcs1: 'rsa -in rsa.key -traditional',
  ec: 'pkey -in curve.key',
  'ec-with-parameters': 'ecparam -name prime256v1 -genkey',
};
const ENCRYPTED: Readonly<Record<string, string>> = {
  'pkcs1-aes': 'rsa -in rsa.key -traditional -aes256',
  'pkcs1-3des': 'rsa -in rsa.key -traditional -des3',
  'pkcs8-pbes2': 'pkcs8 -topk8 -in rsa.key',
  'pkcs8-scrypt': 'pkcs8 -topk8 -scrypt -in rsa.key',
  'pkcs8-3des': 'pkcs8 -topk8 -v2 des3 -in rsa.key',
  'pkcs8-pbes1': 'pkcs8 -topk8 -v1 PBE-SHA1-3DES -in rsa.key',
};
const formats = [...Object.keys(UNENCRYPTED), ...Object.keys(ENCRYPTED)];

beforeAll(() => {
  for (const name of ['ca', 'other-ca']) issue(name, { extensions: [CA_EXTENSION] });
  issue('middle', { issuer: 'ca', extensions: [CA_EXTENSION] });
  issue('rsa', { issuer: 'ca', key: 'rsa:2048' });
  for (const name of ['second', 'curve']) issue(name, { issuer: 'ca' });
  issue('ed25519', { issuer: 'ca', key: 'ed25519' });
  issue('secp256k1', { issuer: 'ca', key: 'ec:secp256k1' });
  openssl('x509 -in other-ca.crt -trustout -out trusted.crt');
  for (const [name, command] of Object.entries(UNENCRYPTED)) openssl(`${command} -out ${name}.key`);
  for (const [name, command] of Object.entries(ENCRYPTED))
    openssl(`${command} -passout pass:${PASSWORD} -out ${name}.key`);
  issue('ec', { issuer: 'ca', existingKeyFile: 'ec.key' });
  issue('ec-with-parameters', { issuer: 'ca', existingKeyFile: 'ec-with-parameters.key' });
  issue('by-middle', { issuer: 'middle', existingKeyFile: 'rsa.key' });
  issue('by-other', { issuer: 'other-ca', existingKeyFile: 'rsa.key' });
}, 120_000);

type Files = Readonly<Record<string, string | undefined>>;
type Options = Partial<Parameters<typeof convertTlsDirectory>[0]> & { readonly mode?: number };

/**
 * Creates a directory with a valid key, certificate and CA, and converts it to a key store and a trust store. Entries
 * in `files` replace the default files, and an undefined entry removes one.
 */
function compose(files: Files, { mode = 0o640, ...options }: Options = {}) {
  const directory = mkdtempSync(join(opensslDirectory, 'tls-'));
  const defaultFiles = { 'tls.crt': text('rsa.crt'), 'tls.key': text('pkcs8.key'), 'ca.crt': text('ca.crt') };
  for (const [name, content] of Object.entries({ ...defaultFiles, ...files })) {
    if (content === undefined) continue;
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), content);
    chmodSync(join(directory, name), mode);
  }
  const defaultOptions = {
    caFile: undefined,
    password: undefined,
    requiresCa: true,
    isClientCertificate: false,
  };
  const { findings, generated: stores } = convertTlsDirectory({
    directory,
    ...defaultOptions,
    ...options,
  });
  const found = findings.map(({ code, subject, problem }) => {
    expect(code).toBe(/every user/.test(problem) ? 'ZK-LOGIN-005' : 'ZK-TLS-015');
    expect(problem).not.toContain('undefined');
    return `${subject === directory ? 'DIR' : basename(subject)} ${problem}`;
  });
  return { found: found.join(', '), remedy: findings[0]?.remedy, key: stores?.key, trust: stores?.trust };
}

const certificateOf = (format: string) => text(`${format.startsWith('ec') ? format : 'rsa'}.crt`);
const corrupt = (content: string) =>
  content.replace(/\n(.{20})/, (_, characters) => `\n${[...characters].reverse().join('')}`);
const NO_FILES: Files = { 'tls.crt': undefined, 'tls.key': undefined, 'ca.crt': undefined };

describe('loading the private key from a TLS certificate directory', () => {
  it.each(formats)(
    'a private key in any supported format is converted to unencrypted PKCS#8 (format: %s)',
    (format) => {
      const password = format in ENCRYPTED ? PASSWORD : undefined;
      const files = { 'tls.key': text(`${format}.key`), 'tls.crt': certificateOf(format) };
      const { found, key = '', trust } = compose(files, { password });
      expect(found).toBe('');
      expect(key).toMatch(/^-----BEGIN PRIVATE KEY-----/);
      expect(new X509Certificate(key).checkPrivateKey(createPrivateKey(key))).toBe(true);
      expect(trust).toBe(text('ca.crt'));
    },
  );

  it.each(Object.keys(ENCRYPTED))(
    'an encrypted private key is rejected if the password is missing or wrong (format: %s)',
    (format) => {
      const files = { 'tls.key': text(`${format}.key`) };
      for (const password of [undefined, ''])
        expect(compose(files, { password }).found).toBe(
          'tls.key the file contains an encrypted key, but no password is set',
        );
      const { found } = compose(files, { password: 'another password' });
      expect(found).toMatch(/^tls\.key the file contains a private key that cannot be opened \(/);
      expect(found).not.toContain('another password');
    },
  );
});

describe('loading a TLS certificate directory', () => {
  const chain = () => ({ 'tls.crt': text('by-middle.crt') + text('middle.crt') });

  it('a key and a certificate in one file are accepted, and so is a certificate file that includes intermediate CAs', () => {
    const bundle = text('pkcs8.key') + text('rsa.crt');
    const trusted = { 'trust-bundle.pem': text('ca.crt') };
    expect(compose({ ...NO_FILES, ...trusted, 'credentialbundle.pem': bundle }).found).toBe('');
    const caFile = join(opensslDirectory, 'ca.crt');
    expect(compose({ ...NO_FILES, 'credentialbundle.pem': bundle }, { caFile }).found).toBe('');
    expect(compose(chain()).found).toBe('');
  });

  it('every CA certificate in ca.crt is added to the trust store, even if its PEM header is "TRUSTED CERTIFICATE"', () => {
    expect(compose({ 'ca.crt': text('trusted.crt') + text('ca.crt') }).trust).toBe(
      text('other-ca.crt') + text('ca.crt'),
    );
  });

  it('every file in ca.d is trusted if there is no CA file, and a faulty one is named', () => {
    const files = { 'ca.d/a.crt': text('other-ca.crt'), 'ca.d/b.crt': text('ca.crt'), 'ca.d/.hidden': '' };
    expect(compose(files).trust).toBe(text('ca.crt'));
    const withoutFile = { ...files, 'ca.crt': undefined };
    expect(compose(withoutFile).trust).toBe(text('other-ca.crt') + text('ca.crt'));
    expect(compose({ ...withoutFile, 'ca.d/a.crt': '' }).found).toBe(
      'a.crt the file contains no PEM certificate',
    );
    expect(compose({ 'ca.crt': undefined, 'ca.d/.hidden': '' }).found).toMatch(/^ca\.d the file /);
  });

  it('a certificate from another CA of the same name is not mistaken for an incomplete chain', () => {
    issue('same-name', { subject: '/CN=ca', extensions: [CA_EXTENSION] });
    const { found, remedy } = compose({ 'ca.crt': text('same-name.crt') });
    expect(found).toMatch(/^tls\.crt the certificate was issued by CN=ca, but .* has another key/);
    expect(remedy).not.toContain('intermediate');
    expect(compose({ 'ca.crt': text('other-ca.crt') }).remedy).toMatch(/^add that CA .* intermediate/);
  });

  it('a CA file may be missing if peers are not verified, and may omit the issuing CA unless the certificate is a client certificate', () => {
    expect(compose({ 'ca.crt': undefined }, { requiresCa: false }).found).toBe('');
    expect(compose({ 'ca.crt': text('rsa.crt') }).found).toBe('');
    expect(compose({ 'ca.crt': undefined }).found).toMatch(
      /^DIR the directory contains no CA file \(ca\.crt/,
    );
    const other = { ...chain(), 'ca.crt': text('other-ca.crt') };
    expect(compose(other, { isClientCertificate: false }).found).toBe('');
    expect(compose(other, { isClientCertificate: true }).found).toMatch(
      /^tls\.crt the certificate was issued by CN=ca, whose CA certificate/,
    );
  });

  it('a certificate is rejected if its chain to a trusted CA passes through an expired intermediate CA', () => {
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 61 * 86_400_000 });
    try {
      expect(compose(chain()).found).toMatch(/^tls\.crt the certificate of middle expired/);
      expect(compose({ ...chain(), 'ca.crt': text('middle.crt') }).found).toBe('');
      expect(compose({ ...chain(), 'ca.crt': text('other-ca.crt') }).found).toBe('');
    } finally {
      vi.useRealTimers();
    }
  });

  it('a world-readable private key is accepted with a warning', () => {
    expect(compose({}, { mode: 0o644 })).toMatchObject({
      found: 'tls.key the file can be read by every user of the container',
      key: expect.any(String),
    });
  });

  it.each<[string, () => Files]>([
    ['DIR the directory contains neither', () => NO_FILES],
    ['tls.key the file does not exist', () => ({ 'tls.key': undefined })],
    ['tls.crt the file does not exist', () => ({ 'tls.crt': undefined })],
    ['tls.key the file contains no complete PEM private key', () => ({ 'tls.key': '\n \n' })],
    ['tls.key the file contains no complete PEM private key', () => ({ 'tls.key': text('rsa.crt') })],
    [
      'tls.key the file contains no complete PEM private key',
      () => ({ 'tls.key': Buffer.from(text('rsa.key')).toString('base64') }),
    ],
    [
      'tls.key the file contains no complete PEM private key',
      () => ({
        'tls.key': createPrivateKey(text('rsa.key'))
          .export({ type: 'pkcs8', format: 'der' })
          .toString('latin1'),
      }),
    ],
    [
      'tls.key the file contains a private key that cannot be opened',
      () => ({ 'tls.key': corrupt(text('pkcs8.key')) }),
    ],
    [
      'tls.key the file contains a key of type ed25519',
      () => ({ 'tls.key': text('ed25519.key'), 'tls.crt': text('ed25519.crt') }),
    ],
    [
      'tls.key the file contains a key of type secp256k1',
      () => ({ 'tls.key': text('secp256k1.key'), 'tls.crt': text('secp256k1.crt') }),
    ],
    ['tls.crt the file does not start with', () => ({ 'tls.key': text('second.key') })],
    ['tls.crt the file contains no PEM certificate', () => ({ 'tls.crt': '' })],
    ['tls.crt the file contains no PEM certificate', () => ({ 'tls.crt': text('rsa.key') })],
    [
      'tls.crt the file contains a corrupt certificate, number 2 of 2',
      () => ({ 'tls.crt': text('rsa.crt') + corrupt(text('ca.crt')) }),
    ],
    ['tls.crt the file does not start with', () => ({ 'tls.crt': text('ca.crt') + text('rsa.crt') })],
    ['tls.crt the certificate was issued by CN=', () => ({ 'tls.crt': text('by-middle.crt') })],
    ['tls.crt the certificate was issued by CN=', () => ({ 'tls.crt': text('by-other.crt') })],
    ['ca.crt the file contains no PEM certificate', () => ({ 'ca.crt': 'hello' })],
    [
      'ca.crt the file contains a corrupt certificate, number 2 of 2',
      () => ({ 'ca.crt': text('ca.crt') + text('other-ca.crt').slice(0, 400) }),
    ],
    [
      'tls.key the file contains no complete PEM private key, ca.crt the file contains no PEM certificate',
      () => ({ 'tls.key': '', 'ca.crt': '' }),
    ],
  ])(
    'a directory with a missing or unusable file is rejected with a message that names the problem (message: "%s")',
    (problem, files) => {
      const { found, key } = compose(files());
      expect(found.slice(0, problem.length)).toBe(problem);
      expect(key).toBeUndefined();
    },
  );

  it('a certificate directory that does not exist is rejected', () => {
    expect(compose({}, { directory: join(opensslDirectory, 'nowhere') }).found).toMatch(
      /^nowhere the directory contains neither/,
    );
  });
});

describe('a certificate that OpenSSL reads', () => {
  const CRITICAL_NAMES = 'subjectAltName=critical,DNS:zk';
  const withoutSubject = { subject: '/', issuer: 'ca', existingKeyFile: 'rsa.key' };

  it.each([
    ['has no issuer name', { subject: '/', existingKeyFile: 'rsa.key', extensions: [CRITICAL_NAMES] }],
    ['has neither a subject', withoutSubject],
    ['has neither a subject', { ...withoutSubject, extensions: ['subjectAltName=DNS:zk'] }],
    ['spells out the parameters', { issuer: 'ca', extraArgs: '-pkeyopt ec_param_enc:explicit' }],
  ])('is refused in either file if it %s, which Java does not accept', (cause, options) => {
    issue('odd', options);
    for (const file of ['tls.crt', 'ca.crt'])
      expect(compose({ [file]: text('odd.crt') }).found).toContain(
        `${file} the file contains a certificate that Java cannot read, because it ${cause}`,
      );
  });

  it("is accepted without a subject, as cert-manager's CA issuer signs it", () => {
    issue('unnamed', { ...withoutSubject, extensions: [CRITICAL_NAMES] });
    expect(compose({ 'tls.crt': text('unnamed.crt') }).found).toBe('');
  });
});
