import { setTimeout as sleep } from 'node:timers/promises';
import { formatMarkdownTable } from '../../../scripts/lib/markdown-table.ts';
import { waitUntilServing } from '../../support/local-ensemble/ensemble.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { write } from '../../support/local-ensemble/member-actions.ts';
import type { Violation } from '../checker/violation.ts';
import { createSeededRandom, pickRandom } from '../plan/random.ts';
import { type Action, actions, backUp } from './actions.ts';
import { exactly, ViolationError } from './model.ts';
import { Operator, ROOT } from './operator.ts';
import { type PodOptions, Pods } from './pods.ts';

export interface OperatorRun extends PodOptions {
  readonly seed: number;
  readonly commands: number;
  /** The actions to draw from. An empty list means all. */
  readonly only: readonly string[];
  print(line: string): void;
}

/** How long clients keep writing after an interrupted restore, before the operator runs another command. */
const INTERRUPTION_PAUSE_MS = 5_000;

/** Runs a seeded sequence of an operator's commands until the first violation, and returns the exit code. */
export async function runOperator(options: OperatorRun): Promise<number> {
  const { seed, membership, print } = options;
  const pods = await Pods.create(options);
  const operator = new Operator(pods, createSeededRandom(seed), print);
  let violation: Violation | undefined;
  try {
    await runActions(operator, options);
  } catch (error) {
    if (!(error instanceof ViolationError)) throw error;
    violation = error.violation;
    for (const member of pods.members)
      print(`\nthe log of ${member.name} ends with:\n${member.readLogTail()}`);
  } finally {
    await pods.close();
  }
  const rows = [...operator.counts]
    .toSorted(([a], [b]) => a.localeCompare(b))
    .map(([name, { runs, interrupted, refused }]) => [name, ...[runs, interrupted, refused].map(String)]);
  print(
    `\n${formatMarkdownTable([['command', 'count', 'interrupted', 'refused'], ...rows], { numbersFrom: 1 })}`,
  );
  print(
    `\nseed ${seed}, ${membership} membership: ${countCommands(operator)} commands, ${operator.acknowledgedCount} acknowledged writes, ${violation ? `${violation.guarantee}: ${violation.text}` : 'no violation'}`,
  );
  return violation === undefined ? 0 : 1;
}

async function runActions(operator: Operator, { commands, only }: OperatorRun): Promise<void> {
  const { pods, model, random } = operator;
  pods.start(...pods.members);
  await waitUntilServing(pods.members, { timeoutMs: 300_000 });
  await write(pods.members[0] as LocalMember, ROOT, '');
  model.current = exactly([ROOT]);
  await backUp(operator);
  const allowed = actions.filter(({ name }) => only.length === 0 || only.includes(name));
  const weigh = (getWeight: (action: Action) => number | undefined) =>
    allowed.flatMap((action) => Array.from({ length: getWeight(action) ?? 0 }, () => action));
  while (countCommands(operator) < commands) {
    const followUps = operator.interrupted ? weigh((action) => action.weightAfterInterruption) : [];
    const isFollowUp = followUps.length > 0 && random() < 0.8;
    if (isFollowUp) {
      await operator.underWriter(() => sleep(INTERRUPTION_PAUSE_MS));
      // The model must know whether the interrupted restore has served, because that decides what an undo brings back.
      await operator.waitForAnyServing();
      await operator.verify();
    } else {
      await operator.followAdvice();
      operator.moments.push({ time: new Date().toISOString(), state: model.current, isIntact: true });
    }
    const action = pickRandom(random, isFollowUp ? followUps : weigh(({ weight }) => weight));
    operator.print(action.name);
    await action.run(operator);
  }
  await operator.followAdvice();
}

function countCommands({ counts }: Operator): number {
  return [...counts.values()].reduce((sum, { runs }) => sum + runs, 0);
}
