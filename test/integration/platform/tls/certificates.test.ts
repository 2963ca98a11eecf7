import { spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { beforeAll, describe, expect, it } from 'vitest';
import {
  buildCertificateChain,
  checkKeyUsage,
  describeCertificate,
} from '../../../../src/platform/tls/certificates.ts';
import { CA_EXTENSION, createOpensslWorkspace } from '../../../support/openssl.ts';

const { text, issue } = createOpensslWorkspace();
const readCertificates = (names: string) =>
  names.split(' ').map((name) => new X509Certificate(text(`${name}.crt`)));

/**
 * Validates a certificate chain as another member would. `names` lists the certificates, leaf first. Returns `fine`, or
 * the reason for rejecting the chain.
 */
function validateChain(names: string, anchorNames = 'ca', connects = true): string {
  const [[leaf, ...issuers], anchors] = [readCertificates(names), readCertificates(anchorNames)];
  if (leaf === undefined) return 'nothing';
  const { isTrusted, path } = buildCertificateChain(leaf, issuers, anchors);
  const untrusted = `leads to ${path.at(-1)?.issuer || 'nobody'}`;
  return checkKeyUsage(leaf, { anchors, connects })?.problem ?? (isTrusted ? 'fine' : untrusted);
}

beforeAll(() => {
  issue('ca', { extensions: [CA_EXTENSION] });
  // A certificate of version 1, which OpenSSL 3.2 and later create only on request.
  const hasFlag = spawnSync('openssl', ['req', '-help']).output.join().includes('-x509v1');
  issue('old-ca', { extraArgs: hasFlag ? '-x509v1' : '' });
  issue('no-ca', { extensions: ['basicConstraints=CA:FALSE'] });
  issue('rsa-ca', { extensions: [CA_EXTENSION], key: 'rsa:2048' });
  issue('middle', { issuer: 'ca', extensions: [CA_EXTENSION, 'keyUsage=critical,keyCertSign,cRLSign'] });
  issue('member', { issuer: 'ca' });
  for (const issuer of 'old-ca no-ca middle member'.split(' ')) issue(`by-${issuer}`, { issuer });
  for (const use of 'serverAuth clientAuth codeSigning serverAuth,clientAuth anyExtendedKeyUsage'.split(' '))
    issue(use, { issuer: 'ca', extensions: [`extendedKeyUsage=${use}`] });
  issue('nameless', { subject: '/' });
  issue('alone', { extensions: ['extendedKeyUsage=serverAuth'] });
  issue('encipher', { issuer: 'ca', extensions: ['keyUsage=critical,keyEncipherment'] });
  issue('directory', { subject: '/DC=example/CN=Users/CN=zk-0.zk', issuer: 'ca' });
  issue('workload', {
    subject: '/CN=zk-0.zk',
    issuer: 'ca',
    extensions: ['subjectAltName=URI:spiffe://zk/0'],
  });
  issue('unusual', { issuer: 'ca', extensions: ['1.2.3.4.5=DER:FF:FE:FD:FC'] });
  issue('sha1', { issuer: 'rsa-ca', extraArgs: '-sha1' });
  issue('p521', { issuer: 'ca', key: 'ec:secp521r1' });
}, 120_000);

// The expected results were observed in real TLS handshakes between two Java 17 processes. Both processes used the same
// certificate, as the members of an ensemble do.
describe('certificate validation', () => {
  it.each([
    ['member'],
    ['p521'],
    ['sha1', 'rsa-ca'],
    ['serverAuth,clientAuth'],
    ['anyExtendedKeyUsage'],
    ['by-middle middle'],
    ['by-middle', 'middle'],
    ['by-middle middle', 'no-ca ca'],
    ['by-old-ca', 'old-ca'],
    ['unusual'],
    ['old-ca', 'old-ca'],
    ['alone', 'alone'],
  ])('validation accepts the certificate chains that Java accepts (chain: %s)', (names, anchors = 'ca') => {
    expect(validateChain(names, anchors)).toBe('fine');
  });

  it.each([
    ['clientAuth', 'lacks the key usage server auth$'],
    ['codeSigning', 'lacks the key usage server auth and client auth$'],
    ['serverAuth', 'lacks the key usage client auth$'],
    ['by-member member', '^leads to CN=member'],
    ['by-middle', '^leads to CN=middle'],
    ['by-no-ca', '^leads to CN=no-ca', 'no-ca'],
    ['member', '^leads to CN=ca', 'member'],
    ['encipher', 'lacks the key usage digital signature$'],
    ['nameless', '^leads to nobody'],
  ])(
    'validation rejects the certificate chains that Java rejects, and gives the reason (chain: %s, reason: %s)',
    (names, expected, anchors = 'ca') => {
      expect(validateChain(names, anchors)).toMatch(new RegExp(expected));
    },
  );

  it.each(['directory', 'workload'])(
    'the common name is used as the host name if a certificate has no DNS subject alternative name (certificate: %s)',
    (name) => {
      expect(readCertificates(name).map(describeCertificate)).toMatchObject([
        { name: 'zk-0.zk', names: ['zk-0.zk'] },
      ]);
    },
  );

  it('a certificate that is used only to accept connections needs the serverAuth key usage but not clientAuth', () => {
    expect(validateChain('serverAuth', 'ca', false)).toBe('fine');
    expect(validateChain('clientAuth', 'ca', false)).not.toBe('fine');
  });
});
