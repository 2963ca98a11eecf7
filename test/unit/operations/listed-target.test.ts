import { expect, it } from 'vitest';
import { checkParticipants } from '../../../src/backup/restore-plan.ts';
import { decodeReport, encodeStepData } from '../../../src/backup/restore-protocol.ts';
import { createListedTarget } from '../../../src/operations/restore/listed-target.ts';
import type { ExecSession, Executor } from '../../../src/operations/session.ts';
import { reportOf } from '../backup/reports.ts';

interface Container {
  readonly id: number;
  /** What its `status` shows for each server id, where that differs from a healthy ensemble of three. */
  readonly sees?: Record<number, object | undefined>;
}

const SINCE = '2026-01-31T03:00:00.000Z';
const HISTORY = { id: 'ours', since: SINCE };
const HEALTHY = { details: { startedAt: SINCE, history: HISTORY } };
const CONTAINERS: Record<string, Container> = {
  a: { id: 1 },
  b: { id: 2 },
  c: { id: 3 },
  'alias-of-a': { id: 1 },
  'zk-2': { id: 2 },
  observer: { id: 4, sees: { 4: HEALTHY } },
  clone: { id: 3, sees: { 3: { details: { startedAt: 'later', history: HISTORY } } } },
  stranger: { id: 9, sees: { 1: undefined, 2: undefined, 3: undefined, 9: HEALTHY } },
  firewalled: { id: 3, sees: { 1: {} } },
  'firewalled-empty': { id: 3, sees: { 1: { ...HEALTHY, isHealthPortClosed: true } } },
  exited: { id: 3, sees: { 3: {} } },
};

function respond(name: string, { id, sees }: Container, command: readonly string[]): string {
  if (command[1] !== 'status')
    return `report ${encodeStepData(reportOf(id, { pod: name }))}\nid ${id}\nmember 3:zk-2\n`;
  const members = Object.entries({ 1: HEALTHY, 2: HEALTHY, 3: HEALTHY, ...sees }).flatMap(([key, seen]) =>
    seen ? { id: Number(key), host: `host${key}`, healthPort: 8090, ...seen } : [],
  );
  return JSON.stringify({ members });
}

async function collect(members: string, without: string[]) {
  const names = members.split(',');
  const cluster: Executor = {
    forCleanup: () => cluster,
    async exec(name, command) {
      expect(names.filter((listed) => !without.includes(listed))).toContain(name);
      const container = CONTAINERS[name];
      if (container === undefined)
        return { exitCode: 1, stdout: '', stderr: 'no such container', isLost: true };
      return { exitCode: 0, stdout: respond(name, container, command), stderr: '', isLost: false };
    },
  };
  const session: Partial<ExecSession> = { cluster, log() {}, async sleep() {} };
  const collectReports = await createListedTarget(
    session as ExecSession,
    { names, without },
    String,
  ).locate();
  return collectReports({});
}

it.each([
  ['a,b,c', [], []],
  ['observer,a,b,c', [], []],
  ['a,b,down', ['down'], ['zk-2']],
  ['a,b', ['zk-2'], ['zk-2']],
  ['a,b', ['zk-2.zk'], ['zk-2']],
  ['a,zk-2,down', ['down'], ['server.3']],
])(
  '--members %s --without %j is accepted, also by the member that plans',
  async (members, without, excluded) => {
    const { flags } = await collect(members, without);
    const read = (prefix: string) =>
      flags.filter((flag) => flag.startsWith(prefix)).map((flag) => flag.slice(prefix.length));
    expect(read('--without=')).toEqual(excluded);
    expect(checkParticipants(read('--report=').map(decodeReport), excluded)).toEqual([]);
  },
);

it.each([
  ['a,b,typo', [], 'typo: no such container'],
  ['a,b,c,typo', [], 'typo: no such container'],
  ['typo', [], 'If the members keep exiting'],
  ['a,b,c', ['typo'], '--without names typo'],
  ['a', ['a'], 'excludes every member'],
  ['a,b,alias-of-a', [], 'are the same member'],
  ['a,b', [], 'the ensemble also has zk-2'],
  ['a,down', ['down'], 'the ensemble also has zk-1, zk-2'],
  ['a,b,clone', [], 'do not belong to one ensemble'],
  ['a,b,c,stranger', [], 'do not belong to one ensemble'],
  ['a,b,firewalled', [], 'port 8090 of host1'],
  ['a,b,firewalled-empty', [], 'port 8090 of host1'],
  ['a,b,exited', [], 'check that zk-entrypoint runs there'],
])('--members %s --without %j is refused: %s', async (members, without, message) => {
  await expect(collect(members, without)).rejects.toThrow(message);
});
