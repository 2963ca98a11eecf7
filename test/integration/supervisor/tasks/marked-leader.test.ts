import { mkdirSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Peer } from '../../../../src/quorum/peer.ts';
import { DATA_MARK_FILE, type DataMark } from '../../../../src/storage/data-mark.ts';
import type { MemberContext } from '../../../../src/supervisor/context.ts';
import { MemberState } from '../../../../src/supervisor/member-state.ts';
import { JoinGuard } from '../../../../src/supervisor/tasks/join-guard.ts';
import { createMarkedLeaderCheck, mayWinTie } from '../../../../src/supervisor/tasks/marked-leader.ts';
import { ReplicaMonitor } from '../../../../src/supervisor/tasks/replica-monitor.ts';
import { writeDataFile } from '../../../support/data-files.ts';
import { createTempDirectory } from '../../../support/run-program.ts';
import {
  listenForTest,
  startRespondingServer,
  type TestServer,
  UNIQUE_LOOPBACK_ADDRESS,
} from '../../../support/tcp-servers.ts';
import { createPeer } from '../../../unit/quorum/peer.ts';
import { createMember, createObservation, createVolume } from '../../../unit/supervisor/startup/member.ts';

const MARK: DataMark = { zxid: '0x90', basis: 'digest', detail: 'another digest' };

type Answer = 'marked' | 'unmarked' | 'silent';

const getHost = (id: number) => UNIQUE_LOOPBACK_ADDRESS.host.replace(/\d+$/, `1${id}`);

function closeAfterTest(server: TestServer): number {
  onTestFinished(async () => server[Symbol.asyncDispose]());
  return server.port;
}

/** Creates member 1 of three. The test controls the mode of its server, and how the other two answer /status. */
async function createContext(startupResponses: readonly Peer[] = []) {
  const world = { mode: 'leader', answers: { 2: 'unmarked', 3: 'unmarked' } as Record<number, Answer> };
  const respondWithMode = (mode: string) => `Zookeeper version: 3.9.6\nMode: ${mode}\n`;
  const clientPort = closeAfterTest(
    await startRespondingServer(
      () =>
        world.mode === 'electing'
          ? 'This ZooKeeper instance is not currently serving requests\n'
          : respondWithMode(world.mode),
      { host: getHost(1), port: 0 },
    ),
  );
  const dataDir = createTempDirectory();
  const base = await createMember();
  let healthPort = 0;
  for (const id of [2, 3]) {
    const { name: ensemble, domain } = base.ensembleName;
    const identity = { id, instance: `of ${id}`, ensemble, domain, servers: [], voters: base.voters };
    const member = { ...identity, volume: 'data', known: [], waiting: false };
    const supervisor = createServer((_, response) => {
      const dataMark = world.answers[id] === 'marked' ? MARK : undefined;
      const body = JSON.stringify({ entrypoint: {}, member, dataMark });
      if (world.answers[id] !== 'silent')
        response.writeHead(200, { server: 'zk-entrypoint', 'content-length': body.length }).end(body);
    });
    const host = getHost(id);
    healthPort = closeAfterTest(await listenForTest(supervisor, { host, port: healthPort }));
    closeAfterTest(
      await startRespondingServer(() => respondWithMode('follower'), { host, port: clientPort }),
    );
  }
  const settings = { ...base.config.settings, dataDir, healthPort, clientPort, clientAddress: getHost(1) };
  const member = {
    ...base,
    peers: [2, 3].map((id) => ({ id, host: getHost(id) })),
    config: {
      ...base.config,
      settings,
      input: { ...base.config.input, extension: { jar: 'extension.jar' } },
    },
  } as unknown as typeof base;
  const state = new MemberState(createObservation(member, createVolume(member), startupResponses));
  const context = { state, log: { write: () => undefined } } as unknown as MemberContext;
  return { context, world, markPath: join(dataDir, DATA_MARK_FILE) };
}

