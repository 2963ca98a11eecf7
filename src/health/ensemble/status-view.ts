import { listAccessFields } from '../../config/access/port-access.ts';
import { isLoopback } from '../../config/settings/types/hosts.ts';
import { bracketIPv6 } from '../../config/settings/types/server-list.ts';
import { formatProblem } from '../../findings/finding.ts';
import type { Platform } from '../../util/mounts.ts';
import { getEnsembleProgram } from '../../util/platform-advice.ts';
import { formatCount } from '../../util/text-table.ts';
import { formatMilliseconds, formatSize, formatTimeSpan, pluralize } from '../../util/units.ts';
import { SLOWING_WINDOW_MS } from '../recent-slowing.ts';
import type { ReportedFinding } from '../supervisor-state.ts';
import { addPodToCommands, addTarget } from './commands.ts';
import { diagnose, type NextStep, type StatusContext } from './diagnosis.ts';
import type { EnsembleStatus } from './ensemble-status.ts';
import { describeHeapPressure } from './heap-warning.ts';
import type { MemberDetails } from './member-details.ts';
import type { MemberSummary } from './member-summary.ts';
import { describeScaling } from './membership.ts';
import { getPodName } from './pod-states.ts';
import { areAllMembersHealthy, describeQuorum, isUnstable } from './quorum-verdict.ts';

type Resources = NonNullable<MemberDetails['resources']>;

/**
 * How a text is highlighted, usually with a color. The color is only an aid: the text alone must carry the meaning.
 */
export type Tone = 'plain' | 'good' | 'warn' | 'bad' | 'faint';

/** The ensemble status prepared for display. The terminal output and the web page are both rendered from it. */
export interface StatusView {
  /** The one-line summary of the quorum state. */
  readonly verdict: { readonly text: string; readonly tone: Tone };
  /** The main causes of the problem, if they are known. */
  readonly causes: readonly string[];
  /** True if everything under `attention` follows from the causes, so that the default output can omit it. */
  readonly isExplained: boolean;
  readonly next: NextStep | undefined;
  /** Adds what selects this ensemble to a command. */
  completeCommand(command: string): string;
  /** Names the members that are being added or removed, if there are any. */
  readonly scaling: string | undefined;
  readonly members: StatusSection;
  /** Names the serving members whose data could not be compared, if there are any. */
  readonly uncompared: string | undefined;
  /** The age of the last backup and the expiry of the certificates, where those exist. */
  readonly upkeep: readonly string[];
  /** Everything that an operator should act on. It has no entries for a healthy ensemble without warnings. */
  readonly attention: StatusSection;
  /** The informational messages of the members: findings with the severity `note`. */
  readonly notes: StatusSection;
  readonly resources: StatusSection;
  readonly membership: StatusSection;
  /** Whom each port admits. Members that differ, as during a rollout, get separate sections. */
  readonly access: readonly StatusSection[];
}

export interface StatusSection {
  readonly title: string;
  readonly entries: readonly StatusEntry[];
}

/** One table row or message in the terminal, and one card on the web page. */
export interface StatusEntry {
  readonly title: string;
  /** How the entry is highlighted. The default is `plain`. */
  readonly tone?: Tone;
  readonly isLeader?: boolean;
  readonly messages?: readonly string[];
  /** The values to show, keyed by their column label. An unknown value is undefined. */
  readonly fields?: Readonly<Record<string, string | number | undefined>>;
}

