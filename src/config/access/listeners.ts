import { isQuorumOfOne } from '../render/zoo-cfg-entries.ts';
import { getEffectiveValue, getSystemProperty, isKeyEnabled } from '../validation/effective-values.ts';
import type { ValidationInput } from '../validation/input.ts';
import { listJvmArguments } from '../validation/jvm/command-line.ts';
import { ALL_ADDRESSES, type PortAccess, type PortName } from './port-access.ts';

export interface Listener extends Pick<PortAccess, 'name' | 'port' | 'address'> {
  /** The variable or zoo.cfg key that sets the port. */
  readonly source: string;
}

export const JMX_PROPERTY = 'com.sun.management.jmxremote';

/** The default port of ZooKeeper's PrometheusMetricsProvider. */
const DEFAULT_METRICS_PROVIDER_PORT = 7_000;

function listen(name: PortName, source: string, port: number | string = 0, host = ALL_ADDRESSES): Listener {
  const address = ['0.0.0.0', '::', '[::]'].includes(host) ? ALL_ADDRESSES : host;
  return { name, source, port: Number(port), address };
}

/** Lists the ports that this member listens on. */
export function listListeners(input: ValidationInput): Listener[] {
  const { settings, ensemble, distribution } = input;
  const read = (key: string) => getEffectiveValue(input, key)?.value;
  const readJmx = (name: string) => getSystemProperty(input, `${JMX_PROPERTY}.${name}`)?.value;
  const runsInQuorumMode =
    (ensemble?.members.length ?? 0) > 1 || isQuorumOfOne({ settings, ensemble, distribution });
  const self = runsInQuorumMode ? ensemble?.self : undefined;
  const quorumHost = isKeyEnabled(input, 'quorumListenOnAllIPs') ? undefined : (self?.wildcard ?? self?.host);
  const providerPort = read('metricsProvider.httpPort');
  return [
    listen('client', 'ZK_CLIENT_PORT', settings.clientPort, read('clientPortAddress')),
    listen('quorum', 'ZK_SERVER_PORT', self?.serverPort, quorumHost),
    listen('election', 'ZK_ELECTION_PORT', self?.electionPort, quorumHost),
    // ZooKeeper 3.4 has no AdminServer, so its zoo.cfg has no such entry.
    listen(
      'admin',
      'ZK_ADMIN_PORT',
      read('admin.serverPort') && settings.adminPort,
      read('admin.serverAddress'),
    ),
    listen('health', 'ZK_HEALTH_PORT', settings.healthPort, settings.healthAddress),
    listen('jmx', 'JMXPORT', readJmx('port'), readJmx('host')),
    ...settings.metricsPorts.map((port) =>
      listen('metrics', 'ZK_METRICS_PORTS', port, settings.healthAddress),
    ),
    listen('client-tls', 'secureClientPort', read('secureClientPort'), read('secureClientPortAddress')),
    listen('observer', 'observerMasterPort', read('observerMasterPort'), quorumHost),
    listen(
      'metrics',
      providerPort === undefined ? 'metricsProvider.className' : 'metricsProvider.httpPort',
      providerPort ?? (read('metricsProvider.className') && DEFAULT_METRICS_PROVIDER_PORT),
      read('metricsProvider.httpHost'),
    ),
    ...listJvmArguments(input).map(({ argument, source }) => {
      const debug = parseDebuggerFlag(argument, input.jvm.java);
      if (debug !== undefined) return listen('debugger', source, debug.port, debug.host);
      // This is the form of the Prometheus JMX exporter's options.
      const [, host, port] = /^-javaagent:[^=]+=(?:(\[[^\]]*\]|[\w.-]+):)?(\d+):/.exec(argument) ?? [];
      return listen('agent', source, port, host);
    }),
  ].filter(({ port }) => port > 0);
}

/** Parses a flag that makes the JVM listen for a debugger. Returns undefined for any other flag. */
export function parseDebuggerFlag(flag: string, javaVersion = 9) {
  const [, options] = /^-(?:agentlib:jdwp=|Xrunjdwp:)(.*)$/.exec(flag) ?? [];
  if (options === undefined || !/(^|,)server=y/.test(options)) return undefined;
  // If the address has no host, the debugger listens on loopback. Before Java 9, it listens on all addresses instead
  // (JDWP, "Connection and Invocation Details").
  const defaultHost = javaVersion < 9 ? ALL_ADDRESSES : 'localhost';
  const [, host = defaultHost, port] = /(?:^|,)address=(?:([^,]*):)?(\d+)/.exec(options) ?? [];
  return { host, port, waitsForDebugger: !/(^|,)suspend=n/.test(options) };
}
