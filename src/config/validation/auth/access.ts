import { createFinding, type Finding } from '../../../findings/finding.ts';
import { isKeySupportedBy } from '../../../zookeeper/config-keys.ts';
import {
  describeAccess,
  isOpenScheme,
  listClientPorts,
  listCustomProviders,
  listEnforcedSchemes,
  readClientAuth,
} from '../../access/describe-access.ts';
import { JMX_PROPERTY } from '../../access/jmx.ts';
import { ALL_ADDRESSES, type PortAccess, UNKNOWN_PORT } from '../../access/port-access.ts';
import { getClientAuthMode } from '../../settings/sasl.ts';
import { usesClientKeyStores } from '../../settings/tls.ts';
import { isLoopback } from '../../settings/types/hosts.ts';
import {
  getEffectiveValue,
  getSystemProperty,
  isKeyEnabled,
  listAuthProviders,
} from '../effective-values.ts';
import type { ValidationInput } from '../input.ts';
import { listJvmArguments } from '../jvm/command-line.ts';
import { listEnabledTls } from '../tls/stores.ts';
import {
  areValuesKnown,
  CLIENT_SASL_SETTINGS,
  EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS,
} from '../unknown-values.ts';
import { checkBitnamiAccess } from './bitnami-access.ts';

type Access = readonly PortAccess[];

/** Reports where the settings promise a protection that the ports do not have. */
export function checkAccess(input: ValidationInput): Finding[] {
  const access = describeAccess(input);
  return [
    checkManagementPorts,
    checkCertificateBypass,
    checkCertificateModes,
    checkEnforcedSchemes,
    checkSchemeProviders,
    checkUnreadFlags,
    checkSupervisorLogin,
    checkBitnamiAccess,
  ].flatMap((check) => [...check(input, access)]);
}

function* checkManagementPorts(input: ValidationInput, access: Access): Generator<Finding> {
  const readJmxFlag = (name: string) => getSystemProperty(input, `${JMX_PROPERTY}.${name}`);
  const jmxRegistry = access.find(({ name }) => name === 'jmx');
  for (const { name, port, address } of access.filter(({ admits }) => admits === 'anyone')) {
    if (name === 'admin' && address === ALL_ADDRESSES)
      yield createFinding('ZK-CLIENT-004', {
        subject: 'ZK_ADMIN_PORT',
        problem: `the AdminServer listens on port ${port} of all addresses without a password, and from ZooKeeper 3.9 on it can download and restore snapshots`,
        remedy: 'add admin.serverAddress=127.0.0.1 to ZK_EXTRA_CONFIG, or set ZK_ADMIN_PORT=0',
      });
    if (name === 'jmx' && port === jmxRegistry?.port && !isLoopback(address))
      yield createFinding('ZK-JVM-007', {
        subject:
          (readJmxFlag('port') ?? getSystemProperty(input, 'com.sun.management.config.file'))?.subject ??
          'JMXPORT',
        problem: `remote JMX listens on ${port === UNKNOWN_PORT ? 'a port' : `port ${port}`} without a password, so anyone who can reach it can run code in the server`,
        remedy: `set JMXAUTH=true and -D${JMX_PROPERTY}.password.file=/path, or bind JMX to loopback with -D${JMX_PROPERTY}.host=127.0.0.1`,
        isNeverStrict:
          !(Number(readJmxFlag('port')?.value) > 0) ||
          readJmxFlag('authenticate')?.value.toLowerCase() !== 'false' ||
          !/^(true|false)$/i.test(readJmxFlag('ssl')?.value ?? 'true'),
      });
  }
}

