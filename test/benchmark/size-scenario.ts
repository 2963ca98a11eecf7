/** One round of the size benchmark: the life of an ensemble of three members with generated data. */
import { readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { createLocalEnsemble } from '../support/local-ensemble/ensemble.ts';
import type { Launcher } from '../support/local-ensemble/launch.ts';
import type { LocalMember } from '../support/local-ensemble/member.ts';
import { cutPower, stop, wipeMemberVolume } from '../support/local-ensemble/member-actions.ts';
import { copyDataSet } from './large-data.ts';
import { readUsage } from './measure.ts';
import {
  countSnapshotsBegun,
  countSnapshotTransfers,
  isWritingSnapshot,
  readReplayMs,
  readTakeoverTimes,
} from './server-log.ts';
import { percentile } from './statistics.ts';
import { measureThroughput, SteadyWriter } from './write-load.ts';

/** A way to run ZooKeeper. */
export interface Variant {
  readonly name: string;
  readonly launch: Launcher;
  /**
   * Whether a rolling restart takes the leader last, as `kubectl zk restart` does. Otherwise members restart
   * from the highest ordinal down, as in a StatefulSet.
   */
  readonly restartsLeaderLast: boolean;
}

export interface Scenario {
  readonly znodes: number;
  /** The directory of the generated data. */
  readonly dataSet: string;
  /** The environment variables that slow down the volume of a member. */
  readonly slowVolume: Readonly<Record<string, string>>;
}

export type Figure =
  | 'coldStartMs'
  | 'p99Ms'
  | 'typicalP99Ms'
  | 'stopMs'
  | 'rejoinMs'
  | 'rejoinCpuMs'
  | 'rejoinReplayMs'
  | 'rejoinTransfers'
  | 'rollingGapMs'
  | 'leaderKillGapMs'
  | 'electionMs'
  | 'leaderSnapshotMs'
  | 'throughput'
  | 'peakRssMib'
  | 'emptyMemberMs'
  | 'emptyMemberTransfers'
  | 'slowRejoinMs'
  | 'slowRejoinTransfers'
  | 'load';

const WRITES_PER_SECOND = 200;
/** About the time that Kubernetes takes to replace a pod. */
const DOWNTIME_MS = 3_000;
const SETTLE_MS = 10_000;
const WARM_UP_MS = 5_000;
/** A whole minute, so that the samples include each periodic task of the supervisor. */
const LATENCY_SAMPLES = { count: 12, durationMs: 5_000 };
const THROUGHPUT_SAMPLES = { count: 5, durationMs: 3_000 };
const TIMEOUT_MS = 300_000;

/** Runs the scenario and passes each figure to `record`. @throws if a member does not serve in time */
export async function runScenario(
  { launch, restartsLeaderLast }: Variant,
  { dataSet, slowVolume }: Scenario,
  record: (figure: Figure, value: number) => void,
): Promise<void> {
  const ensemble = await createLocalEnsemble({ size: 3, launch });
  const { members } = ensemble;
  const waitUntilServing = () => ensemble.waitUntilServing({ timeoutMs: TIMEOUT_MS });
  const listFollowers = async () => {
    const leader = await ensemble.leader();
    return members.filter((member) => member !== leader).toReversed();
  };
  /** Starts a stopped member after the downtime, and measures how it rejoins. */
  const rejoin = async (member: LocalMember, env: Scenario['slowVolume'] = {}) => {
    await sleep(DOWNTIME_MS);
    const transfersBefore = countSnapshotTransfers(member);
    const startMs = performance.now();
    member.start({ env });
    await waitUntilServing();
    return { ms: performance.now() - startMs, transfers: countSnapshotTransfers(member) - transfersBefore };
  };
  const stopFollower = async () => {
    const follower = (await listFollowers())[0] as LocalMember;
    await stop(follower);
    return follower;
  };
  let writer: SteadyWriter | undefined;
  try {
    copyDataSet(dataSet, members);
    await flushDisks();
    const startMs = performance.now();
    for (const member of members) member.start();
    await waitUntilServing();
    record('coldStartMs', performance.now() - startMs);

    const steadyWriter = new SteadyWriter(members, WRITES_PER_SECOND);
    writer = steadyWriter;
    await sleep(SETTLE_MS);
    const order = restartsLeaderLast
      ? [...(await listFollowers()), await ensemble.leader()]
      : members.toReversed();
    const rollingRestart = await writer.observe(async () => {
      for (const member of order) {
        const stopStartMs = performance.now();
        await stop(member);
        record('stopMs', performance.now() - stopStartMs);
        const { ms, transfers } = await rejoin(member);
        record('rejoinMs', ms);
        record('rejoinReplayMs', readReplayMs(member));
        record('rejoinTransfers', transfers);
        record('rejoinCpuMs', readUsage(member.jvmPid() ?? 0).cpuMs);
      }
    });
    record('rollingGapMs', rollingRestart.gapMs);

    const leader = await ensemble.leader();
    const survivors = await listFollowers();
    const leaderKill = await writer.observe(async () => {
      await cutPower(leader);
      await sleep(DOWNTIME_MS);
      await ensemble.waitUntilServing({ timeoutMs: TIMEOUT_MS, members: survivors });
    });
    record('leaderKillGapMs', leaderKill.gapMs);
    const takeover = readTakeoverTimes(await ensemble.leader());
    record('electionMs', takeover.electionMs);
    record('leaderSnapshotMs', takeover.snapshotMs);
    await rejoin(leader);

    const replaced = await stopFollower();
    wipeMemberVolume(replaced);
    const emptyMember = await rejoin(replaced);
    record('emptyMemberMs', emptyMember.ms);
    record('emptyMemberTransfers', emptyMember.transfers);

    const measureWrites = (durationMs: number) => measureThroughput(members, durationMs);
    await measureWrites(WARM_UP_MS);
    for (const perSecond of await sampleBetweenSnapshots(members, THROUGHPUT_SAMPLES, measureWrites))
      record('throughput', perSecond);
    // Latency is measured after the full load. In a JVM's first minute, it mostly shows how busy the JIT compiler is.
    const measureLatencies = async (durationMs: number) =>
      (await steadyWriter.observe(() => sleep(durationMs))).latenciesMs;
    const latencySamples = await sampleBetweenSnapshots(members, LATENCY_SAMPLES, measureLatencies);
    for (const sample of latencySamples) record('typicalP99Ms', percentile(sample, 99));
    record('p99Ms', percentile(latencySamples.flat(), 99));
    record('peakRssMib', Math.max(...members.map(readPeakRssMib)));
    record('load', loadavg()[1] ?? 0);

    // The slow volume is measured last, because the member may never manage to rejoin.
    const slow = await rejoin(await stopFollower(), slowVolume);
    record('slowRejoinMs', slow.ms);
    record('slowRejoinTransfers', slow.transfers);
  } finally {
    await writer?.stop();
    await ensemble.close();
  }
}

/**
 * Takes samples during which no member writes a snapshot. Over a long run both variants write one per snapCount, but
 * one that happens to fall into a sample of a few seconds would decide its result.
 */
async function sampleBetweenSnapshots<Sample>(
  members: readonly LocalMember[],
  { count, durationMs }: { count: number; durationMs: number },
  measure: (durationMs: number) => Promise<Sample>,
): Promise<Sample[]> {
  const countAll = () => members.reduce((sum, member) => sum + countSnapshotsBegun(member), 0);
  const samples: Sample[] = [];
  while (samples.length < count) {
    const begunBefore = countAll();
    if (members.some(isWritingSnapshot)) {
      await sleep(500);
      continue;
    }
    await flushDisks();
    const value = await measure(durationMs);
    if (countAll() === begunBefore) samples.push(value);
  }
  return samples;
}

/** ZooKeeper does not fsync a periodic snapshot. The kernel would write it up to 30 s later, and delay every fsync on the disk. */
async function flushDisks(): Promise<void> {
  await execa('sync');
}

function readPeakRssMib(member: LocalMember): number {
  const status = readFileSync(`/proc/${member.jvmPid()}/status`, 'utf8');
  return Number(/^VmHWM:\s+(\d+)/m.exec(status)?.[1]) / 1_024;
}
