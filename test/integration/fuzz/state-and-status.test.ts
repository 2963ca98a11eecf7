import { describe, expect, it } from 'vitest';
import { summarizeQuorum } from '../../../src/health/ensemble/ensemble-status.ts';
import { selectDetails } from '../../../src/health/ensemble/member-details.ts';
import type { MemberSummary } from '../../../src/health/ensemble/member-summary.ts';
import { buildStatusView } from '../../../src/health/ensemble/status-view.ts';
import { html } from '../../../src/health/ensemble/web-page.ts';
import { parseStatus, type Status } from '../../../src/quorum/status-schema.ts';
import { formatStateFile, parseStateFile, type StateFileData } from '../../../src/storage/state-file.ts';
import { assertInvariant, fuzz } from './harness.ts';
import { textLike } from './inputs.ts';

const record: StateFileData = {
  format: 1,
  ensemble: { name: 'zk', domain: null },
  id: 1,
  role: 'participant',
  members: [1, 2, 3],
  begun: { voters: [1, 2, 3], epoch: 7 },
  firstStart: '2026-01-02T03:04:05.678Z',
  lastCleanStop: null,
  zookeeper: '3.9.6',
  dataLogDir: '/var/lib/zookeeper/datalog',
  consents: [],
};
const member = {
  id: 1,
  instance: 'a1b2',
  ensemble: 'zk',
  domain: null,
  servers: ['1=zk-0:2888:3888'],
  voters: [1, 2, 3],
  volume: 'data',
  known: [1, 2, 3],
  waiting: false,
};
const peerStatus = {
  entrypoint: { waiting: { for: 'zk-1', since: record.firstStart, remedy: 'start it' } },
  zookeeper: { mode: 'leader' },
  member,
};
const detailedStatus = {
  ...peerStatus,
  probes: { live: { ok: true, reasons: [] }, ready: { ok: false, reasons: ['x'] } },
  findings: [
    { code: 'ZK-SPACE-005', severity: 'warning', subject: '<b>', problem: 'is "full"', remedy: "it's" },
  ],
  resources: {
    volumes: [{ name: 'data', freeBytes: 1, sizeBytes: 2, fullInMs: 3 }],
    snapshots: { count: 1, bytes: 2 },
    logs: { count: 1, bytes: 2 },
    lastPurgeMs: 4,
    setAside: 1,
    memory: { usedBytes: 1, limitBytes: 2, heapLimitBytes: 3 },
  },
};
const jsonTokens = [
  '{',
  '}',
  '[',
  ']',
  ',',
  ':',
  '"',
  'null',
  'true',
  '1',
  '-1',
  '256',
  '1e999',
  '"format"',
  '"id"',
];
const tokens = [
  ...jsonTokens,
  '"members"',
  '"begun"',
  '"voters"',
  '"epoch"',
  '"member"',
  '"known"',
  '__proto__',
  '\\u0000',
];

const isId = (value: unknown) => Number.isInteger(value) && Number(value) >= 0 && Number(value) <= 255;
const isText = (value: unknown) => typeof value === 'string' && value.length <= 1_024;
const isLine = (value: unknown) => typeof value === 'string' && !/\p{Cc}/u.test(value);
const isListOf = (value: unknown, isItem: (item: unknown) => boolean) =>
  Array.isArray(value) && value.length <= 256 && value.every(isItem);

/** Checks the fields that the sample response contains, without using the parser's own validators. */
function assertMatchesSchema({ member, zookeeper, entrypoint: { waiting } }: Status): void {
  const mode = zookeeper?.mode;
  assertInvariant(mode === undefined || (typeof mode === 'string' && /^[a-z-]{1,32}$/.test(mode)), mode);
  if (waiting !== undefined)
    assertInvariant([waiting.for, waiting.since, waiting.remedy].every(isLine), waiting);
  if (member === undefined) return;
  assertInvariant(
    isId(member.id) &&
      isText(member.instance) &&
      [member.ensemble, member.domain].every((name) => name === null || isText(name)) &&
      isListOf(member.servers, isText) &&
      isListOf(member.voters, isId) &&
      isListOf(member.known, isId) &&
      ['empty', 'data'].includes(member.volume),
    member,
  );
}

describe('parsing randomly corrupted JSON', () => {
  it('a state file is either parsed into fully valid data or rejected', async () => {
    const read = (text: string) => {
      const disk = parseStateFile(text);
      if (disk.kind === 'unreadable') assertInvariant(disk.problem.length < 100, disk.problem);
      if (disk.kind !== 'valid') return;
      assertInvariant(
        disk.stateData.members.every((id) => Number.isInteger(id) && id >= 0 && id <= 255),
        disk.stateData.members,
      );
      assertInvariant(parseStateFile(formatStateFile(disk.stateData)).kind === 'valid', text);
    };
    await fuzz({ inputs: textLike([formatStateFile(record), JSON.stringify(record)], tokens), read });
  });

  it('the /status response of a peer is accepted only if it matches the schema', async () => {
    const read = (text: string) => {
      const parsed = parseStatus(text);
      if (parsed !== undefined) assertMatchesSchema(parsed);
    };
    expect(parseStatus(JSON.stringify(peerStatus))).toMatchObject({
      member,
      zookeeper: { mode: 'leader' },
      entrypoint: { waiting: peerStatus.entrypoint.waiting },
    });
    // Random corruption rarely leaves valid JSON, so each field is also replaced with values of other types.
    const replacements = [undefined, null, true, -1, 1.5, 256, '\0', 'x'.repeat(1_025), {}, [null], [256]];
    for (const field of [...Object.keys(member), 'mode', 'for', 'since', 'remedy'])
      for (const replacement of replacements)
        read(JSON.stringify(peerStatus, (key, value) => (key === field ? replacement : value)));
    await fuzz({
      inputs: textLike([JSON.stringify(peerStatus), JSON.stringify({ ...peerStatus, member: null })], tokens),
      read,
    });
  });

  it('the status page shows a peer’s warnings and resource usage without NaN, undefined or unescaped HTML', async () => {
    const read = (text: string) => {
      const status = parseStatus(text);
      if (status === undefined) return;
      const parsed = selectDetails(status);
      const member = {
        name: 'zk-0',
        host: 'zk-0',
        port: 2181,
        problems: [],
        details: parsed,
      } as unknown as MemberSummary;
      const quorum = summarizeQuorum([member]);
      const view = JSON.stringify(buildStatusView({ quorum, members: [member] }, 0));
      assertInvariant(!/NaN|Infinity|undefined/.test(view), view);
      const rendered = html`${parsed.findings.map(({ problem }) => html`${problem}`)}${view}`.text;
      assertInvariant(!/[<>"']/.test(rendered), rendered);
    };
    await fuzz({
      inputs: textLike([JSON.stringify(detailedStatus)], [...tokens, '"findings"', '<script>', '-0']),
      read,
    });
  });
});
