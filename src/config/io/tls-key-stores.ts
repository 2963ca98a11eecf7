import crypto, { X509Certificate } from 'node:crypto';
import { rootCertificates } from 'node:tls';
import type { ProblemAndRemedy } from '../../findings/finding.ts';
import { describeErrno } from '../../platform/errors.ts';
import { readBytes } from '../../platform/fs/read.ts';
import {
  buildCertificateChain,
  checkJavaCanRead,
  checkKeyPair,
  checkKeyUsage,
  describeCertificate,
  parsePemCertificates,
  parsePrivateKey,
} from '../../platform/tls/certificates.ts';
import { readJks } from '../../platform/tls/jks.ts';
import type { TlsStore, TlsStoreRequest } from '../validation/tls/store-contents.ts';
import { toFileProblem } from './tls-directory.ts';

export { fetchServedCertificate } from '../../platform/tls/served-certificate.ts';
export { convertTlsDirectory } from './tls-directory.ts';

/** The contents of a key store or trust store, as far as Node.js can read them without running Java. */
interface StoreContents {
  readonly problem?: ProblemAndRemedy | undefined;
  /** The certificate chain of the store's private key: its certificate first, followed by the issuers. */
  readonly chain?: readonly X509Certificate[];
  /**
   * The trusted certificates in the store. The property is absent if the store has a format that only Java can read.
   */
  readonly trusted?: readonly X509Certificate[];
}

/** Inspects a key store or trust store. Never throws, and the result contains no key material. */
export function inspectTlsStore(request: TlsStoreRequest): TlsStore {
  const { key, trust } = request;
  const isKeyStore = key.endsWith('keyStore');
  const { problem, chain = [], trusted = [] } = readStore(request);
  const [leafCertificate, ...issuers] = isKeyStore ? chain : [];
  const readAtMs = Date.now();
  if (leafCertificate === undefined)
    return { problem, certificates: isKeyStore ? [] : trusted.map(describeCertificate), readAtMs };
  const caCertificates =
    trust === 'public CAs'
      ? rootCertificates.map((pem) => new X509Certificate(pem))
      : ((trust && readStore(trust).trusted) ?? []);
  const { path: certificateChain, isTrusted } = buildCertificateChain(
    leafCertificate,
    issuers,
    caCertificates,
  );
  // Only the certificate for quorum TLS must be issued by a CA in the local trust store, because all members use that
  // same trust store. Clients may trust a different CA. The chain in a PKCS#12 file is not verified, because Node.js
  // cannot tell its issuers from its trusted certificates.
  const isQuorumKeyStore = key === 'ssl.quorum.keyStore';
  const canVerifyChain = isQuorumKeyStore && trusted.length > 0 && caCertificates.length > 0;
  const untrustedIssuerProblem = {
    problem:
      'no CA in the trust store has issued the certificate, so members with the same trust store would reject this member',
    remedy:
      'add the issuing CA to the file in ssl.quorum.trustStore.location, and append any intermediate CAs to the certificate',
  };
  const rejectionReason =
    toFileProblem(checkKeyUsage(leafCertificate, { anchors: caCertificates, connects: isQuorumKeyStore })) ??
    (isTrusted || !canVerifyChain ? undefined : untrustedIssuerProblem);
  return {
    problem,
    rejection: rejectionReason,
    certificates: certificateChain.map(describeCertificate),
    readAtMs,
  };
}

function readStore(request: TlsStoreRequest): StoreContents {
  const { key, path, type, password = '' } = request;
  let storeBytes: Buffer;
  try {
    storeBytes = readBytes(path);
  } catch (error) {
    const remedy = 'mount the Secret there, so that the ZooKeeper user can read it';
    return { problem: { problem: `the file ${describeErrno(error)}`, remedy } };
  }
  if (type === 'PEM') return readPemStore(storeBytes.toString('latin1'), request);
  if (type !== 'JKS' && type !== 'PKCS12') return {};
  // Try both JKS and PKCS#12, whatever the configured type is. Java accepts both formats under either type
  // (DualFormatJKS), and since Java 9 keytool writes PKCS#12 even to a .jks file.
  const openedStore: OpenedStore = readJks(storeBytes, password) ?? openPkcs12(storeBytes, password);
  const { chain, trusted } = openedStore;
  const storeProblem = findStoreProblem(key, openedStore);
  const parseCertificates = (encoded: readonly Buffer[] = []) =>
    encoded.map((der) => new X509Certificate(der));
  try {
    return {
      problem: storeProblem ?? toFileProblem(checkJavaCanRead(parseCertificates(chain))),
      chain: parseCertificates(chain),
      ...(trusted && { trusted: parseCertificates(trusted) }),
    };
  } catch {
    // A certificate that OpenSSL cannot parse is not reported as a problem, because Java may still accept it.
    return { problem: storeProblem };
  }
}

/**
 * What is known about a JKS or PKCS#12 file after trying the password. A property is absent if it could not be
 * determined.
 */
interface OpenedStore {
  /** True if the configured password opens the store. */
  readonly opens?: boolean | undefined;
  /** True if the store password also decrypts the private keys in the store. */
  readonly opensKeys?: boolean | undefined;
  readonly chain?: readonly Buffer[] | undefined;
  readonly trusted?: readonly Buffer[] | undefined;
}

