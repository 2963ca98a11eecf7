import type { MemoryLimits } from '../../../util/resources.ts';
import { defineListType, defineValueType, type ValueType } from '../setting.ts';

/**
 * Defines a setting type for decimal integers from `min` to `max`. Text such as `0x10`, `1e3` or `2000ms` is rejected.
 */
export function integerInRange({
  min,
  max,
  unit,
}: {
  min: number;
  max: number;
  unit?: string;
}): ValueType<number> {
  const typeDescription = unit === undefined ? 'an integer' : `an integer number of ${unit}`;
  return defineValueType(`${typeDescription} from ${min} to ${max}`, (text) => {
    const value = /^\d+$/.test(text) ? Number(text) : Number.NaN;
    return value >= min && value <= max ? value : undefined;
  });
}

/** A TCP port to listen on. Port 0 is rejected. */
export const portType: ValueType<number> = defineValueType(
  'a port from 1 to 65535',
  (text) => parsePort(text) || undefined,
);

export const portOrZeroType: ValueType<number> = defineValueType(
  'a port from 1 to 65535, or 0 to disable',
  parsePort,
);

export const portListType: ValueType<readonly number[]> = defineListType(
  'ports',
  (text) => parsePort(text) || undefined,
);

function parsePort(text: string): number | undefined {
  return /^\d+$/.test(text) && Number(text) <= 65_535 ? Number(text) : undefined;
}

/** Defines a setting type for integers that fit in a Java int. ZooKeeper parses them with Integer.parseInt. */
export function defineJavaIntType(unit: string, min = 1): ValueType<number> {
  return integerInRange({ min, max: 2_147_483_647, unit });
}

const DURATION_UNITS_MS = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 } as const;
const MAX_DURATION_MS = 86_400_000;

/** A duration such as `20s`, `1500ms` or `1m30s`, parsed to milliseconds. A number without a unit means seconds. */
export const duration: ValueType<number> = defineValueType(
  'a number of seconds, or a duration such as 1500ms, 20s or 2m',
  (text) => {
    if (!/^(\d+|(\d+(ms|s|m|h))+)$/.test(text)) return undefined;
    let ms = 0;
    for (const [, digits, unit = 's'] of text.matchAll(/(\d+)(ms|s|m|h)?/g))
      ms += Number(digits) * DURATION_UNITS_MS[unit as keyof typeof DURATION_UNITS_MS];
    return ms <= MAX_DURATION_MS ? ms : undefined;
  },
  (ms) => (ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`),
);

export type HeapSize =
  { readonly kind: 'bytes'; readonly bytes: number } | { readonly kind: 'share'; readonly percent: number };

const KIB = 1_024;
const BYTES_PER_UNIT = { '': 1, k: KIB, m: KIB ** 2, g: KIB ** 3, t: KIB ** 4 } as const;

/**
 * The smallest accepted heap size. A number without a unit means bytes, so the minimum rejects `512` written for
 * `512m`.
 */
const MIN_HEAP_BYTES = 16 * BYTES_PER_UNIT.m;
const MAX_HEAP_BYTES = 31 * BYTES_PER_UNIT.t;

/** A heap size such as `512m`, `2Gi` or `50%`. All units are powers of 1024, as in -Xmx. */
export const heapSize: ValueType<HeapSize> = defineValueType(
  'a size of at least 16m (512m, 2G, 2Gi, 1536Mi), or a percentage of the memory limit (50%)',
  (text) => {
    const [, digits] = /^(\d+)%$/.exec(text) ?? [];
    const percent = Number(digits);
    if (percent >= 1 && percent <= 100) return { kind: 'share', percent };
    const bytes = parseSizeToBytes(text);
    return bytes >= MIN_HEAP_BYTES && bytes <= MAX_HEAP_BYTES ? { kind: 'bytes', bytes } : undefined;
  },
  (heap) => (heap.kind === 'bytes' ? formatBytes(heap.bytes) : `${heap.percent}%`),
);

/** Parses a size such as `64m` or `1Gi` to bytes. Returns NaN if the text is not a size. */
export function parseSizeToBytes(text: string): number {
  const [, digits = Number.NaN, unitLetter = ''] = /^(\d+)(?:([kmgt])i?)?$/i.exec(text) ?? [];
  return Number(digits) * BYTES_PER_UNIT[unitLetter.toLowerCase() as keyof typeof BYTES_PER_UNIT];
}

export const sizeOrZeroType: ValueType<number> = defineValueType(
  'a size such as 64m or 1Gi, or 0 for none',
  (text) => {
    const bytes = parseSizeToBytes(text);
    return bytes === 0 || (bytes >= BYTES_PER_UNIT.m && Number.isSafeInteger(bytes)) ? bytes : undefined;
  },
  (bytes) => (bytes === 0 ? '0' : formatBytes(bytes)),
);

/** Formats a size for a JVM flag, in the largest unit that represents it exactly: `2G`, `1536m`. */
export function formatBytes(bytes: number): string {
  if (bytes % BYTES_PER_UNIT.g === 0) return `${bytes / BYTES_PER_UNIT.g}G`;
  if (bytes % BYTES_PER_UNIT.m === 0) return `${bytes / BYTES_PER_UNIT.m}m`;
  return bytes % BYTES_PER_UNIT.k === 0 ? `${bytes / BYTES_PER_UNIT.k}k` : String(bytes);
}

/** Converts a heap size to bytes. A percentage refers to the memory limit and is rounded down to whole MiB. */
export function resolveHeapBytes(heap: HeapSize, { memoryBytes }: Pick<MemoryLimits, 'memoryBytes'>): number {
  return heap.kind === 'bytes'
    ? heap.bytes
    : Math.floor((memoryBytes * heap.percent) / 100 / BYTES_PER_UNIT.m) * BYTES_PER_UNIT.m;
}
