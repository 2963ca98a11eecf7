import { createFinding, type Finding } from '../../../findings/finding.ts';
import { SECRET_PERMISSIONS_ADVICE } from '../../../util/platform-advice.ts';
import { isKeySupportedBy } from '../../../zookeeper/config-keys.ts';
import { formatZooKeeperVersion } from '../../../zookeeper/version.ts';
import { findOwnJaasFile, findSaslCredential, listLoginModules } from '../../access/jaas-config.ts';
import {
  getClientAuthMethod,
  getClientAuthMode,
  getJaasPath,
  getQuorumAuthMethod,
} from '../../settings/sasl.ts';
import { findPasswordProblem } from '../../settings/types/credentials.ts';
import { getEffectiveValue, getSystemProperty } from '../effective-values.ts';
import type { ValidationInput } from '../input.ts';
import {
  areValuesKnown,
  CLIENT_SASL_SETTINGS,
  CLIENT_TLS_SETTINGS,
  EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS,
  QUORUM_SASL_SETTINGS,
} from '../unknown-values.ts';

/** Reports contradictory authentication settings, unusable Kerberos files and world-readable secrets. */
export function* checkCredentials(input: ValidationInput): Generator<Finding> {
  const { settings, distribution, machine } = input;
  yield* checkQuorumSasl(input);
  yield* checkClientSasl(input);
  yield* checkSuperUser(input);
  yield* checkJaasConflict(input);
  const version = distribution?.version;
  const isClientAuthRequired =
    getClientAuthMethod(settings) !== undefined && getClientAuthMode(settings) === 'require';
  if (
    areValuesKnown(input, 'clientLogin') &&
    version !== undefined &&
    isClientAuthRequired &&
    !isKeySupportedBy(version, 'enforce.auth.enabled')
  )
    yield createFinding('ZK-CONFIG-002', {
      subject: settings.clientLogin === undefined ? 'ZK_CLIENT_USERS' : 'ZK_CLIENT_LOGIN',
      problem: `ZooKeeper ${formatZooKeeperVersion(version)} cannot require clients to authenticate`,
      remedy:
        'use ZooKeeper 3.7 or later, or set ZK_CLIENT_LOGIN=accept to also accept unauthenticated clients',
    });
  yield* checkKerberosFiles(input);
  for (const { variable, path } of machine?.worldReadableSecretFiles ?? [])
    yield createFinding(variable === 'ZK_PEER_KEY_FILE' ? 'ZK-PEER-012' : 'ZK-LOGIN-005', {
      subject: variable,
      problem: `the file ${path} can be read by every user of the container`,
      remedy: SECRET_PERMISSIONS_ADVICE,
    });
}

const createAuthFinding = (subject: string, problem: string, remedy: string) =>
  createFinding('ZK-LOGIN-001', { subject, problem, remedy });

function* checkQuorumSasl(input: ValidationInput): Generator<Finding> {
  const { settings } = input;
  const { quorumUser: user, quorumPassword, quorumUsers = [], quorumLogin, membership } = settings;
  const quorumAuthMethod = getQuorumAuthMethod(settings);
  // If ZK_QUORUM_USERS lists the same user and password, the strength was already checked when that variable was
  // parsed.
  const isInQuorumUsers = quorumUsers.some(
    ({ name, password }) => name === user && password === quorumPassword,
  );
  const passwordProblem =
    user && quorumPassword && !isInQuorumUsers && findPasswordProblem(quorumPassword, user);
  if (passwordProblem && areValuesKnown(input, 'quorumUsers'))
    yield createAuthFinding(
      'ZK_QUORUM_PASSWORD',
      `the password ${passwordProblem}`,
      'generate a random password, for example with: openssl rand -base64 24',
    );
  if (
    areValuesKnown(input, 'quorumPassword') &&
    quorumUsers.some(({ name, password }) => name === user && password !== quorumPassword)
  )
    yield createAuthFinding(
      'ZK_QUORUM_USERS',
      `the password of ${user} differs from ZK_QUORUM_PASSWORD`,
      'use the same password in both variables, and rotate a password by adding a new user (see docs/authentication.md)',
    );
  if (!areValuesKnown(input, ...QUORUM_SASL_SETTINGS)) return;
  if (quorumLogin !== undefined && quorumLogin !== 'off' && quorumAuthMethod === undefined)
    yield createAuthFinding(
      'ZK_QUORUM_LOGIN',
      `the value is ${quorumLogin}, but neither ZK_QUORUM_USER nor ZK_KERBEROS_KEYTAB is set`,
      'set ZK_QUORUM_USER or ZK_KERBEROS_KEYTAB, or remove ZK_QUORUM_LOGIN',
    );
  // With Kerberos, a member accepts only the hosts that were in its server list at startup (QuorumPeer.initialize). It
  // would reject members that are added later.
  if (membership === 'dynamic' && quorumAuthMethod === 'kerberos')
    yield createAuthFinding(
      'ZK_KERBEROS_KEYTAB',
      'Kerberos between members is not supported with ZK_MEMBERSHIP=dynamic, because running members would reject every new member',
      'set ZK_QUORUM_LOGIN=off and authenticate the members with TLS, or set ZK_QUORUM_USER',
    );
}

