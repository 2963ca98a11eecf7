import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Log } from '../../../../src/platform/logging/logger.ts';
import { type ExitContext, reportExitReason } from '../../../../src/supervisor/shutdown/exit-container.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'zk-end-'));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

/**
 * Simulates the supervisor's exit after it has refused to start, before any settings were parsed. Returns the exit code
 * and the log lines.
 */
async function reportRefusal(terminationLog: string): Promise<{ status: number; logLines: string[] }> {
  vi.stubEnv('ZK_TERMINATION_LOG', terminationLog);
  const logLines: string[] = [];
  const log = { write: (level: string, line: string) => logLines.push(`${level} ${line}`) } as unknown as Log;
  const reason = { summary: 'the start was refused', exitCode: 78, remedy: 'set ZK_REPLICAS' };
  return { status: (await reportExitReason({ log } as ExitContext, { reason })).exitCode, logLines };
}

it('the reason for the supervisor’s exit is written both to its log and to the Kubernetes termination log', async () => {
  const file = join(directory, 'termination-log');
  writeFileSync(file, '');
  const { status, logLines } = await reportRefusal(file);
  expect(status).toBe(78);
  expect(logLines).toEqual([
    expect.stringMatching(/^error the start was refused \(exit code 78\).*set ZK_REPLICAS/),
  ]);
  expect(logLines).toEqual([`error ${readFileSync(file, 'utf8').trimEnd()}`]);
});

it('an unwritable termination log causes a warning and does not change the exit code', async () => {
  const { status, logLines } = await reportRefusal(directory);
  expect(status).toBe(78);
  expect(logLines).toEqual([
    expect.stringMatching(/^warn .*the exit reason is not written there$/),
    expect.any(String),
  ]);
});
