import {
  formatCount,
  formatCountOf,
  formatParagraph,
  formatShare,
  formatTable,
} from '../../util/text-table.ts';
import { formatSize } from '../../util/units.ts';
import type { LoadReport } from './load-report.ts';

/** A table also has the leaders of each of its other columns, so that an idle client with a million watches shows. */
const LEADERS_PER_COLUMN = 2;
/** Rounding alone can leave this much of the total rate. */
const MIN_UNATTRIBUTED_RATE = 0.5;

/** `lacksMembers` is true if the ensemble has more members than were asked. */
export function formatLoad(report: LoadReport, limit: number, lacksMembers = false): string[] {
  const { members, clients, writes, intervalMs } = report;
  const measured = members.filter(({ problem }) => problem === null);
  const requestRate = sum(measured, (member) => member.requestsPerSecond);
  const watches = clients.some((client) => client.watches === null)
    ? []
    : [sum(clients, (client) => client.watches ?? 0)];
  const totals = [
    `${formatRate(requestRate)} requests/s`,
    formatCountOf(
      sum(clients, (client) => client.connections),
      'connection',
    ),
    ...watches.map((count) => `${formatCount(count)} ${count === 1 ? 'watch' : 'watches'}`),
  ];
  const scopeNote = lacksMembers ? ' (only this one; kubectl zk top shows all)' : '';
  const rates = measured.map(
    ({ member, requestsPerSecond }) => `${member} ${formatRate(requestsPerSecond)}/s`,
  );
  return [
    ...members.flatMap(({ member, problem }) =>
      problem === null
        ? []
        : formatParagraph(`PARTIAL RESULT: the clients of ${member} are missing: ${problem}.`),
    ),
    ...(report.isPartial ? [''] : []),
    `Period:   ${(intervalMs / 1_000).toFixed(1)} s, until ${report.time}`,
    ...(measured.length === 0 ? [] : [`Clients:  ${totals.join(', ')}`]),
    ...(measured.length === 0 ? [] : formatParagraph(`Members:  ${rates.join(', ')}${scopeNote}`)),
    `Writes:   ${formatRate(writes.writesPerSecond)}/s, with ${formatSize(writes.bytesPerSecond)}/s of data, in the whole ensemble`,
    ...(writes.newSessionsPerSecond
      ? [`Sessions: ${formatRate(writes.newSessionsPerSecond)}/s new, in the whole ensemble`]
      : []),
    ...formatClients(report, requestRate, limit),
    ...formatSessions(report, limit, lacksMembers || report.isPartial ? '(unknown)' : '(disconnected)'),
    ...formatTable(
      'Most written paths',
      ['SHARE'.padEnd(13), 'WRITES/S', 'DATA/S', 'PATH'],
      selectLeaders(
        writes.paths,
        limit,
        (path) => path.writesPerSecond,
        (path) => path.bytesPerSecond,
      ).map((path) => [
        formatShare(path.writesPerSecond / writes.writesPerSecond),
        formatRate(path.writesPerSecond),
        formatSize(path.bytesPerSecond),
        path.path,
      ]),
    ),
  ];
}

function formatClients({ clients, intervalMs }: LoadReport, requestRate: number, limit: number): string[] {
  const shown = selectLeaders(
    clients,
    limit,
    (client) => client.requestsPerSecond + client.newSessionsPerSecond,
    (client) => client.connections - 1,
    (client) => client.newSessionsPerSecond || client.newConnections,
    (client) => client.outstanding,
    (client) => client.watches ?? 0,
    (client) => Number(client.isSlowed ?? false),
  );
  const rows = shown.map((client) => [
    formatRate(client.requestsPerSecond),
    formatCount(client.connections),
    formatRate(client.newSessionsPerSecond || (1_000 * client.newConnections) / intervalMs),
    formatCount(client.outstanding),
    formatKnown(client.watches),
    (client.pod === null ? client.address : `${client.pod} (${client.address})`) +
      (client.isSlowed ? ', slowed down' : ''),
  ]);
  const sumRates = (loads: typeof clients) => sum(loads, (client) => client.requestsPerSecond);
  const addRest = (rate: number, label: string) => rows.push([formatRate(rate), '-', '-', '-', '-', label]);
  if (shown.length < clients.length) addRest(sumRates(clients) - sumRates(shown), '(other clients)');
  if (requestRate - sumRates(clients) >= MIN_UNATTRIBUTED_RATE)
    addRest(requestRate - sumRates(clients), '(probes, closed connections)');
  const title =
    shown.length < clients.length ? `Clients (${shown.length} of ${formatCount(clients.length)})` : 'Clients';
  return formatTable(title, ['REQ/S', 'CONNS', 'NEW/S', 'OUTSTANDING', 'WATCHES', 'CLIENT'], rows);
}

function formatSessions(
  { members, clients, writes }: LoadReport,
  limit: number,
  absentClient: string,
): string[] {
  const pods = new Map(clients.map(({ address, pod }) => [address, pod]));
  const connected = new Map(
    members.flatMap(({ sessions }) => sessions.map((load) => [load.session, load] as const)),
  );
  const writeRates = new Map(
    writes.sessions.map(({ session, writesPerSecond }) => [session, writesPerSecond]),
  );
  const shown = selectLeaders(
    [...new Set([...connected.keys(), ...writeRates.keys()])],
    limit,
    (session) => Math.max(connected.get(session)?.requestsPerSecond ?? 0, writeRates.get(session) ?? 0),
    (session) => writeRates.get(session) ?? 0,
    (session) => connected.get(session)?.watches ?? 0,
  );
  const rows = shown.map((session) => {
    const load = connected.get(session);
    const writeRate = formatRate(writeRates.get(session) ?? 0);
    if (load === undefined) return [session, '-', writeRate, '-', '-', absentClient];
    const client = pods.get(load.address) ?? load.address;
    return [
      session,
      formatRate(load.requestsPerSecond),
      writeRate,
      formatKnown(load.watches),
      load.lastOperation,
      client,
    ];
  });
  return formatTable(
    'Busiest sessions',
    ['SESSION', 'REQ/S', 'WRITES/S', 'WATCHES', 'LAST OP', 'CLIENT'],
    rows,
  );
}

type Measure<Item> = (item: Item) => number;

function selectLeaders<Item>(
  items: readonly Item[],
  limit: number,
  main: Measure<Item>,
  ...others: Measure<Item>[]
): Item[] {
  const sortBy = (measure: Measure<Item>) => items.toSorted((a, b) => measure(b) - measure(a));
  const sorted = sortBy(main);
  const leaders = new Set(
    others.flatMap((measure) =>
      sortBy(measure)
        .slice(0, LEADERS_PER_COLUMN)
        .filter((item) => measure(item) > 0),
    ),
  );
  return sorted.filter((item, index) => index < limit || leaders.has(item));
}

function sum<Item>(items: readonly Item[], measure: Measure<Item>): number {
  return items.reduce((total, item) => total + measure(item), 0);
}

function formatRate(rate: number): string {
  return rate > 0 && rate < 10 ? rate.toFixed(1) : formatCount(rate);
}

function formatKnown(count: number | null): string {
  return count === null ? '-' : formatCount(count);
}
