import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createTempDirectory } from '../../support/run-program.ts';
import { FAKE_JVM_STARTED, startContainer } from '../../support/supervised-process.ts';
import {
  buildMemberEnv,
  createEnsemble,
  createVolumeWithData,
  type PeerReport,
  startFakePeer,
  type TestEnsemble,
} from './members.ts';

const OLD_KEY = 'old-0123456789abcdef0123456789abcdef';
const NEW_KEY = 'new-fedcba9876543210fedcba9876543210';

/** Writes the keys to a read-only file, like a mounted Secret, and returns ZK_PEER_KEY_FILE set to that file. */
function mountPeerKeys(...keys: string[]): Record<string, string> {
  const path = join(createTempDirectory(), 'peer-key');
  writeFileSync(path, `${keys.join('\n')}\n`);
  chmodSync(path, 0o400);
  return { ZK_PEER_KEY_FILE: path };
}

/** Returns the hosts of the peers whose responses had no valid signature, according to the log output. */
const extractUnsignedPeers = (output: string) =>
  [...output.matchAll(/ZK-PEER-011 (\S+):/g)].map(([, host]) => host as string);

/** Creates an ensemble in which members 2 and 3 are fake peers that answer status requests with `report`. */
async function startPeers(report: PeerReport): Promise<TestEnsemble> {
  const ensemble = await createEnsemble();
  for (const id of [2, 3]) await startFakePeer(ensemble, id, report);
  return ensemble;
}

const EMPTY_PEER = { volume: 'empty', known: [] } as const;

/** Signature verification is covered in test/integration/health/io/peer-signatures.test.ts. */
describe('peers that do not sign their status responses', () => {
  it.each<[string, PeerReport]>([
    ['claim to have no data', EMPTY_PEER],
    ['claim to be serving', { mode: 'follower' }],
  ])(
    'a member without data keeps waiting if it has a ZK_PEER_KEY, and trusts the peers and starts if it has none (case: the peers %s)',
    async (_case, report) => {
      const ensemble = await startPeers(report);
      const container = startContainer({}, buildMemberEnv(ensemble, mountPeerKeys(OLD_KEY)));
      await container.waitUntilBlockedOn(/empty-volume:/);
      // On a busy machine, a peer may miss the timeout of the first query.
      await expect
        .poll(() => extractUnsignedPeers(container.output()).toSorted())
        .toEqual(ensemble.hosts.slice(1));
      const { output } = await container.stop();
      expect(output).not.toMatch(FAKE_JVM_STARTED);
      await startContainer({}, buildMemberEnv(ensemble)).waitForJvm();
    },
  );
});

/** Introducing and rotating keys is covered in test/integration/health/io/peer-signatures.test.ts. */
describe('the peer key, a shared secret with which members sign their responses', () => {
  it('the supervisor signs a response only for a /status request with a nonce, and no response contains the key', async () => {
    const ensemble = await startPeers({ keys: [OLD_KEY] });
    const container = startContainer(
      {},
      { ...buildMemberEnv(ensemble, mountPeerKeys(OLD_KEY, NEW_KEY)), ...createVolumeWithData() },
    );
    await container.waitForJvm();
    const nonce = 'ab'.repeat(16);
    const paths = [`/status?nonce=${nonce}`, '/status', `/metrics?nonce=${nonce}`, `/livez?nonce=${nonce}`];
    const responses = paths.map((path) => fetch(`http://${ensemble.hosts[0]}:${ensemble.healthPort}${path}`));
    const [signed, ...others] = await Promise.all(responses);
    expect(signed?.headers.get('zk-entrypoint-marks')).toMatch(/^[0-9a-f]{64},[0-9a-f]{64}$/);
    expect(others.map(({ headers }) => headers.get('zk-entrypoint-marks'))).toEqual([null, null, null]);
    for (const response of [signed, ...others])
      expect(await response?.text()).not.toMatch(new RegExp(`${OLD_KEY.slice(4)}|${NEW_KEY.slice(4)}`));
  });
});
