import { expect, it } from 'vitest';
import { type StartupWait, WaitReporter } from '../../../../src/supervisor/startup/waiting.ts';

function logWaits(...waits: readonly Partial<StartupWait>[]): string[] {
  const lines: string[] = [];
  const log = { write: (_level: string, line: string) => void lines.push(line), flush: async () => {} };
  const reporter = new WaitReporter({ log, signal: new AbortController().signal });
  for (const wait of waits)
    reporter.report({ reason: 'data', message: 'waiting', remedy: 'act', isReady: true, ...wait });
  expect(reporter.current?.remedy).toBe('act');
  return lines;
}

it('a routine wait is logged once and without an instruction, even if its details change', () => {
  const routine = { isRoutine: true, sinceMs: Date.now() + 3_600_000 };
  expect(logWaits(routine, routine, { ...routine, message: 'still waiting' })).toEqual(['waiting']);
});

it('a routine wait that lasts, and any other wait, is logged with its remedy', () => {
  expect(logWaits({ isRoutine: true, sinceMs: Date.now() - 30_000 })).toEqual(['waiting; act']);
  expect(logWaits({})).toEqual(['waiting; act']);
});
