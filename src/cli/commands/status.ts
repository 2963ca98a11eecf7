import { setTimeout as sleep } from 'node:timers/promises';
import { styleText } from 'node:util';
import { formatFindingLine } from '../../findings/finding.ts';
import type { StatusContext } from '../../health/ensemble/diagnosis.ts';
import { collectEnsembleStatus, type EnsembleStatus } from '../../health/ensemble/ensemble-status.ts';
import type { MemberTarget } from '../../health/ensemble/member-summary.ts';
import {
  getPodName,
  type PodStates,
  parsePluginContext,
  parsePodStates,
} from '../../health/ensemble/pod-states.ts';
import { areAllMembersHealthy } from '../../health/ensemble/quorum-verdict.ts';
import {
  type Colorize,
  formatCompactStatus,
  formatNextStep,
  formatWideStatus,
} from '../../health/ensemble/status-text.ts';
import { buildStatusView, type StatusView } from '../../health/ensemble/status-view.ts';
import { queryMemberStatus, waitForFreshStatus } from '../../health/io/query-member.ts';
import { detectPlatform } from '../../platform/detect-platform.ts';
import { findFullDirectory } from '../../storage/io/free-space.ts';
import { ExitCode } from '../../util/exit-codes.ts';
import { mentionsFullVolume } from '../../util/system-errors.ts';
import { listCurrentMembers } from '../current-members.ts';
import type { FlagsOf } from '../definitions.ts';
import { loadStatusConfig } from '../load-config.ts';
import { print, printJson, printToStderr } from '../output.ts';
import { redrawScreen, startWatching } from '../watch.ts';

type OutputFormat = FlagsOf<'status'>['output'];

const DEFAULT_HEALTH_PORT = 8090;
const DEFAULT_COLUMNS = 80;

/**
 * Runs `zk-entrypoint status`. Returns exit code 0 if all members are healthy, 1 if there is a quorum but a member is
 * unhealthy, and 69 if there is no quorum. With --watch, it runs until it is interrupted and then exits with 0.
 */
export async function status(flags: FlagsOf<'status'>): Promise<number> {
  // Enlarge the libuv thread pool, so that a hanging DNS lookup of one member does not delay the lookups of
  // the others. libuv uses at most half of the pool for DNS lookups.
  process.env['UV_THREADPOOL_SIZE'] ??= '64';
  const { connect, timeout: timeoutMs, output, watch: shouldWatch, ...configFlags } = flags;
  const platform = detectPlatform();
  const { config, tlsErrors = [] } = connect === undefined ? await loadStatusConfig(configFlags) : {};
  const pluginContext = readPluginContext(shouldWatch === true);
  const tlsCauses = tlsErrors.map((finding) => ({
    pod: '',
    cause: formatFindingLine(finding),
    next: 'zk-entrypoint check',
  }));
  // JSON has no causes, and during --watch they would get outdated.
  if (shouldWatch || output === 'json') for (const { cause } of tlsCauses) printToStderr(cause);
  const context = {
    ...pluginContext,
    causes: [...(shouldWatch ? [] : tlsCauses), ...(pluginContext.causes ?? [])],
    platform,
    isBackupScheduled: config?.settings.isBackupScheduled,
  };
  const { pods } = context;
  const hasFullPod = (member: MemberTarget) =>
    (context.causes ?? []).some(({ pod, cause }) => pod === getPodName(member) && mentionsFullVolume(cause));
  const fetchStatus = async () => {
    // The member list is read on every refresh, because members can join or leave during --watch.
    const members =
      config === undefined
        ? { members: toQueryTargets(connect) }
        : await listCurrentMembers(config, timeoutMs, pods);
    const isOwnVolumeFull = config && (await findFullDirectory(config.settings)) !== undefined;
    const isVolumeFull = (member: MemberTarget) =>
      hasFullPod(member) || (isOwnVolumeFull === true && member.id === config?.ensemble.myid);
    return collectEnsembleStatus(
      { ...members, pods, isVolumeFull, platform, nowMs: Date.now() },
      (member) => queryMemberStatus(member, config?.settings ?? {}, timeoutMs),
      waitForFreshStatus,
    );
  };
  if (shouldWatch) return watchStatus(fetchStatus, output, context);
  const ensembleStatus = await fetchStatus();
  if (output === 'json') printJson(ensembleStatus);
  else print(formatStatus(ensembleStatus, output, context));
  if (!ensembleStatus.quorum.exists) return ExitCode.noAnswer;
  return areAllMembersHealthy(ensembleStatus.members) && !context.causes?.length ? 0 : 1;
}

