import { expect, it } from 'vitest';
import {
  explainCriticalThreadFailure,
  explainExit,
} from '../../../../src/supervisor/diagnosis/exit-codes.ts';
import {
  adviseAfterHeapExhaustion,
  adviseAfterOomKill,
  type JvmExitContext,
} from '../../../../src/supervisor/diagnosis/memory-advice.ts';

const MIB = 1_024 ** 2;
const GIB = 1_024 ** 3;
/** Returns the explanation of a JVM exit code and the suggested fix, joined into one string. */
function explain(exitCode: number, facts: JvmExitContext = {}): string {
  const { explanation, remedy } = explainExit({ exitCode }, facts);
  return `${explanation}: ${remedy}`;
}

it('every JVM exit code from 0 to 255 has an explanation and a remedy, even if nothing else is known about the exit', () => {
  for (let status = 0; status < 256; status += 1) {
    expect(explain(status)).toMatch(/^\S.*: \S/);
    expect(explain(status)).not.toMatch(/undefined|NaN|\[object/);
  }
});

const SIZES: JvmExitContext = { memoryLimitBytes: 512 * MIB, heapBytes: GIB };

it.each<[string, number, JvmExitContext, string[]]>([
  ['an exhausted heap', 3, { hasResponded: true, heapBytes: GIB }, ['heap of 1 GiB']],
  ['an exhausted heap even if no error was logged', 3, {}, ['ZK_HEAP_SIZE', 'OutOfMemoryError']],
  [
    'a Metaspace limit as a possible cause',
    3,
    { jvmFlags: ['-Xmx128m', '-XX:MaxMetaspaceSize=6m'] },
    ['ran out of Metaspace', '-XX:MaxMetaspaceSize=6m', 'raise or remove that limit'],
  ],
  [
    'a class space limit as a possible cause',
    3,
    { hasResponded: true, jvmFlags: ['-Da=b -XX:CompressedClassSpaceSize=2m'] },
    ['-XX:CompressedClassSpaceSize=2m'],
  ],
  [
    'that the CLASSPATH variable is ignored if a class is missing',
    1,
    { reportedError: 'java.lang.ClassNotFoundException: a.B' },
    ['lib directory', 'CLASSPATH variable is not used'],
  ],
  [
    'an inaccessible directory',
    3,
    { reportedError: 'java.io.IOException: Permission denied' },
    ['Permission denied', 'fsGroup'],
  ],
  [
    'a flag that keeps java from starting the server',
    0,
    {},
    ['without starting the server', '-version', 'JVMFLAGS'],
  ],
  ['ZooKeeper’s log after an unexpected clean exit', 0, { hasResponded: true }, ['log has the reason']],
  ['the memory limit', 137, {}, ['resources.limits.memory']],
  ['suitable memory and heap sizes', 137, SIZES, ['512 MiB', '363m', '1280Mi']],
  [
    'the memory limit and heap size after a confirmed OOM kill',
    137,
    { ...SIZES, oomKilled: true },
    ['512 MiB', '1 GiB'],
  ],
  ['that another process killed the JVM', 137, { ...SIZES, oomKilled: false }, ['outside']],
  ['the election port', 14, {}, ['election port', 'publishNotReadyAddresses']],
  ['the signal that another process sent', 143, {}, ['SIGTERM']],
  ['a JVM crash', 134, {}, ['hs_err_pid']],
  ['a forbidden system call', 159, {}, ['seccomp']],
  [
    'the error that ZooKeeper logged',
    1,
    { reportedError: 'java.io.IOException: CRC check failed' },
    ['CRC check failed'],
  ],
])(
  'the message about a JVM exit helps the user find the cause (case: the message mentions %s; exit code: %i)',
  (_, status, facts, fragments) => {
    for (const fragment of fragments) expect(explain(status, facts)).toContain(fragment);
  },
);

it('when a critical ZooKeeper thread fails, the explanation quotes the error and suggests a remedy', () => {
  const said = 'Severe unrecoverable error, from thread : SyncThread:1: No space left on device';
  const { explanation, remedy } = explainCriticalThreadFailure(said);
  expect([explanation, remedy]).toEqual([
    expect.stringContaining(said),
    expect.stringContaining('free space'),
  ]);
});

const sizes = (memory: number, heap: number, snapshot?: number) => ({
  memoryLimitBytes: memory * MIB,
  heapBytes: heap * MIB,
  ...(snapshot === undefined ? {} : { snapshotBytes: snapshot * MIB }),
});

it.each<[string, Parameters<typeof adviseAfterOomKill>[0], string]>([
  ['a heap too large for Netty', { ...sizes(512, 362), usesNetty: true }, '283m 640Mi'],
  ['data that a smaller heap would not hold', sizes(512, 500, 100), '704Mi'],
  ['a heap that fits the limit', sizes(1_024, 512), '1536Mi'],
  ['unknown sizes', {}, ''],
])(
  'after an OOM kill, the advice gives a new heap size or memory limit if the current sizes are known (case: %s)',
  (_, facts, expected) => {
    expect(
      adviseAfterOomKill(facts)
        .match(/\d+(m|Mi)\b/g)
        ?.join(' ') ?? '',
    ).toBe(expected);
  },
);

it.each<[string, Parameters<typeof adviseAfterHeapExhaustion>[0], string]>([
  ['a known snapshot size', sizes(256, 106, 100), '512m 704Mi'],
  ['a sufficient memory limit', sizes(2_048, 128), '192m'],
  ['unknown sizes', {}, ''],
])(
  'after an OutOfMemoryError, the advice gives a new heap size or memory limit if the current sizes are known (case: %s)',
  (_, facts, expected) => {
    expect(
      adviseAfterHeapExhaustion(facts)
        .match(/\d+(m|Mi)\b/g)
        ?.join(' ') ?? '',
    ).toBe(expected);
  },
);
