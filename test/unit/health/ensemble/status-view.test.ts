import { describe, expect, it } from 'vitest';
import type { EnsembleStatus } from '../../../../src/health/ensemble/ensemble-status.ts';
import type { MemberSummary } from '../../../../src/health/ensemble/member-summary.ts';
import { summarizeMembership } from '../../../../src/health/ensemble/membership.ts';
import { formatCompactStatus, formatWideStatus } from '../../../../src/health/ensemble/status-text.ts';
import { buildStatusView } from '../../../../src/health/ensemble/status-view.ts';
import { renderStatusPage } from '../../../../src/health/ensemble/web-page.ts';
import { readRecordedResponse } from '../recorded-responses.ts';
import { createCommandResult } from '../route-input.ts';
import {
  collectFakeStatus,
  connectionRefused,
  connectTimeout,
  createElectingMember,
  createWaitingMember,
  follower,
  forBothCommands,
  leader,
  parseDetails,
  SINCE,
} from './members.ts';

const NOW_MS = 60_000;
const GIB = 2 ** 30;
const DOMAIN = 'zk-headless.shop.svc.cluster.local';

const noColor = (text: string) => text;
const renderCompact = (status: EnsembleStatus, width = 80) =>
  formatCompactStatus(buildStatusView(status, NOW_MS), noColor, width).split('\n');
const renderWide = (status: EnsembleStatus) =>
  formatWideStatus(buildStatusView(status, NOW_MS), noColor).split('\n');
const renderPage = (status: EnsembleStatus) =>
  renderStatusPage({
    view: buildStatusView(status, NOW_MS),
    reportedBy: 'zk-0',
    nowMs: 0,
    refreshSeconds: 5,
    entrypointVersion: '1.2.3',
  });

function updateMembers(
  status: EnsembleStatus,
  update: (member: MemberSummary, index: number) => Partial<MemberSummary>,
): EnsembleStatus {
  return {
    ...status,
    members: status.members.map((member, index) => ({ ...member, ...update(member, index) })),
  };
}

const RESOURCES = {
  volumes: [{ name: 'data', freeBytes: 2 * GIB, sizeBytes: 20 * GIB, fullInMs: 93_600_000 }],
  snapshots: { count: 3, bytes: 3 * GIB },
  logs: { count: 0, bytes: 0 },
  lastPurgeMs: 1,
  setAside: 1,
  memory: { usedBytes: GIB / 2, limitBytes: GIB, heapLimitBytes: GIB / 4 },
};

const DETAILS = parseDetails({
  probes: { live: { ok: true }, ready: { ok: false } },
  findings: [
    { code: 'ZK-TIME-1', severity: 'note', subject: 'A', problem: 'the value is\nodd', remedy: 'fix it' },
    {
      code: 'ZK-TIME-2',
      severity: 'warning',
      subject: 'B',
      problem: 'the value is low',
      remedy: 'raise it',
    },
    { code: 'ZK-TIME-3', severity: 'error', subject: 'C', problem: 'the value is wrong', remedy: 'set D' },
  ],
  resources: RESOURCES,
});

/** Returns the status of a leader, a follower that is six transactions behind, and a member that is down. */
async function createDegradedStatus(): Promise<EnsembleStatus> {
  const createSrvr = (mode: string, zxid: string, latency: string) =>
    createCommandResult(
      readRecordedResponse(`3.9.6-${mode}-srvr`)
        .replace(/^Zxid: .*$/m, `Zxid: ${zxid}`)
        .replace(/^Latency.*$/m, `Latency min/avg/max: ${latency}`),
    );
  const queried = await collectFakeStatus([
    { ...leader, srvr: createSrvr('leader', '0x100000007', '0/0.4375/21') },
    { ...follower, srvr: createSrvr('follower', '0x100000001', '0/12.75/90') },
    forBothCommands(connectionRefused),
  ]);
  const status = updateMembers(queried, (_, index) => (index < 2 ? { details: DETAILS } : {}));
  const committed = { version: '100000000', voters: [1, 2], observers: [] };
  return { ...status, membership: summarizeMembership(committed, status.members) };
}

