import { createFinding, type Finding, type ProblemAndRemedy } from '../../../findings/finding.ts';
import type { TlsCertificate } from '../../../util/certificate.ts';
import { selectPlatformAdvice } from '../../../util/platform-advice.ts';
import { pluralize } from '../../../util/units.ts';
import { formatZooKeeperVersion } from '../../../zookeeper/version.ts';
import {
  getClientTlsMode,
  getQuorumTlsMode,
  getTlsStores,
  supportsPemTls,
  usesClientKeyStores,
} from '../../settings/tls.ts';
import { getEffectiveValue, isKeyEnabled } from '../effective-values.ts';
import type { ValidationInput } from '../input.ts';
import {
  areValuesKnown,
  CLIENT_TLS_SETTINGS,
  EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS,
  QUORUM_TLS_SETTINGS,
} from '../unknown-values.ts';
import { checkClientHostnameVerification, checkQuorumHostnames } from './hostnames.ts';
import type { TlsStoreRequest } from './store-contents.ts';
import { hasStoresByRole, listConfiguredStores, listEnabledTls } from './stores.ts';

/** Checks the TLS settings, the certificate directories and the key stores. */
export function checkTlsConfig(input: ValidationInput): Finding[] {
  return [
    ...checkTlsPrerequisites(input),
    ...checkTlsDirectories(input),
    ...checkPortUnification(input),
    ...listConfiguredStores(input).flatMap((request) => [...checkStore(input, request)]),
    ...(listEnabledTls(input).some(([, prefix]) => prefix === 'ssl')
      ? checkClientHostnameVerification(input)
      : []),
  ];
}

/** Reports TLS that is enabled without certificates, or on a ZooKeeper version that does not support it. */
function* checkTlsPrerequisites(input: ValidationInput): Generator<Finding> {
  const { settings, distribution } = input;
  const createTlsSettingFinding = (subject: string, problem: string, remedy: string) =>
    createFinding('ZK-TLS-016', { subject, problem, remedy });
  const stores = getTlsStores(settings);
  const connectionKinds = [
    {
      side: 'client',
      mode: getClientTlsMode(settings),
      mayHaveCertificates:
        usesClientKeyStores(settings) || !areValuesKnown(input, ...CLIENT_TLS_SETTINGS, 'extraConfig'),
    },
    {
      side: 'quorum',
      mode: getQuorumTlsMode(settings),
      mayHaveCertificates: !areValuesKnown(input, ...QUORUM_TLS_SETTINGS),
    },
  ];
  for (const { side, mode, mayHaveCertificates } of connectionKinds)
    if (mode !== 'plain' && !mayHaveCertificates && !stores.some((store) => store.side === side))
      yield createTlsSettingFinding(
        `ZK_${side.toUpperCase()}_TLS`,
        `the value is ${mode}, but no certificates are configured`,
        'set ZK_TLS_DIR to the directory in which the certificates are mounted',
      );
  const [directoryVariable = ''] = stores.map((store) => store.variable);
  if (directoryVariable !== '' && distribution !== undefined && !supportsPemTls(distribution.version))
    yield createTlsSettingFinding(
      directoryVariable,
      `TLS requires ZooKeeper 3.5.5 or later (found ${formatZooKeeperVersion(distribution.version)})`,
      'use ZooKeeper 3.8 or later, or remove the variable',
    );
  for (const [, prefix] of listEnabledTls(input)) {
    const tlsSettingKeys = prefix === 'ssl' ? CLIENT_TLS_SETTINGS : QUORUM_TLS_SETTINGS;
    if (!areValuesKnown(input, ...EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS, ...tlsSettingKeys)) continue;
    if (getEffectiveValue(input, `${prefix}.keyStore.location`) === undefined)
      yield createFinding('ZK-TLS-002', {
        subject: 'ZK_EXTRA_CONFIG',
        problem: `${prefix}.keyStore.location is not set`,
        remedy: 'mount the key store so that the ZooKeeper user can read it, and set this key to its path',
      });
  }
}

/**
 * Reports the problems that were found in the certificate directories. Also reports a ZK_TLS_WORK_DIR that is on disk,
 * because private keys and passwords are written there.
 */
function* checkTlsDirectories({ podFiles, settings, platform }: ValidationInput): Generator<Finding> {
  yield* podFiles?.directoryFindings ?? [];
  if (podFiles?.workDirStorage === 'disk')
    yield createFinding('ZK-TLS-019', {
      subject: 'ZK_TLS_WORK_DIR',
      problem: `${settings.tlsWorkDir} is not an in-memory file system, so private keys or passwords would be written to disk`,
      remedy: `use the default /dev/shm/zk-entrypoint, or mount ${selectPlatformAdvice(platform, { kubernetes: 'an emptyDir with medium: Memory', docker: 'a tmpfs' })} there`,
    });
}

/**
 * Reports client.portUnification (TLS and plaintext on one port) without the Netty connection factory. The default
 * NIOServerCnxnFactory would silently serve only plaintext, or exit if secureClientPort is set too.
 */
