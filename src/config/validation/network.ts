import { createFinding, type Finding } from '../../findings/finding.ts';
import { listListeners } from '../access/listeners.ts';
import { UNKNOWN_PORT } from '../access/port-access.ts';
import { settingDefinitions } from '../settings/table.ts';
import { getTlsStores } from '../settings/tls.ts';
import { isIPv6, isLoopback } from '../settings/types/hosts.ts';
import { getSystemProperty } from './effective-values.ts';
import type { ValidationInput } from './input.ts';
import { areValuesKnown, EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS } from './unknown-values.ts';

/** Reports two listeners of this member on the same port, because one of them would fail to bind. */
export function* checkPortConflicts(input: ValidationInput): Generator<Finding> {
  const listeners = listListeners(input).filter(
    ({ source, port }) => port !== UNKNOWN_PORT && isPortKnown(input, source),
  );
  for (const [index, { source: variable, port }] of listeners.entries()) {
    const otherListener = listeners.slice(0, index).find((earlier) => earlier.port === port)?.source;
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
