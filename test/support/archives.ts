import { type Manifest, packArchive } from '../../src/backup/archive.ts';

/**
 * Builds a backup archive that contains exactly the given files. It does not check that the files can be
 * restored.
 */
export function buildArchive(
  files: Readonly<Record<string, Buffer>>,
  manifest: Pick<Manifest, 'first' | 'last'> & Partial<Manifest>,
): Buffer {
  const complete: Manifest = {
    format: 1,
    ensemble: { name: null, domain: null },
    member: 'zk-0',
    members: [],
    zookeeper: '3.9.6',
    epoch: 2,
    takenAt: '2026-01-31T04:00:00.000Z',
    isCommitted: true,
    files: Object.entries(files).map(([name, bytes]) => ({ name, bytes: bytes.length })),
    ...manifest,
  };
  return Buffer.concat([...packArchive(complete, ({ name }) => [files[name] as Buffer])]);
}

/** Converts a transaction to the zxid and time that an archive manifest stores. */
export function toManifestPoint(txn: { zxid: bigint; timeMs: number } | undefined): Manifest['first'] {
  return { zxid: (txn?.zxid ?? 0n).toString(16), time: new Date(txn?.timeMs ?? 0).toISOString() };
}

export async function* streamInChunks(bytes: Buffer, length = 700): AsyncGenerator<Uint8Array> {
  for (let offset = 0; offset < bytes.length; offset += length) yield bytes.subarray(offset, offset + length);
}