/** Prepares the ensemble status for display. `nowMs` is used to show how long ago an event happened. */
export function buildStatusView(
  status: EnsembleStatus,
  nowMs: number,
  context: StatusContext = {},
): StatusView {
  const { quorum, membership } = status;
  const domain = findCommonDomain(status.members);
  const stripDomain = (text: string) => text.replaceAll(domain, '');
  const members = status.members.map((member) => ({
    ...member,
    name: stripDomain(member.name),
    host: stripDomain(member.host),
    problems: member.problems.map((problem) => addPodToCommands(problem, member.name)),
  }));
  const scaling = membership && {
    starting: membership.starting,
    joining: membership.joining.map(stripDomain),
    removed: membership.removed.map(stripDomain),
  };
  const { headline, advice } = describeQuorum(members, quorum, scaling);
  const podCauses = context.causes ?? [];
  const { label, cause, next, explainsAll = false } = diagnose({ ...status, members }, context, nowMs);
  const capitalize = (text: string) =>
    members.some(({ name }) => text.startsWith(name)) ? text : text.charAt(0).toUpperCase() + text.slice(1);
  // Kubernetes knows better why a pod does not respond than a failed connection does.
  const hasPodCause = (member: MemberSummary) =>
    !member.hasAnswered && podCauses.some(({ pod }) => pod === getPodName(member));
  const toneWithQuorum =
    areAllMembersHealthy(members) && !isUnstable(members) && podCauses.length === 0 ? 'good' : 'warn';
  const tone = quorum.exists ? toneWithQuorum : 'bad';
  const [configurationSummary, ...membershipChanges] = membership?.sentences.map(stripDomain) ?? [];
  const attention: StatusEntry[] = [
    { title: 'Pods', tone: 'bad', messages: podCauses.slice(1).map((other) => other.cause) },
    { title: 'Quorum', tone, messages: advice.map(capitalize) },
    ...listMemberProblems(
      members.filter((member) => !hasPodCause(member)),
      capitalize,
      context.platform,
    ),
    { title: 'Heap', tone: 'warn', messages: describeHeapPressure(members, context.platform) },
    { title: 'Membership', tone: 'warn', messages: membershipChanges },
    ...listFindings(members, 'error'),
    ...listFindings(members, 'warning'),
  ];
  return {
    verdict: {
      // A pod that has not joined yet is no member, so the verdict on the members does not include it.
      text: capitalize(
        label
          ? headline.replace(/^[^:]*/, label)
          : headline.replace(/^(healthy|unstable)/, podCauses.length === 0 ? '$&' : 'degraded'),
      ),
      tone: label ? 'warn' : tone,
    },
    causes: [podCauses[0]?.cause, cause].filter((text) => text !== undefined),
    isExplained: explainsAll,
    next,
    completeCommand: (command) => addTarget(command, context),
    scaling: scaling && quorum.exists ? describeScaling(scaling, members) : undefined,
    members: {
      title: domain === '' ? 'Members' : `Members of ${domain.slice(1)}`,
      entries: members.map(buildMemberEntry),
    },
    uncompared: describeUncompared(members),
    upkeep: [...describeLastBackup(members, nowMs, context), ...describeCertificates(members, nowMs)],
    attention: { title: 'Needs attention', entries: attention.filter(({ messages }) => messages?.length) },
    notes: { title: 'Notes', entries: listFindings(members, 'note') },
    resources: {
      title: 'Disk and memory',
      // A member has no resources to show if its supervisor did not respond or has not measured them yet.
      entries: members.flatMap(({ name, details }) =>
        details?.resources
          ? [
              {
                title: name,
                fields: { ...describeResources(details.resources, nowMs), ...describeContents(details) },
              },
            ]
          : [],
      ),
    },
    access: listAccessSections(status.members, stripDomain),
    membership: {
      title: 'Membership',
      entries:
        configurationSummary === undefined
          ? []
          : [{ title: 'Configuration', messages: [configurationSummary] }],
    },
  };
}

/**
 * Returns the labels of the fields that have a value in at least one entry. Every entry is displayed with these
 * labels, so that the rows line up.
 */
export function listFieldLabels(entries: readonly StatusEntry[]): string[] {
  const labels = new Set(entries.flatMap(({ fields = {} }) => Object.keys(fields)));
  return [...labels].filter((label) => entries.some(({ fields }) => fields?.[label] !== undefined));
}

/**
 * Returns the DNS suffix that all member names share, such as `.zk-headless.shop.svc.cluster.local`. Returns an empty
 * string if there is no common suffix.
 */
