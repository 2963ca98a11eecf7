import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  classifyJvmExit,
  type ExitReason,
  formatExitReason,
  formatTerminationMessage,
  type StopState,
} from '../../../../src/supervisor/lifecycle/exit-reason.ts';
import { arbitraryUnicodeText } from '../../../support/hostile-strings.ts';

const TERM: StopState = { cause: 'SIGTERM', progress: 'SIGTERM sent' };
const KILLED: StopState = { ...TERM, progress: 'SIGKILL sent' };

it.each<[string, StopState | undefined, status: number, containerCode: number]>([
  ['in response to SIGTERM', TERM, 143, 0],
  ['by the supervisor’s SIGKILL', KILLED, 137, 137],
  ['by SIGTERM just before SIGKILL', KILLED, 143, 0],
])(
  'a JVM exit during a requested shutdown is either a success or already has an explanation (case: an exit %s; shutdown state: %o; JVM exit code: %i; container exit code: %i)',
  (_, stop, exitCode, containerCode) => {
    const reason = classifyJvmExit({ exitCode }, { stop, stopTimeoutMs: 1_000, servingMs: 5 });
    expect([reason.exitCode, reason.exitCode === 0 || reason.explanation !== undefined]).toEqual([
      containerCode,
      true,
    ]);
    expect(reason.servingMs).toBe(5);
  },
);

it.each<[string, StopState | undefined, status: number, containerCode: number]>([
  ['that was not requested', undefined, 3, 3],
  ['that was not requested', undefined, 143, 143],
  ['that was not requested', undefined, 0, 70],
  ['with an unrelated code during shutdown', TERM, 137, 137],
  ['with an unrelated code just before SIGKILL', KILLED, 3, 3],
])(
  'an unexpected JVM exit makes the container exit with a nonzero code (case: an exit %s; shutdown state: %o; JVM exit code: %i; container exit code: %i)',
  (_, stop, exitCode, containerCode) => {
    const reason = classifyJvmExit({ exitCode }, { stop, stopTimeoutMs: 1_000, servingMs: 5 });
    expect([reason.exitCode, reason.exitCode === 0 || reason.explanation !== undefined]).toEqual([
      containerCode,
      false,
    ]);
    expect(reason.servingMs).toBe(5);
  },
);

it('if a signal kills the JVM during startup, the exit message names the signal and says "during startup"', () => {
  const context = { stop: undefined, stopTimeoutMs: 1_000, servingMs: undefined };
  const { summary } = classifyJvmExit({ exitCode: 139, signal: 'SIGSEGV' }, context);
  expect(summary).toBe('ZooKeeper was killed by SIGSEGV during startup');
});

const baseReason: ExitReason = { summary: 'ZooKeeper exited', exitCode: 3 };

describe('formatting an exit reason', () => {
  it.each<[string, ExitReason, string]>([
    ['includes the exit code', baseReason, 'ZooKeeper exited (exit code 3)'],
    [
      'includes the uptime if ZooKeeper was serving',
      { ...baseReason, servingMs: 11_520_000 },
      'ZooKeeper exited (exit code 3, uptime 3 h 12 min)',
    ],
    [
      'appends the cause and the remedy',
      { ...baseReason, explanation: 'disk full', remedy: 'free space' },
      'ZooKeeper exited (exit code 3). Cause: disk full. Next step: free space',
    ],
    ['omits an empty cause', { ...baseReason, explanation: '' }, 'ZooKeeper exited (exit code 3)'],
    [
      'escapes line breaks and terminal control characters',
      { ...baseReason, explanation: 'two\nlines\r\n\u001b[31mred' },
      'ZooKeeper exited (exit code 3). Cause: two\\nlines\\r\\n\\x1b[31mred',
    ],
  ])(
    'the reason for an exit is formatted as a single log line (case: the line %s)',
    (_case, reason, line) => {
      expect(formatExitReason(reason)).toBe(line);
    },
  );
});

describe('the termination message of the container', () => {
  it('if the cause of the exit is long, the suggested fix still appears in the first 512 bytes, and the cause is not shortened', () => {
    const explanation = `is ${'x'.repeat(1_000)}`;
    const reason = { ...baseReason, explanation, remedy: 'free space' };
    expect(formatTerminationMessage(reason, 512)).toContain('free space');
    expect(formatTerminationMessage(reason)).toContain(explanation);
  });

  const withMeaning = (explanation: string): ExitReason => ({ ...baseReason, explanation });
  const prefixLength = 'ZooKeeper exited (exit code 3). Cause: '.length;

  it('the message is identical to the log line that reports the exit, if that line fits the size limit', () => {
    expect(formatTerminationMessage(withMeaning('äöü€😀'))).toBe(formatExitReason(withMeaning('äöü€😀')));
  });

  it('the message is limited to 4,096 bytes by default', () => {
    expect(formatTerminationMessage(withMeaning('x'.repeat(10_000)))).toHaveLength(4_096);
  });

  it.each([
    ['ä', 1, ''],
    ['ä', 2, 'ä'],
    ['€', 2, ''],
    ['€', 3, '€'],
    ['😀', 3, ''],
    ['😀', 4, '😀'],
    ['xä', 2, 'x'],
  ])(
    'the message is never cut in the middle of a UTF-8 character (case: "%s" with %i bytes left becomes %j)',
    (meaning, bytes, remainder) => {
      expect(formatTerminationMessage(withMeaning(meaning), prefixLength + bytes)).toBe(
        `ZooKeeper exited (exit code 3). Cause: ${remainder}`,
      );
    },
  );

  it('the message is empty if its size limit is 0 bytes', () => {
    expect(formatTerminationMessage(baseReason, 0)).toBe('');
  });

  it('a message that exceeds the size limit is cut after the last complete character that fits', async () => {
    const text = arbitraryUnicodeText(200);
    await fc.assert(
      fc.property(text, fc.nat(300), (meaning, maxBytes) => {
        // UTF-8 encoding turns an unpaired surrogate into U+FFFD, so toWellFormed() does the same to both
        // strings before they are compared.
        const message = formatTerminationMessage(withMeaning(meaning), maxBytes).toWellFormed();
        const line = formatExitReason(withMeaning(meaning)).toWellFormed();
        const bytes = Buffer.byteLength(message);
        const nextCharacter = [...line.slice(message.length)][0] ?? '';
        const isLongest = nextCharacter === '' || bytes + Buffer.byteLength(nextCharacter) > maxBytes;
        return line.startsWith(message) && bytes <= maxBytes && isLongest;
      }),
      { numRuns: 500 },
    );
  });
});
