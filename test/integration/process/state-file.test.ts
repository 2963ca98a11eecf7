import { chmodSync, chownSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execaSync } from 'execa';
import { describe, expect, it } from 'vitest';
import { startContainer } from '../../support/supervised-process.ts';
import {
  buildMemberEnv,
  buildStateFile,
  createEnsemble,
  createVolumeWithData,
  extractFindingCodes,
  readStateFile,
  runCheck,
} from './members.ts';

const ORDERS = { ensemble: { name: 'orders', domain: null } };

/** Returns the environment variables for member 1 of a three-member ensemble named "orders". */
const buildOrdersMemberEnv = async () =>
  buildMemberEnv(await createEnsemble(), { ZK_CLUSTER_NAME: 'orders' });

/** Invalid state files are covered in test/unit/storage/state-file.test.ts. */
describe('the state file zk-entrypoint.json', () => {
  it.each<[string, string, string[]]>([
    ['has an unknown field', buildStateFile({ ...ORDERS, colour: 'green' } as object), []],
    ['is missing', '', []],
    ['is truncated', buildStateFile(ORDERS).slice(0, 90), ['error ZK-VOLUME-023']],
    ['belongs to another member', buildStateFile({ ...ORDERS, id: 2 }), ['error ZK-VOLUME-001']],
  ])(
    'the `check` and `start` commands agree on whether the file is valid, and an invalid file is left unchanged (case: the file %s)',
    async (_case, text, codes) => {
      const volume = createVolumeWithData(text || undefined);
      const variables = { ...(await buildOrdersMemberEnv()), ...volume };
      const { exitCode, stdout } = await runCheck(variables);
      expect(extractFindingCodes(stdout, 'VOLUME-0(?:01|2)')).toEqual(codes);
      const isRefused = codes.join().includes('error');
      expect(exitCode).toBe(isRefused ? 78 : 0);
      const container = startContainer({}, variables);
      if (isRefused) {
        expect(await container.waitForExit()).toMatchObject({ exitCode: 78 });
        expect(readFileSync(join(volume.ZK_DATA_DIR, 'zk-entrypoint.json'), 'utf8')).toBe(text);
      } else await container.waitForJvm();
      expect(extractFindingCodes(container.output(), 'VOLUME-0(?:01|2)')).toEqual(codes);
    },
  );
});

describe.skipIf(process.getuid?.() !== 0)('a permission error on the volume', () => {
  it.each([
    ['the data directory', '.', 'ZK-VOLUME-003'],
    ['the dynamic configuration', 'conf', 'ZK-MEMBERSHIP-006'],
    ['the state file', 'zk-entrypoint.json', 'ZK-VOLUME-023'],
  ])(
    'the start fails with exactly one error, which advises fixing the permissions (inaccessible path: %s)',
    async (_case, name, code) => {
      const volume = createVolumeWithData(buildStateFile({ members: [1] }));
      execaSync('chown', ['-R', '12345', dirname(volume.ZK_DATA_DIR)]);
      const path = join(volume.ZK_DATA_DIR, name);
      if (!existsSync(path)) mkdirSync(path);
      chownSync(path, 0, 0);
      chmodSync(path, 0o700);
      const { exitCode, output } = await startContainer({}, volume, { uid: 12_345 }).waitForExit();
      expect([exitCode, ...extractFindingCodes(output, '(?:VOLUME|MEMBERSHIP)')]).toEqual([
        78,
        `error ${code}`,
      ]);
      expect(output).toContain('make it writable for uid 12345');
      expect(output).not.toContain('zk-entrypoint hold');
    },
  );
});

describe('a member that was first started with an empty volume', () => {
  it.each<[string, object, number, boolean]>([
    ['waits like an empty member if it has never served', { members: [] }, 0, true],
    [
      'starts if it has accepted the epoch of a quorum',
      { members: [], begun: { voters: [1, 2, 3], epoch: 0 } },
      1,
      false,
    ],
  ])(
    'after a restart, the member waits for its peers again unless it has already joined a quorum (case: it %s)',
    async (_case, overrides, epoch, shouldWait) => {
      const volume = createVolumeWithData(buildStateFile({ ...ORDERS, ...overrides }), {
        begun: true,
        epoch,
      });
      const container = startContainer({}, { ...(await buildOrdersMemberEnv()), ...volume });
      if (shouldWait) await container.waitUntilBlockedOn(/empty-volume:/);
      else await container.waitForJvm();
    },
  );
});

it('the supervisor writes its state file before it starts the JVM, and records the time of a clean shutdown in that file', async () => {
  const volume = createVolumeWithData();
  const copy = `cp ${volume.ZK_DATA_DIR}/zk-entrypoint.json ${volume.ZK_DATA_LOG_DIR}; exit 3`;
  await startContainer(copy, volume).waitForExit();
  const stateAtJvmStart = readStateFile({ ZK_DATA_DIR: volume.ZK_DATA_LOG_DIR });
  expect(stateAtJvmStart).toMatchObject({ begun: { voters: [1] }, lastCleanStop: null });
  const container = startContainer({ mode: 'standalone' }, volume);
  await container.waitUntilResponding();
  await container.stop();
  expect(readStateFile(volume).lastCleanStop).toMatch(/^\d{4}-/);
});

it('at startup, the supervisor deletes the temporary files that an interrupted restore left on the volume', async () => {
  const volume = createVolumeWithData(buildStateFile({ members: [1] }));
  const staged = join(volume.ZK_DATA_DIR, 'zk-entrypoint.restore');
  mkdirSync(join(staged, 'version-2'), { recursive: true });
  await startContainer({}, volume).waitForJvm();
  expect(existsSync(staged)).toBe(false);
});