function findCommonDomain(members: readonly MemberSummary[]): string {
  const domains = members.map(({ name }) => /^[^.]*[a-z][^.]*(\..*[a-z].*)$/i.exec(name)?.[1]);
  const [domain = '', ...otherDomains] = new Set(domains);
  return otherDomains.length === 0 ? domain : '';
}

function buildMemberEntry(member: MemberSummary): StatusEntry {
  const { id, name, host, address, port, mode, latencyMs, uptimeSeconds } = member;
  return {
    title: name,
    tone: member.problems.length > 0 ? 'bad' : 'plain',
    isLeader: mode === 'leader',
    fields: {
      ID: id,
      // A removed member still reports the mode "follower", although it has no vote.
      Role: mode !== undefined && member.removed ? 'removed' : mode,
      State: describeState(member),
      Sync: describeSync(member),
      Connections: member.connections,
      Version: member.version,
      Data: describeData(member),
      Extension: member.extension === undefined ? undefined : member.extension ? 'active' : 'off',
      Probes: describeProbes(member),
      'Last zxid': member.zxid,
      'Avg latency': latencyMs && `${formatMilliseconds(latencyMs.avg)} ms`,
      'Max latency': latencyMs && `${latencyMs.max} ms`,
      'In quorum for': uptimeSeconds === undefined ? undefined : formatTimeSpan(uptimeSeconds * 1_000),
      Address: `${bracketIPv6(address ?? host)}:${port}`,
    },
  };
}

/**
 * Describes what the server is doing, in a word or two. The result of the readiness probe is not used for this, because
 * by default that probe passes even without quorum.
 */
function describeState(member: MemberSummary): string {
  const { waiting, stops, serves, elects, hasAnswered, details, stall } = member;
  if (waiting !== undefined) return waiting.kind === 'held' ? 'on hold' : 'waiting';
  if (stops) return 'stopping';
  if (stall?.volumes.length) return 'stalled';
  if (serves) return 'serving';
  if (details?.activity !== undefined) return details.activity.phase === 'loading' ? 'loading' : 'syncing';
  if (elects) return 'no quorum';
  if (member.starts) return 'starting';
  return hasAnswered ? 'not serving' : 'unreachable';
}

function describeProbes({ details }: MemberSummary): string | undefined {
  if (details?.alive === false) return 'not live';
  if (details?.ready === undefined) return undefined;
  return details.ready ? 'ready' : 'not ready';
}

/** Describes how far the member is behind the leader. Returns undefined for the leader, or if the lag is unknown. */
function describeSync({ lag, synced, mode, data }: MemberSummary): string | undefined {
  if (data?.result === 'different') return 'data differs';
  if (mode === 'leader') return undefined;
  if (synced === false) return 'not in sync';
  if (lag !== undefined && lag > 0) return `${pluralize(lag, 'txn')} behind`;
  if (data?.result === 'unknown') return 'not compared';
  return data === undefined ? undefined : 'in sync';
}

function describeData({ data }: MemberSummary): string | undefined {
  if (data?.result === 'same') return data.basis === 'digest' ? 'same digest' : 'same znode count';
  return data && (data.result === 'different' ? 'differs' : 'not compared');
}

function describeUncompared(members: readonly MemberSummary[]): string | undefined {
  const namesByReason = new Map<string, string[]>();
  for (const { name, data } of members)
    if (data?.result === 'unknown')
      namesByReason.set(data.reason, [...(namesByReason.get(data.reason) ?? []), name]);
  const sentences = [...namesByReason].map(
    ([reason, names]) => `The data of ${names.join(', ')} was not compared: ${reason}.`,
  );
  return sentences.length === 0 ? undefined : sentences.join(' ');
}

