import { once } from 'node:events';
import { closeSync, createReadStream, openSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { OutputQueue } from '../../../../src/platform/logging/output-queue.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

const dropped = (lines: number) => `${lines} dropped\n`;

/** Opens a file, and closes it after the test unless `closeAfterTest` is false. */
function openDescriptor(path: string, flags: string, closeAfterTest = true): number {
  const descriptor = openSync(path, flags);
  if (closeAfterTest) onTestFinished(() => closeSync(descriptor));
  return descriptor;
}

// This file tests only a blocked pipe. Write errors are tested in logger.test.ts.
describe('the log output queue when no process reads its pipe', () => {
  it('the queue does not block, keeps the newest lines, and reports how many were dropped', async () => {
    const pipe = join(createTempDirectory(), 'pipe');
    execaSync('mkfifo', [pipe]);
    // Open each end of the FIFO in read-write mode, because a read-only or write-only open blocks until the other end
    // is opened.
    const [writeEnd, readEnd] = [openDescriptor(pipe, 'r+'), openDescriptor(pipe, 'r+', false)];
    const output = new OutputQueue({ descriptor: writeEnd, dropped });
    for (let line = 0; line < 5_000; line += 1) output.enqueue(`${String(line).padStart(99)}\n`);
    await output.flush(50);
    const reader = createReadStream('', { fd: readEnd });
    let received = '';
    reader.on('data', (chunk) => {
      received += chunk;
    });
    await output.flush(10_000);
    await expect.poll(() => received).toMatch(/ 4999\n$/);
    // The reader cannot close while it is blocked in a read, so write one more line to wake it up.
    reader.destroy();
    output.enqueue('over\n');
    await once(reader, 'close');
    const lost = Number(/(\d+) dropped\n/.exec(received)?.[1]);
    expect(lost).toBeGreaterThan(1_000);
    expect(received.match(/ \d+\n/g)?.length).toBe(5_000 - lost);
  });
});
