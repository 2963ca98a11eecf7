import { createFinding, type Finding } from '../../findings/finding.ts';
import { isQuorumOfOne } from '../render/zoo-cfg-entries.ts';
import { settingDefinitions } from '../settings/table.ts';
import { getPlaintextAddress, getTlsStores, usesClientKeyStores } from '../settings/tls.ts';
import { isIPv6, isLoopback } from '../settings/types/hosts.ts';
import { getEffectiveValue, getSystemProperty, isKeyEnabled } from './effective-values.ts';
import type { ValidationInput } from './input.ts';
import { listJvmArguments } from './jvm/command-line.ts';
import {
  areValuesKnown,
  CLIENT_SASL_SETTINGS,
  CLIENT_TLS_SETTINGS,
  EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS,
} from './unknown-values.ts';

/** The default port of ZooKeeper's PrometheusMetricsProvider. */
const DEFAULT_METRICS_PROVIDER_PORT = 7_000;

/**
 * The zoo.cfg keys that open a port, except for the ports that are read directly from settings such as ZK_CLIENT_PORT.
 */
const PORT_KEYS = ['secureClientPort', 'observerMasterPort', 'metricsProvider.httpPort'];

/** Lists the ports that this member listens on, each with the variable or key that sets it. */
export function listListeningPorts(input: ValidationInput): (readonly [variable: string, port: number])[] {
  const { settings, ensemble, distribution } = input;
  const runsInQuorumMode =
    ensemble !== undefined &&
    (ensemble.members.length > 1 || isQuorumOfOne({ settings, ensemble, distribution }));
  const metricsProviderKey = 'metricsProvider.className';
  const usesDefaultProviderPort =
    getEffectiveValue(input, metricsProviderKey) && !getEffectiveValue(input, 'metricsProvider.httpPort');
  const listeners: readonly (readonly [variable: string, port: number])[] = [
    [settingDefinitions.clientPort.variable, settings.clientPort],
    ['ZK_SERVER_PORT', runsInQuorumMode ? ensemble.self.serverPort : 0],
    ['ZK_ELECTION_PORT', runsInQuorumMode ? ensemble.self.electionPort : 0],
    [settingDefinitions.adminPort.variable, settings.adminPort],
    [settingDefinitions.healthPort.variable, settings.healthPort],
    [
      settingDefinitions.jmxPort.variable,
      Number(getSystemProperty(input, 'com.sun.management.jmxremote.port')?.value ?? 0),
    ],
    ...settings.metricsPorts.map((port) => [settingDefinitions.metricsPorts.variable, port] as const),
    ...PORT_KEYS.map((key) => [key, Number(getEffectiveValue(input, key)?.value ?? 0)] as const),
    [metricsProviderKey, usesDefaultProviderPort ? DEFAULT_METRICS_PROVIDER_PORT : 0],
    ...listJvmArguments(input).map(({ argument, source }) => [source, parseAgentPort(argument)] as const),
  ];
  return listeners.filter(([, port]) => port > 0);
}

/** Returns the port on which a debugger or the Prometheus JMX exporter listens, or 0 for any other flag. */
function parseAgentPort(flag: string): number {
  const debuggerPattern = /^-(?:agentlib:jdwp=|Xrunjdwp:)(?=.*\bserver=y).*\baddress=(?:[^,]*:)?(\d+)(?:,|$)/;
  const jmxExporterPattern = /^-javaagent:[^=]+=(?:(?:\[[^\]]*\]|[\w.-]+):)?(\d+):/;
  return Number((debuggerPattern.exec(flag) ?? jmxExporterPattern.exec(flag))?.[1] ?? 0);
}

/** Reports two listeners of this member on the same port, because one of them would fail to bind. */
export function* checkPortConflicts(input: ValidationInput): Generator<Finding> {
  const listeners = listListeningPorts(input).filter(([name]) => isPortKnown(input, name));
  for (const [index, [variable, port]] of listeners.entries()) {
    const [otherListener] = listeners.slice(0, index).find(([, earlierPort]) => earlierPort === port) ?? [];
    // Skip a conflict between the quorum port and the election port. The check of the server list already reports that
    // conflict, for all members at once.
    if (
      otherListener === undefined ||
      (variable === 'ZK_ELECTION_PORT' && otherListener === 'ZK_SERVER_PORT')
    )
      continue;
    yield createFinding('ZK-SETTING-012', {
      subject: variable,
      problem: `port ${port} is already used by ${otherListener}`,
      remedy: 'use two different ports',
    });
  }
}

/** Checks whether the settings that determine a listener's port are known. `name` is a variable or a zoo.cfg key. */
function isPortKnown(input: ValidationInput, name: string): boolean {
  if (name === 'secureClientPort') return areValuesKnown(input, 'secureClientPort', 'clientTls');
  if (name === settingDefinitions.jmxPort.variable) return areValuesKnown(input, 'jmxPort', 'jmxDisable');
  if (name === 'metricsProvider.className')
    return areValuesKnown(input, ...EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS);
  return ![...input.unknown].some((key) => settingDefinitions[key].variable === name);
}

