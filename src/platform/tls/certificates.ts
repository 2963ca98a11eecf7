import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import type { ProblemAndRemedy } from '../../findings/finding.ts';
import type { TlsCertificate } from '../../util/certificate.ts';
import { tryOrUndefined } from '../errors.ts';

// The `problem` texts in this module have no subject (for example "contains no PEM certificate"). The caller
// names the file in front of them.

/**
 * Matches a PEM certificate block with any label that OpenSSL writes. A block without its END line matches
 * too, so that a truncated file is reported as corrupt.
 */
const PEM_CERTIFICATE_PATTERN =
  /-----BEGIN [A-Z0-9 ]*CERTIFICATE-----[^-]*(?:-----END [A-Z0-9 ]*CERTIFICATE-----)?/g;

/** Parses the certificates in a PEM file, or returns the problem with the file. */
export function parsePemCertificates(text: string): X509Certificate[] | ProblemAndRemedy {
  const blocks = text.match(PEM_CERTIFICATE_PATTERN) ?? [];
  const parseResults = blocks.map((block) => tryOrUndefined(() => new X509Certificate(block)));
  const validCertificates = parseResults.filter((certificate) => certificate !== undefined);
  if (validCertificates.length > 0 && validCertificates.length === parseResults.length)
    return checkJavaCanRead(validCertificates) ?? validCertificates;
  const problem =
    parseResults.length === 0
      ? 'contains no PEM certificate'
      : `contains a corrupt certificate, number ${parseResults.indexOf(undefined) + 1} of ${parseResults.length}`;
  return {
    problem,
    remedy: 'provide complete PEM certificates, each starting with -----BEGIN CERTIFICATE-----',
  };
}

/** The DER encoding of a subjectAltName extension that is marked as critical. */
const CRITICAL_ALT_NAMES = Buffer.from('0603551d110101ff', 'hex');
/** The DER encoding of id-ecPublicKey, followed by a sequence instead of the name of a curve (RFC 5480). */
const EXPLICIT_CURVE = Buffer.from('06072a8648ce3d020130', 'hex');

/** Returns a problem if Java refuses to parse a certificate that OpenSSL accepts (X509CertInfo, ECParameters). */
export function checkJavaCanRead(certificates: readonly X509Certificate[]): ProblemAndRemedy | undefined {
  const describe = (cause: string, remedy: string) => ({
    problem: `contains a certificate that Java cannot read, because it ${cause}`,
    remedy,
  });
  const addSubject =
    'reissue it with a common name (commonName in a Certificate, or tls.certManager.commonName in the chart)';
  for (const { issuer, subject, raw } of certificates) {
    if (!issuer) return describe('has no issuer name', addSubject);
    if (!subject && !raw.includes(CRITICAL_ALT_NAMES))
      return describe('has neither a subject nor a critical subjectAltName extension', addSubject);
    if (raw.includes(EXPLICIT_CURVE))
      return describe('spells out the parameters of its curve', REISSUE_REMEDY);
  }
  return undefined;
}