function findStoreProblem(
  key: string,
  { opens, opensKeys, chain }: OpenedStore,
): ProblemAndRemedy | undefined {
  if (opens === false)
    return {
      problem: 'the store cannot be opened with the configured password',
      remedy: `correct ${key}.passwordPath or ${key}.password`,
    };
  if (!key.endsWith('keyStore')) return undefined;
  if (chain?.length === 0)
    return {
      problem: 'the store contains no private key',
      remedy: 'import the key with its certificate chain',
    };
  // ZooKeeper uses the same password for the key store and for the keys in it (X509Util.createKeyManager).
  if (opensKeys === false)
    return {
      problem: 'the key password differs from the store password, which ZooKeeper does not support',
      remedy: 'change the key password to the store password with keytool -keypasswd',
    };
  return undefined;
}

function readPemStore(text: string, request: TlsStoreRequest): StoreContents {
  const { key, password } = request;
  const certificates = parsePemCertificates(text);
  if ('problem' in certificates) return { problem: toFileProblem(certificates) };
  if (!key.endsWith('keyStore')) return { trusted: certificates };
  const keyOrProblem = parsePrivateKey(text, password, `${key}.passwordPath or ${key}.password`);
  // A key whose encryption OpenSSL does not support is not reported. It may be a legacy encryption that Java still
  // supports. With PBES2 and AES, the same error means that a wrong password has happened to give valid padding.
  const keyProblem =
    'problem' in keyOrProblem
      ? keyOrProblem.isUnknown && !SUPPORTED_PBES2_PATTERN.test(readKeyHeader(text).keyHeaderHex)
        ? undefined
        : keyOrProblem
      : checkKeyPair(keyOrProblem, certificates);
  return {
    problem: findKeyFormatProblem(text, request) ?? toFileProblem(keyProblem),
    chain: certificates,
    trusted: certificates,
  };
}

/** The DER object identifier of the PBES2 encryption scheme, in hexadecimal (RFC 8018). */
const PBES2_OID = '2a864886f70d01050d';
/** Matches the object identifiers of PBES2 with PBKDF2 and AES, the only PBES2 variant that Java supports. */
const SUPPORTED_PBES2_PATTERN = new RegExp(`${PBES2_OID}.*2a864886f70d01050c.*6086480165030401`);
/**
 * The first Java version that reads PEM keys encrypted with PBES2, which is OpenSSL's default. In tests, Java 17 failed
 * to read such a key and Java 25 read it.
 */
const MIN_JAVA_VERSION_FOR_PBES2 = 19;

function readKeyHeader(text: string) {
  const [, pemLabelPrefix, base64Body = ''] = /-----BEGIN ([A-Z ]*)PRIVATE KEY-----([^-]*)/.exec(text) ?? [];
  return { pemLabelPrefix, keyHeaderHex: Buffer.from(base64Body, 'base64').subarray(0, 200).toString('hex') };
}

/** Reports a valid key in a format that ZooKeeper's PemReader cannot read. */
function findKeyFormatProblem(
  text: string,
  { key, password, java: javaVersion = MIN_JAVA_VERSION_FOR_PBES2 }: TlsStoreRequest,
) {
  const { pemLabelPrefix, keyHeaderHex } = readKeyHeader(text);
  const isEncryptionSupported =
    !keyHeaderHex.includes(PBES2_OID) ||
    (javaVersion >= MIN_JAVA_VERSION_FOR_PBES2 && SUPPORTED_PBES2_PATTERN.test(keyHeaderHex));
  if (
    pemLabelPrefix === undefined ||
    (pemLabelPrefix === '' && !password) ||
    (pemLabelPrefix === 'ENCRYPTED ' && isEncryptionSupported)
  )
    return undefined;
  return {
    problem:
      'ZooKeeper cannot read the private key: it requires PKCS#8, a password only if the key is encrypted, and an encryption that this Java version supports',
    remedy: `convert the key with openssl pkcs8 -topk8 -nocrypt (cert-manager: encoding: PKCS8), and remove ${key}.passwordPath and ${key}.password`,
  };
}

/** The types of Node.js do not have this function yet. */
interface Pkcs12Api {
  parsePKCS12(
    bundle: Buffer,
    options: { readonly passphrase: string },
  ): { readonly privateKey: object | null; readonly certificate: X509Certificate | null };
}

/**
 * Opens a PKCS#12 file with its password. If the file uses a legacy encryption (RC2, 3DES), the result may be an empty
 * object: Java supports those, but OpenSSL 3 may not.
 */
function openPkcs12(storeBytes: Buffer, passphrase: string): OpenedStore {
  try {
    const { privateKey, certificate } = (crypto as unknown as Pkcs12Api).parsePKCS12(storeBytes, {
      passphrase,
    });
    return { chain: privateKey === null || certificate === null ? [] : [certificate.raw] };
  } catch (error) {
    const errorMatches = (pattern: RegExp) => error instanceof Error && pattern.test(error.message);
    // The password opens the store, but not the key in it.
    if (errorMatches(/bad decrypt|cipherfinal/i)) return { opensKeys: false };
    return errorMatches(/mac verify/i) ? { opens: false } : {};
  }
}
