import { execFileSync, spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import {
  InvalidArchiveError,
  listVerifiedEpochs,
  type Manifest,
  packArchive,
  unpackArchive,
} from '../../../src/backup/archive.ts';

const files: Readonly<Record<string, string>> = { 'snapshot.5': 'tree '.repeat(150), 'log.6': 'w' };
const moment = { zxid: '7', time: '2026-01-31T03:00:00.000Z' };
const manifest: Manifest = {
  format: 1,
  ensemble: { name: 'zk', domain: 'zk-headless' },
  member: 'zk-0',
  members: ['1=zk-0.zk-headless:2888:3888'],
  zookeeper: '3.9.6',
  epoch: 3,
  first: moment,
  last: moment,
  takenAt: '2026-01-31T04:00:00.000Z',
  isCommitted: true,
  files: Object.entries(files).map(([name, text]) => ({ name, bytes: text.length })),
};
const concatChunks = async (chunks: Iterable<Uint8Array>) => Buffer.concat([...chunks]);
const archive = await concatChunks(packArchive(manifest, ({ name }) => [Buffer.from(files[name] as string)]));

/** Yields a buffer in small chunks, to imitate reading it from a pipe. */
async function* inChunks(bytes: Buffer, length = 700) {
  for (let offset = 0; offset < bytes.length; offset += length) yield bytes.subarray(offset, offset + length);
}

/** Returns the reason why an archive is rejected, or undefined if it is valid. */
const findRejection = (bytes: Buffer) =>
  unpackArchive(inChunks(bytes)).then(
    () => undefined,
    (error) => (error instanceof InvalidArchiveError ? error.message : error),
  );

it('a backup archive can be unpacked both by zk-entrypoint and by tar', async () => {
  const unpackedFiles: string[] = [];
  const unpacked = await unpackArchive(inChunks(archive), {
    onFile: ({ name }) => {
      let text = '';
      return {
        write: (part) => (text += Buffer.from(part).toString()),
        end: () => unpackedFiles.push(`${name} ${text}`),
      };
    },
  });
  expect(unpacked.manifest).toEqual(manifest);
  expect(unpackedFiles).toEqual(Object.entries(files).map((entry) => entry.join(' ')));
  const listed = execFileSync('tar', ['-tf', '-'], { input: archive, encoding: 'utf8' });
  expect(listed).toBe('manifest.json\nsnapshot.5\nlog.6\nSHA256SUMS\n');
});

it('a backup archive stores the size of a file above 8 GiB in a form that tar can read', async () => {
  const bytes = 2 ** 33 + 5;
  const parts = packArchive({ ...manifest, files: [{ name: 'snapshot.5', bytes }] }, () => [
    Buffer.alloc(512),
  ]);
  // To avoid producing 8 GiB, read the archive only up to the tar header of the large file.
  const firstChunks = [parts.next(), parts.next(), parts.next(), parts.next()];
  const input = Buffer.concat(firstChunks.map(({ value }) => value));
  const { stdout } = spawnSync('tar', ['-tvf', '-'], { input, encoding: 'utf8' });
  expect(stdout).toContain(`${bytes} `);
});

it('a backup archive is rejected if a bit is flipped in any of its bytes', async () => {
  for (let offset = 0; offset < archive.length; offset += 1) {
    const flipped = Buffer.from(archive);
    flipped[offset] = (flipped[offset] as number) ^ (1 << (offset % 8));
    expect(await findRejection(flipped), `at ${offset}`).toMatch(/^(is|has|ends)/);
  }
});

it('a backup archive is rejected if it is truncated at any point', async () => {
  for (let length = 0; length < archive.length; length += 7)
    expect(await findRejection(archive.subarray(0, length)), `at ${length}`).toBe(
      'is truncated: the end-of-archive marker is missing',
    );
});

it.each([
  [
    'an unrelated tar file',
    Buffer.concat([Buffer.from('other.txt'), Buffer.alloc(2_000)]),
    expect.stringContaining('neither an archive'),
  ],
  [
    'a gzip file',
    Buffer.from([0x1f, 0x8b, ...Buffer.alloc(600)]),
    expect.stringContaining('neither an archive'),
  ],
])(
  'unpacking a file that is not a backup archive fails with an explanation (case: %s)',
  async (_, bytes, message) => {
    expect(await findRejection(bytes)).toEqual(message);
  },
);

it('a backup archive in a newer format is rejected with a message that names the format number', async () => {
  const later = await concatChunks(packArchive({ ...manifest, format: 2 as 1, files: [] }, () => []));
  expect(await findRejection(later)).toContain('has archive format 2, which needs a later version');
});

it('packing a backup archive fails if a file shrinks while it is being read', async () => {
  await expect(concatChunks(packArchive(manifest, () => [Buffer.from('short')]))).rejects.toThrow(
    'is missing 745 bytes of snapshot.5',
  );
});

it('an archive vouches only for recorded epochs, and for at most the latest 100', () => {
  const epochEnds = Array.from({ length: 150 }, (_, index) => `${(index + 1).toString(16)}00000005`);
  const epochs = listVerifiedEpochs({ ...manifest, epochEnds, last: { ...moment, zxid: '9700000001' } });
  expect([epochs?.length, epochs?.[0], epochs?.at(-1)]).toEqual([100, 52, 151]);
  expect(listVerifiedEpochs(manifest)).toBeUndefined();
});