function* checkClientSasl(input: ValidationInput): Generator<Finding> {
  if (!areValuesKnown(input, ...CLIENT_SASL_SETTINGS)) return;
  const { settings } = input;
  const { clientLogin, clientUsers = [], superUser, membership } = settings;
  const clientAuthMethod = getClientAuthMethod(settings);
  if (
    clientLogin !== undefined &&
    clientLogin !== 'off' &&
    clientAuthMethod === undefined &&
    areValuesKnown(input, ...CLIENT_TLS_SETTINGS)
  )
    yield createAuthFinding(
      'ZK_CLIENT_LOGIN',
      `the value is ${clientLogin}, but no client authentication method is configured`,
      'set ZK_CLIENT_USERS_FILE or ZK_KERBEROS_KEYTAB, or enable client certificates with ZK_TLS_DIR',
    );
  const isSuperUserListed = clientUsers.some(({ name }) => name === superUser);
  if (
    superUser !== undefined &&
    clientAuthMethod !== 'kerberos' &&
    findOwnJaasFile(input) === undefined &&
    !(clientAuthMethod === 'password' && isSuperUserListed)
  )
    yield createAuthFinding(
      'ZK_SUPER_USER',
      `the user ${superUser} is not listed in ZK_CLIENT_USERS`,
      'add a line for that user to the file in ZK_CLIENT_USERS_FILE',
    );
  // To change the membership, zk-entrypoint connects to the local server as a client and runs reconfig. That client
  // cannot authenticate with Kerberos.
  if (
    membership === 'dynamic' &&
    clientAuthMethod === 'kerberos' &&
    getClientAuthMode(settings) === 'require'
  )
    yield createAuthFinding(
      'ZK_KERBEROS_KEYTAB',
      'mandatory Kerberos authentication for clients is not supported with ZK_MEMBERSHIP=dynamic',
      'set ZK_CLIENT_LOGIN=accept or ZK_MEMBERSHIP=static',
    );
}

/** Reports a super user whose name no client can have (SaslServerCallbackHandler.handleAuthorizeCallback). */
function* checkSuperUser(input: ValidationInput): Generator<Finding> {
  const superUser = getEffectiveValue(input, 'superUser');
  if (superUser === undefined) return;
  if (!areValuesKnown(input, ...EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS, ...CLIENT_SASL_SETTINGS)) return;
  const { subject, value: name } = superUser;
  const report = (reason: string, remedy: string) =>
    createFinding('ZK-LOGIN-012', {
      subject,
      problem: `no client can be the super user, because ${reason}`,
      remedy,
    });
  const credential = findSaslCredential(input, 'Server');
  if (credential === 'kerberos') {
    const removes = (part: string) =>
      getEffectiveValue(input, `kerberos.remove${part}FromPrincipal`)?.value === 'true';
    if (!name.includes('@') && !removes('Realm'))
      yield report(
        'the name of a Kerberos client includes its realm',
        'use the full principal, as in ops@EXAMPLE.COM',
      );
    if (name.includes('@') && removes('Realm'))
      yield report('kerberos.removeRealmFromPrincipal is true', 'leave out the @ and the realm');
    if (name.includes('/') && removes('Host'))
      yield report('kerberos.removeHostFromPrincipal is true', 'leave out the slash and the host');
  } else if (credential !== 'sasl' && findOwnJaasFile(input) !== undefined) {
    if (!listLoginModules(input, 'Server')?.some(({ options }) => options.has(`user_${name}`)))
      yield report('the server section of the JAAS file does not list it', 'add a user_ option for it there');
  }
}

