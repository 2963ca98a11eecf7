import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import type { Log } from '../../../../src/platform/logging/logger.ts';
import { AnnouncedStops } from '../../../../src/quorum/announced-stops.ts';
import { readBootstrapMarker } from '../../../../src/storage/io/bootstrap-marker.ts';
import { deleteHoldFile, writeHoldFile } from '../../../../src/storage/io/marker-files.ts';
import { quarantineData } from '../../../../src/storage/io/quarantine.ts';
import { readStateData } from '../../../../src/storage/io/read-state-file.ts';
import { type LockedVolume, VolumeLock } from '../../../../src/storage/io/volume-lock.ts';
import { STATE_FILE_NAME } from '../../../../src/storage/state-file.ts';
import { ControlRequests } from '../../../../src/supervisor/control-requests.ts';
import { getLastQuarantineTime } from '../../../../src/supervisor/startup/gates/repair.ts';
import { runStartup } from '../../../../src/supervisor/startup/run-startup.ts';
import type { StartupHost } from '../../../../src/supervisor/startup/startup-host.ts';
import { WaitReporter } from '../../../../src/supervisor/startup/waiting.ts';
import type { Variables } from '../../../../src/util/input.ts';
import { writeVolume } from '../../../support/data-files.ts';
import { createFakeMachine } from '../../../support/fake-machine.ts';
import { findClosedPort, listenForTest, UNIQUE_LOOPBACK_ADDRESS } from '../../../support/tcp-servers.ts';
import { encodeOperations, op } from '../../../support/transactions.ts';

let root: string;
const startups: { readonly lock: VolumeLock; readonly abortController: AbortController }[] = [];

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'zk-startup-'));
  for (const name of ['data', 'log']) mkdirSync(join(root, name));
});

afterEach(async () => {
  for (const { lock, abortController } of startups.splice(0)) {
    abortController.abort();
    await lock.release();
  }
  rmSync(root, { recursive: true });
});

/**
 * Begins the startup of a single-member ensemble with a fake supervisor. The returned `steps` array records which
 * supervisor functions the startup calls, in order.
 */
async function beginStartup(overrides: Variables = {}) {
  const variables = {
    ZK_REPLICAS: '1',
    ZK_USER: String(process.getuid?.()),
    ZK_DATA_DIR: join(root, 'data'),
    ZK_DATA_LOG_DIR: join(root, 'log'),
    ZK_CONF_DIR: join(root, 'conf'),
    ZK_LOG_DIR: join(root, 'logs'),
    ZK_CLIENT_ADDRESS: '127.0.0.1',
    ZK_CLIENT_PORT: String(await findClosedPort()),
    ...overrides,
  };
  const prepared = await resolveConfig(createFakeMachine({ release: '3.9.7', variables }), {
    versionAssumption: { kind: 'nothing' },
  });
  const abortController = new AbortController();
  const log: Log = { write: () => undefined, flush: async () => undefined };
  const scope = { log, signal: abortController.signal };
  const lock = new VolumeLock();
  startups.push({ lock, abortController });
  const waiting = new WaitReporter(scope);
  const steps: string[] = [];
  const host: StartupHost = {
    ...scope,
    waiting,
    lock,
    requests: new ControlRequests(),
    lifecycle: { stop: (cause) => void steps.push(`stop for ${cause}`), phase: 'preparing', jvm: undefined },
    endpoint: {
      announcedStops: new AnnouncedStops(Date.now),
      open: async () => {
        steps.push('open endpoint');
        return [];
      },
      publishMember: () => void steps.push('publish member'),
      publishAccess: () => {},
      releaseClientPort: async () => void steps.push(`write files after ${readdirSync(join(root, 'data'))}`),
    },
    tasks: { startFindingRechecks: () => undefined, startTlsReload: () => undefined },
  };
  const findingStore = prepared.findingStore;
  const getCodes = () => findingStore.findings.map(({ code }) => code);
  return { waiting, abortController, steps, getCodes, result: runStartup(prepared, host) };
}

async function waitUntil(condition: () => boolean): Promise<void> {
  await expect.poll(condition, { interval: 5 }).toBe(true);
}

it('the startup checks open the health endpoint as their last step, and write only a lock file to the data directory', async () => {
  const { steps, result } = await beginStartup();
  expect((await result)?.state.decision).toMatchObject({ isBootstrapping: false });
  expect(steps).toEqual(['publish member', 'open endpoint', 'write files after zk-entrypoint.lock']);
});

