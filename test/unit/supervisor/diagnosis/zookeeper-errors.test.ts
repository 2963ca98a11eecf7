import { expect, it } from 'vitest';
import {
  findDeadThreadError,
  findLastRootCause,
  MAIN_THREAD_DIED_PATTERN,
} from '../../../../src/supervisor/diagnosis/zookeeper-errors.ts';

const STACK_FRAME = '\tat org.example.Some.method(Some.java:1)\n';

it.each([
  ['is undefined if the log is empty', '\n', undefined],
  [
    'is the message itself if no exception follows it',
    '\nException while listening\n',
    'Exception while listening',
  ],
  [
    'is the exception that follows the message',
    `\nUnexpected exception, exiting abnormally\njava.io.IOException: CRC check failed\n${STACK_FRAME}`,
    'java.io.IOException: CRC check failed',
  ],
  [
    'is the innermost cause of the last error',
    `\nSevere unrecoverable error\njava.io.IOException: before\n${STACK_FRAME}Unexpected exception, exiting abnormally\njava.lang.RuntimeException: Unable to run\n${STACK_FRAME}Caused by: java.io.IOException: The current epoch\n${STACK_FRAME}\t... 4 common frames omitted\n`,
    'java.io.IOException: The current epoch',
  ],
  // ZooKeeper's DataTree class logs a digest mismatch as an error, but the server keeps running, so the
  // mismatch cannot be the cause of an exit.
  [
    'is undefined if the only error is a digest mismatch',
    `\nFirst digest mismatch on txn: 7,0,9,1797,-10\n, 10000\n, expected digest is 2,1\n, actual digest is 3, \n`,
    undefined,
  ],
])(
  'the root cause of the last fatal error is extracted from ZooKeeper’s error log (case: the result %s)',
  (_case, text, reason) => {
    expect(findLastRootCause(text)).toBe(reason);
  },
);

const NATIVE_THREAD_ERROR = 'java.lang.OutOfMemoryError: unable to create native thread';

it.each<[name: string, text: string]>([
  [
    'the main thread died of an OutOfMemoryError',
    `Thread Thread[main,5,main] died\n${NATIVE_THREAD_ERROR}\n\tat a.B.c(B.java:1)\n`,
  ],
  [
    'the main thread died, in the format that includes the thread id',
    `Thread Thread[#1,main,5,main] died\njava.lang.NoClassDefFoundError: a/B\n`,
  ],
  [
    'a request processor could not create a native thread',
    `Severe unrecoverable error, from thread : CommitProcessor:1\n${NATIVE_THREAD_ERROR}\n`,
  ],
])('the death of an essential ZooKeeper thread is detected from the log (case: %s)', (_case, text) => {
  expect(findDeadThreadError(text) !== undefined).toBe(true);
});

it.each<[name: string, text: string]>([
  ['only the metrics thread died', `Thread Thread[metrics,5,main] died\njava.lang.NullPointerException\n`],
  [
    'the sync thread failed with an I/O error',
    `Severe unrecoverable error, from thread : SyncThread:1\njava.io.IOException: Input/output error\n`,
  ],
])(
  'the check for a dead essential thread ignores a logged failure that is neither in the main thread nor an OutOfMemoryError (case: %s)',
  (_case, text) => {
    expect(findDeadThreadError(text) !== undefined).toBe(false);
  },
);

it('a crash of the main thread is detected only after the JVM has printed the complete error line', () => {
  const line = `Exception in thread "main" ${NATIVE_THREAD_ERROR}`;
  expect(MAIN_THREAD_DIED_PATTERN.exec('Exception in thread "main" ')).toBeNull();
  expect(MAIN_THREAD_DIED_PATTERN.exec(`before\n${line}\n\tat a.B.c(B.java:1)\n`)?.[0]).toBe(line);
});
