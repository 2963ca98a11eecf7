import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { FAKE_JVM_STARTED, startContainer } from '../../support/supervised-process.ts';
import {
  buildMemberEnv,
  buildStateFile,
  createEmptyVolume,
  createEnsemble,
  extractConsent,
  extractFindingCodes,
  readStateFile,
  type Volume,
} from './members.ts';

/**
 * Creates the volume of a standalone server that has lost its ZooKeeper data. The state file still shows that the
 * server has served requests before.
 */
function createWipedVolume(): Volume {
  const volume = createEmptyVolume();
  mkdirSync(volume.ZK_DATA_DIR);
  writeFileSync(join(volume.ZK_DATA_DIR, 'zk-entrypoint.json'), buildStateFile({ members: [1] }));
  return volume;
}

const startStandalone = (volume: Volume, consent = '') =>
  startContainer({ mode: 'standalone' }, { ...volume, ZK_CONSENT: consent });

/**
 * Starts a server and asserts that it refuses to run. Returns the ZK_CONSENT value that the error message tells the
 * user to set in order to accept the data loss.
 */
async function getRequestedConsent(volume: Volume, consentValue = ''): Promise<string> {
  const { exitCode, reason } = await startStandalone(volume, consentValue).waitForExit();
  expect([exitCode, reason]).toEqual([78, expect.stringContaining('ZK-VOLUME-027')]);
  return extractConsent(reason).consent;
}

/**
 * The rules for which confirmation token is valid for which volume are tested in
 * test/unit/storage/consent-token.test.ts.
 */
describe('ZK_CONSENT, the variable with which an operator confirms a risky start', () => {
  it('a token lets a server start once after it lost its data, and a second data loss requires a new token', async () => {
    const volume = createWipedVolume();
    const before = readdirSync(volume.ZK_DATA_DIR);
    const consent = await getRequestedConsent(volume);
    expect(readdirSync(volume.ZK_DATA_DIR).filter((name) => !name.endsWith('.lock'))).toEqual(before);
    const container = startStandalone(volume, consent);
    await container.waitUntilResponding();
    expect(extractFindingCodes(container.output(), 'VOLUME')).toEqual(['note ZK-VOLUME-029']);
    expect(readStateFile(volume).consents).toMatchObject([
      { kind: 'empty-volume', token: consent.slice(-8) },
    ]);
    await expect.poll(() => readStateFile(volume).members).toEqual([1]);
    await container.stop();
    expect(await getRequestedConsent(volume, consent)).not.toBe(consent);
  });
});

describe('the consent command, with which an operator confirms a risky start', () => {
  /** Starts the first of three members on an empty volume while both peers are down. */
  async function startWaitingMember(overrides: Readonly<Record<string, string>> = {}) {
    const volume = createEmptyVolume();
    const container = startContainer({}, { ...buildMemberEnv(await createEnsemble(), overrides), ...volume });
    await container.waitForOutput(/ZK_CONSENT=/);
    const { token } = extractConsent(container.output());
    return { container, token, volume };
  }

  it('an empty member warns of data loss before it offers the token that lets it vote', async () => {
    const { container } = await startWaitingMember();
    expect(container.output()).toMatch(/all data can be lost[^\n]*ZK_CONSENT=/);
  });

  it('the correct token lets a waiting member start with an empty volume, and is accepted only once', async () => {
    const { container, token, volume } = await startWaitingMember();
    expect(await container.run('consent', token.toUpperCase())).toMatchObject({ exitCode: 0, stderr: '' });
    await container.waitForJvm();
    expect(existsSync(join(volume.ZK_DATA_LOG_DIR, 'initialize'))).toBe(true);
    expect(readStateFile(volume).consents).toMatchObject([{ kind: 'empty-volume', token }]);
    expect(await container.run('consent', token)).toMatchObject({ exitCode: 64 });
  });

  it('a wrong or missing token is rejected, and the member keeps waiting', async () => {
    const { container, token } = await startWaitingMember();
    for (const args of [['00000000'], ['yes'], [], [token, token]])
      expect(await container.run('consent', ...args)).toMatchObject({ exitCode: 64, stdout: '' });
    expect(container.output()).not.toMatch(FAKE_JVM_STARTED);
    await container.stop();
    expect(await container.run('consent', token)).toMatchObject({ exitCode: 64 });
  });

  it('the command gets its answer from the supervisor, also without a health port', async () => {
    const { container, token } = await startWaitingMember({ ZK_HEALTH_PORT: '0' });
    expect(await container.run('consent', token, '--allow-empty-majority')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/^consented: .*\nif writes were lost/),
    });
    await container.waitForJvm();
  });
});