it('a member records its decision to bootstrap, and the marker that ties it to the volume, before the server starts', async () => {
  const { host } = UNIQUE_LOOPBACK_ADDRESS;
  const member = {
    id: 2,
    instance: 'b',
    ensemble: null,
    domain: null,
    servers: [],
    voters: [1, 2],
    known: [],
  };
  const status = { member: { ...member, volume: 'empty', waiting: true, emptyVote: 'yes' } };
  const body = JSON.stringify({ entrypoint: {}, ...status });
  const headers = { Server: 'zk-entrypoint', 'Content-Length': body.length };
  const server = createServer((_, response) => response.writeHead(200, headers).end(body));
  await using peer = await listenForTest(server, UNIQUE_LOOPBACK_ADDRESS);
  const ZK_ENSEMBLE = `127.0.0.1:2888:3888;${host}:2889:3889`;
  const variables = { ZK_REPLICAS: undefined, ZK_ENSEMBLE, ZK_MYID: '1', ZK_HEALTH_PORT: String(peer.port) };
  const { result } = await beginStartup(variables);
  expect((await result)?.state.decision).toMatchObject({ isBootstrapping: true });
  const dataDir = join(root, 'data');
  const bootstrapMarker = readBootstrapMarker(dataDir) ?? 'missing';
  expect(readStateData(dataDir)?.begun).toMatchObject({ isBootstrap: true, bootstrapMarker });
});

it('startup is refused before the health endpoint opens if the data volume belongs to another member', async () => {
  writeFileSync(join(root, 'data', 'myid'), '2\n');
  const { steps, getCodes, result } = await beginStartup();
  expect(await result).toBeUndefined();
  expect(getCodes()).toContain('ZK-VOLUME-001');
  expect(steps).toEqual([]);
});

it.each(['ZK_DATA_DIR', 'ZK_DATA_LOG_DIR'])(
  'if another server has locked a data directory, startup waits for up to the maximum shutdown time of a server (directory: %s)',
  async (sharedVariable) => {
    await (await beginStartup()).result;
    const otherVariable = sharedVariable === 'ZK_DATA_DIR' ? 'ZK_DATA_LOG_DIR' : 'ZK_DATA_DIR';
    mkdirSync(join(root, 'unshared'));
    const { waiting, abortController, steps, getCodes, result } = await beginStartup({
      [otherVariable]: join(root, 'unshared'),
      ZK_STOP_WAIT: '1000s',
      ZK_STOP_DELAY: '200s',
      ZK_STOP_TIMEOUT: '30s',
    });
    await waitUntil(() => waiting.current !== undefined);
    // The expected wait of 1235 s is the sum of the three ZK_STOP_* settings above and a grace period of 5 s.
    expect(waiting.current?.message).toContain('1235 s');
    abortController.abort();
    expect(await result).toBeUndefined();
    expect([steps, getCodes()]).toEqual([['open endpoint'], []]);
  },
);

it('the ids of the voting members are saved in the state file on the volume before the JVM starts', async () => {
  await (await beginStartup()).result;
  expect(readdirSync(join(root, 'data'))).toContain(STATE_FILE_NAME);
  const record = JSON.parse(readFileSync(join(root, 'data', STATE_FILE_NAME), 'utf8'));
  expect(record.begun.voters).toEqual([1]);
});

it('a single server whose logs are its whole history gets an empty snapshot', async () => {
  const log = encodeOperations(1, [op.createSession(), op.create('/a')]);
  writeVolume({ dataDir: join(root, 'data'), dataLogDir: join(root, 'log') }, { 'log.1': log });
  const { getCodes, result } = await beginStartup();
  expect(await result).toBeDefined();
  expect(getCodes()).toContain('ZK-VOLUME-080');
  expect(readdirSync(join(root, 'data/version-2'))).toEqual(['snapshot.0']);
  expect(readFileSync(join(root, 'log/version-2/log.1'))).toEqual(log);
});

it('a paused member opens its health endpoint, but does not continue its startup until the pause is lifted', async () => {
  const dataDir = join(root, 'data');
  writeHoldFile(dataDir, 'a test');
  const { waiting, steps, result } = await beginStartup();
  await waitUntil(() => waiting.current !== undefined);
  expect(waiting.current?.message).toContain('this member is held (a test)');
  expect(steps).toEqual(['open endpoint']);
  deleteHoldFile(dataDir);
  expect((await result)?.state.decision).toMatchObject({ isBootstrapping: false });
});

it.each(['data', 'log'])(
  'startup detects an earlier repair even if the files that the repair moved aside remain on only one of the two volumes (volume: %s)',
  async (survivingVolume) => {
    const directories = { dataDir: join(root, 'data'), dataLogDir: join(root, 'log') };
    const repairTime = new Date('2026-01-02T03:04:05Z');
    mkdirSync(join(root, survivingVolume, 'version-2'));
    quarantineData(directories as LockedVolume, repairTime);
    expect(getLastQuarantineTime(directories)).toBe(repairTime.getTime());
    expect((await (await beginStartup()).result)?.state.isResyncing).toBe(true);
  },
);
