import { NAMELESS_METRICS_PROVIDER } from '../extension.ts';
import { isQuorumOfOne } from '../render/zoo-cfg-entries.ts';
import { getEffectiveValue, isKeyEnabled } from '../validation/effective-values.ts';
import type { ValidationInput } from '../validation/input.ts';
import { listJvmArguments } from '../validation/jvm/command-line.ts';
import { JMX_PROPERTY, readJmxConfig } from './jmx.ts';
import { ALL_ADDRESSES, type PortAccess, type PortName, toBindAddress, UNKNOWN_PORT } from './port-access.ts';

export type PredictedPortName = Exclude<PortName, 'other'>;

export interface Listener extends Pick<PortAccess, 'port' | 'address'> {
  readonly name: PredictedPortName;
  /** The variable or zoo.cfg key that sets the port. */
  readonly source: string;
}

/** The default port of ZooKeeper's PrometheusMetricsProvider. */
const DEFAULT_METRICS_PROVIDER_PORT = 7_000;

/** Returns no listener for a port that is unset or 0, which turns it off. */
function listen(
  name: PredictedPortName,
  source: string,
  port: number | string = 0,
  host = ALL_ADDRESSES,
): Listener[] {
  return Number(port) > 0 ? [{ name, source, port: Number(port), address: toBindAddress(host) }] : [];
}

/** JMX has a port for its registry, and may have another for the connections. With 0, Java chooses a free port. */
function listJmxListeners(input: ValidationInput): Listener[] {
  const { read, hasUnreadFile } = readJmxConfig(input);
  if (read('port') === undefined && !hasUnreadFile) return [];
  const port = Number(read('port')) || UNKNOWN_PORT;
  const address = toBindAddress(read('host') ?? ALL_ADDRESSES);
  const rmiPort = Number(read('rmi.port'));
  return [
    { name: 'jmx', source: 'JMXPORT', port, address },
    ...(rmiPort === port ? [] : listen('jmx', `${JMX_PROPERTY}.rmi.port`, rmiPort, address)),
  ];
}

/** Lists the ports that this member listens on. */
export function listListeners(input: ValidationInput): Listener[] {
  const { settings, ensemble, distribution } = input;
  const read = (key: string) => getEffectiveValue(input, key)?.value;
  const runsInQuorumMode =
    (ensemble?.members.length ?? 0) > 1 || isQuorumOfOne({ settings, ensemble, distribution });
  const self = runsInQuorumMode ? ensemble?.self : undefined;
  const quorumHost = isKeyEnabled(input, 'quorumListenOnAllIPs') ? undefined : (self?.wildcard ?? self?.host);
  const providerPort = read('metricsProvider.httpPort');
  const provider = read('metricsProvider.className');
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
    listJmxListeners(input),
    ...settings.metricsPorts.map((port) =>
      listen('metrics', 'ZK_METRICS_PORTS', port, settings.healthAddress),
    ),
    listen('client-tls', 'secureClientPort', read('secureClientPort'), read('secureClientPortAddress')),
    listen('observer', 'observerMasterPort', read('observerMasterPort'), quorumHost),
    listen(
      'metrics',
      providerPort === undefined ? 'metricsProvider.className' : 'metricsProvider.httpPort',
      providerPort ??
        (provider === NAMELESS_METRICS_PROVIDER ? undefined : provider && DEFAULT_METRICS_PROVIDER_PORT),
      read('metricsProvider.httpHost'),
    ),
    ...listJvmArguments(input).map(({ argument, source }) => {
      const debug = parseDebuggerFlag(argument, input.jvm.java);
      if (debug !== undefined) return listen('debugger', source, debug.port, debug.host);
      // This is the form of the Prometheus JMX exporter's options.
      const [, host, port] = /^-javaagent:[^=]+=(?:(\[[^\]]*\]|[\w.-]+):)?(\d+):/.exec(argument) ?? [];
      return listen('agent', source, port, host);
    }),
  ].flat();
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
