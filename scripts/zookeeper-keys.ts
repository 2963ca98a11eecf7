import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ZipBuffer } from 'node:zlib';

const RECORDED_KEYS_FILE = join(import.meta.dirname, '../test/fixtures/zookeeper-keys.txt');

/** Reads the recorded configuration keys, each with the ZooKeeper versions that use it. */
export function readRecordedKeys(): Map<string, readonly string[]> {
  const lines = readFileSync(RECORDED_KEYS_FILE, 'utf8').trimEnd().split('\n');
  return new Map(
    lines.map((line) => {
      const [name = '', versionList = ''] = line.split(': ');
      return [name, versionList.split(' ')];
    }),
  );
}

/**
 * Scans the jars of a ZooKeeper distribution for the configuration keys that ZooKeeper reads. Each key has a prefix:
 * - `parsed` for a key of zoo.cfg (QuorumPeerConfig)
 * - `property` for a system property named `zookeeper.<name>`
 * - `bare` for any other system property
 *
 * To record the keys of a version, run:
 *
 * node scripts/zookeeper-keys.ts /opt/zookeeper 3.9.6
 */
export function extractConfigKeys(zkHome: string): string[] {
  return [...new Set(readDistributionClasses(zkHome).flatMap(extractClassKeys))].sort();
}

/** Returns the string constants of the matching ZooKeeper classes, such as the names of an enum. */
export function extractClassStrings(zkHome: string, classNamePattern: RegExp): readonly string[] {
  return readDistributionClasses(zkHome)
    .filter(({ name }) => classNamePattern.test(name))
    .flatMap(({ bytecode }) => parseConstantPool(bytecode).strings);
}

function readDistributionClasses(zkHome: string): ClassFile[] {
  const jars = readdirSync(join(zkHome, 'lib')).filter((name) =>
    /^zookeeper(-jute)?-\d[^/]*\.jar$/.test(name),
  );
  return jars.flatMap((name) => readJarClasses(readFileSync(join(zkHome, 'lib', name))));
}

interface ClassFile {
  readonly name: string;
  readonly bytecode: Buffer;
}

function readJarClasses(zip: Buffer): ClassFile[] {
  const files = [...new ZipBuffer(zip)].filter(([name]) => name.endsWith('.class'));
  return files.map(([name, entry]) => ({
    name: name.slice(0, -'.class'.length),
    bytecode: entry.contentSync(),
  }));
}

/**
 * Parses the string literals and names in the constant pool of a class (The Java Virtual Machine Specification, 4.4).
 */
function parseConstantPool(classBytes: Buffer): {
  readonly strings: readonly string[];
  readonly names: ReadonlySet<string>;
} {
  const utf8TextsByIndex = new Map<number, string>();
  const stringIndexes: number[] = [];
  const ENTRY_BYTES_BY_TAG: Readonly<Record<number, number>> = {
    7: 3,
    8: 3,
    15: 4,
    16: 3,
    19: 3,
    20: 3,
    5: 9,
    6: 9,
  };
  let position = 10;
  for (let index = 1; index < classBytes.readUInt16BE(8); index++) {
    const entryTag = classBytes.readUInt8(position);
    if (entryTag === 1)
      utf8TextsByIndex.set(
        index,
        classBytes.toString('utf8', position + 3, position + 3 + classBytes.readUInt16BE(position + 1)),
      );
    if (entryTag === 8) stringIndexes.push(classBytes.readUInt16BE(position + 1));
    position +=
      entryTag === 1 ? 3 + classBytes.readUInt16BE(position + 1) : (ENTRY_BYTES_BY_TAG[entryTag] ?? 5);
    // A long or double occupies two entries of the constant pool.
    if (entryTag === 5 || entryTag === 6) index++;
  }
  return {
    strings: stringIndexes.flatMap((poolIndex) => utf8TextsByIndex.get(poolIndex) ?? []),
    names: new Set(utf8TextsByIndex.values()),
  };
}

const PROPERTY_GETTER_NAMES = ['getProperty', 'getInteger', 'getLong', 'getBoolean'];
/** Matches the system properties of Java itself, which are not ZooKeeper settings. */
const JAVA_PROPERTY_PATTERN = /^(java|javax|jakarta|jdk|sun|com|org|os|user|line|host|path|file)\./;

/** Since Java 9, `prefix + "text"` compiles to one constant, with this character for the prefix (StringConcatFactory). */
const CONCATENATION_PLACEHOLDER = '\u0001';

function extractClassKeys({ name, bytecode }: ClassFile): string[] {
  const { strings, names } = parseConstantPool(bytecode);
  const readsSystemProperties = PROPERTY_GETTER_NAMES.some((getter) => names.has(getter));
  return strings.flatMap((text) => {
    if (/^zookeeper\.[\w.-]*\w$/.test(text)) return `property ${text.slice('zookeeper.'.length)}`;
    if (/\/QuorumPeerConfig$/.test(name)) return /^[a-z][\w.-]*\w$/.test(text) ? `parsed ${text}` : [];
    if (/\/(Quorum|Client)?X509Util$/.test(name))
      return expandTlsKeys(name, text.replace(CONCATENATION_PLACEHOLDER, ''));
    return readsSystemProperties && /^[a-z]+(\.[\w-]+)+$/.test(text) && !JAVA_PROPERTY_PATTERN.test(text)
      ? `bare ${text}`
      : [];
  });
}

/**
 * Expands a string constant of ZooKeeper's X509Util into the system properties `ssl.<text>` and
 * `ssl.quorum.<text>`. The constants of ClientX509Util have only the `ssl.` form.
 */
function expandTlsKeys(name: string, text: string): string[] {
  if (!/^[a-z]\w*(\.[a-z]\w*)*$/i.test(text) || JAVA_PROPERTY_PATTERN.test(text) || !/^[a-z]/.test(text))
    return [];
  const clientAndQuorumKeys = [`property ssl.${text}`, `property ssl.quorum.${text}`];
  return name.endsWith('ClientX509Util') ? clientAndQuorumKeys.slice(0, 1) : clientAndQuorumKeys;
}

function recordVersion(zkHome: string, release: string): void {
  const recordedKeys = readRecordedKeys();
  const extractedKeys = extractConfigKeys(zkHome);
  const lines = [...new Set([...recordedKeys.keys(), ...extractedKeys])].sort().flatMap((name) => {
    const otherVersions = (recordedKeys.get(name) ?? []).filter((other) => other !== release);
    const versions = extractedKeys.includes(name) ? [...otherVersions, release] : otherVersions;
    return versions.length === 0 ? [] : `${name}: ${versions.join(' ')}\n`;
  });
  writeFileSync(RECORDED_KEYS_FILE, lines.join(''));
}

if (import.meta.main) {
  const [zkHome, release] = process.argv.slice(2);
  if (zkHome === undefined || release === undefined) {
    console.error('usage: node scripts/zookeeper-keys.ts ZK_HOME RELEASE');
    process.exitCode = 64;
  } else recordVersion(zkHome, release);
}
