import { listListeners } from '../../config/access/listeners.ts';
import { isLoopback } from '../../config/settings/types/hosts.ts';
import { matchRoute } from '../../health/routes.ts';
import { buildFourLetterWhitelist } from '../../zookeeper/four-letter/query-result.ts';
import { hasValueAt, listAt, stringAt, stringsAt, valueAt, type YamlValue } from '../objects/yaml-value.ts';
import { isStockImage } from '../pods/command.ts';
import type { ResolvedWorkload } from '../pods/pods.ts';
import { hasSidecars } from '../pods/workload.ts';
import { MISSING_PROGRAMS } from './missing-programs.ts';

export interface ProbeClassification {
  /**
   * The condition under which the probe passes:
   * - `alive`: the zk-entrypoint supervisor is running, even if the server is still starting or waiting.
   * - `started`: the server has started.
   * - `server`: ZooKeeper listens on its own port. That happens only after the member has stopped waiting for its
   *   peers.
   * - `quorum`: the member is part of a quorum.
   * - `never`: the probe always fails.
   * - `unknown`: the condition cannot be determined from the manifest.
   */
  readonly kind: 'alive' | 'started' | 'server' | 'quorum' | 'never' | 'unknown';
  /**
   * A short description of what the probe calls, for messages, such as `httpGet /livez`. It never contains the full
   * command, because that may include a password.
   */
  readonly target: string;
  /** Why a probe of the kind `never` always fails. */
  readonly failureReason?: string;
}

type ProbeKind = ProbeClassification['kind'];

/**
 * Maps each known probe command to the condition under which it passes. The first matching pattern applies. The
 * condition `ready` is later replaced with `started` or `quorum`, depending on ZK_READINESS.
 */
