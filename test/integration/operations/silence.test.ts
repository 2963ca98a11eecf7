import { beforeEach, expect, it, vi } from 'vitest';
import { connect } from '../../../src/plugin/io/kubectl.ts';

const pod = vi.hoisted(() => ({ isHung: false, isWorking: true }));

// The command `work` is silent for ten minutes.
vi.mock('execa', async () => {
  const { PassThrough } = await import('node:stream');
  return {
    execa(_: string, args: readonly string[]) {
      const stdout = new PassThrough();
      const result = new Promise((resolve) => {
        const exit = () => {
          stdout.emit(
            'data',
            Buffer.from(args.includes('cpu-time') && pod.isWorking ? `${Date.now()}` : '{}'),
          );
          if (args.includes('exec'))
            stdout.emit('data', Buffer.from(`\x1e${args[args.indexOf('-c') + 2]} 000\n`));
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
  ['continues while its pod responds', {}, {}, 600_000, ''],
  ['continues while it uses CPU time', {}, { progressProbe: ['cpu-time'] }, 600_000, ''],
  ['ends soon after the timeout if its pod hangs', { isHung: true }, {}, 90_000, 'no response from zk-0'],
  [
    'ends after two timeouts if it hangs in a pod that responds',
    { isWorking: false },
    { progressProbe: ['cpu-time'] },
    121_000,
    'no progress in zk-0',
  ],
  [
    'ends at the longer limit although its pod responds',
    {},
    { busyTimeoutMs: 120_000 },
    121_000,
    'no response from zk-0',
  ],
])('a silent command %s', async (_, state, options, endMs, message) => {
  Object.assign(pod, { isHung: false, isWorking: true }, state);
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
  void cluster
    .exec('zk-0', ['work'], { timeoutMs: 60_000, busyTimeoutMs: 1_800_000, ...options })
    .then(onEnd);
  await vi.advanceTimersByTimeAsync(endMs);
  expect(onEnd).toHaveBeenCalledWith(
    expect.objectContaining({ isLost: message !== '', stderr: expect.stringContaining(message) }),
  );
});
