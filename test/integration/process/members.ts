import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { startHealthServer } from '../../../src/health/io/http-server.ts';
import { SIGNATURES_HEADER } from '../../../src/health/request-handler.ts';
import { signWithPeerKeys } from '../../../src/quorum/io/supervisor-client.ts';
import type { MemberStatus } from '../../../src/quorum/member-status.ts';
import { formatStateFile, type StateFileData } from '../../../src/storage/state-file.ts';
import { encodeSnapshot } from '../../support/data-files.ts';
import { buildStandaloneEnv, createTempDirectory, runEntrypoint } from '../../support/run-program.ts';
import { findFreePortString } from '../../support/supervised-process.ts';

type Variables = Readonly<Record<string, string>>;

/**
 * A simulated ensemble of three members. Each member has a loopback address that no other test uses, and all
 * members use the same health port number.
 */
export interface TestEnsemble {
  readonly net: string;
  readonly hosts: readonly [string, string, string];
  readonly healthPort: string;
  /** The value of ZK_ENSEMBLE. */
  readonly list: string;
  /**
   * The server list as members report it to each other, with one `id=host:quorumPort:electionPort` entry per
   * member.
   */
  readonly servers: readonly string[];
}

let lastSubnet = process.pid;

/**
 * Allocates three addresses in 127.0.0.0/8 to simulate three hosts. If `firstHost` is given, the first member uses
 * that host name instead, and the other two get host names that do not resolve.
 */
export async function createEnsemble(firstHost?: string): Promise<TestEnsemble> {
  lastSubnet += 7;
  const net = `127.${64 + (lastSubnet % 128)}.${Math.floor(lastSubnet / 128) % 256}`;
  const hosts =
    firstHost === undefined
      ? ([`${net}.1`, `${net}.2`, `${net}.3`] as const)
      : ([firstHost, 'zk-1.zk.invalid', 'zk-2.zk.invalid'] as const);
  const addresses = hosts.map((host, index) => `${host}:${2888 + index}:${3888 + index}`);
  const servers = addresses.map((address, index) => `${index + 1}=${address}`);
  return { net, hosts, healthPort: await findFreePortString(), list: addresses.join(';'), servers };
}

/**
 * Returns the environment variables for one member of the ensemble (by default the first). The member listens only
 * on its own loopback address.
 */
export function buildMemberEnv(
  { hosts, healthPort, list }: TestEnsemble,
  overrides: Variables = {},
  id: 1 | 2 | 3 = 1,
) {
  const host = hosts[id - 1] as string;
  return {
    ZK_REPLICAS: '',
    POD_NAME: `zk-${id - 1}`,
    ZK_ENSEMBLE: list,
    ZK_MYID: String(id),
    ZK_CLIENT_ADDRESS: host,
    ZK_HEALTH_ADDRESS: host,
    ZK_HEALTH_PORT: healthPort,
    ...overrides,
  };
}

/** What a fake supervisor reports about itself and its ZooKeeper server. */
export interface PeerReport extends Partial<MemberStatus> {
  readonly mode?: string | null;
  readonly entrypoint?: object;
  readonly zookeeper?: object;
  readonly survey?: object | undefined;
  /** The shared secrets (ZK_PEER_KEY) with which the fake supervisor signs its responses. */
  readonly keys?: readonly string[];
}

/**
 * Starts an HTTP server that imitates the supervisor of the member with this id. The server is closed when the test
 * finishes.
 */
export async function startFakePeer(
  { net, healthPort, servers }: TestEnsemble,
  id: number,
  report: PeerReport = {},
) {
  const { mode = null, entrypoint, zookeeper, survey, keys, ...memberStatus } = report;
  const member: MemberStatus = {
    id,
    instance: `instance of ${id}`,
    ensemble: null,
    domain: null,
    servers,
    voters: [1, 2, 3],
    volume: 'data',
    known: memberStatus.voters ?? [1, 2, 3],
    waiting: false,
    ...memberStatus,
  };
  const body = JSON.stringify({
    entrypoint: { waiting: null, ...entrypoint },
    zookeeper: { mode, ...zookeeper },
    member,
    survey,
  });
  const handleRequest = async ({ url }: { readonly url: string }) => {
    const nonce = /nonce=([0-9a-f]+)/.exec(url)?.[1] ?? '';
    const signed = keys && { headers: { [SIGNATURES_HEADER]: signWithPeerKeys(keys, nonce, body) } };
    return { status: 200, contentType: 'application/json', body, ...signed };
  };
  const server = await startHealthServer({
    address: `${net}.${id}`,
    port: Number(healthPort),
    handleRequest,
  });
  onTestFinished(() => server.close());
  return server;
}

