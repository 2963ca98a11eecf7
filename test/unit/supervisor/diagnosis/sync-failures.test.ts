import { expect, it } from 'vitest';
import {
  addSyncFailures,
  isPermanentSyncFailure,
  type SyncFailures,
} from '../../../../src/supervisor/diagnosis/sync-failures.ts';

const TOO_LARGE = 'java.io.IOException: Unreasonable length = 3000088';
const repeat = (error: string, count = 100) => Array.from({ length: count }, () => error);

it.each<[string, string[], number, boolean]>([
  ['a znode is too large', repeat(TOO_LARGE, 5), 3_000, true],
  ['its size varies', [1, 2, 3, 4, 5].map((digit) => `${TOO_LARGE}${digit}`), 3_000, true],
  ['an unknown error occurs once', ['java.lang.IllegalStateException'], 60_000, false],
  ['the attempts fail within a second', repeat(TOO_LARGE), 10, false],
  ['the errors differ', [...repeat(TOO_LARGE, 4), 'java.lang.Exception: other', TOO_LARGE], 3_000, false],
  ['other members join', repeat('java.lang.Exception: changes proposed in reconfig'), 3_000, false],
  ['the leader closes the connection', repeat('java.io.EOFException'), 3_000, false],
  ['the network resets it', repeat('java.net.SocketException: Connection reset'), 3_000, false],
  ['clients write meanwhile', repeat('java.lang.NullPointerException: "pif" is null'), 3_000, false],
])('whether a failing sync is permanent if %s', (_, errors, intervalMs, expected) => {
  let failures: SyncFailures | undefined;
  for (const [index, error] of errors.entries()) {
    const entry = `Exception when following the leader\n${error}\n\tat a.Jute.read(J.java:1)\n\tat a.Learner.syncWithLeader(L.java:2)\n`;
    failures = addSyncFailures(failures, entry, index * intervalMs);
  }
  expect(failures?.lastError).toBe(errors.at(-1));
  expect(isPermanentSyncFailure(failures as SyncFailures)).toBe(expected);
});
