/** Compares what many TLS clients cost zk-entrypoint and zkServer.sh, and what they lose in a restart. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { reservePortBlock } from '../support/local-ensemble/ports.ts';
import type { BenchFlags } from './flags.ts';
import type { Setup } from './measure.ts';
import { compareConnectionCosts } from './reconnect-costs.ts';
import { alternate, listContenders } from './reconnect-servers.ts';
import { type Outcome, type RoundResult, runRound } from './reconnect-sessions.ts';
import { compareSamples, type Row, ratioAtMost, type Target, valueAtMost } from './report.ts';
import { createTlsSetup } from './tls.ts';

const EVENTS = { restart: 'rolling restart', kill: 'kill of the leader' } as const;

export async function measureReconnections(setup: Setup, flags: BenchFlags): Promise<Row[]> {
  const directory = mkdtempSync(join(tmpdir(), 'zk-bench-'));
  const { ports, release } = await reservePortBlock(1);
  try {
    const tls = createTlsSetup(directory, ports[0] as number, 'ec');
    const { ours, plaintext, plain } = listContenders(setup, tls, flags.variables);
    const rounds = flags.rounds ?? setup.scaleRounds(3);
    const costRows = await compareConnectionCosts(setup, tls, { rounds, variables: flags.variables });
    const thousand = await alternate(rounds, [ours, plaintext], (each) => runRound(each, 1_000));
    // One round of zkServer.sh is enough to see whether it collapses, which may also end the round.
    const plainRound = await runRound(plain, 1_000).catch((error: Error) => error);
    thousand.push(plainRound instanceof Error ? [] : [plainRound]);
    const threeThousand = await alternate(1, [ours, plaintext], (each) => runRound(each, 3_000));
    return [
      ...costRows,
      ...describeRounds('1,000 sessions', thousand, { lost: valueAtMost(0), medianPause: ratioAtMost(3) }),
      ...(plainRound instanceof Error
        ? [{ what: '1,000 sessions, zkServer.sh', why: plainRound.message }]
        : []),
      ...describeRounds('3,000 sessions', threeThousand, { longestPause: valueAtMost(60_000) }),
    ];
  } finally {
    release();
    rmSync(directory, { recursive: true, force: true });
  }
}

function describeRounds(
  title: string,
  [ours = [], plaintext = [], plain = []]: RoundResult[][],
  targets: Partial<Record<'lost' | 'medianPause' | 'longestPause', Target>>,
): Row[] {
  const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);
  const eventRows = (['restart', 'kill'] as const).flatMap((event): Row[] => {
    const what = `${title}, ${EVENTS[event]}`;
    const select = (rounds: RoundResult[], key: keyof Outcome) =>
      rounds.flatMap((round) => round[event]?.[key] ?? []);
    const runs = select(ours, 'lost').length;
    if (runs < ours.length) return [{ what, why: 'the ensemble did not recover from the rolling restart' }];
    const plainLosses = select(plain, 'lost');
    const comparePauses = (key: keyof Outcome) =>
      compareSamples(select(ours, key), select(plaintext, key), 'plaintext');
    return [
      {
        what: `${what}: sessions lost in all rounds`,
        unit: 'in all',
        value: sum(select(ours, 'lost')),
        ...(plainLosses.length > 0 && {
          reference: { what: 'zkServer.sh in one round', value: sum(plainLosses) },
        }),
        target: targets.lost,
        runs,
      },
      {
        what: `${what}: median pause`,
        unit: 'ms',
        ...comparePauses('medianPauseMs'),
        target: targets.medianPause,
      },
      {
        what: `${what}: longest pause`,
        unit: 'ms',
        ...comparePauses('longestPauseMs'),
        target: targets.longestPause,
      },
    ];
  });
  const missed = ours.flatMap(({ missedWatches }) => missedWatches ?? []);
  return [
    ...eventRows,
    {
      what: `${title}: failed probes in the rolling restart`,
      unit: 'in all',
      value: sum(ours.map(({ failedProbes }) => failedProbes)),
      runs: ours.length,
    },
    {
      what: `${title}: watches that did not fire afterwards`,
      unit: 'in all',
      value: sum(missed),
      runs: missed.length,
    },
  ];
}