/** Reports a plaintext port through which clients avoid the certificate that TLS requires. */
function* checkCertificateBypass(input: ValidationInput, access: Access): Generator<Finding> {
  const { settings } = input;
  const plaintext = access.find(({ name, address }) => name === 'client' && !isLoopback(address));
  const tls = access.find(({ name }) => name === 'client-tls');
  if (plaintext === undefined || readClientAuth(input, 'ssl') !== 'need') return;
  if (tls === undefined && plaintext.encryption !== 'optional') return;
  const { port, admits, credentials } = plaintext;
  if (admits !== 'anyone' && credentials.every((way) => way.includes('certificate'))) return;
  const isOpenByDefault =
    usesClientKeyStores(settings) &&
    settings.clientTls === undefined &&
    !['enforce.auth.enabled', 'sessionRequireClientSASLAuth'].some((key) => isKeyEnabled(input, key));
  yield createFinding('ZK-TLS-021', {
    subject: 'ZK_CLIENT_PORT',
    problem: `port ${port} admits ${admits === 'anyone' ? 'anyone' : 'SASL users'} without TLS and without a certificate, although ${tls ? `port ${tls.port}` : 'TLS on that port'} requires one`,
    remedy: tls
      ? 'once all clients use TLS, bind the plaintext port to loopback with ZK_CLIENT_TLS=tls (service.disableBaseClientPort=true in the chart)'
      : 'once all clients use TLS, add enforce.auth.enabled=true, enforce.auth.schemes=x509 and authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider to ZK_EXTRA_CONFIG',
    isNeverStrict: !isOpenByDefault,
  });
}

/** Reports a demand for certificates that has no effect without TLS, or that ZooKeeper cannot read. */
function* checkCertificateModes(input: ValidationInput, access: Access): Generator<Finding> {
  // `need` is the default of this variable, so the settings do not show whether the user has asked for it.
  const variable = {
    subject: 'ZK_CLIENT_CERTIFICATES',
    value: input.jvm.variables['ZK_CLIENT_CERTIFICATES']?.trim() ?? '',
  };
  const sides = [
    ['ssl', listClientPorts(access), 'ZK_CLIENT_TLS_DIR', variable],
    ['ssl.quorum', access.filter(({ name }) => name === 'quorum'), 'ZK_QUORUM_TLS_DIR', undefined],
  ] as const;
  for (const [prefix, ports, directoryVariable, fallback] of sides) {
    const { subject = '', value = '' } = getEffectiveValue(input, `${prefix}.clientAuth`) ?? fallback ?? {};
    const [{ port } = { port: 0 }] = ports;
    if (port > 0 && /^need$/i.test(value) && ports.every(({ encryption }) => encryption === 'none'))
      yield createFinding('ZK-ACCESS-001', {
        subject,
        problem: `certificates are set to be required, but port ${port} asks for none, because TLS is off`,
        remedy: `enable TLS with ${directoryVariable} (see docs/security.md), or remove the setting`,
      });
    const closedPort = ports.find(({ admits, encryption }) => admits === 'nobody' && encryption === 'tls');
    if (closedPort !== undefined)
      yield createFinding('ZK-ACCESS-003', {
        subject: value === '' ? 'ZK_EXTRA_CONFIG' : subject,
        problem: `the TLS port ${closedPort.port} admits ${closedPort.description}`,
        remedy: `set ${prefix}.clientAuth to need, want or none, and enforce only a scheme that clients can use`,
      });
  }
}

/** Reports an enforce.auth.schemes value that keeps nobody out. */
function* checkEnforcedSchemes(input: ValidationInput): Generator<Finding> {
  const configured = getEffectiveValue(input, 'enforce.auth.schemes');
  const openSchemes = listEnforcedSchemes(input)?.filter(isOpenScheme);
  if (configured === undefined || openSchemes?.length === 0) return;
  const mayBeEnabled =
    isKeyEnabled(input, 'enforce.auth.enabled') ||
    !areValuesKnown(input, ...EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS, ...CLIENT_SASL_SETTINGS);
  if (openSchemes === undefined && mayBeEnabled) return;
  yield createFinding('ZK-LOGIN-006', {
    subject: configured.subject,
    problem: openSchemes
      ? `enforce.auth.schemes includes ${openSchemes.join(' and ')}, which every client satisfies`
      : 'enforce.auth.schemes has no effect, because enforce.auth.enabled is not true',
    remedy:
      'set ZK_CLIENT_USERS_FILE to require SASL authentication, or set enforce.auth.enabled=true with the scheme sasl or x509',
  });
}

