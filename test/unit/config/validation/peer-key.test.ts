import { describe, expect, it } from 'vitest';
import type { Variables } from '../../../../src/util/input.ts';
import { listFindings, resolveWith } from './resolve-config.ts';

const KEY = '0123456789abcdef0123456789abcdef';
const PATH = '/run/secrets/peer-key';

const withPeerKey = (variables: Variables, key: string, isWorldReadable: boolean) =>
  [
    { ZK_PEER_KEY_FILE: PATH, ...variables },
    { files: { [PATH]: key } },
    {
      inspectTlsStore: async () => ({ certificates: [], readAtMs: 0 }),
      isReadableByAll: () => isWorldReadable,
    },
  ] as const;

describe('the key that members use to authenticate each other (peer key)', () => {
  async function expectPeerKeyFindings(
    variables: Variables,
    key: string,
    isWorldReadable: boolean,
    expected: string[],
  ) {
    expect(await listFindings(...withPeerKey(variables, key, isWorldReadable))).toEqual(expected);
    const { findings } = await resolveWith(...withPeerKey(variables, key, isWorldReadable));
    expect(JSON.stringify(findings)).not.toContain(KEY);
  }

  it('the peer key is accepted from a file that only its owner can read', () =>
    expectPeerKeyFindings({}, `${KEY}\n`, false, []));

  it('the peer key is rejected if its file is world-readable', () =>
    expectPeerKeyFindings({}, KEY, true, ['error ZK-PEER-012 ZK_PEER_KEY_FILE']));

  it('requiring peer authentication (ZK_PEER_AUTH=need) without setting a peer key is an error', () =>
    expectPeerKeyFindings({ ZK_PEER_AUTH: 'need', ZK_PEER_KEY_FILE: '' }, KEY, false, [
      'error ZK-SETTING-006 ZK_PEER_AUTH',
    ]));

  it('the peer key is accepted when peer authentication is optional (ZK_PEER_AUTH=want)', () =>
    expectPeerKeyFindings({ ZK_PEER_AUTH: 'want' }, KEY, false, []));
});

describe('binding the health endpoint to a loopback address', () => {
  const localServers = '127.0.0.1:2888:3888;127.0.0.2:2889:3889;127.0.0.3:2890:3890';
  async function expectLoopbackFindings(variables: Variables, expected: string[]) {
    expect(await listFindings({ ZK_HEALTH_ADDRESS: '127.0.0.1', ...variables })).toEqual(expected);
  }

  it('in an ensemble, a loopback health address causes a warning, because the other members cannot reach it', () =>
    expectLoopbackFindings({}, ['warning ZK-PEER-014 ZK_HEALTH_ADDRESS']));

  it('a standalone server may bind its health endpoint to loopback', () =>
    expectLoopbackFindings({ ZK_REPLICAS: '1' }, []));

  it('a loopback health address causes no warning if the health endpoint is disabled', () =>
    expectLoopbackFindings({ ZK_HEALTH_PORT: '0' }, []));

  it('the health endpoint may listen on loopback if all members run on one host', () =>
    expectLoopbackFindings({ ZK_REPLICAS: '', ZK_ENSEMBLE: localServers, ZK_MYID: '1' }, []));
});