/**
 * Reads what `kubectl zk status` knows about the pods. During --watch that knowledge gets outdated, so no pod counts as
 * starting or failing.
 */
function readPluginContext(isWatching: boolean): StatusContext & { readonly pods: PodStates } {
  const pods = new Map(parsePodStates(process.env['KUBECTL_ZK_PODS']));
  const context = parsePluginContext(process.env['KUBECTL_ZK_CONTEXT']);
  if (isWatching)
    return { ...context, causes: [], pods: new Map([...pods.keys()].map((name) => [name, 'ready'])) };
  for (const { pod } of context.causes ?? []) pods.set(pod, 'failing');
  return { ...context, pods };
}

/**
 * Converts the addresses from --connect to members to query. Their server ids are unknown, and they are
 * assumed to be voters.
 *
 * Each member's supervisor is queried on the default health port. If several members share a host, their
 * supervisors are not queried, because that port could belong to any of them.
 */
function toQueryTargets(members: FlagsOf<'status'>['connect'] = []): MemberTarget[] {
  const hosts = members.map(({ host }) => host);
  return members.map((member) => {
    const isOnlyMemberOnHost = hosts.indexOf(member.host) === hosts.lastIndexOf(member.host);
    return {
      ...member,
      id: undefined,
      votes: true,
      healthPort: isOnlyMemberOnHost ? DEFAULT_HEALTH_PORT : 0,
    };
  });
}

const WATCH_INTERVAL_MS = 2_000;
/**
 * How often --watch prints an unchanged status to a pipe or file. The command has to keep writing, because
 * only a failed write tells it that the reader has exited.
 */
const PIPE_REPRINT_INTERVAL_MS = 60_000;

/**
 * Refreshes the status until the command is interrupted. On a terminal, every refresh redraws the screen. In
 * a pipe, the status is printed when the number of serving voters changes, when a difference in the data appears
 * or ends, and at least once a minute.
 */
async function watchStatus(
  fetchStatus: () => Promise<EnsembleStatus>,
  output: OutputFormat,
  context: StatusContext,
): Promise<number> {
  const isStdoutOpen = startWatching();
  let lastSummary = '';
  let lastPrintMs = 0;
  while (isStdoutOpen()) {
    const ensembleStatus = await fetchStatus();
    const text = `${new Date().toISOString()}\n${formatStatus(ensembleStatus, output, context)}`;
    const summary = `${ensembleStatus.quorum.serving} ${ensembleStatus.data?.result === 'different'}`;
    if (output === 'json') printJson(ensembleStatus, 0);
    else if (process.stdout.isTTY) redrawScreen(text);
    else if (summary !== lastSummary || performance.now() - lastPrintMs >= PIPE_REPRINT_INTERVAL_MS) {
      lastSummary = summary;
      lastPrintMs = performance.now();
      print(`${text}\n`);
    }
    await sleep(WATCH_INTERVAL_MS);
  }
  return 0;
}

function formatStatus(ensembleStatus: EnsembleStatus, output: OutputFormat, context: StatusContext): string {
  const view = buildStatusView(ensembleStatus, Date.now(), context);
  // Wrap the messages even if stdout is a pipe. With `kubectl exec` without -t, stdout is a pipe although the
  // user reads it in a terminal. The table keeps one line per member unless it is known not to fit.
  const columns = process.stdout.columns || Number(process.env['COLUMNS']) || Number.POSITIVE_INFINITY;
  const width = output === 'wide' ? Number.POSITIVE_INFINITY : Math.min(columns, DEFAULT_COLUMNS);
  const format = (shown: StatusView) =>
    output === 'wide'
      ? formatWideStatus(shown, colorize)
      : formatCompactStatus(shown, colorize, width, columns);
  if (!context.wantsParts) return format(view);
  return JSON.stringify({
    text: format({ ...view, next: undefined }),
    nextStep: formatNextStep(view, width).join('\n'),
  });
}

const STYLE_BY_TONE = { good: 'green', warn: 'yellow', bad: 'red', faint: 'dim' } as const;

/** Applies colors if stdout is a terminal that supports them and NO_COLOR is not set (https://no-color.org). */
const colorize: Colorize = (text, tone) =>
  tone === 'plain' ? text : styleText(STYLE_BY_TONE[tone], text, { stream: process.stdout });