const KNOWN_PROBE_COMMANDS: readonly (readonly [RegExp, ProbeKind | 'ready'])[] = [
  [/\bcub\s+zk-ready\b|\bzookeeper-shell\b/, 'quorum'],
  [/\bzk-live\b|\bzk-entrypoint\s+live\b/, 'alive'],
  [/\bzk-ready\b|\bzk-entrypoint\s+ready\b/, 'ready'],
  [/\b(zkOk\.sh|zookeeper-ready|zookeeper\/healthcheck\.sh)(?=$|[\s'"])/, 'started'],
  [/\b(zkServer\.sh\s+status|zkCli\.sh|zk-entrypoint\s+(?:sanity|status))\b/, 'quorum'],
  [/\bruok\b|\bn(et)?c(at)?\b|\/dev\/tcp\//, 'server'],
];

/**
 * Matches a probe command that sends a four-letter command, such as `srvr`, whose response differs when there is no
 * quorum. The probe notices the difference only if it also inspects the response, for example with grep.
 */
const QUORUM_DEPENDENT_COMMAND_PATTERN =
  /(?:echo|printf|<<<)\s+(?:-\w+\s+)*["']?(srvr|mntr|stat|isro|cons)\b/;
const OUTPUT_INSPECTION_PATTERN = /\b(grep|awk|sed|test|case)\b|\[/;

/** Matches programs that probes for other images use, but that the zk-entrypoint image does not include. */
const MISSING_PROGRAM_PATTERN = new RegExp(
  String.raw`^[^|]*\b(${MISSING_PROGRAMS})\b(?!.*\|\|\s*(?!exit|false))`,
  's',
);

/** Determines what a Kubernetes probe checks. Returns undefined if the probe is missing or of an unsupported type. */
export function classifyProbe(workload: ResolvedWorkload, probe: YamlValue): ProbeClassification | undefined {
  if (hasValueAt(probe, 'httpGet'))
    return classifyNetworkProbe(valueAt(probe, 'httpGet'), workload, 'httpGet');
  if (hasValueAt(probe, 'tcpSocket'))
    return classifyNetworkProbe(valueAt(probe, 'tcpSocket'), workload, 'tcpSocket');
  return hasValueAt(probe, 'exec')
    ? classifyProbeCommand(workload, stringsAt(probe, 'exec', 'command').join(' '))
    : undefined;
}

/** Classifies the command of an exec probe or of a Compose healthcheck. */
export function classifyProbeCommand(
  workload: Pick<ResolvedWorkload, 'pods'> & { readonly container: YamlValue },
  commandLine: string,
): ProbeClassification {
  const settings = workload.pods[0]?.resolution.settings;
  const [, missingProgram] =
    (isStockImage(workload.container) && MISSING_PROGRAM_PATTERN.exec(commandLine)) || [];
  if (missingProgram !== undefined)
    return {
      kind: 'never',
      target: missingProgram,
      failureReason: 'the zk-entrypoint image does not include that program',
    };
  const [, fourLetterCommand] =
    (OUTPUT_INSPECTION_PATTERN.test(commandLine) && QUORUM_DEPENDENT_COMMAND_PATTERN.exec(commandLine)) || [];
  const commandWhitelist = buildFourLetterWhitelist(settings?.fourLetterWords ?? []);
  if (
    fourLetterCommand !== undefined &&
    commandWhitelist !== '*' &&
    !commandWhitelist.split(',').includes(fourLetterCommand)
  )
    return {
      kind: 'never',
      target: fourLetterCommand,
      failureReason: 'that command is not in ZK_4LW_WHITELIST',
    };
  if (fourLetterCommand !== undefined) return { kind: 'quorum', target: fourLetterCommand };
  const [pattern, kind = 'unknown'] =
    KNOWN_PROBE_COMMANDS.find(([candidate]) => candidate.test(commandLine)) ?? [];
  return {
    kind: resolveReadiness(kind, workload),
    target: pattern?.exec(commandLine)?.[0].trim() ?? 'a custom command',
  };
}

/**
 * Replaces the condition `ready` with what readiness means for these pods. With ZK_READINESS=serving, a member is ready
 * only while it is part of a quorum. Otherwise, it is ready once the server has started.
 */
function resolveReadiness(kind: ProbeKind | 'ready', { pods }: Pick<ResolvedWorkload, 'pods'>): ProbeKind {
  const readinessRequiresQuorum = pods.some(({ resolution }) => resolution.settings.readiness === 'serving');
  return kind !== 'ready' ? kind : readinessRequiresQuorum ? 'quorum' : 'started';
}

/**
 * The condition under which an HTTP probe passes, for each path of the health endpoint (docs/monitoring.md). A probe on
 * any other valid path passes whenever the supervisor is running.
 */
const PROBE_KIND_BY_PATH: Readonly<Record<string, ProbeKind | 'ready'>> = {
  '/startupz': 'started',
  '/readyz': 'ready',
  '/ruok': 'started',
};

/**
 * Determines when an httpGet or tcpSocket probe passes, based on what listens on its port. The result is `unknown` if
 * the probe targets another host, an undefined port name, or a port that a sidecar may serve.
 */
function classifyNetworkProbe(
  action: YamlValue,
  workload: ResolvedWorkload,
  handler: 'httpGet' | 'tcpSocket',
): ProbeClassification {
  const { container, pods, pod } = workload;
  const port = valueAt(action, 'port');
  const namedPort = listAt(container, 'ports').find((candidate) => stringAt(candidate, 'name') === port);
  const portNumber = Number(namedPort === undefined ? port : stringAt(namedPort, 'containerPort'));
  const target = `${handler} on port ${port}`;
  const validationInput = pods[0]?.resolution.validationInput;
  if (validationInput === undefined || hasValueAt(action, 'host') || Number.isNaN(portNumber))
    return { kind: 'unknown', target };
  const { healthAddress = '', healthPort } = validationInput.settings;
  if (portNumber === healthPort) {
    if (isLoopback(healthAddress) && valueAt(pod, 'hostNetwork') !== true)
      return { kind: 'never', target, failureReason: 'ZK_HEALTH_ADDRESS binds that port to loopback' };
    if (handler === 'tcpSocket') return { kind: 'alive', target };
    const path = matchRoute(stringAt(action, 'path') ?? '/');
    if (path === undefined) return { kind: 'never', target, failureReason: 'the path does not exist' };
    return {
      kind: resolveReadiness(PROBE_KIND_BY_PATH[path] ?? 'alive', workload),
      target: `httpGet ${path}`,
    };
  }
  const portSettingName = listListeners(validationInput).find(
    (listener) => listener.port === portNumber,
  )?.source;
  if (portSettingName === undefined)
    return hasSidecars(workload)
      ? { kind: 'unknown', target }
      : { kind: 'never', target, failureReason: 'nothing listens on that port' };
  const isHttpPort = /ADMIN|METRICS|^metrics/.test(portSettingName);
  return handler === 'httpGet' && !isHttpPort
    ? { kind: 'never', target, failureReason: 'that port does not serve HTTP' }
    : { kind: 'server', target };
}
