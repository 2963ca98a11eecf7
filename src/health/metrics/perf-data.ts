/** The counters in a JVM's perf data file, by name. Strings do not include their terminating NUL. */
export type JvmCounters = ReadonlyMap<string, number | string>;

const PERF_DATA_MAGIC = 0xcafec0c0;
/** The byte order and the major format version that HotSpot writes into the file header on x86 and ARM. */
const LITTLE_ENDIAN = 1;
const PERF_DATA_MAJOR_VERSION = 2;
/**
 * The sizes of the file header (PerfDataPrologue) and of each entry's header (PerfDataEntry). Both structures are
 * defined in HotSpot's perfMemory.hpp, format version 2.
 */
const PROLOGUE_BYTES = 32;
const ENTRY_HEADER_BYTES = 20;

/**
 * Parses `/tmp/hsperfdata_<user>/<pid>`, the memory-mapped file that jstat also reads. Returns undefined if the file
 * has another format or the JVM is still initializing it. Each entry is either a string (type `B`, a byte vector) or
 * a 64-bit integer (type `J`). Integers above 2^53 lose precision.
 */
export function parsePerfData(fileContent: Buffer): JvmCounters | undefined {
  if (fileContent.length < PROLOGUE_BYTES || fileContent.readUInt32BE(0) !== PERF_DATA_MAGIC)
    return undefined;
  const [byteOrder, majorVersion, , accessibleFlag] = fileContent.subarray(4);
  if (byteOrder !== LITTLE_ENDIAN || majorVersion !== PERF_DATA_MAJOR_VERSION || accessibleFlag !== 1)
    return undefined;
  const counters = new Map<string, number | string>();
  let offset = fileContent.readUInt32LE(24);
  while (offset + ENTRY_HEADER_BYTES <= fileContent.length) {
    const entryLength = fileContent.readUInt32LE(offset);
    if (entryLength < ENTRY_HEADER_BYTES || offset + entryLength > fileContent.length) break;
    const entry = fileContent.subarray(offset, offset + entryLength);
    const nameOffset = entry.readUInt32LE(4);
    const dataOffset = entry.readUInt32LE(16);
    const readString = (from: number) => entry.toString('latin1', from).split('\0', 1)[0] ?? '';
    const dataType = String.fromCharCode(entry.readUInt8(12));
    if (dataType === 'B') counters.set(readString(nameOffset), readString(dataOffset));
    if (dataType === 'J' && dataOffset + 8 <= entryLength)
      counters.set(readString(nameOffset), Number(entry.readBigInt64LE(dataOffset)));
    offset += entryLength;
  }
  return counters;
}
