import { createFinding } from '../findings/finding.ts';
import type { MemoryLimits } from '../util/resources.ts';
import { MIB } from '../util/units.ts';
import { maxHeapForMemoryLimit } from '../zookeeper/memory-overhead.ts';
import type { Machine } from './machine.ts';
import type { ParsedSettings } from './settings/read.ts';
import { lookUpVariable, type SettingSources } from './settings/read-setting.ts';
import { usesNetty } from './settings/tls.ts';
import { formatBytes, type HeapSize, resolveHeapBytes } from './settings/types/numbers.ts';
import type { JvmInput } from './validation/jvm/command-line.ts';
import { findHeapFlag } from './validation/jvm/heap.ts';

interface HeapInput extends Omit<JvmInput, 'settings'> {
  readonly sources: SettingSources;
  readonly machine: Pick<Machine, 'memory'>;
}

/** A heap size, and where it was configured. */
interface HeapChoice {
  readonly heap: HeapSize;
  /** Names the flag or variable that sets the size. Absent if the size comes from ZK_HEAP_SIZE or is the default. */
  readonly label?: string;
}

/**
 * The variables whose JVM flags come after the -Xmx that zk-entrypoint generates. An -Xmx in one of them therefore
 * overrides ZK_HEAP_SIZE.
 */
const VARIABLES_OVERRIDING_HEAP_SIZE = ['SERVER_JVMFLAGS', 'JVMFLAGS', '_JAVA_OPTIONS'];

/**
 * Determines the heap size of the JVM and where it was configured. The first of these sources that is set wins:
 * 1. -Xmx in SERVER_JVMFLAGS, JVMFLAGS or _JAVA_OPTIONS, as with zkServer.sh.
 * 2. ZK_HEAP_SIZE.
 * 3. ZK_SERVER_HEAP.
 * 4. Any other JVM flag that sets the maximum heap size.
 * 5. The default, which depends on the available memory.
 */
export function resolveHeapSize(
  parsedSettings: ParsedSettings,
  { jvm, podFiles, sources, machine }: HeapInput,
): ParsedSettings & { readonly heapBytes: number; readonly memory: MemoryLimits } {
  const { settings, origins } = parsedSettings;
  // If the container has no memory limit, the heap size is derived from the container's memory request. If there is no
  // request either, the downward API reports 0, and the memory of the machine is used.
  const memoryRequestBytes = machine.memory.memorySource === 'limit' ? 0 : settings.memoryRequest;
  const memory = { ...machine.memory, memoryBytes: memoryRequestBytes || machine.memory.memoryBytes };
  const heapFromSetting = settings.heap && { heap: settings.heap };
  const heapFlag = findHeapFlag({ settings, jvm, podFiles });
  const heapFromFlag = heapFlag && {
    heap: heapFlag.heap,
    label: `${heapFlag.argument} in ${heapFlag.source}`,
  };
  const heapFromOverridingFlag =
    heapFlag?.heap.kind === 'bytes' && VARIABLES_OVERRIDING_HEAP_SIZE.includes(heapFlag.source)
      ? heapFromFlag
      : undefined;
  const defaultHeap = { heap: chooseDefaultHeap(memory.memoryBytes, usesNetty(settings)) };
  const { heap, label }: HeapChoice =
    heapFromOverridingFlag ?? heapFromSetting ?? readServerHeap(sources) ?? heapFromFlag ?? defaultHeap;
  const formatHeap = (size: HeapSize) => formatBytes(resolveHeapBytes(size, memory));
  const flagConflictsWithSetting =
    heapFromSetting &&
    heapFlag?.heap.kind === 'bytes' &&
    formatHeap(heapFlag.heap) !== formatHeap(heapFromSetting.heap);
  const conflictFinding =
    flagConflictsWithSetting &&
    createFinding('ZK-JVM-004', {
      subject: heapFlag.source,
      problem: `${heapFlag.argument} conflicts with ZK_HEAP_SIZE=${formatHeap(heapFromSetting.heap)}, and the effective heap size is ${formatHeap(heap)}`,
      remedy: 'remove either the flag or ZK_HEAP_SIZE',
    });
  return {
    ...parsedSettings,
    memory,
    heapBytes: resolveHeapBytes(heap, memory),
    settings: { ...settings, heap },
    origins: label === undefined ? origins : new Map([...origins, ['heap', { kind: 'foreign', label }]]),
    findings: conflictFinding ? [...parsedSettings.findings, conflictFinding] : parsedSettings.findings,
  };
}

/**
 * Reads the heap size from ZK_SERVER_HEAP, a number of MiB that ZooKeeper's own bin/zkEnv.sh supports. That script puts
 * the value before SERVER_JVMFLAGS, so an -Xmx in SERVER_JVMFLAGS overrides it.
 */
function readServerHeap(sources: SettingSources): HeapChoice | undefined {
  const label = 'ZK_SERVER_HEAP';
  const mebibytes = lookUpVariable(sources, label)?.text ?? '';
  return /^[1-9]\d{0,7}$/.test(mebibytes)
    ? { heap: { kind: 'bytes', bytes: Number(mebibytes) * MIB }, label }
    : undefined;
}

const MIN_DEFAULT_HEAP_BYTES = 64 * MIB;
const MAX_DEFAULT_HEAP_BYTES = 2_048 * MIB;

/**
 * Returns the default heap size: half of the memory, between 64 MiB and 2 GiB. The heap is smaller than half if the
 * rest of the JVM would otherwise not fit.
 */
function chooseDefaultHeap(memoryBytes: number, usesNetty: boolean): HeapSize {
  const preferredBytes = Math.min(
    memoryBytes / 2,
    maxHeapForMemoryLimit(memoryBytes, { usesNetty }),
    MAX_DEFAULT_HEAP_BYTES,
  );
  return { kind: 'bytes', bytes: Math.max(Math.floor(preferredBytes / MIB) * MIB, MIN_DEFAULT_HEAP_BYTES) };
}