/** Reports a JVM that is limited to IPv4, although this member has only an IPv6 address. */
export function* checkIpv4Stack(input: ValidationInput): Generator<Finding> {
  const preferIpv4Flag = getSystemProperty(input, 'java.net.preferIPv4Stack');
  if (preferIpv4Flag?.value.toLowerCase() !== 'true') return;
  const { settings, ensemble, machine } = input;
  const quorumHost = ensemble !== undefined && ensemble.members.length > 1 ? ensemble.self.host : undefined;
  const routableAddresses = machine?.addresses?.filter((address) => !/^fe80:/i.test(address)) ?? [];
  const hasOnlyIPv6 = routableAddresses.length > 0 && routableAddresses.every(isIPv6);
  const ipv6Host = [settings.clientAddress, quorumHost].find((host) => host !== undefined && isIPv6(host));
  const unbindableHost =
    ipv6Host ?? (hasOnlyIPv6 && quorumHost && !isLoopback(quorumHost) ? quorumHost : undefined);
  if (unbindableHost === undefined && !hasOnlyIPv6) return;
  yield createFinding(unbindableHost ? 'ZK-JVM-013' : 'ZK-NETWORK-004', {
    subject: preferIpv4Flag.subject,
    problem: unbindableHost
      ? `-Djava.net.preferIPv4Stack=true is set, so ZooKeeper cannot listen on ${unbindableHost}, which is an IPv6 address`
      : '-Djava.net.preferIPv4Stack=true is set, so ZooKeeper listens only on IPv4, but this host has only IPv6 addresses and is unreachable from other hosts',
    remedy: 'remove that flag',
  });
}

const WILDCARD_ADDRESSES = ['0.0.0.0', '::', '[::]'];

/** Reports an AdminServer that listens on all addresses. */
export function* checkAdminServerExposure(input: ValidationInput): Generator<Finding> {
  const { adminPort } = input.settings;
  // ZooKeeper 3.4 has no AdminServer, so its zoo.cfg has no such entry.
  if (adminPort === 0 || getEffectiveValue(input, 'admin.serverPort') === undefined) return;
  if (!areValuesKnown(input, ...EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS)) return;
  if (WILDCARD_ADDRESSES.includes(getEffectiveValue(input, 'admin.serverAddress')?.value ?? '0.0.0.0'))
    yield createFinding('ZK-CLIENT-004', {
      subject: 'ZK_ADMIN_PORT',
      problem: `the AdminServer listens on port ${adminPort} of all addresses without a password, and from ZooKeeper 3.9 on it can download and restore snapshots`,
      remedy: 'add admin.serverAddress=127.0.0.1 to ZK_EXTRA_CONFIG, or set ZK_ADMIN_PORT=0',
    });
}

/**
 * Reports an open plaintext client port if the TLS port requires client certificates. Clients could use the plaintext
 * port to connect without a certificate.
 */
export function* checkPlaintextPort(input: ValidationInput): Generator<Finding> {
  const { settings } = input;
  if (getEffectiveValue(input, 'secureClientPort') === undefined || !usesClientKeyStores(settings)) return;
  if (settings.clientTls !== undefined) return;
  if (
    !areValuesKnown(
      input,
      ...EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS,
      ...CLIENT_TLS_SETTINGS,
      ...CLIENT_SASL_SETTINGS,
      'clientAddress',
    )
  )
    return;
  // If ssl.clientAuth is not set, ZooKeeper requires client certificates (X509Util.ClientAuth).
  const requiresCertificates = /^need$/i.test(getEffectiveValue(input, 'ssl.clientAuth')?.value ?? 'need');
  const requiresAuthentication =
    isKeyEnabled(input, 'enforce.auth.enabled') || isKeyEnabled(input, 'sessionRequireClientSASLAuth');
  if (requiresCertificates && !requiresAuthentication && !isLoopback(getPlaintextAddress(settings) ?? ''))
    yield createFinding('ZK-TLS-021', {
      subject: 'ZK_CLIENT_PORT',
      problem: `port ${settings.clientPort} accepts clients without TLS and without a certificate, although secureClientPort requires one`,
      remedy:
        'set ZK_CLIENT_TLS=tls to bind the plaintext port to loopback, or ZK_CLIENT_TLS=both to keep it open',
    });
}

/**
 * Reports a loopback address in ZK_CLIENT_ADDRESS when client TLS is enabled. The user probably meant to close only the
 * plaintext port, but the address applies to the TLS port too.
 */
export function* checkLoopbackTlsPort(input: ValidationInput): Generator<Finding> {
  if (!areValuesKnown(input, 'clientTls', 'secureClientPort')) return;
  const { settings, ensemble } = input;
  const { clientAddress = '', secureClientPort } = settings;
  const isLocalEnsemble =
    ensemble !== undefined && ensemble.members.length > 1 && isLoopback(ensemble.self.host);
  if (
    isLoopback(clientAddress) &&
    !isLocalEnsemble &&
    getTlsStores(settings).some(({ side }) => side === 'client')
  )
    yield createFinding('ZK-TLS-022', {
      subject: 'ZK_CLIENT_ADDRESS',
      problem: `the address ${clientAddress} also binds the TLS port ${secureClientPort} to loopback, so no client outside the pod can connect`,
      remedy:
        'remove ZK_CLIENT_ADDRESS, and use ZK_CLIENT_TLS=tls to bind only the plaintext port to loopback',
    });
}

/** Reports a health endpoint on loopback, which the other members cannot query. */
export function* checkHealthAddress(input: ValidationInput): Generator<Finding> {
  if (!areValuesKnown(input, 'healthPort')) return;
  const { settings, ensemble } = input;
  const { healthAddress = '', healthPort } = settings;
  if (ensemble === undefined || ensemble.members.length < 2 || healthPort === 0) return;
  if (isLoopback(healthAddress) && !isLoopback(ensemble.self.host))
    yield createFinding('ZK-PEER-014', {
      subject: 'ZK_HEALTH_ADDRESS',
      problem: `the health endpoint listens on ${healthAddress}, so the other members cannot query it`,
      remedy: 'remove ZK_HEALTH_ADDRESS, and protect the endpoint with ZK_PEER_KEY_FILE and a NetworkPolicy',
    });
}
