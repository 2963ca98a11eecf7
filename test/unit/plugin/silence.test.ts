import { beforeEach, expect, it, vi } from 'vitest';
import { connect } from '../../../src/plugin/io/kubectl.ts';

const pod = vi.hoisted(() => ({ isHung: false }));

// The command `work` is silent for ten minutes.
vi.mock('execa', async () => {
  const { PassThrough } = await import('node:stream');
  return {
    execa(_: string, args: readonly string[]) {
      const stdout = new PassThrough();
      const result = new Promise((resolve) => {
        const exit = () => {
          stdout.emit('data', Buffer.from('{}'));
          resolve({ exitCode: 0 });
        };
        if (!args.includes('exec')) queueMicrotask(exit);
        else if (!pod.isHung) setTimeout(exit, args.includes('work') ? 600_000 : 100);
      });
      return Object.assign(result, { stdout, kill() {} });
    },
  };
});

beforeEach(() => {
  vi.useFakeTimers();
  return () => void vi.useRealTimers();
});

it.each([
  ['continues while its pod responds', false, 1_800_000, 600_000, ''],
  ['ends soon after the timeout if its pod hangs', true, 1_800_000, 90_000, 'no response from zk-0'],
  ['ends at the longer limit although its pod responds', false, 120_000, 121_000, 'no response from zk-0'],
])('a silent command %s', async (_, isHung, busyTimeoutMs, endMs, message) => {
  pod.isHung = isHung;
  const { signal } = new AbortController();
  const cluster = await connect({
    flags: [],
    context: 'prod',
    namespace: 'db',
    container: undefined,
    signal,
    log() {},
  });
  const onEnd = vi.fn();
  void cluster.exec('zk-0', ['work'], { timeoutMs: 60_000, busyTimeoutMs }).then(onEnd);
  await vi.advanceTimersByTimeAsync(endMs);
  expect(onEnd).toHaveBeenCalledWith(
    expect.objectContaining({ isLost: message !== '', stderr: expect.stringContaining(message) }),
  );
});
