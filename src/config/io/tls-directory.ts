import type { KeyObject, X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createFinding, type Finding, hasErrors, type ProblemAndRemedy } from '../../findings/finding.ts';
import { describeErrno, tryOrUndefined } from '../../platform/errors.ts';
import { isReadableByAll, listDirectory, readText } from '../../platform/fs/read.ts';
import {
  buildCertificateChain,
  checkKeyPair,
  checkKeyUsage,
  describeCertificate,
  parsePemCertificates,
  parsePrivateKey,
} from '../../platform/tls/certificates.ts';
import { buildJksTrustStore } from '../../platform/tls/jks.ts';
import { SECRET_PERMISSIONS_ADVICE } from '../../util/platform-advice.ts';
import type { ConvertedTlsDirectory, TlsDirectory } from '../validation/tls/store-contents.ts';
import { checkValidityPeriod } from '../validation/tls/tls.ts';

/**
 * The name of the file that holds both the key and the certificates in a projected pod certificate (Kubernetes
 * KEP-4317).
 */
const BUNDLE_FILE_NAME = 'credentialbundle.pem';
/**
 * The file names under which the CA certificates are looked for. cert-manager and Kubernetes use ca.crt, and the other
 * names are common for trust bundles. ca.d is a directory, because a projected volume cannot join several CAs in one file.
 */
const CA_FILE_NAMES = ['ca.crt', 'trust-bundle.pem', 'ca-bundle.crt', 'ca.d'];
const MOUNT_SECRET_REMEDY =
  'mount the TLS Secret (tls.crt, tls.key, ca.crt) there, so that the ZooKeeper user can read it';

/**
 * Completes a message from a certificate parser by adding its subject. For example, "contains no PEM certificate"
 * becomes "the file contains no PEM certificate".
 */
export function toFileProblem(message: ProblemAndRemedy): ProblemAndRemedy;
export function toFileProblem(message: ProblemAndRemedy | undefined): ProblemAndRemedy | undefined;
export function toFileProblem(message: ProblemAndRemedy | undefined): ProblemAndRemedy | undefined {
  return message && { problem: `the file ${message.problem}`, remedy: message.remedy };
}

/**
 * Converts a mounted certificate directory into the key store and trust store that ZooKeeper reads. The key store holds
 * the PKCS#8 key with its certificate chain, and the trust store holds the CA certificates. This function never throws.
 * It returns all problems as findings that name the file and contain no secret.
 */