describe('a member that needs a snapshot', () => {
  const REACH_RECORDER = { expectSnapshot: async () => undefined } as never;
  const createGuard = (context: MemberContext) =>
    new JoinGuard(context, { recordCheck: () => undefined } as never, REACH_RECORDER);

  it.each<[readonly Answer[], boolean]>([
    [['marked'], false],
    [['marked', 'silent'], false],
    [['marked', 'unmarked'], true],
    [['silent'], true],
  ])('after the answers %j, accepts it from the leader: %s', async (answers, isAccepted) => {
    const { context, world } = await createContext();
    const guard = createGuard(context);
    for (const answer of answers) {
      world.answers[2] = answer;
      expect(await guard.mayFollow(2)).toBe(true);
    }
    expect(await guard.mayReceiveSnapshot()).toBe(isAccepted);
  });

  it('lowers the recorded reach before it allows a TRUNC sync', async () => {
    const { context } = await createContext();
    const expectTruncation = vi.fn(async () => undefined);
    const guard = new JoinGuard(
      context,
      { recordCheck: () => undefined } as never,
      { expectTruncation } as never,
    );
    expect(await guard.mayTruncate(0x1_0000_0005n)).toBe(true);
    expect(expectTruncation).toHaveBeenCalledExactlyOnceWith(0x1_0000_0005n);
  });

  it('refuses it from a silent leader that was marked during the startup', async () => {
    const { name: ensemble, domain } = (await createMember()).ensembleName;
    const { context, world } = await createContext([
      createPeer(2, { ensemble, domain }, { report: { entrypoint: {}, dataMark: MARK } }),
    ]);
    const guard = createGuard(context);
    world.answers[2] = 'silent';
    await guard.mayFollow(2);
    expect(await guard.mayReceiveSnapshot()).toBe(false);
  });

  it.each<[Answer, Answer, boolean]>([
    ['unmarked', 'marked', false],
    ['marked', 'unmarked', true],
    ['unmarked', 'silent', true],
  ])(
    'if the leader is %s, accepts it from a follower that is %s: %s',
    async (leader, follower, isAccepted) => {
      const { context, world } = await createContext();
      const guard = createGuard(context);
      world.answers = { 2: leader, 3: follower };
      await guard.mayFollow(2);
      expect(await guard.mayReceiveSnapshot(3)).toBe(isAccepted);
      expect(await guard.mayFollow(2)).toBe(true);
    },
  );

  it('stops following the leader whose snapshot it has refused, and accepts that of another', async () => {
    const { context, world } = await createContext();
    const guard = createGuard(context);
    world.answers[2] = 'marked';
    await guard.mayFollow(2);
    await guard.mayReceiveSnapshot();
    expect(await guard.mayFollow(2)).toBe(false);
    expect([await guard.mayFollow(3), await guard.mayReceiveSnapshot()]).toEqual([true, true]);
  });
});

describe('a member with the id 1 that takes part in an election', () => {
  it.each<[boolean, number, Answer, boolean]>([
    [false, 2, 'unmarked', true],
    [true, 2, 'unmarked', false],
    [true, 2, 'silent', false],
    [true, 1, 'unmarked', true],
    [true, 1, 'marked', true],
    [true, 1, 'silent', true],
  ])(
    'if it is marked (%s), member %i has led, and member 2 is %s, may win a tie: %s',
    async (isMarked, formerLeaderId, answer, mayWin) => {
      const { context, world, markPath } = await createContext();
      if (isMarked) writeDataFile(markPath, JSON.stringify(MARK));
      const monitor = new ReplicaMonitor();
      await monitor.loadMark(context);
      world.answers[2] = answer;
      const state = { member: { ...context.state.member, voters: [1, 2] } };
      expect(await mayWinTie({ state } as never, monitor, formerLeaderId)).toBe(mayWin);
    },
  );
});

describe('a marked leader', () => {
  async function createMarkedLeader() {
    vi.useFakeTimers({ toFake: ['performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const { context, world, markPath } = await createContext();
    writeDataFile(markPath, JSON.stringify(MARK));
    const monitor = new ReplicaMonitor();
    await monitor.loadMark(context);
    const election = { isLeading: true };
    const check = createMarkedLeaderCheck(context, election, monitor);
    const givesWayAfter = async (seconds: number) => {
      const request = vi.fn();
      context.state.jvm = { pid: 1, request };
      vi.advanceTimersByTime(seconds * 1_000);
      await check();
      return request.mock.calls.flat().includes('step-down');
    };
    return { world, markPath, monitor, election, givesWayAfter };
  }

  it('gives way less and less often if it wins again', async () => {
    const { givesWayAfter } = await createMarkedLeader();
    const results = [];
    for (const seconds of [0, 29, 1, 59, 1, 119, 1]) results.push(await givesWayAfter(seconds));
    expect(results).toEqual([true, false, true, false, true, false, true]);
  });

  it.each([
    ['follower', true],
    ['electing', false],
  ])('after a lost election in the mode %s, gives way again at once: %s', async (mode, isAtOnce) => {
    const { world, election, givesWayAfter } = await createMarkedLeader();
    expect(await givesWayAfter(0)).toBe(true);
    world.mode = mode;
    election.isLeading = false;
    expect(await givesWayAfter(2)).toBe(false);
    election.isLeading = true;
    expect(await givesWayAfter(2)).toBe(isAtOnce);
  });

  it('stays if the others have no quorum without marked data', async () => {
    const { world, givesWayAfter } = await createMarkedLeader();
    world.answers[3] = 'marked';
    expect(await givesWayAfter(0)).toBe(false);
  });

  it('loses its mark when the operator deletes the file, even if it has never served', async () => {
    const { markPath, monitor, givesWayAfter } = await createMarkedLeader();
    rmSync(markPath);
    expect([await givesWayAfter(0), monitor.mark]).toEqual([false, undefined]);
  });

  it('keeps its mark if the file cannot be read', async () => {
    const { markPath, monitor, givesWayAfter } = await createMarkedLeader();
    rmSync(markPath);
    mkdirSync(markPath);
    expect([await givesWayAfter(0), monitor.mark]).toEqual([true, MARK]);
  });
});