/**
 * Returns the content of a state file (zk-entrypoint.json). By default, the file describes member 1 of a
 * three-member ensemble that has served requests before.
 */
export function buildStateFile(overrides: { readonly [key in keyof StateFileData]?: unknown } = {}): string {
  const defaults: StateFileData = {
    format: 1,
    ensemble: { name: null, domain: null },
    id: 1,
    role: 'participant',
    members: [1, 2, 3],
    firstStart: '2026-01-02T03:04:05.678Z',
    lastCleanStop: null,
    zookeeper: '3.9.6',
    dataLogDir: '',
    consents: [],
  };
  return formatStateFile({ ...defaults, ...overrides } as StateFileData);
}

/**
 * The environment variables that point to a volume's directories. Tests pass them to several containers to make
 * those containers use the same volume.
 */
export type Volume = Readonly<Record<'ZK_DATA_DIR' | 'ZK_DATA_LOG_DIR', string>>;

export function createEmptyVolume(): Volume {
  const directory = createTempDirectory();
  return { ZK_DATA_DIR: join(directory, 'data'), ZK_DATA_LOG_DIR: join(directory, 'datalog') };
}

/**
 * Creates a volume with valid ZooKeeper data, and writes `text`, if given, as its state file. If `begun` is true,
 * the volume has only the empty snapshot of a server that started but never served requests.
 */
export function createVolumeWithData(text?: string, { begun = false, epoch = 1 } = {}): Volume {
  const volume = createEmptyVolume();
  const [data, log] = [volume.ZK_DATA_DIR, volume.ZK_DATA_LOG_DIR].map((path) => join(path, 'version-2'));
  for (const directory of [data, log] as string[]) mkdirSync(directory, { recursive: true });
  const files = {
    [`${data}/${begun ? 'snapshot.0' : 'snapshot.100000000'}`]: encodeSnapshot([]),
    [`${data}/acceptedEpoch`]: String(epoch),
    [`${data}/currentEpoch`]: String(epoch),
    ...(begun ? {} : { [`${log}/log.100000001`]: `ZKLG\0\0\0\u0002${'\0'.repeat(200)}` }),
    ...(text === undefined ? {} : { [`${volume.ZK_DATA_DIR}/zk-entrypoint.json`]: text }),
  };
  for (const [path, content] of Object.entries(files)) writeFileSync(path, content, 'latin1');
  return volume;
}

/** Reads the current zk-entrypoint.json of a volume. */
export function readStateFile({ ZK_DATA_DIR = '' }: { readonly ZK_DATA_DIR?: string }): StateFileData {
  return JSON.parse(readFileSync(join(ZK_DATA_DIR, 'zk-entrypoint.json'), 'utf8'));
}

/** Runs the `check` command with a valid set of environment variables, overridden by the given ones. */
export const runCheck = (variables: Variables) =>
  runEntrypoint(['check'], { ...buildStandaloneEnv(createTempDirectory()), ...variables });

/**
 * Returns the distinct error, warning and note codes in a text, sorted, such as "warning ZK-PEER-003". A `category`
 * such as PEER limits the result to the codes of that category.
 */
export function extractFindingCodes(text: string, category = ''): string[] {
  const matches = text.match(new RegExp(`(?:error|warning|note) ZK-${category}[A-Z\\d-]*`, 'g')) ?? [];
  return [...new Set(matches)].toSorted();
}

/**
 * Parses a message that asks the operator to confirm a risky start. Returns the ZK_CONSENT value that the message
 * suggests, and the 8-character token at the end of that value.
 */
export function extractConsent(text: string): { readonly consent: string; readonly token: string } {
  const [, consent = '', token = ''] = /ZK_CONSENT=(\S+?:([0-9a-f]{8}))/.exec(text) ?? [];
  return { consent, token };
}
