import { createFinding, type Finding } from '../../../findings/finding.ts';
import { getMemoryLimitFieldName } from '../../../util/platform-advice.ts';
import { formatSize, MIB } from '../../../util/units.ts';
import {
  MAX_HEAP_RATIO,
  maxHeapForMemoryLimit,
  minMemoryLimitForHeap,
} from '../../../zookeeper/memory-overhead.ts';
import { usesNetty } from '../../settings/tls.ts';
import { formatBytes, type HeapSize, parseSizeToBytes } from '../../settings/types/numbers.ts';
import type { ValidationInput } from '../input.ts';
import { areValuesKnown, JVM_FLAG_SETTINGS } from '../unknown-values.ts';
import { isBeforeGeneratedFlags, type JvmArgument, type JvmInput, listJvmArguments } from './command-line.ts';

const MAX_HEAP_FLAG_PATTERN = /^(?:-X?mx|-XX:MaxHeapSize=)(.+)$/;
const MAX_RAM_FLAG_PATTERN = /^-XX:(?:Default)?MaxRAM(Percentage|Fraction)=([\d.]+)$/;

/**
 * Returns the JVM flag that sets the maximum heap size. The last flag with an absolute size, such as -Xmx, wins. A flag
 * such as -XX:MaxRAMPercentage applies only if no flag has an absolute size.
 */
export function findHeapFlag(input: JvmInput): (JvmArgument & { readonly heap: HeapSize }) | undefined {
  const args = listJvmArguments(input);
  const parseMaxHeapBytes = ({ argument }: JvmArgument) =>
    parseSizeToBytes(MAX_HEAP_FLAG_PATTERN.exec(argument)?.[1] ?? '');
  const sizeFlag = args.findLast((argument) => parseMaxHeapBytes(argument) > 0);
  if (sizeFlag !== undefined)
    return { ...sizeFlag, heap: { kind: 'bytes', bytes: parseMaxHeapBytes(sizeFlag) } };
  const maxRamFlag = args.findLast(({ argument }) => MAX_RAM_FLAG_PATTERN.test(argument));
  const [, flagSuffix, value] = MAX_RAM_FLAG_PATTERN.exec(maxRamFlag?.argument ?? '') ?? [];
  const percent = flagSuffix === 'Percentage' ? Number(value) : 100 / Number(value);
  return maxRamFlag && { ...maxRamFlag, heap: { kind: 'share', percent } };
}

const INITIAL_HEAP_FLAG_PATTERN = /^(?:-X?ms|-XX:InitialHeapSize=)(.+)$/;

/** Reports an initial heap size (-Xms) above the maximum heap size. The JVM would refuse to start. */
export function* checkInitialHeap(input: ValidationInput): Generator<Finding> {
  const initialHeapFlag = listJvmArguments(input).findLast(
    (argument) => !isBeforeGeneratedFlags(argument) && INITIAL_HEAP_FLAG_PATTERN.test(argument.argument),
  );
  const initialBytes = parseSizeToBytes(
    INITIAL_HEAP_FLAG_PATTERN.exec(initialHeapFlag?.argument ?? '')?.[1] ?? '',
  );
  if (initialHeapFlag === undefined || !(initialBytes > input.heapBytes)) return;
  if (!areValuesKnown(input, 'heap', 'memoryRequest', ...JVM_FLAG_SETTINGS)) return;
  const maxHeapFlag = findHeapFlag(input);
  const maxHeapOption =
    maxHeapFlag && !isBeforeGeneratedFlags(maxHeapFlag) && maxHeapFlag.heap.kind === 'bytes'
      ? '-Xmx'
      : 'ZK_HEAP_SIZE=';
  yield createFinding('ZK-MEMORY-003', {
    subject: initialHeapFlag.source,
    problem: `${initialHeapFlag.argument} is larger than the maximum heap size of ${formatBytes(input.heapBytes)}, so the JVM cannot start`,
    remedy: `remove ${initialHeapFlag.argument}, or raise the maximum with ${maxHeapOption}${formatBytes(initialBytes)}`,
  });
}

/**
 * Reports a heap that leaves too little memory for threads, buffers and code, so that the container would be
 * OOM-killed.
 */
export function* checkHeapFitsMemory(input: ValidationInput): Generator<Finding> {
  if (!areValuesKnown(input, ...JVM_FLAG_SETTINGS)) return;
  const { memory, settings, machine, heapBytes } = input;
  const { memoryBytes, highBytes } = memory;
  const heapFlag = findHeapFlag(input);
  const isSetByFlag = heapFlag?.heap.kind === 'bytes' && heapFlag.heap.bytes === heapBytes;
  const subject = isSetByFlag ? heapFlag.source : 'ZK_HEAP_SIZE';
  const heapDescription = isSetByFlag
    ? `${heapFlag.argument} sets the heap to ${formatBytes(heapBytes)}`
    : `the heap is ${formatBytes(heapBytes)}`;
  const overheadOptions = { usesNetty: usesNetty(settings) };
  const requiredBytes = minMemoryLimitForHeap(heapBytes, overheadOptions);
  const suggestSmallerHeap = (limitBytes: number) => {
    const maxHeapBytes = maxHeapForMemoryLimit(limitBytes, overheadOptions);
    return maxHeapBytes === 0 ? '' : `, or lower the heap to ${formatBytes(maxHeapBytes)}`;
  };
  // Skip a memory limit below 1 MiB. Such a limit is a typo in a manifest, such as 512m for 512Mi, which the manifest
  // check reports separately.
  if (memory.memorySource === 'limit' && memoryBytes >= MIB && memoryBytes < requiredBytes) {
    const exceedsMaxHeapRatio = heapBytes > MAX_HEAP_RATIO * memoryBytes;
    const limitDescription = `the container's limit of ${formatBytes(memoryBytes)}`;
    yield createFinding(exceedsMaxHeapRatio ? 'ZK-MEMORY-001' : 'ZK-MEMORY-002', {
      subject,
      problem: exceedsMaxHeapRatio
        ? `${heapDescription}, which is ${Math.round((100 * heapBytes) / memoryBytes)} % of ${limitDescription}, so the rest of the JVM would not fit`
        : `${heapDescription}, which leaves ${formatBytes(memoryBytes - heapBytes)} of ${limitDescription} for non-heap memory`,
      // Suggest the limit in Mi, because Kubernetes would read the JVM notation "198m" as 0.198 bytes.
      remedy: `raise ${getMemoryLimitFieldName(input.platform)} to ${requiredBytes / MIB}Mi${suggestSmallerHeap(memoryBytes)}`,
    });
  }
  // When a container exceeds the cgroup value memory.high, the kernel throttles its processes while it reclaims memory.
  // With the MemoryQoS feature, Kubernetes sets memory.high between the memory request and the limit ("Memory QoS with
  // cgroup v2").
  else if (highBytes !== undefined && highBytes < requiredBytes)
    yield createFinding('ZK-MEMORY-007', {
      subject: 'memory.high',
      problem: `the kernel throttles the container above ${formatBytes(highBytes)}, but the JVM can use ${formatBytes(requiredBytes)}, so sessions may expire`,
      remedy: `set resources.requests.memory to the value of resources.limits.memory to disable memory.high${suggestSmallerHeap(highBytes)}`,
    });
  if (heapBytes > (machine?.memoryBytes ?? heapBytes))
    yield createFinding('ZK-MEMORY-001', {
      subject,
      problem: `${heapDescription}, which is more than the total memory of this machine (${formatSize(machine?.memoryBytes ?? 0)})`,
      remedy: 'lower the heap size, or run this member on a machine with more memory',
    });
}