/** Extracts the fields of a certificate that are validated and shown to users. */
export function describeCertificate(certificate: X509Certificate): TlsCertificate {
  const { subjectAltName = '', validFrom, validTo } = certificate;
  // Some versions of Node return undefined for an empty subject, although its type is string.
  const { subject = '' }: { subject?: string } = certificate;
  // If the subject has several common names, as in `DC=example, CN=Users, CN=zk-0`, use the last, which is
  // the most specific.
  const commonName = subject
    .split('\n')
    .findLast((part) => part.startsWith('CN='))
    ?.slice(3);
  // subjectAltName looks like `DNS:zk-0, IP Address:10.0.0.1`.
  const hostNames = [...subjectAltName.matchAll(/(?:DNS|IP Address):([^,\s"]+)/g)].map(
    ([, name = '']) => name,
  );
  // Java falls back to the common name if the certificate has no DNS SAN.
  if (commonName !== undefined && !subjectAltName.includes('DNS:')) hostNames.push(commonName);
  return {
    name: commonName ?? (subject.replaceAll('\n', ', ') || 'no name'),
    validFrom,
    validTo,
    names: hostNames,
  };
}

/**
 * Describes why a private key cannot be used. `isUnknown` is true if OpenSSL does not support the key's
 * encryption.
 */
type KeyProblem = ProblemAndRemedy & { readonly isUnknown?: boolean };

/**
 * Parses the first private key in a PEM file, or returns why the key cannot be used. `passwordSetting` is the
 * name of the setting that holds the password, for use in the error message.
 */
export function parsePrivateKey(
  pemText: string,
  password: string | undefined,
  passwordSetting: string,
): KeyObject | KeyProblem {
  const [pemBlock] =
    /-----BEGIN ([A-Z ]*)PRIVATE KEY-----[\s\S]*?-----END \1PRIVATE KEY-----/.exec(pemText) ?? [];
  if (pemBlock === undefined)
    return {
      problem: 'contains no complete PEM private key',
      remedy: 'provide the private key in PEM format (openssl pkey can convert it)',
    };
  const isEncrypted = /BEGIN ENCRYPTED|Proc-Type: *4,ENCRYPTED/.test(pemBlock);
  if (isEncrypted && !password)
    return {
      problem: 'contains an encrypted key, but no password is set',
      remedy: `set ${passwordSetting}`,
    };
  try {
    const key = createPrivateKey(isEncrypted ? { key: pemBlock, passphrase: password } : pemBlock);
    const keyType = key.asymmetricKeyDetails?.namedCurve ?? key.asymmetricKeyType ?? 'unknown';
    // Accept only RSA and the three NIST curves. With other key types, either ZooKeeper's PemReader fails, or
    // (on Java 17 and 25) no cipher suite can be negotiated.
    if (['rsa', 'prime256v1', 'secp384r1', 'secp521r1'].includes(keyType)) return key;
    return {
      problem: `contains a key of type ${keyType}, but ZooKeeper supports only RSA and EC with P-256, P-384 or P-521`,
      remedy: REISSUE_REMEDY,
    };
  } catch (error) {
    const { reason = 'unknown format' } = error as { reason?: string };
    const isEncryptionUnsupported = /unsupported|unknown cipher/i.test(reason);
    const remedy = isEncrypted
      ? `correct ${passwordSetting}, or encrypt the key with AES`
      : 'provide a complete, undamaged copy of the key file';
    return {
      problem: `contains a private key that cannot be opened (${reason})`,
      remedy,
      isUnknown: isEncryptionUnsupported,
    };
  }
}

const REISSUE_REMEDY =
  'generate a key with openssl genpkey -algorithm RSA, and reissue the certificate for that key';

/** Returns a problem if the first certificate does not match the private key. */
export function checkKeyPair(
  key: KeyObject,
  [leaf]: readonly X509Certificate[],
): ProblemAndRemedy | undefined {
  if (leaf === undefined || leaf.checkPrivateKey(key)) return undefined;
  return {
    problem: 'does not start with the certificate of the private key',
    remedy:
      "mount the certificate and the key from the same Secret, and put this member's certificate before the CA certificates; if a renewal is in progress, wait for it to finish",
  };
}

const SERVER_AUTH_OID = '1.3.6.1.5.5.7.3.1';
const CLIENT_AUTH_OID = '1.3.6.1.5.5.7.3.2';
const ANY_EXTENDED_KEY_USAGE_OID = '2.5.29.37.0';

/**
 * Matches the hex-encoded DER of a certificate whose keyUsage extension (RFC 5280) lacks the digitalSignature
 * bit. The raw bytes are searched because Node does not expose that extension.
 */
const KEY_USAGE_WITHOUT_SIGNATURE = /0603551d0f(?:0101ff)?04..03....[0-7]/;

/**
 * Returns a problem if the certificate lacks a key usage that TLS peers require. Set `connects` if the
 * certificate is also used as a client certificate, as it is between members. A certificate that is itself in
 * the trust store (`anchors`) always passes, because Java does not check its key usage.
 */
export function checkKeyUsage(
  leaf: X509Certificate,
  {
    anchors,
    connects: isAlsoClientCertificate,
  }: { readonly anchors: readonly X509Certificate[]; readonly connects: boolean },
): ProblemAndRemedy | undefined {
  const usages: readonly string[] = leaf.keyUsage ?? [ANY_EXTENDED_KEY_USAGE_OID];
  if (anchors.some(({ raw }) => raw.equals(leaf.raw))) return undefined;
  const lacksUsage = (usage: string) =>
    !usages.includes(usage) && !usages.includes(ANY_EXTENDED_KEY_USAGE_OID);
  const missingUsages = [
    // Require the digital signature usage only for connections between members. Java enforces that usage, but
    // other TLS clients are less strict.
    ...(isAlsoClientCertificate && KEY_USAGE_WITHOUT_SIGNATURE.test(leaf.raw.toString('hex'))
      ? ['digital signature']
      : []),
    ...(lacksUsage(SERVER_AUTH_OID) ? ['server auth'] : []),
    ...(isAlsoClientCertificate && lacksUsage(CLIENT_AUTH_OID) ? ['client auth'] : []),
  ];
  if (missingUsages.length === 0) return undefined;
  return {
    problem: `contains a certificate that lacks the key usage ${missingUsages.join(' and ')}`,
    remedy: `reissue the certificate with the usages digital signature, server auth${isAlsoClientCertificate ? ' and client auth, since members also connect to each other' : ''}`,
  };
}

/**
 * Builds the chain from a certificate to a CA in the trust store (`anchors`). The returned `path` has the
 * certificate and its intermediate CAs, but not the trusted CA. If no trusted CA is reached, `path` has the
 * partial chain.
 */
export function buildCertificateChain(
  leafCertificate: X509Certificate,
  issuers: readonly X509Certificate[],
  anchors: readonly X509Certificate[],
): { readonly path: readonly X509Certificate[]; readonly isTrusted: boolean } {
  const path = [leafCertificate];
  let lastInChain = leafCertificate;
  while (true) {
    // A certificate that is itself in the trust store counts as trusted only if it is self-signed. Otherwise
    // its issuer must be trusted, because a TLS client presents a certificate only if the server lists the
    // issuer as an accepted CA.
    const isTrustedBy = (anchor: X509Certificate) =>
      anchor.raw.equals(lastInChain.raw)
        ? lastInChain.subject === lastInChain.issuer
        : isCa(anchor) && hasIssued(anchor, lastInChain);
    if (anchors.some(isTrustedBy)) return { path, isTrusted: true };
    const [nextIssuer] = issuers
      .filter((issuer) => issuer.ca && issuer.subject !== issuer.issuer && !path.includes(issuer))
      .filter((issuer) => hasIssued(issuer, lastInChain))
      // A renewed CA may have two certificates. Prefer the one that expires last, so that the outdated one
      // does not end up in the chain.
      .toSorted((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo));
    if (nextIssuer === undefined) return { path, isTrusted: false };
    path.push(nextIssuer);
    lastInChain = nextIssuer;
  }
}

/**
 * Checks whether Java accepts a certificate as a CA. The certificate must have CA:TRUE, unless its format is
 * older than X.509 version 3, which introduced that flag.
 */
function isCa({ ca, raw }: X509Certificate): boolean {
  return ca || !raw.toString('hex', 0, 16).includes('a003020102');
}

function hasIssued(issuer: X509Certificate, certificate: X509Certificate): boolean {
  return (
    certificate.checkIssued(issuer) && (tryOrUndefined(() => certificate.verify(issuer.publicKey)) ?? false)
  );
}
