import { createFinding, type Finding } from '../../../findings/finding.ts';
import { isKeySupportedBy } from '../../../zookeeper/config-keys.ts';
import { hasFeature } from '../../../zookeeper/features.ts';
import { listEnforcedSchemes } from '../../access/describe-access.ts';
import {
  findOwnJaasFile,
  getSectionName,
  JAAS_PROPERTY,
  type JaasInput,
  listLoginModules,
  readJaasConfig,
} from '../../access/jaas-config.ts';
import type { LoginModule } from '../../access/jaas-syntax.ts';
import { listListeners } from '../../access/listeners.ts';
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

/** Reports JAAS configurations with which SASL authentication fails. `findMissingLoginFiles` reports a missing file. */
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
  const ownFile = findOwnJaasFile(input);
  yield* checkOwnFileLoads(input);
  const serverSection = listLoginModules(input, 'Server');
  if (serverSection === undefined) return;
  if (serverSection.length === 0) yield* checkMissingServerSection(input, ownFile?.subject);
  const kafkaModule = serverSection.find(({ className }) => className.startsWith('org.apache.kafka.'));
  if (ownFile !== undefined && kafkaModule !== undefined && !mayHaveJar(input, /\/kafka-clients[^/]*$/))
    yield createFinding('ZK-LOGIN-007', {
      subject: ownFile.subject,
      problem: `${ownFile.path} uses ${kafkaModule.className}, which is part of Kafka and not of this image, so ZooKeeper would exit`,
      remedy:
        'replace that module with org.apache.zookeeper.server.auth.DigestLoginModule, which reads the same user_ options',
    });
  if (!isFipsMode(input)) return;
  for (const problem of listFipsConflicts(input))
    yield createFinding('ZK-CONFIG-009', {
      subject: getEffectiveValue(input, 'fips-mode')?.subject ?? 'ZK_EXTRA_CONFIG',
      problem,
      remedy:
        'set fips-mode=false, and give clients of version 3.9.4 or later -Dzookeeper.fips-mode=false, or use Kerberos or TLS',
    });
}

/** Describes the logins in the JAAS file that FIPS mode would break. */
export function listFipsConflicts(input: JaasInput): string[] {
  const version = input.distribution?.version;
  if (version === undefined) return [];
  // Only the QuorumLearner section, which the connecting member uses, needs to be checked. The accepting member has to
  // use the same login module.
  const usesQuorumDigest =
    isKeyEnabled(input, 'quorum.auth.enableSasl') && usesDigest(listLoginModules(input, 'QuorumLearner'));
  return [
    ...(usesQuorumDigest && hasFeature(version, 'fipsForbidsDigestWhereConnecting')
      ? ['the JAAS file uses DIGEST-MD5 between members, which FIPS mode forbids, so no quorum would form']
      : []),
    ...(usesDigest(listLoginModules(input, 'Server')) &&
    hasFeature(version, 'fipsForbidsDigestWhereAccepting')
      ? [
          'the JAAS file uses DIGEST-MD5 for clients, which FIPS mode forbids, so every client would get AuthFailed',
        ]
      : []),
  ];
}

function usesDigest(modules: readonly LoginModule[] = []): boolean {
  return modules.some(({ className }) => /\b(Digest|Plain)LoginModule$/.test(className));
}

/** Reports a JAAS file on which ZooKeeper exits (ServerCnxnFactory.configureSaslLogin, QuorumPeer.initialize). */
function* checkOwnFileLoads(input: ValidationInput): Generator<Finding> {
  const ownFile = findOwnJaasFile(input);
  if (ownFile === undefined) return;
  const { path, subject } = ownFile;
  const { text, problem: syntaxProblem } = readJaasConfig(input);
  // Security properties can name further files, or another parser.
  const isCertain = getSystemProperty(input, 'java.security.properties') === undefined;
  const report = (isFatal: boolean, problem: string, remedy: string) =>
    createFinding(isFatal && isCertain ? 'ZK-LOGIN-010' : 'ZK-LOGIN-011', {
      subject,
      problem: `the JAAS file ${path} ${problem}`,
      remedy,
    });
  const isInvalid = syntaxProblem !== undefined;
  const encodingRemedy = 'save it as UTF-8 without a byte order mark';
  if (text.startsWith('\ufeff'))
    yield report(
      isInvalid,
      'starts with a byte order mark, which Java reads as the name of a section or a part of it',
      encodingRemedy,
    );
  else if (isInvalid && text.includes('\0')) yield report(true, 'is not UTF-8 text', encodingRemedy);
  else if (isInvalid)
    yield report(true, `is invalid at ${syntaxProblem}`, 'correct that line or the one before it');
  if (!isKeyEnabled(input, 'quorum.auth.enableSasl')) return;
  if (!listListeners(input).some(({ name }) => name === 'quorum')) return;
  const missingNames = (['QuorumServer', 'QuorumLearner'] as const)
    .filter((role) => listLoginModules(input, role)?.length === 0)
    .map((role) => getSectionName(input, role));
  if (missingNames.length > 0)
    yield report(
      true,
      `has no section ${missingNames.join(' or ')}, which quorum.auth.enableSasl needs`,
      'add what is missing (the names are case-sensitive)',
    );
}

/** Reports client SASL that is offered or required although the JAAS file has no server section. */
function* checkMissingServerSection(input: ValidationInput, subject = 'JVMFLAGS'): Generator<Finding> {
  const isSaslRequired = listEnforcedSchemes(input)?.join() === 'sasl';
  const isSaslOffered = listAuthProviders(input).some(({ className }) =>
    /\bSASLAuthenticationProvider$/.test(className),
  );
  if (!isSaslRequired && !isSaslOffered) return;
  yield createFinding(isSaslRequired ? 'ZK-CONFIG-013' : 'ZK-CONFIG-014', {
    subject,
    problem: `clients ${isSaslRequired ? 'must' : 'may'} authenticate with SASL, but no JAAS file has a server section, so every attempt would fail`,
    remedy: `mount a JAAS file with a Server section (or the section named in sasl.serverconfig), and set JVMFLAGS=-D${JAAS_PROPERTY}=/path/to/jaas.conf`,
    // Earlier versions overlooked a section that is in the file, but that Java does not see.
    isNeverStrict: readJaasConfig(input)
      .text.split(/[\s"{;]/)
      .includes(getSectionName(input, 'Server')),
  });
}