export function convertTlsDirectory({
  directory,
  caFile,
  password,
  requiresCa,
  isClientCertificate,
}: TlsDirectory): ConvertedTlsDirectory {
  const findings: Finding[] = [];
  const reportProblem = (subject: string, message: ProblemAndRemedy): undefined => {
    findings.push(createFinding('ZK-TLS-015', { subject, ...message }));
  };
  const readAndParse = <Parsed extends object>(
    path: string,
    parse: (text: string) => Parsed | ProblemAndRemedy,
  ) => {
    try {
      const parsed = parse(readText(path, 'latin1'));
      return 'problem' in parsed ? reportProblem(path, toFileProblem(parsed)) : parsed;
    } catch (error) {
      return reportProblem(path, {
        problem: `the file ${describeErrno(error)}`,
        remedy: MOUNT_SECRET_REMEDY,
      });
    }
  };
  const bundlePath = join(directory, BUNDLE_FILE_NAME);
  const [keyPath, certificatePath] = existsSync(bundlePath)
    ? [bundlePath, bundlePath]
    : [join(directory, 'tls.key'), join(directory, 'tls.crt')];
  const caFilePath =
    caFile ?? CA_FILE_NAMES.map((name) => join(directory, name)).find((path) => existsSync(path));
  const sourcePaths = { certificate: certificatePath, trust: caFilePath ?? directory };
  if (!existsSync(keyPath) && !existsSync(certificatePath)) {
    reportProblem(directory, {
      problem: `the directory contains neither tls.crt and tls.key nor ${BUNDLE_FILE_NAME}`,
      remedy: MOUNT_SECRET_REMEDY,
    });
    return { findings, sourcePaths };
  }

  const key = readAndParse<KeyObject>(keyPath, (text) =>
    parsePrivateKey(text, password, 'ZK_TLS_KEY_PASSWORD_FILE'),
  );
  if (isReadableByAll(keyPath))
    findings.push(
      createFinding('ZK-LOGIN-005', {
        subject: keyPath,
        problem: 'the file can be read by every user of the container',
        remedy: SECRET_PERMISSIONS_ADVICE,
      }),
    );
  const certificates = readAndParse(certificatePath, parsePemCertificates) ?? [];
  const caCertificates = listCaFiles(caFilePath).flatMap(
    (path) => readAndParse(path, parsePemCertificates) ?? [],
  );
  if (caFilePath === undefined && requiresCa)
    reportProblem(directory, {
      problem: `the directory contains no CA file (${CA_FILE_NAMES.join(', ')})`,
      remedy: 'add the CA certificate as ca.crt, or set ZK_TLS_CA to its path',
    });
  const [leafCertificate, ...issuers] = certificates;
  if (leafCertificate === undefined) return { findings, sourcePaths };
  const { path: certificateChain, isTrusted } = buildCertificateChain(
    leafCertificate,
    issuers,
    caCertificates,
  );
  const readAtMs = Date.now();
  // A certificate that is used only as a server certificate does not have to come from a CA in the local CA file. That
  // file may be meant only for verifying clients. The certificate is accepted if clients have a way to verify it:
  // either its file includes its issuers, or the certificate itself is in the CA file.
  const isVerifiableByClients =
    !isClientCertificate &&
    (issuers.length > 0 || caCertificates.some(({ raw }) => raw.equals(leafCertificate.raw)));
  const problem =
    toFileProblem(key && checkKeyPair(key, certificates)) ??
    toFileProblem(
      checkKeyUsage(leafCertificate, { anchors: caCertificates, connects: isClientCertificate }),
    ) ??
    (isTrusted || isVerifiableByClients || caCertificates.length === 0
      ? undefined
      : describeUntrustedIssuer(certificateChain, caCertificates, sourcePaths.trust)) ??
    // Check that no issuer certificate has expired. The leaf certificate is checked later, together with those of other
    // key stores. The issuers are checked only if the chain leads to a CA in the local CA file. Any other chain may end
    // in an expired root that merely cross-signed the root that clients trust, which is harmless.
    (isTrusted ? certificateChain.slice(1) : []).flatMap(
      (issuer) => checkValidityPeriod(describeCertificate(issuer), readAtMs) ?? [],
    )[0];
  if (problem !== undefined) reportProblem(certificatePath, problem);
  if (key === undefined || hasErrors(findings)) return { findings, sourcePaths };
  // If there is no CA file, the server requests no client certificates and never consults its trust store. The store
  // must not be empty, so the server's own certificates are put in it.
  const trustedCertificates = caCertificates.length === 0 ? certificates : caCertificates;
  return {
    findings,
    sourcePaths,
    generated: {
      key: `${key.export({ type: 'pkcs8', format: 'pem' })}${certificates.join('')}`,
      trust: trustedCertificates.join(''),
      trustJks: buildJksTrustStore(trustedCertificates.map(({ raw }) => raw)).toString('latin1'),
      keyStore: { certificates: certificateChain.map(describeCertificate), readAtMs },
      trustStore: { certificates: trustedCertificates.map(describeCertificate), readAtMs },
    },
  };
}

/** Lists the files of a CA directory, without Kubernetes' own hidden entries. Any other path is to be read as a file. */
function listCaFiles(path: string | undefined): string[] {
  if (path === undefined) return [];
  const entries = tryOrUndefined(() => listDirectory(path, (name) => !name.startsWith('.'))) ?? [];
  return entries.length === 0 ? [path] : entries.map(({ name }) => join(path, name)).sort();
}

function describeUntrustedIssuer(
  chain: readonly X509Certificate[],
  caCertificates: readonly X509Certificate[],
  caPath: string,
): ProblemAndRemedy {
  const issuer = chain.at(-1)?.issuer;
  const origin = `the certificate was issued by ${issuer?.replaceAll('\n', ', ') || 'an unnamed issuer'}`;
  const hasNamesake = caCertificates.some(({ ca, subject }) => ca && subject === issuer);
  return hasNamesake
    ? {
        problem: `${origin}, but the CA of that name in ${caPath} has another key, as when a CA has been created again`,
        remedy: `add the issuing CA to ${caPath} or its trust bundle, or reissue the certificate from the trusted CA (docs/security.md#save-and-restore-the-cas)`,
      }
    : {
        problem: `${origin}, whose CA certificate is neither in this file nor in ${caPath}`,
        remedy: `add that CA to ${caPath} or its trust bundle; if it is an intermediate CA (CA:TRUE), append it to this file instead`,
      };
}