describe('the default output of the status command', () => {
  it('the output shows only the summary line and the member table for a healthy ensemble', async () => {
    const status = await collectFakeStatus([follower, leader, follower]);
    expect(renderCompact(updateMembers(status, ({ name }) => ({ name: `${name}.${DOMAIN}` })))).toEqual([
      'Healthy: 3 of 3 voters are serving; the ensemble tolerates 1 failure',
      '',
      `Members of ${DOMAIN}`,
      '  NAME  ID  ROLE      STATE    SYNC     CONNECTIONS  VERSION',
      '  zk-0  1   follower  serving  in sync  1            3.9.6',
      '* zk-1  2   leader    serving  -        1            3.9.6',
      '  zk-2  3   follower  serving  in sync  1            3.9.6',
    ]);
  });

  it('the output lists member problems, errors and warnings above the table, and only counts the notes', async () => {
    expect(renderCompact(await createDegradedStatus())).toEqual([
      'Degraded: 2 of 3 voters are serving; one more failure loses quorum',
      '',
      'Needs attention',
      'zk-2',
      '  Nothing listens on the client port, and the supervisor does not respond on',
      '  port 8090; check the container with kubectl describe pod',
      'error ZK-TIME-3 (zk-0, zk-1)',
      '  C: the value is wrong',
      '  Fix: set D',
      'warning ZK-TIME-2 (zk-0, zk-1)',
      '  B: the value is low',
      '  Fix: raise it',
      '',
      'Members',
      '  NAME  ID  ROLE      STATE        SYNC           CONNECTIONS  VERSION',
      '* zk-0  1   leader    serving      -              1            3.9.6',
      '  zk-1  2   follower  serving      6 txns behind  1            3.9.6',
      '  zk-2  3   -         unreachable  -              -            -',
      '',
      'The data of zk-0, zk-1 was not compared: no other member was at the same zxid,',
      'and there are no digests to compare.',
      '',
      'Use --output wide to see 1 note.',
    ]);
  });

  it.each([
    ['eleven healthy members', [leader, ...Array(10).fill(follower)]],
    [
      'an election',
      [createElectingMember(1, 300), createElectingMember(2, 300), forBothCommands(connectionRefused)],
    ],
    [
      'a network partition',
      [createElectingMember(1, 40), ...Array(10).fill(forBothCommands(connectTimeout))],
    ],
    ['two leaders', [leader, leader, follower]],
    ['a follower without a leader', [follower, forBothCommands(connectionRefused), follower]],
    [
      'a single serving follower',
      [follower, forBothCommands(connectionRefused), forBothCommands(connectionRefused)],
    ],
    ['members that are all down', Array(11).fill(forBothCommands(connectionRefused))],
    ['waiting members', [createWaitingMember(1), createWaitingMember(2), createWaitingMember(3)]],
  ])('the output fits in 80 columns, even with long member names (case: %s)', async (_case, responses) => {
    const status = await collectFakeStatus(responses);
    const longNames = updateMembers(status, (_, index) => ({
      name: `zookeeper-${index}.site-${index}.${DOMAIN}`,
    }));
    for (const lines of [renderCompact(status), renderCompact(longNames)]) {
      expect(lines.filter((line) => line.length > 80)).toEqual([]);
      expect(lines[1]).toBe('');
    }
  });

  it('the output omits the domain from member names only if all members share it', async () => {
    const status = await collectFakeStatus([
      leader,
      forBothCommands(connectionRefused),
      forBothCommands(connectionRefused),
    ]);
    const renderWithNames = (...names: readonly string[]) =>
      renderCompact(updateMembers(status, (_, index) => ({ name: names[index] ?? '' })));
    expect(renderWithNames(`zk-0.${DOMAIN}`, `zk-1.${DOMAIN}`, `zk-2.${DOMAIN}`)).toContainEqual(
      expect.stringMatching(/^ {2}zk-1 /),
    );
    expect(renderWithNames(`zk-0.${DOMAIN}`, 'zk-1.elsewhere', '10.0.0.3')).toContain('  zk-1.elsewhere');
    expect(renderWithNames('10.0.0.1', '11.0.0.1', '12.0.0.1')).toContainEqual(
      expect.stringMatching(/^ {2}11\.0\.0\.1 /),
    );
  });

  it('the output shows why a member is waiting to start, and keeps the suggested ZK_CONSENT override on one line for copying', async () => {
    const status = await collectFakeStatus([createWaitingMember(1), forBothCommands(connectionRefused)]);
    expect(renderCompact(status).at(-2)).toMatch(/^ {2}zk-0 +1 +- +waiting /);
    expect(renderCompact(status).join('\n')).toContain(`zk-0\n  Waiting since ${SINCE}: without data`);
    expect(renderCompact(status, 30)).toContain('  ZK_CONSENT=empty-volume:zk-0:1f0c9a3e');
  });

  it('a member without quorum is shown as "no quorum", not as "ready", even if its readiness probe passes', async () => {
    const details = parseDetails({ probes: { ready: { ok: true } } });
    const status = await collectFakeStatus([
      createElectingMember(1, 5),
      forBothCommands(connectionRefused),
      forBothCommands(connectionRefused),
    ]);
    const lines = renderCompact(updateMembers(status, () => ({ details })));
    expect(lines.at(-3)).toMatch(/^ {2}zk-0 +1 +- +no quorum /);
    expect(lines.join('\n')).not.toContain('ready');
    expect(lines).toContain('  Bring zk-1, zk-2 back up');
  });

  it('the output shows the role "removed" for a removed member that still reports itself as a follower', async () => {
    const status = updateMembers(await collectFakeStatus([leader, follower]), ({ id }) => ({
      removed: id === 2,
    }));
    expect(renderCompact(status).at(-1)).toMatch(/^ {2}zk-1 +2 +removed /);
  });

  it('the output has a Membership section only while the running members differ from the committed configuration', async () => {
    const committed = { version: '10000000a', voters: [1, 2, 3], observers: [] };
    const stable = await collectFakeStatus([leader, follower, follower], [], committed);
    const growing = await collectFakeStatus(
      [leader, follower, follower, createWaitingMember(4)],
      [3],
      committed,
    );
    expect(renderCompact(stable)).not.toContain('Membership');
    expect(renderCompact(growing).join('\n')).toContain('Membership\n  zk-3 is joining');
  });

  it('the output describes a scaling as such, but not if another member has a problem too', async () => {
    const committed = { version: '10000000a', voters: [1, 2, 3], observers: [] };
    const render = async (third: typeof follower) =>
      renderCompact(
        await collectFakeStatus([leader, follower, third, createWaitingMember(4)], [3], committed),
      );
    expect((await render(follower)).slice(0, 2)).toEqual([
      'Scaling: 3 of 3 voters are serving; the ensemble tolerates 1 failure',
      'Scaling is in progress: zk-3 is being added.',
    ]);
    expect((await render(forBothCommands(connectionRefused)))[0]).toMatch(/^Degraded/);
  });

  it('the table keeps one line per member if its width is not limited', async () => {
    const status = updateMembers(await collectFakeStatus([leader, follower]), ({ id }) => ({
      name: `a-long-release-zookeeper-observer-${id}`,
    }));
    const text = formatCompactStatus(buildStatusView(status, NOW_MS), noColor, 80, Number.POSITIVE_INFINITY);
    expect(text).toMatch(/^ {2}a-long-release-zookeeper-observer-2 +2 +follower +serving .* 3\.9\.6$/m);
  });

  it('the output shows how many client connections a member has rejected, and names the setting that limits connections', async () => {
    const details = parseDetails({ survey: { rejectedConnections: 12 } });
    const status = await collectFakeStatus([leader, follower, follower]);
    const rejecting = updateMembers(status, ({ id }) => (id === 2 ? { details } : {}));
    expect(renderCompact(rejecting).join(' ')).toMatch(
      /rejected 12 connections.*ZK_MAX_CLIENT_CNXNS.*maxCnxns/,
    );
    expect(renderCompact(status).join(' ')).not.toContain('rejected');
  });

  it('the output shows how many TLS clients a member has rejected and turned away', async () => {
    const details = parseDetails({ info: { rejectedTlsClients: 20, turnedAwayTlsClients: 1 } });
    const status = updateMembers(await collectFakeStatus([leader, follower, follower]), () => ({ details }));
    expect(renderCompact(status).join(' ')).toMatch(
      /rejected 20 TLS handshakes since it started; for the.*turned away 1 TLS connection /,
    );
  });

  it('the output says that a member has recently slowed down clients, and how to find them', async () => {
    const details = parseDetails({ info: { recentlySlowedSeconds: 45 } });
    const status = await collectFakeStatus([leader, follower, follower]);
    const lines = renderCompact(updateMembers(status, () => ({ details })));
    expect(lines[0]).toMatch(/^Healthy/);
    expect(lines.join(' ').replaceAll(/ +/g, ' ')).toMatch(/slowed down clients for a total of 45 s .* top`/);
    expect(renderCompact(status).join(' ')).not.toContain('slowed');
  });

  it('the output has the same text with and without colors', async () => {
    const view = buildStatusView(await createDegradedStatus(), NOW_MS);
    const colored = formatCompactStatus(
      view,
      (text, tone) => (tone === 'plain' ? text : `<${tone}>${text}</>`),
      80,
    );
    expect(colored.replaceAll(/<\/?\w*>/g, '')).toBe(formatCompactStatus(view, noColor, 80));
    expect(colored).toMatch(/^<warn>Degraded.*<\/>$/m);
    expect(colored).toMatch(/^<bad> {2}zk-2 .*<\/>$/m);
    expect(colored).toMatch(/^\* zk-0 /m);
  });
});

describe('the wide output of the status command (--output wide)', () => {
  it('the wide output adds more member columns, informational notes, disk and memory usage, and the list of voters', async () => {
    const lines = renderWide(await createDegradedStatus()).map((line) =>
      line.trim().replaceAll(/ {2,}/g, ' | '),
    );
    const tableStart = lines.indexOf('Members') + 1;
    expect(lines.slice(tableStart, tableStart + 4)).toEqual([
      'NAME | ID | ROLE | STATE | SYNC | CONNECTIONS | VERSION | DATA | PROBES | LAST ZXID | AVG LATENCY | MAX LATENCY | IN QUORUM FOR | ADDRESS',
      '* zk-0 | 1 | leader | serving | - | 1 | 3.9.6 | not compared | not ready | 0x100000007 | 0.4 ms | 21 ms | 1 s | 10.0.0.1:2181',
      'zk-1 | 2 | follower | serving | 6 txns behind | 1 | 3.9.6 | not compared | not ready | 0x100000001 | 13 ms | 90 ms | 1 s | 10.0.0.2:2181',
      'zk-2 | 3 | - | unreachable | - | - | - | - | - | - | - | - | - | 10.0.0.3:2181',
    ]);
    expect(lines).toContain('Needs attention');
    expect(lines.slice(lines.indexOf('Notes'))).toEqual([
      'Notes',
      'note ZK-TIME-1 (zk-0, zk-1)',
      'A: the value is\\nodd',
      'Fix: fix it',
      '',
      'Disk and memory',
      'NAME | DATA VOLUME | SNAPSHOTS | TRANSACTION LOGS | LAST EARLY PURGE | DATA QUARANTINED | MEMORY | MAX HEAP',
      'zk-0 | 2 GiB free of 20 GiB, full in 1 d 2 h at the current rate | 3 files (3 GiB) | 0 files (0 bytes) | 59 s ago | 1 time | 512 MiB used of 1 GiB | 256 MiB',
      expect.stringMatching(/^zk-1 /),
      '',
      'Membership',
      'Configuration',
      'The committed configuration 100000000 has the voters 1, 2; with all voters up, it tolerates 0 voter failures',
    ]);
  });

  it.each([
    [undefined, 'unknown'],
    [GIB, 'usage unknown, limit 1 GiB'],
  ])(
    'if a member\'s memory usage cannot be read, the wide output shows "unknown" rather than 0 bytes (memory limit: %s)',
    async (limitBytes, expected) => {
      const details = parseDetails({
        resources: { ...RESOURCES, memory: { limitBytes, heapLimitBytes: GIB } },
      });
      const status = updateMembers(await collectFakeStatus([leader]), () => ({ details }));
      expect(renderWide(status).at(-1)?.split(/ {2,}/).at(-2)).toBe(expected);
    },
  );
});

describe('the content of the status web page', () => {
  it('the page shows all information from the ensemble status, with the problems first', async () => {
    const status = await createDegradedStatus();
    const { verdict, attention, members, notes, resources, membership } = buildStatusView(status, NOW_MS);
    const texts = [attention, members, notes, resources, membership].flatMap(({ title, entries }) => [
      title,
      ...entries.flatMap((entry) => [
        entry.title,
        ...(entry.messages ?? []),
        ...Object.values(entry.fields ?? {}),
      ]),
    ]);
    const page = renderPage(status).replaceAll(/<[^>]*>/g, ' ');
    let position = page.indexOf('ZooKeeper ensemble');
    for (const text of [verdict.text, ...texts].filter((value) => value !== undefined).map(String)) {
      position = page.indexOf(text.replace('\n', '\\n'), position);
      expect(position, text).toBeGreaterThan(0);
    }
  });

  it('the page marks the leader with a badge, and shows the same number of fields for every member', async () => {
    const page = renderPage(await createDegradedStatus());
    expect(page.match(/[\w-]+(?= <span class="badge">Leader)/g)).toEqual(['zk-0']);
    const rowsPerCard = page.match(/<dl><dt>ID.*<\/dl>/g)?.map((card) => card.match(/<dt>/g)?.length);
    expect(rowsPerCard).toEqual([13, 13, 13]);
  });
});

it('the wide output and the page show what the members hold, and every output warns before the heap is full', async () => {
  const contents = { znodes: 600_000, dataBytes: GIB / 16, watches: 1_400, heapUsedBytes: GIB / 5 };
  const details = parseDetails({ resources: RESOURCES, contents });
  const status = updateMembers(await collectFakeStatus([leader, follower, follower]), () => ({ details }));
  for (const text of [renderWide(status).join('\n'), renderPage(status)])
    expect(text).toMatch(/Heap in use.*205 MiB.*600,000.*64 MiB.*1,400/is);
  expect(renderCompact(status).join(' ').replaceAll(/ +/g, ' ')).toMatch(
    /Live data fills about 92%.*kubectl zk inspect/,
  );
});
