import { createFinding, type Finding } from '../../../findings/finding.ts';
import { isKeySupportedBy } from '../../../zookeeper/config-keys.ts';
import { hasFeature } from '../../../zookeeper/features.ts';
import { renderJaasText } from '../../render/jaas.ts';
import { getJaasPath } from '../../settings/sasl.ts';
import {
  getEffectiveValue,
  getSystemProperty,
  isFipsMode,
  isKeyEnabled,
  listAuthProviders,
} from '../effective-values.ts';
import type { ValidationInput } from '../input.ts';
import { listJvmArguments } from '../jvm/command-line.ts';
import {
  areValuesKnown,
  CLIENT_SASL_SETTINGS,
  EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS,
  JVM_FLAG_SETTINGS,
  QUORUM_SASL_SETTINGS,
} from '../unknown-values.ts';

/**
 * Reports an enforce.auth.schemes value that still lets unauthenticated clients in. That is the case if
 * enforce.auth.enabled is not true, or if every client satisfies one of the schemes.
 */
export function* checkEnforcedSchemes(input: ValidationInput): Generator<Finding> {
  const enforcedSchemes = getEffectiveValue(input, 'enforce.auth.schemes');
  const schemes = enforcedSchemes?.value.split(',').map((scheme) => scheme.trim()) ?? [];
  const isEnforced = isKeyEnabled(input, 'enforce.auth.enabled');
  // The schemes `digest` and `ip` keep nobody out. With `digest`, ZooKeeper accepts any user and password, and compares
  // them only with ACLs later (DigestAuthenticationProvider). With `ip`, every connection qualifies, because it has an
  // IP address.
  const unrestrictedSchemes = schemes.filter((scheme) => scheme === 'digest' || scheme === 'ip');
  if (enforcedSchemes === undefined || (isEnforced && unrestrictedSchemes.length === 0)) return;
  if (!isEnforced && !areValuesKnown(input, ...EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS, ...CLIENT_SASL_SETTINGS))
    return;
  yield createFinding('ZK-LOGIN-006', {
    subject: enforcedSchemes.subject,
    problem: isEnforced
      ? `enforce.auth.schemes includes ${unrestrictedSchemes.join(' and ')}, which every client satisfies`
      : 'enforce.auth.schemes has no effect, because enforce.auth.enabled is not true',
    remedy:
      'set ZK_CLIENT_USERS_FILE to require SASL authentication, or set enforce.auth.enabled=true with the scheme sasl or x509',
  });
}

/** The MessageDigest algorithms of the JDK, with their aliases and object identifiers. */
const DIGEST_ALGORITHMS =
  /^(MD[25]|SHA(-?(1|224|256|384|512(\/2(24|56))?))?|SHA3-(224|256|384|512)|SHAKE\d+-\d+|(OID\.)?\d[\d.]+)$/i;

/**
 * Reports a digestAlg value that Java does not support. ZooKeeper would exit when it loads
 * DigestAuthenticationProvider.
 */
export function* checkDigestAlgorithm(input: ValidationInput): Generator<Finding> {
  const key = 'DigestAuthenticationProvider.digestAlg';
  const digestAlgorithm = getEffectiveValue(input, key);
  // Skip the check if the Bouncy Castle library may be on the class path, because it provides additional algorithms.
  if (
    digestAlgorithm === undefined ||
    DIGEST_ALGORITHMS.test(digestAlgorithm.value) ||
    mayHaveJar(input, /\/bc(prov|-fips)[^/]*$/)
  )
    return;
  if (!areValuesKnown(input, ...JVM_FLAG_SETTINGS)) return;
  if (input.distribution !== undefined && isKeySupportedBy(input.distribution.version, key))
    yield createFinding('ZK-CONFIG-001', {
      subject: digestAlgorithm.subject,
      problem: `${key} is not an algorithm that Java supports, so ZooKeeper would exit`,
      remedy: 'use SHA1, SHA-256, SHA-512 or SHA3-256',
    });
}

/**
 * Checks whether the class path may contain a jar whose path matches the pattern. If a JVM flag changes the class path,
 * its contents are unknown and the result is true.
 */
function mayHaveJar(input: ValidationInput, jarPattern: RegExp): boolean {
  const isClassPathChanged = listJvmArguments(input).some(({ argument }) =>
    /^(-cp|-classpath|--class-path|-Xbootclasspath)/.test(argument),
  );
  return isClassPathChanged || (input.distribution?.jars.some((jar) => jarPattern.test(jar)) ?? false);
}

const JAAS_PROPERTY = 'java.security.auth.login.config';

/**
 * Reports JAAS configurations with which SASL authentication fails. A missing JAAS file is not reported here, because
 * ZooKeeper then exits with a clear error.
 */
