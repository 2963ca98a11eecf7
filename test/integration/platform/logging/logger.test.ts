import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createLogger, type Log } from '../../../../src/platform/logging/logger.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

/** Passes `useLog` a logger that writes to a temporary file, and returns the lines that were logged. */
async function captureLog(format: 'text' | 'json', useLog: (log: Log) => void): Promise<string[]> {
  const path = join(createTempDirectory(), 'log');
  const descriptor = openSync(path, 'a');
  onTestFinished(() => closeSync(descriptor));
  const log = createLogger({ context: { myid: () => 3, role: undefined }, format: () => format, descriptor });
  useLog(log);
  await log.flush(5_000);
  return readFileSync(path, 'utf8').split('\n').slice(0, -1);
}

const TEXT_LINE =
  /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3} \[myid:3\] - (INFO |WARN |ERROR) \[zk-entrypoint\] - (.*)$/;

describe('the supervisor’s logger', () => {
  it('in text format, a log line has the same layout as ZooKeeper’s, and extra fields are appended as key=value', async () => {
    const lines = await captureLog('text', (log) => {
      log.write('info', 'started the JVM', { pid: 42 });
      log.write('error', '100 % {} "quoted" %s');
    });
    expect(lines.map((line) => TEXT_LINE.exec(line)?.slice(1))).toEqual([
      ['INFO ', 'started the JVM pid=42'],
      ['ERROR', '100 % {} "quoted" %s'],
    ]);
  });

  it('in JSON format, a line has the same keys as ZooKeeper’s log lines', async () => {
    const lines = await captureLog('json', (log) => {
      log.write('warn', 'a "line"', { pid: 42 });
      log.write('error', 'error ZK-TIME-001 ZK_TICK_TIME: is 0');
    });
    const commonFields = {
      time: expect.stringMatching(/^\d{4}-\d\d-\d\dT.*Z$/),
      logger: 'zk-entrypoint',
      thread: 'main',
      myid: 3,
    };
    expect(lines.map((line) => JSON.parse(line))).toEqual([
      { ...commonFields, level: 'WARN', pid: 42, message: 'a "line"' },
      {
        ...commonFields,
        level: 'ERROR',
        code: 'ZK-TIME-001',
        message: 'error ZK-TIME-001 ZK_TICK_TIME: is 0',
      },
    ]);
  });

  it.each(['text', 'json'] as const)(
    'control characters in a message are escaped (format: %s)',
    async (format) => {
      const [line = '', ...otherLines] = await captureLog(format, (log) => log.write('info', 'a\nb\u202ec'));
      expect(otherLines).toEqual([]);
      expect(format === 'json' ? JSON.parse(line).message : line).toMatch(/a\\nb\\u\{202e\}c$/);
    },
  );

  it('each line starts with the local time', async () => {
    const startMs = Date.now();
    const [line = ''] = await captureLog('text', (log) => log.write('info', 'now'));
    const [, day, clock] = /^(\S+) (\S+) /.exec(line) ?? [];
    expect(Date.parse(`${day}T${clock?.replace(',', '.')}`)).toBeGreaterThanOrEqual(startMs);
  });

  it.each(['text', 'json'] as const)(
    'when its output becomes writable again after write errors, the logger reports how many lines were dropped (format: %s)',
    async (format) => {
      const full = openSync('/dev/full', 'w');
      const log = createLogger({
        context: { myid: () => 3, role: undefined },
        format: () => format,
        descriptor: full,
      });
      for (const line of ['one', 'two']) {
        log.write('info', line);
        await log.flush(5_000);
      }
      closeSync(full);
      const path = join(createTempDirectory(), 'log');
      // The new file gets the descriptor number that was just closed, because open(2) returns the lowest free number.
      // The logger therefore writes to the new file.
      expect(openSync(path, 'a')).toBe(full);
      log.write('info', 'three');
      await log.flush(5_000);
      closeSync(full);
      const [firstLine = ''] = readFileSync(path, 'utf8').split('\n');
      const message = format === 'json' ? JSON.parse(firstLine).message : TEXT_LINE.exec(firstLine)?.[2];
      expect(message).toBe('2 lines were dropped here: standard error was full, or no process read it');
    },
  );
});
