/** Builds a file in the format in which the JVM publishes its performance counters (hsperfdata, see perfMemory.hpp). */
export function encodePerfData(
  counters: Readonly<Record<string, number | string>>,
  { accessible = 1, major = 2 } = {},
): Buffer {
  const entries = Object.entries(counters).map(([name, value]) => encodeEntry(name, value));
  const prologue = Buffer.alloc(32);
  prologue.writeUInt32BE(0xcafec0c0, 0);
  prologue.set([1, major, 0, accessible], 4);
  prologue.writeUInt32LE(32, 24);
  prologue.writeUInt32LE(entries.length, 28);
  return Buffer.concat([prologue, ...entries, Buffer.alloc(64)]);
}

function encodeEntry(name: string, value: number | string): Buffer {
  const isText = typeof value === 'string';
  const dataOffset = Math.ceil((21 + name.length) / 8) * 8;
  const dataBytes = isText ? value.length + 1 : 8;
  const entry = Buffer.alloc(Math.ceil((dataOffset + dataBytes) / 8) * 8);
  entry.writeUInt32LE(entry.length, 0);
  entry.writeUInt32LE(20, 4);
  entry.writeUInt32LE(isText ? dataBytes : 0, 8);
  entry.write(isText ? 'B' : 'J', 12);
  entry.writeUInt32LE(dataOffset, 16);
  entry.write(name, 20);
  if (isText) entry.write(value, dataOffset);
  else entry.writeBigInt64LE(BigInt(value), dataOffset);
  return entry;
}

/** Counters recorded from HotSpot 17 with the serial collector and a heap of 128 MiB. */
export const serialCounters = {
  'java.cls.loadedClasses': 1_662,
  'java.cls.sharedLoadedClasses': 834,
  'java.cls.sharedUnloadedClasses': 0,
  'java.cls.unloadedClasses': 3,
  'java.threads.daemon': 5,
  'java.threads.live': 6,
  'java.threads.livePeak': 7,
  'java.threads.started': 9,
  'sun.gc.collector.0.invocations': 6,
  'sun.gc.collector.0.name': 'Serial young collection pauses',
  'sun.gc.collector.0.time': 54_988_594,
  'sun.gc.collector.1.invocations': 2,
  'sun.gc.collector.1.name': 'Serial full collection pauses',
  'sun.gc.collector.1.time': 21_741_959,
  'sun.gc.compressedclassspace.used': 1_147_296,
  'sun.gc.generation.0.maxCapacity': 44_695_552,
  'sun.gc.generation.0.space.0.used': 1_774_504,
  'sun.gc.generation.0.space.1.maxCapacity': 4_456_448,
  'sun.gc.generation.0.space.1.used': 0,
  'sun.gc.generation.0.space.2.used': 1_024,
  'sun.gc.generation.1.maxCapacity': 89_522_176,
  'sun.gc.generation.1.space.0.used': 4_991_056,
  'sun.gc.metaspace.used': 9_560_248,
  'sun.os.hrt.frequency': 1_000_000_000,
} as const;