/** Reports an enforced scheme without a provider, on which ZooKeeper 3.7 and later fail (AuthenticationHelper). */
function* checkSchemeProviders(input: ValidationInput, access: Access): Generator<Finding> {
  const { distribution } = input;
  if (distribution === undefined || !isKeySupportedBy(distribution.version, 'enforce.auth.enabled')) return;
  const isClientUnknown = access.some(({ name, admits }) => name === 'client' && admits === 'unknown');
  if (isClientUnknown || !areValuesKnown(input, 'clientUsers') || listCustomProviders(input).length > 0)
    return;
  const provided = listAuthProviders(input).map(({ className }) =>
    /(\w+)AuthenticationProvider$/.exec(className)?.[1]?.toLowerCase(),
  );
  // With TLS, ZooKeeper adds this provider itself (QuorumPeerConfig.configureSSLAuth).
  if (listEnabledTls(input).some(([, prefix]) => prefix === 'ssl')) provided.push('x509');
  const source =
    getEffectiveValue(input, 'sessionRequireClientSASLAuth') ??
    getEffectiveValue(input, 'enforce.auth.schemes');
  for (const scheme of listEnforcedSchemes(input) ?? [])
    if (source !== undefined && !isOpenScheme(scheme) && !provided.includes(scheme))
      yield createFinding('ZK-LOGIN-001', {
        subject: source.subject,
        problem: `the scheme ${scheme} is enforced but has no provider, so ZooKeeper would not serve`,
        remedy:
          scheme === 'sasl'
            ? 'add authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider to ZK_EXTRA_CONFIG'
            : 'enforce the scheme sasl, or x509 together with TLS for clients',
      });
}

/** Reports flags that require authentication, in a variable whose flags do not reach the JVM. */
function* checkUnreadFlags(input: ValidationInput, access: Access): Generator<Finding> {
  const open = listClientPorts(access).find(({ admits }) => admits === 'anyone');
  if (open === undefined) return;
  const usedFlags = listJvmArguments(input).map(({ argument }) => argument);
  for (const subject of ['KAFKA_OPTS', 'EXTRA_ARGS', 'JAVA_OPTS', 'JVM_OPTS', 'JVM_FLAGS']) {
    const [flag] =
      /-D(zookeeper\.)?((sessionRequireClientSASLAuth|enforce\.auth\.enabled)=true|requireClientAuthScheme=sasl)/i.exec(
        input.jvm.variables[subject] ?? '',
      ) ?? [];
    if (flag !== undefined && !usedFlags.includes(flag))
      yield createFinding('ZK-ACCESS-001', {
        subject,
        problem: `the variable is not read, so port ${open.port} admits anyone despite ${flag}`,
        remedy: 'move the flags to JVMFLAGS',
      });
  }
}

/** To change the membership, the supervisor opens a session. It logs in only with ZK_CLIENT_LOGIN=require. */
function* checkSupervisorLogin(input: ValidationInput, access: Access): Generator<Finding> {
  const { settings } = input;
  if (settings.membership !== 'dynamic' || getClientAuthMode(settings) === 'require') return;
  const client = access.find(({ name }) => name === 'client');
  if (client?.admits === 'authenticated' || client?.admits === 'nobody')
    yield createFinding('ZK-LOGIN-013', {
      subject: 'ZK_MEMBERSHIP',
      problem: `port ${client.port} requires a login that zk-entrypoint does not have, so it cannot add or remove members`,
      remedy:
        'replace your own authentication settings with ZK_CLIENT_USERS_FILE and ZK_CLIENT_LOGIN=require, or set ZK_MEMBERSHIP=static',
    });
}