function* checkJaasConflict(input: ValidationInput): Generator<Finding> {
  const jaasFlag = getSystemProperty(input, 'java.security.auth.login.config');
  const generatedJaasPath = getJaasPath(input.settings);
  if (
    jaasFlag !== undefined &&
    generatedJaasPath !== undefined &&
    jaasFlag.value !== generatedJaasPath &&
    areValuesKnown(input, 'clientLogin', 'quorumLogin', 'tlsWorkDir')
  )
    yield createAuthFinding(
      jaasFlag.subject,
      'a JVM flag specifies a JAAS file, but zk-entrypoint already generates one from the SASL variables',
      'remove -Djava.security.auth.login.config, or remove the SASL variables',
    );
}

/**
 * Reports a missing keytab or krb5.conf, and a keytab that lacks this member's key. Java's own error messages do not
 * say which file is at fault.
 */
function* checkKerberosFiles(input: ValidationInput): Generator<Finding> {
  if (!areValuesKnown(input, ...CLIENT_SASL_SETTINGS, ...QUORUM_SASL_SETTINGS)) return;
  const { settings, ensemble, podFiles } = input;
  const { keytab, kerberosPrincipal, kerberosConf } = settings;
  const usesKerberos =
    getQuorumAuthMethod(settings) === 'kerberos' || getClientAuthMethod(settings) === 'kerberos';
  if (keytab === undefined || !usesKerberos || podFiles === undefined) return;
  const createKerberosFileFinding = (subject: string, problem: string, remedy: string) =>
    createFinding('ZK-LOGIN-004', { subject, problem, remedy });
  const krb5ConfFile = kerberosConf === undefined ? undefined : podFiles.readText(kerberosConf);
  if (krb5ConfFile?.ok === false)
    yield createKerberosFileFinding(
      'ZK_KERBEROS_CONF',
      `the file ${kerberosConf} ${krb5ConfFile.problem}`,
      'mount krb5.conf at that path',
    );
  const keytabFile = podFiles.readText(keytab);
  const principal = kerberosPrincipal.replace('_HOST', ensemble?.self.host ?? '_HOST');
  if (!keytabFile.ok)
    yield createKerberosFileFinding(
      'ZK_KERBEROS_KEYTAB',
      `the file ${keytab} ${keytabFile.problem}`,
      'mount the keytab at that path',
    );
  else if (
    ensemble !== undefined &&
    areValuesKnown(input, 'kerberosPrincipal', 'domain', 'podName') &&
    !keytabHasPrincipal(principal, keytabFile.text)
  )
    yield createKerberosFileFinding(
      'ZK_KERBEROS_KEYTAB',
      `the keytab ${keytab} has no key for ${principal}`,
      `add the key of this member with ktadd, or correct ZK_KERBEROS_PRINCIPAL (klist -k ${keytab} lists the keys)`,
    );
}

/**
 * Checks whether a keytab has an entry for a principal of the form `name/host` or `name/host@REALM`.
 *
 * A keytab entry stores the realm, the name and the host in that order. Each of these strings follows a two-byte length
 * whose first byte is zero (MIT Kerberos, "keytab file format"), so the file is split at zero bytes.
 */
export function keytabHasPrincipal(principal: string, keytab: string): boolean {
  const [name = '', ...realm] = principal.split('@');
  const keytabStrings = keytab.split('\0').map((part) => [...part].slice(1).join(''));
  return `\n${keytabStrings.join('\n')}\n`.includes(`\n${[...realm, ...name.split('/')].join('\n')}\n`);
}
