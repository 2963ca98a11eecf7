import { fetchVerboseStatus } from '../../src/quorum/io/supervisor-client.ts';
import { connectToMember } from '../../src/zookeeper/io/client.ts';
import { createLocalEnsemble } from '../support/local-ensemble/ensemble.ts';
import { createEntrypointLauncher } from '../support/local-ensemble/launch.ts';
import type { LocalMember } from '../support/local-ensemble/member.ts';
import { cutPower, stop, write } from '../support/local-ensemble/member-actions.ts';
import { findMissingWrites, Writer } from '../support/local-ensemble/writer.ts';
import { poll } from '../support/poll.ts';
import type { Setup } from './measure.ts';
import { type Row, valueAtMost } from './report.ts';
import { median } from './statistics.ts';

const ROUNDS = 3;
const SERVING_WAIT_OPTIONS = { timeoutMs: 60_000 };

/** Measures the longest time without writes after a leader kill and during a rolling restart. */
export async function measureRestartGaps(setup: Setup): Promise<Row[]> {
  const ensemble = await createLocalEnsemble({ size: 3, launch: createEntrypointLauncher(setup) });
  const { members } = ensemble;
  const restart = async (member: LocalMember, terminate: typeof stop) => {
    await terminate(member);
    member.start();
    await ensemble.waitUntilServing(SERVING_WAIT_OPTIONS);
  };
  try {
    for (const member of members) member.start();
    await ensemble.waitUntilServing(SERVING_WAIT_OPTIONS);
    const parents = ['/one', '/two', '/three'];
    for (const parent of parents) await write(members[0], parent, '');
    const writers = parents.map((parent) => new Writer(members, parent));
    // An outage of the whole ensemble stalls every writer, while the loss of one member stalls only some. The
    // shortest gap among the writers is therefore the closest upper bound for the outage.
    const takeGapMs = () => Math.min(...writers.map((writer) => writer.takeLongestGapMs()));
    const killGapsMs: number[] = [];
    const restartGapsMs: number[] = [];
    for (let round = 0; round < setup.scaleRounds(ROUNDS); round += 1) {
      takeGapMs();
      await restart(await ensemble.leader(), cutPower);
      killGapsMs.push(takeGapMs());
      for (const member of members.toReversed()) await restart(member, stop);
      restartGapsMs.push(takeGapMs());
    }
    for (const writer of writers) await writer.end();
    return [
      createRow('after a leader kill', killGapsMs, 2_000),
      createRow('in a rolling restart', restartGapsMs, 2_000),
    ];
  } finally {
    await ensemble.close();
  }
}

function createRow(when: string, gaps: readonly number[], limitMs: number): Row {
  return {
    what: `write gap ${when}`,
    unit: 'ms',
    value: median(gaps),
    target: valueAtMost(limitMs),
    runs: gaps.length,
  };
}

const ZNODES = 10_000;
const CONCURRENT_WRITES = 50;

/** Measures the write gaps of scaling from three members to five and back, and counts the lost acknowledged writes. */
export async function measureScalingGaps(setup: Setup): Promise<Row[]> {
  const rounds: Awaited<ReturnType<typeof scaleOnce>>[] = [];
  for (let round = 0; round < setup.scaleRounds(ROUNDS); round += 1) rounds.push(await scaleOnce(setup));
  const lost = rounds.reduce((sum, round) => sum + round.lost, 0);
  return [
    createRow(
      `from 3 to 5 members, ${ZNODES} znodes`,
      rounds.map(({ up }) => up),
      1_000,
    ),
    createRow(
      'from 5 to 3 members',
      rounds.map(({ down }) => down),
      2_000,
    ),
    {
      what: 'acknowledged writes lost in scaling',
      unit: 'in all',
      value: lost,
      target: valueAtMost(0),
      runs: rounds.length,
    },
  ];
}

async function scaleOnce(setup: Setup): Promise<{ up: number; down: number; lost: number }> {
  const launch = createEntrypointLauncher(setup, { ZK_MEMBERSHIP: 'dynamic' });
  const { members, memberAddresses, waitUntilServing, close } = await createLocalEnsemble({
    size: 5,
    launch,
  });
  const original = members.slice(0, 3);
  const added = members.slice(3);
  const [first] = members;
  try {
    for (const member of original) member.start({ memberAddresses: memberAddresses.slice(0, 3), launch });
    await waitUntilServing({ ...SERVING_WAIT_OPTIONS, members: original });
    await waitForVoters(3, first);
    await createZnodes(first);
    const writer = new Writer(original, '/written');
    await poll(() => writer.acknowledgedCount >= 20);
    writer.takeLongestGapMs();
    for (const member of added) member.start({ memberAddresses, launch });
    await waitForVoters(5, first);
    const up = writer.takeLongestGapMs();
    const { exitCode, stderr } = await first.run(['scale', '3'], { memberAddresses, launch });
    if (exitCode !== 0) throw new Error(stderr);
    const down = writer.takeLongestGapMs();
    const { acknowledged } = await writer.end();
    return { up, down, lost: (await findMissingWrites(first, '/written', acknowledged)).length };
  } finally {
    await close();
  }
}

async function waitForVoters(count: number, { host, healthPort: port }: LocalMember): Promise<void> {
  const hasVoters = async () => {
    const status = await fetchVerboseStatus({ host, port, timeoutMs: 1_000 });
    const servers = status?.member?.committed?.servers ?? [];
    return servers.filter((line) => line.includes(':participant')).length === count;
  };
  await poll(hasVoters, {
    timeoutMs: SERVING_WAIT_OPTIONS.timeoutMs,
    intervalMs: 20,
    describe: () => `${count} voters`,
  });
}

/** Creates the znodes that a new member has to copy. */
async function createZnodes({ host, port }: LocalMember): Promise<void> {
  const session = await connectToMember({ host, port, timeoutMs: 10_000 });
  if (session.kind === 'failed') throw new Error(session.message);
  const create = async (path: string) => {
    const result = await session.create({ path, value: 'x'.repeat(100), ephemeral: false });
    if (result.kind === 'failed') throw new Error(result.message);
  };
  for (const path of ['/written', '/filled']) await create(path);
  for (let from = 0; from < ZNODES; from += CONCURRENT_WRITES)
    await Promise.all(
      Array.from({ length: CONCURRENT_WRITES }, (_, index) => create(`/filled/${from + index}`)),
    );
  await session.close();
}