function* checkPortUnification(input: ValidationInput): Generator<Finding> {
  if (!areValuesKnown(input, ...EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS, ...CLIENT_TLS_SETTINGS)) return;
  const connectionFactory = getEffectiveValue(input, 'serverCnxnFactory');
  if (isKeyEnabled(input, 'client.portUnification') && !/Netty/.test(connectionFactory?.value ?? ''))
    yield createFinding('ZK-TLS-016', {
      subject: connectionFactory?.subject ?? 'ZK_EXTRA_CONFIG',
      problem: `client.portUnification is enabled, but serverCnxnFactory is ${connectionFactory?.value ?? 'not set'}, so the client port would not accept TLS`,
      remedy: 'add serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
    });
}

export function createStoreFinding(
  code: 'ZK-TLS-002' | 'ZK-TLS-014',
  { key, path }: TlsStoreRequest,
  { problem, remedy }: ProblemAndRemedy,
): Finding {
  return createFinding(code, {
    subject: 'ZK_EXTRA_CONFIG',
    problem: `${key}.location is ${path}, but ${problem}`,
    remedy,
  });
}

/** Checks a key store or trust store: its private key, chain of trust, key usage, validity period and host names. */
function* checkStore(input: ValidationInput, request: TlsStoreRequest): Generator<Finding> {
  const { key, type } = request;
  // If ZK_EXTRA_CONFIG or the JVM flags are unknown, they could set the type or password of the store. An unreadable
  // store is then not reported.
  const areStoreOptionsKnown = areValuesKnown(input, ...EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS);
  if (type === undefined && areStoreOptionsKnown)
    return yield createStoreFinding('ZK-TLS-002', request, {
      problem: 'ZooKeeper does not recognize its store type',
      remedy: `use the extension .jks, .p12, .pem or .bcfks, or set ${key}.type`,
    });
  const store = input.podFiles?.stores.get(key);
  if (store === undefined) return;
  const { problem, rejection, certificates, readAtMs } = store;
  if (problem !== undefined && areStoreOptionsKnown) yield createStoreFinding('ZK-TLS-002', request, problem);
  const servesBothRoles = !hasStoresByRole(input, key);
  if (rejection !== undefined && areStoreOptionsKnown && servesBothRoles)
    yield createStoreFinding('ZK-TLS-014', request, rejection);
  const [serverCertificate, ...issuers] = certificates;
  if (serverCertificate === undefined || !key.endsWith('keyStore')) return;
  const subject = input.podFiles?.sourceFiles?.get(request.path) ?? request.path;
  const validityProblem = checkValidityPeriod(serverCertificate, readAtMs);
  if (validityProblem !== undefined) yield createFinding('ZK-TLS-003', { subject, ...validityProblem });
  else yield* checkExpiry(subject, serverCertificate, readAtMs);
  for (const issuer of issuers) yield* checkExpiry(subject, issuer, readAtMs);
  if (key === 'ssl.quorum.keyStore' && servesBothRoles)
    yield* checkQuorumHostnames(input, subject, serverCertificate.names);
}

/** Explains why a certificate is not valid at `atMs`. Returns undefined if it is valid. */
export function checkValidityPeriod(
  { name, validFrom, validTo }: TlsCertificate,
  atMs: number,
): ProblemAndRemedy | undefined {
  if (atMs > Date.parse(validTo))
    return { problem: `the certificate of ${name} expired at ${validTo}`, remedy: 'renew the certificate' };
  if (atMs >= Date.parse(validFrom)) return undefined;
  return {
    problem: `the certificate of ${name} is not valid before ${validFrom}`,
    remedy: 'correct the system clock, or reissue the certificate',
  };
}

const DAY_MS = 86_400_000;

/** How many days before a certificate expires the warning starts. This leaves enough time for a manual renewal. */
const EXPIRY_WARNING_DAYS = 14;

/**
 * Warns about a certificate that expires soon. There is no warning while more than a third of the lifetime remains,
 * because tools such as cert-manager renew only then (renewBefore).
 *
 * A CA certificate in the chain causes only this warning even after it has expired. A peer that directly trusts a
 * certificate lower in the chain never checks that CA.
 */
function* checkExpiry(subject: string, { name, validFrom, validTo }: TlsCertificate, atMs: number) {
  const [validFromMs, validToMs] = [Date.parse(validFrom), Date.parse(validTo)];
  const remainingDays = Math.floor((validToMs - atMs) / DAY_MS);
  if (!(remainingDays < EXPIRY_WARNING_DAYS) || validToMs - atMs >= (validToMs - validFromMs) / 3) return;
  const remainingTime = remainingDays < 1 ? 'less than a day' : pluralize(remainingDays, 'day');
  yield createFinding('ZK-TLS-008', {
    subject,
    problem:
      remainingDays < 0
        ? `the certificate of ${name} expired at ${validTo}`
        : `the certificate of ${name} expires at ${validTo}, in ${remainingTime}`,
    remedy: 'renew the certificate, and do a rolling restart unless the members reload it automatically',
  });
}