function listAccessSections(
  members: readonly MemberSummary[],
  shorten: (name: string) => string,
): StatusSection[] {
  const groups = new Map<string, { names: string[]; entries: StatusEntry[] }>();
  for (const { name, host, details } of members) {
    if (details?.access === undefined) continue;
    // `host` is where the member was queried, which can be loopback for the local one.
    const isOwn = (address: string) => !isLoopback(address) && (address === name || address === host);
    const entries = details.access.map((port) => ({
      title: port.name,
      fields: listAccessFields(isOwn(port.address) ? { ...port, address: 'own address' } : port),
    }));
    const key = JSON.stringify(entries);
    groups.set(key, { names: [...(groups.get(key)?.names ?? []), shorten(name)], entries });
  }
  const unknownNames = members.filter(({ details }) => !details?.access).map(({ name }) => shorten(name));
  const caveat = unknownNames.length === 0 ? '' : ` (unknown for ${unknownNames.join(', ')})`;
  return [...groups.values()].map(({ names, entries }) => ({
    title: `Access to ${names.join(', ')}${caveat}`,
    entries,
  }));
}

/** With a schedule, the members record only the backups of the job. */
function describeLastBackup(
  members: readonly MemberSummary[],
  nowMs: number,
  { isBackupScheduled }: StatusContext,
): string[] {
  const times = members.flatMap(({ details }) => (details?.lastBackup ? Date.parse(details.lastBackup) : []));
  if (times.length === 0) return [];
  const age = formatTimeSpan(Math.max(0, nowMs - Math.max(...times)));
  return [`Last ${isBackupScheduled ? 'scheduled ' : ''}backup: ${age} ago`];
}

function describeCertificates(members: readonly MemberSummary[], nowMs: number): string[] {
  const [first] = members
    .flatMap(({ name: member, details }) =>
      (details?.certificates ?? []).map(({ name, expiresAt }) => ({
        member,
        name,
        leftMs: Date.parse(expiresAt) - nowMs,
      })),
    )
    .sort((a, b) => a.leftMs - b.leftMs);
  if (first === undefined) return [];
  const span = formatTimeSpan(Math.abs(first.leftMs));
  return [
    `${first.leftMs < 0 ? `A certificate expired ${span} ago` : `First certificate expires in ${span}`} (${first.name} of ${first.member})`,
  ];
}

/** Members with the same problems share an entry. */
function listMemberProblems(
  members: readonly MemberSummary[],
  capitalize: (text: string) => string,
  platform: Platform | undefined,
): StatusEntry[] {
  const entries = new Map<string, StatusEntry>();
  for (const member of members) {
    const messages = describeProblems(member, platform).map(capitalize);
    const key = messages.join('\n');
    const title = [entries.get(key)?.title, member.name].filter(Boolean).join(', ');
    entries.set(key, { title, tone: member.problems.length > 0 ? 'bad' : 'warn', messages });
  }
  return [...entries.values()];
}

function describeProblems({ problems, details }: MemberSummary, platform: Platform | undefined): string[] {
  const messages = [...problems];
  for (const { logger, level, secondsLeft } of details?.logLevels ?? [])
    messages.push(
      `the log level of ${logger} is ${level} for another ${formatTimeSpan(secondsLeft * 1_000)}`,
    );
  if (details?.leaseLapseSeconds) {
    messages.push(
      `no quorum has confirmed the leader within 1 s for the last ${formatTimeSpan(details.leaseLapseSeconds * 1_000)}, so sync and reconnecting clients have to wait; check the followers for pauses, and the network between the members`,
    );
  }
  // Show rejected connections as a warning that does not make the member unhealthy. The count covers the whole time
  // since the server started, so the problem may have ended long ago.
  if (details?.rejectedConnections) {
    messages.push(
      `the member has rejected ${pluralize(details.rejectedConnections, 'connection')} since it started; the usual cause is ZK_MAX_CLIENT_CNXNS (maxClientCnxns), the limit per client address, or maxCnxns, the total limit, if it is set`,
    );
  }
  if (details?.rejectedTlsClients) {
    messages.push(
      `the member has rejected ${pluralize(details.rejectedTlsClients, 'TLS handshake')} since it started; for the client and the reason, search its log for "Rejected the TLS client"`,
    );
  }
  if (details?.recentlySlowedSeconds) {
    messages.push(
      `the member has slowed down clients for a total of ${formatTimeSpan(details.recentlySlowedSeconds * 1_000)} in the last ${formatTimeSpan(SLOWING_WINDOW_MS)}, because its heap was short; run \`${getEnsembleProgram(platform)} top\` to see which, or search its log for "Slowing down"`,
    );
  }
  if (details?.disconnectedSlowClients) {
    messages.push(
      `the member has disconnected ${pluralize(details.disconnectedSlowClients, 'client')} since it started that stalled or could not keep up; search its log for "Disconnecting the client"`,
    );
  }
  if (details?.turnedAwayTlsClients) {
    messages.push(
      `the member has turned away ${pluralize(details.turnedAwayTlsClients, 'TLS connection')} since it started, because too many arrived at once; if sessions have expired, give it more CPU`,
    );
  }
  return messages;
}

