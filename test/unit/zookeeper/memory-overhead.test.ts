import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkHeapFitsMemory } from '../../../src/config/validation/jvm/heap.ts';
import { explainExit } from '../../../src/supervisor/diagnosis/exit-codes.ts';
import { maxHeapForMemoryLimit } from '../../../src/zookeeper/memory-overhead.ts';

const MIB = 2 ** 20;

/**
 * Returns two verdicts on whether a heap is too large for the memory limit: from the configuration check, and
 * from the OOM kill diagnosis.
 */
function isHeapTooLarge(limitBytes: number, heapBytes: number, usesNetty = false) {
  const findings = [
    ...checkHeapFitsMemory({
      settings: {
        jvmFlags: usesNetty ? ['-Dzookeeper.serverCnxnFactory=NettyServerCnxnFactory'] : [],
        serverJvmFlags: [],
        extraConfig: [],
      },
      heapBytes,
      unknown: new Set(),
      jvm: { variables: {} },
      memory: { memoryBytes: limitBytes, memorySource: 'limit' },
    } as never),
  ];
  const { remedy } = explainExit({ exitCode: 137 }, { memoryLimitBytes: limitBytes, heapBytes, usesNetty });
  return { check: findings.length > 0, diagnosis: !remedy.includes('the heap would fit') };
}

describe('reserving memory for the JVM outside the heap', () => {
  it.each([
    [512, false, 363],
    [512, true, 283],
    [1_024, false, 819],
    [1_024, true, 771],
    [100, false, 0],
  ])(
    'the maximum heap size leaves room for non-heap memory within the limit (limit %i MiB, Netty %s, maximum heap %i MiB)',
    (limitMib, usesNetty, heapMib) => {
      expect(maxHeapForMemoryLimit(limitMib * MIB, { usesNetty }) / MIB).toBe(heapMib);
    },
  );

  it('the configuration check and the diagnosis of an OOM kill agree on whether a heap is too large for the memory limit', async () => {
    const mib = (min: number) => fc.integer({ min, max: 16_384 }).map((count) => count * MIB);
    await fc.assert(
      fc.property(mib(256), mib(64), fc.boolean(), (limit, heap, usesNetty) => {
        const { check, diagnosis } = isHeapTooLarge(limit, heap, usesNetty);
        return check === diagnosis;
      }),
    );
    expect(isHeapTooLarge(1_024 * MIB, 798 * MIB)).toEqual({ check: false, diagnosis: false });
    expect(isHeapTooLarge(1_024 * MIB, 850 * MIB)).toEqual({ check: true, diagnosis: true });
    // TLS uses Netty, which needs more non-heap memory. In a measurement with TLS and 100 MB of data, a JVM with a
    // 362 MiB heap was OOM-killed at a limit of 512 MiB.
    expect(isHeapTooLarge(512 * MIB, 362 * MIB)).toEqual({ check: false, diagnosis: false });
    expect(isHeapTooLarge(512 * MIB, 362 * MIB, true)).toEqual({ check: true, diagnosis: true });
  });
});
