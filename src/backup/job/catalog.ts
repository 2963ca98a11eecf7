/** Parses the backup job's description of the files in the backup storage. */
import { parseHeader } from '../../util/tar-header.ts';
import { type Manifest, parseManifest, TAR_BLOCK_BYTES } from '../archive.ts';

export interface StoredArchive {
  readonly name: string;
  readonly manifest: Manifest;
}

export interface StoredFile {
  readonly name: string;
  /**
   * `stub` is too short to contain any data. `unknown` may be an archive that is encrypted, damaged or of a later
   * format. `unreadable` is a file that the storage lists but does not return.
   */
  readonly content: Manifest | 'stub' | 'unknown' | 'unreadable';
}

export interface Catalog {
  /** The files that have the final name of an archive, oldest name first. */
  readonly archives: readonly StoredFile[];
  /** Uploads that are in progress or were interrupted. */
  readonly partials: readonly StoredFile[];
  /** The archives that a `.kept` file lists. They belong to a history that has ended, and are never deleted. */
  readonly keptNames: ReadonlySet<string>;
}

/**
 * Parses one line for each file: its name, and its first bytes in base64, or "-" if it cannot be read. The last line
 * is "end". Returns undefined without that line, because `kubectl exec` can truncate its input.
 */
export function parseCatalog(text: string): Catalog | undefined {
  const lines = text.trimEnd().split('\n');
  if (lines.pop() !== 'end') return undefined;
  const files = lines.toSorted().map((line) => {
    const [name = '', encoded = ''] = line.split(' ');
    return { name, head: encoded === '-' ? undefined : Buffer.from(encoded, 'base64') };
  });
  const select = (suffix: string) => files.filter(({ name }) => name.endsWith(suffix));
  const describe = (suffix: string) =>
    select(suffix).map(({ name, head }) => ({ name, content: identify(head) }));
  const keptNames = select('.kept').flatMap(({ head }) => head?.toString().match(/zk-[\w.-]+/g) ?? []);
  return { archives: describe('.tar'), partials: describe('.partial'), keptNames: new Set(keptNames) };
}

function identify(head: Buffer | undefined): StoredFile['content'] {
  if (head === undefined) return 'unreadable';
  if (head.length < TAR_BLOCK_BYTES) return 'stub';
  const { size } = parseHeader(head);
  try {
    return parseManifest(head.subarray(TAR_BLOCK_BYTES, TAR_BLOCK_BYTES + size));
  } catch {
    return 'unknown';
  }
}

export function selectIdentified(files: readonly StoredFile[]): StoredArchive[] {
  return files.flatMap(({ name, content }) =>
    typeof content === 'string' ? [] : [{ name, manifest: content }],
  );
}
