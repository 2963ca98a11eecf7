import { describe, expect, it } from 'vitest';
import { startContainer } from '../../support/supervised-process.ts';
import {
  buildMemberEnv,
  createEmptyVolume,
  createEnsemble,
  createVolumeWithData,
  extractFindingCodes,
  type PeerReport,
  runCheck,
  startFakePeer,
  type TestEnsemble,
} from './members.ts';

const ORDERS = { ZK_CLUSTER_NAME: 'orders', ZK_STRICT: 'true' };
/**
 * The fake ZooKeeper installation of these tests always causes these warnings. They are ignored because
 * ZK_STRICT would turn them into errors.
 */
const IGNORED_FINDINGS = { ZK_IGNORE_FINDINGS: 'ZK-DISTRIBUTION-007' };

const servedWithoutMember = { known: [2, 3] };

describe('the check command, when it compares a member with a peer', () => {
  it.each<[string, (ensemble: TestEnsemble) => PeerReport, string[], typeof createEmptyVolume?]>([
    ['has the same configuration', () => ({ ensemble: 'orders' }), []],
    ['lists the servers in another order', ({ servers }) => ({ servers: servers.toReversed() }), []],
    ['has other ports', ({ servers }) => ({ servers: servers.map((line) => `${line}0`) }), ['ZK-PEER-003']],
    ['has more members', ({ servers }) => ({ servers: [...servers, '4=zk-3:2888:3888'] }), ['ZK-PEER-003']],
    ['has the same id', () => ({ id: 1 }), ['ZK-PEER-001']],
    ['belongs to another ensemble', () => ({ ensemble: 'payments' }), ['ZK-PEER-002']],
    ['has served without this member', () => servedWithoutMember, ['ZK-PEER-007']],
    ['has served without this member, which has no data', () => servedWithoutMember, [], createEmptyVolume],
    [
      'has served without this member but has no data',
      () => ({ ...servedWithoutMember, volume: 'empty' }),
      [],
    ],
  ])(
    'a mismatch with the peer never causes more than a warning, even with ZK_STRICT=true (case: the peer %s)',
    async (_case, buildReport, codes, volume = createVolumeWithData) => {
      const ensemble = await createEnsemble();
      await startFakePeer(ensemble, 2, buildReport(ensemble));
      const { exitCode, stdout } = await runCheck({
        ...buildMemberEnv(ensemble),
        ...volume(),
        ...ORDERS,
        ...IGNORED_FINDINGS,
      });
      expect(extractFindingCodes(stdout, 'PEER')).toEqual(codes.map((code) => `warning ${code}`));
      expect(exitCode).toBe(0);
    },
  );
});

it('a member without data keeps waiting if one of its peers responds with the id of a different member', async () => {
  const ensemble = await createEnsemble();
  const empty = { id: 2, volume: 'empty', known: [] } as const;
  for (const id of [2, 3]) await startFakePeer(ensemble, id, empty);
  const container = startContainer({}, buildMemberEnv(ensemble));
  await container.waitUntilBlockedOn(new RegExp(`${ensemble.hosts[2]} answers as member 2`));
});
