import { describe, expect, it } from 'vitest';
import { checkClients, findOrphanedLocks } from '../../torture/clients/check-clients.ts';
import { parseClientEvent } from '../../torture/clients/history.ts';
import { findKnownWindow } from '../../torture/clients/known-windows.ts';

const CLIENTS = [0, 1].map(
  (member) => ({ task: 'read', sessionTimeoutMs: 4_000, member, roams: false }) as const,
);

/** Each event is `type session startMs endMs value`. Session `a` is on zk-0, and session `b` on zk-1. */
const parse = (history: string) =>
  history.split('; ').map((event) =>
    parseClientEvent(
      event.replace(/ ([ab]) /, (_, id) => ` ${'ab'.indexOf(id)} ${id} `),
      CLIENTS,
    ),
  );
const check = (history: string) => [...checkClients(parse(history)), ...findOrphanedLocks(parse(history))];

const LOCKED = 'connected a 0 0; locked a 1 1; locks b 2 3 a';

describe('the checker of what clients see', () => {
  it.each([
    ['two lock holders', `${LOCKED}; locks b 4 5; disconnected a 6 6`],
    ['two lock holders', `${LOCKED}; locks b 4 5; read a 6 7 1`],
    ['two lock holders', `${LOCKED}; disconnected a 4 4; locks b 4 5; connected a 6 6; disconnected a 7 7`],
    ['stale read', 'write b 0 1 5; synced-read a 2 3 4'],
    ['read out of order', 'read a 0 1 5; disconnected a 2 2; connected a 3 3; read a 4 5 4'],
    ['missed watch', 'read a 0 1 5; read a 2 3 6; notified a 4 4'],
    ['orphaned lock', `${LOCKED}; expired a 4 4; locks b 5 6 a`],
  ])('finds %s in: %s', (guarantee, history) => {
    expect(check(history)).toMatchObject([{ guarantee }]);
  });

  it.each([
    ['a holder that is disconnected in time', `${LOCKED}; disconnected a 4 4; locks b 4 5; expired a 6 6`],
    ['a lock that a listing does not have yet', 'connected a 0 0; locks b 0 2; locked a 1 1; locks b 3 4 a'],
    ['a write that is acknowledged during the sync', 'write b 0 2 5; synced-read a 1 3 4'],
    ['an old read without a sync', 'write b 0 1 5; read a 2 3 4'],
    [
      'a watch that fires after a reconnect',
      'read a 0 1 5; disconnected a 2 2; connected a 3 3; notified a 4 4; read a 4 5 9',
    ],
  ])('accepts %s', (_, history) => {
    expect(check(history)).toEqual([]);
  });

  it.each([
    ['jvm STOP', 0, ['zk-0'], true],
    ['jvm STOP', 0, [], false],
    ['jvm STOP', 3_000, ['zk-0'], false],
    ['leader KILL', 0, ['zk-0'], false],
  ])(
    'excuses a read that is 2 s stale during "%s" from %i ms with the plain members %j: %s',
    (kind, fromMs, plainMembers, isExcused) => {
      const times = { fromMs, healedMs: 4_000, toMs: 4_000, readyMs: 0 };
      const faults = [{ kind, members: ['zk-0'], mayExit: true, killsSupervisor: false, ...times }];
      const windows = check('write b 0 1 5; synced-read a 2000 2001 4').map((it) =>
        findKnownWindow(it, { faults, plainMembers }),
      );
      expect(windows.map((name) => name !== undefined)).toEqual([isExcused]);
    },
  );

  it.each([
    [['zk-0'], true],
    [['zk-1'], false],
  ])(
    'excuses a briefly stale read on zk-0 without a fault, with the plain members %j: %s',
    (plainMembers, isExcused) => {
      const windows = check('write b 0 1 5; synced-read a 2 3 4').map((it) =>
        findKnownWindow(it, { faults: [], plainMembers }),
      );
      expect(windows.map((name) => name !== undefined)).toEqual([isExcused]);
    },
  );

  it.each([
    [['zk-1'], true],
    [[], false],
  ])(
    'excuses a second lock holder beside a cut-off member, with the plain members %j: %s',
    (plainMembers, isExcused) => {
      const times = { fromMs: 0, healedMs: 9, toMs: 9, readyMs: 0 };
      const faults = [
        { kind: 'network cut', members: ['zk-0'], mayExit: false, killsSupervisor: false, ...times },
      ];
      const windows = check(`${LOCKED}; locks b 4 5; disconnected a 6 6`).map((it) =>
        findKnownWindow(
          { ...it, client: { ...it.client, sessionTimeoutMs: 4_000 } },
          { faults, plainMembers },
        ),
      );
      expect(windows.map((name) => name !== undefined)).toEqual([isExcused]);
    },
  );
});