export function* checkJaasFile(input: ValidationInput): Generator<Finding> {
  // Skip the check if one of these settings is unknown, because they select the JAAS file and its sections.
  if (
    !areValuesKnown(
      input,
      ...EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS,
      ...CLIENT_SASL_SETTINGS,
      ...QUORUM_SASL_SETTINGS,
    )
  )
    return;
  const jaasFlag = getSystemProperty(input, JAAS_PROPERTY);
  const jaasText = jaasFlag === undefined ? '' : readJaasFile(input, jaasFlag.value);
  if (jaasText === undefined) return;
  const findConfiguredSection = (key: string, defaultName: string) =>
    findJaasSection(jaasText, getEffectiveValue(input, key)?.value ?? defaultName);
  const serverSection = findConfiguredSection('sasl.serverconfig', 'Server');
  if (serverSection === undefined) yield* checkMissingServerSection(input, jaasFlag?.subject);
  const [kafkaModule] = /\borg\.apache\.kafka\.[\w.]+/.exec(serverSection ?? '') ?? [];
  if (jaasFlag !== undefined && kafkaModule !== undefined && !mayHaveJar(input, /\/kafka-clients[^/]*$/))
    yield createFinding('ZK-LOGIN-007', {
      subject: jaasFlag.subject,
      problem: `${jaasFlag.value} uses ${kafkaModule}, which is part of Kafka and not of this image, so ZooKeeper would exit`,
      remedy:
        'replace that module with org.apache.zookeeper.server.auth.DigestLoginModule, which reads the same user_ options',
    });
  const version = input.distribution?.version;
  if (version === undefined || !isFipsMode(input)) return;
  const createFipsFinding = (problem: string) =>
    createFinding('ZK-CONFIG-009', {
      subject: 'ZK_EXTRA_CONFIG',
      problem,
      remedy:
        'add fips-mode=false to ZK_EXTRA_CONFIG and -Dzookeeper.fips-mode=false to clients of version 3.9.4 or later, or use Kerberos or TLS',
    });
  // Only the QuorumLearner section, which the connecting member uses, needs to be checked. The accepting member has to
  // use the same login module.
  const learnerSection = findConfiguredSection('quorum.auth.learner.saslLoginContext', 'QuorumLearner');
  const usesQuorumDigest = isKeyEnabled(input, 'quorum.auth.enableSasl') && usesDigest(learnerSection);
  if (usesQuorumDigest && hasFeature(version, 'fipsForbidsDigestWhereConnecting'))
    yield createFipsFinding(
      'the JAAS file uses DIGEST-MD5 between members, which FIPS mode forbids, so no quorum would form',
    );
  if (usesDigest(serverSection) && hasFeature(version, 'fipsForbidsDigestWhereAccepting'))
    yield createFipsFinding(
      'the JAAS file uses DIGEST-MD5 for clients, which FIPS mode forbids, so every client would get AuthFailed',
    );
}

/** Returns the text of the JAAS file at `location`, or undefined if it cannot be read. */
function readJaasFile(
  { settings, ensemble, readText }: ValidationInput,
  location: string,
): string | undefined {
  // If zk-entrypoint generates the JAAS file, the file does not exist until validation has passed, so render its text.
  if (location === getJaasPath(settings)) return renderJaasText(settings, ensemble);
  // Remove a `file:` prefix, and the leading `=` that tells Java to read no other JAAS file.
  const file = readText?.(location.replace(/^=/, '').replace(/^file:(?:\/\/)?(?=\/)/, ''));
  return file?.ok ? file.text : undefined;
}

/**
 * Returns the body of a JAAS section, `Name { module flag key="value"; };`, or undefined if there is no such section.
 */
function findJaasSection(text: string, name: string): string | undefined {
  const withoutComments = text.replaceAll(/\/\*[\s\S]*?\*\/|^\s*\/\/.*$/gm, '');
  const sections = withoutComments.matchAll(/(?:"([^"]*)"|([^\s{};"]+))\s*\{([^}]*)/g);
  return [...sections].find(([, quoted, word]) => (quoted ?? word) === name)?.[3];
}

function usesDigest(sectionBody: string | undefined): boolean {
  return /\bDigestLoginModule\b/.test(sectionBody ?? '');
}

/** Reports client SASL that is offered or required although the JAAS file has no server section. */
function* checkMissingServerSection(input: ValidationInput, subject = 'JVMFLAGS'): Generator<Finding> {
  const isSaslTheOnlyScheme = getEffectiveValue(input, 'enforce.auth.schemes')?.value.trim() === 'sasl';
  const isSaslRequired =
    isKeyEnabled(input, 'sessionRequireClientSASLAuth') ||
    (isSaslTheOnlyScheme && isKeyEnabled(input, 'enforce.auth.enabled'));
  const isSaslOffered = listAuthProviders(input).some(({ className }) =>
    /\bSASLAuthenticationProvider$/.test(className),
  );
  if (!isSaslRequired && !isSaslOffered) return;
  yield createFinding(isSaslRequired ? 'ZK-CONFIG-013' : 'ZK-CONFIG-014', {
    subject,
    problem: `clients ${isSaslRequired ? 'must' : 'may'} authenticate with SASL, but no JAAS file has a server section, so every attempt would fail`,
    remedy: `mount a JAAS file with a Server section (or the section named in sasl.serverconfig), and set JVMFLAGS=-D${JAAS_PROPERTY}=/path/to/jaas.conf`,
  });
}