const SEVERITY_TONES = { error: 'bad', warning: 'warn', note: 'plain' } as const;

/**
 * Lists the members' findings of one severity (error, warning or note). If several members report the same finding,
 * it is listed once, with the names of all those members.
 */
function listFindings(
  members: readonly MemberSummary[],
  severity: ReportedFinding['severity'],
): StatusEntry[] {
  const groupsByFinding = new Map<
    string,
    { readonly finding: ReportedFinding; readonly names: Set<string> }
  >();
  for (const { name, details } of members) {
    for (const finding of details?.findings ?? []) {
      if (finding.severity !== severity) continue;
      const key = JSON.stringify([finding.code, finding.subject, finding.problem]);
      const group = groupsByFinding.get(key) ?? { finding, names: new Set<string>() };
      group.names.add(name);
      groupsByFinding.set(key, group);
    }
  }
  return [...groupsByFinding.values()].map(({ finding, names }) => ({
    title: `${severity} ${finding.code} (${[...names].join(', ')})`,
    tone: SEVERITY_TONES[severity],
    messages: [formatProblem(finding), `Fix: ${finding.remedy}`],
  }));
}

const VOLUME_LABELS = { data: 'Data volume', log: 'Log volume' } as const;

function describeResources(resources: Resources, nowMs: number): NonNullable<StatusEntry['fields']> {
  const { volumes, snapshots, logs, lastPurgeMs, setAside, memory } = resources;
  const volumeFields = volumes.map(({ name, freeBytes, sizeBytes, fullInMs }) => {
    const timeUntilFullText =
      fullInMs === undefined ? '' : `, full in ${formatTimeSpan(fullInMs)} at the current rate`;
    return [
      VOLUME_LABELS[name],
      `${formatSize(freeBytes)} free of ${formatSize(sizeBytes)}${timeUntilFullText}`,
    ];
  });
  return {
    ...Object.fromEntries(volumeFields),
    Snapshots: formatFileUsage(snapshots),
    'Transaction logs': formatFileUsage(logs),
    'Last early purge': lastPurgeMs && `${formatTimeSpan(nowMs - lastPurgeMs)} ago`,
    'Data quarantined': setAside ? pluralize(setAside, 'time') : undefined,
    Memory: formatMemory(memory),
    'Max heap': formatSize(memory.heapLimitBytes),
  };
}

function describeContents({ contents }: MemberDetails): StatusEntry['fields'] {
  if (contents === undefined) return {};
  const { heapUsedBytes, znodes, dataBytes, watches } = contents;
  return {
    'Heap in use': heapUsedBytes === undefined ? undefined : formatSize(heapUsedBytes),
    Znodes: formatCount(znodes),
    'Data size': formatSize(dataBytes),
    Watches: formatCount(watches),
  };
}

function formatFileUsage({ count, bytes }: Resources['logs']): string {
  return `${pluralize(count, 'file')} (${formatSize(bytes)})`;
}

function formatMemory({ usedBytes, limitBytes }: Resources['memory']): string {
  // The memory usage is unknown if the member's supervisor cannot read its cgroup files.
  if (usedBytes === undefined)
    return limitBytes === undefined ? 'unknown' : `usage unknown, limit ${formatSize(limitBytes)}`;
  const limitText = limitBytes === undefined ? ', no limit' : ` of ${formatSize(limitBytes)}`;
  return `${formatSize(usedBytes)} used${limitText}`;
}
