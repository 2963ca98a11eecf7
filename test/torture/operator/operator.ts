import { setTimeout as sleep } from 'node:timers/promises';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { write } from '../../support/local-ensemble/member-actions.ts';
import { Writer } from '../../support/local-ensemble/writer.ts';
import { poll } from '../../support/poll.ts';
import { readTree } from '../checker/read-tree.ts';
import { digestTree, type ZnodeTree } from '../checker/tree.ts';
import type { RandomGenerator } from '../plan/random.ts';
import { Model, type State, ViolationError } from './model.ts';
import type { Pods } from './pods.ts';

export const ROOT = '/operator';
const ADVICE_TIMEOUT_MS = 150_000;
const ELECTION_TIMEOUT_MS = 20_000;
const WRITE_PAUSE_MS = 100;

export interface CommandResult {
  readonly exitCode: number | undefined;
  readonly output: string;
}

export interface CommandCount {
  runs: number;
  interrupted: number;
  refused: number;
}

/** A command that replaces the data, with the state that it announces. */
export interface Replacement {
  readonly name: string;
  readonly args: readonly string[];
  readonly state: State | undefined;
  readonly mayBeRefused: boolean;
}

/** Runs commands under a writer, counts them, and checks their results against the model. */
export class Operator {
  readonly pods: Pods;
  readonly random: RandomGenerator;
  readonly print: (line: string) => void;
  readonly model = new Model();
  readonly counts = new Map<string, CommandCount>();
  readonly archives: { readonly file: string; readonly state: State }[] = [];
  /** Moments without writes. `isIntact` is false once a restore or a new volume may have cut the history since. */
  readonly moments: { readonly time: string; readonly state: State; isIntact: boolean }[] = [];
  /** The last restore, if it was interrupted after it had begun. */
  interrupted: Replacement | undefined;
  acknowledgedCount = 0;
  #writerCount = 0;

  constructor(pods: Pods, random: RandomGenerator, print: (line: string) => void) {
    this.pods = pods;
    this.random = random;
    this.print = print;
  }

  /** Runs and counts a command. A failure is a violation unless the command was interrupted or may be refused. */
  async run(
    name: string,
    command: () => Promise<CommandResult>,
    { failAt, mayBeRefused = false }: { failAt?: string | undefined; mayBeRefused?: boolean } = {},
  ): Promise<CommandResult> {
    const result = await command();
    const count = this.counts.get(name) ?? { runs: 0, interrupted: 0, refused: 0 };
    this.counts.set(name, count);
    count.runs += 1;
    const isInterrupted = failAt !== undefined && result.output.includes('connection lost');
    this.print(
      `  ${name}${isInterrupted ? `, connection lost at "${failAt}"` : ''}: exit code ${result.exitCode}`,
    );
    if (isInterrupted) count.interrupted += 1;
    else if (result.exitCode !== 0) {
      count.refused += 1;
      const isNecessary = mayBeRefused || (await this.#wasOvertaken(name, result.output));
      if (!isNecessary) throw new ViolationError('refused', `${name} failed needlessly:\n${result.output}`);
    }
    return result;
  }

  /** Runs a restore, an undo or a recovery, and records what its result promises. */
  async replaceData(replacement: Replacement, failAt?: string): Promise<void> {
    const { name, args, state, mayBeRefused } = replacement;
    const command = () => this.underWriter(() => this.pods.kubectlZk(args, { failAt }));
    const { exitCode, output } = await this.run(name, command, { failAt, mayBeRefused });
    if (exitCode !== 0 && !output.includes('has begun')) return;
    if (state === undefined)
      throw new ViolationError('not refused', `${name} had no data to restore:\n${output}`);
    for (const moment of this.moments) moment.isIntact = false;
    const { model } = this;
    const wasInterrupted = this.interrupted !== undefined;
    const hasServed = wasInterrupted && model.pending.length === 0;
    // The completion of a restore that already serves says that it keeps the writes made since.
    const keepsData = hasServed && /Plan: complete/.test(output);
    const cancels = name === 'restore --undo' && /Plan: (cancel|nothing to undo)/.test(output);
    this.interrupted = exitCode === 0 ? undefined : replacement;
    if (keepsData) return;
    if (cancels) model.pending = exitCode === 0 ? [] : model.pending;
    else if (exitCode === 0) model.replace(state);
    else model.pending.push(state);
  }

  /** Runs an action while a client writes. Its parent znode is in no archive, so it cannot write after a restore. */
  async underWriter<T>(action: () => Promise<T>): Promise<T> {
    const [member] = await this.pods.listServing();
    if (member === undefined) return action();
    this.#writerCount += 1;
    const parent = `${ROOT}/${this.#writerCount}-`;
    const hasParent = await write(member, parent, '').then(
      () => true,
      () => false,
    );
    // An interrupted restore may have begun to serve just before this write.
    this.model.pending = this.model.pending.map((state) => ({
      ...state,
      openParents: [...state.openParents, parent],
    }));
    const writer = new Writer(this.pods.members, parent, { pauseMs: WRITE_PAUSE_MS });
    try {
      return await action();
    } finally {
      const { acknowledged } = await writer.end();
      this.acknowledgedCount += acknowledged.length;
      const paths = acknowledged.map((number) => `${parent}/${String(number).padStart(10, '0')}`);
      this.model.addWrites(parent, hasParent ? [parent, ...paths] : paths);
    }
  }

  /** Checks that all serving members have the expected state. Returns their tree, unless none can be read. */
  async verify(): Promise<ZnodeTree | undefined> {
    const trees: [LocalMember, ZnodeTree][] = [];
    for (const member of await this.pods.listServing()) {
      const tree = await readTree(member, [ROOT]).catch(() => undefined);
      if (tree === undefined) continue;
      this.model.observe(new Set(tree.keys()));
      trees.push([member, tree]);
    }
    const isSwitching = this.interrupted !== undefined;
    if (!isSwitching && new Set(trees.map(([, tree]) => digestTree(tree))).size > 1)
      throw new ViolationError(
        'different trees',
        trees.map(([{ name }, tree]) => `${name}: ${digestTree(tree)}`).join(', '),
      );
    return trees.at(-1)?.[1];
  }

  /** Runs the same command again, as an interrupted restore advises. */
  async completeInterruptedRestore(): Promise<void> {
    if (this.interrupted === undefined) return;
    await this.verify();
    await this.replaceData({ ...this.interrupted, mayBeRefused: false });
    this.interrupted = undefined;
  }

  /** Follows the advice of the last command and of the waiting members until every member serves. */
  async followAdvice(): Promise<ZnodeTree> {
    await this.completeInterruptedRestore();
    const deadlineMs = Date.now() + ADVICE_TIMEOUT_MS;
    const triedTokens = new Set<string>();
    let recoverAtMs = Date.now() + ELECTION_TIMEOUT_MS;
    for (;;) {
      const serving = await this.pods.listServing();
      const tree = serving.length === this.pods.members.length ? await this.verify() : undefined;
      if (tree !== undefined) return tree;
      const advice: string[] = [];
      for (const member of this.pods.members.filter((candidate) => !serving.includes(candidate))) {
        const { waiting } = (await this.pods.fetchStatus(member))?.entrypoint ?? {};
        advice.push(
          `${member.name}: ${waiting ? `${waiting.for}; ${waiting.remedy}` : member.readLogTail()}`,
        );
        const token = /zk-entrypoint consent (\w{8})$/.exec(waiting?.remedy ?? '')?.[1];
        if (token === undefined || triedTokens.has(token) || !(await this.#needsConsent())) continue;
        triedTokens.add(token);
        await this.run('consent', () => this.pods.kubectlZk(['consent', token, member.name]));
        break;
      }
      if (
        serving.length === 0 &&
        Date.now() > recoverAtMs &&
        /run (kubectl zk|zk-entrypoint) recover/.test(advice.join())
      ) {
        recoverAtMs = Number.POSITIVE_INFINITY;
        const args = ['recover', '--timeout', '120s'];
        await this.replaceData({ name: 'recover', args, state: this.model.current, mayBeRefused: false });
      } else if (Date.now() > deadlineMs)
        throw new ViolationError(
          'not converged',
          `the advice does not lead to a serving ensemble:\n${advice.join('\n')}`,
        );
      await sleep(500);
    }
  }

  /** An interrupted restore that begins to serve leaves `recover` nothing to do, and can no longer be canceled. */
  async #wasOvertaken(name: string, output: string): Promise<boolean> {
    if (name === 'recover') return this.waitForAnyServing();
    if (!output.includes('began to serve') || this.model.pending.length === 0) return false;
    await this.waitForAnyServing();
    await this.verify();
    return this.model.pending.length === 0;
  }

  /** Returns false if no member serves within the time that a start and an election take. */
  async waitForAnyServing(): Promise<boolean> {
    const isAnyServing = async () => (await this.pods.listServing()).length > 0;
    return poll(isAnyServing, { timeoutMs: ELECTION_TIMEOUT_MS, intervalMs: 500, otherwise: () => false });
  }

  /** The manual allows a consent only while the members that have started are no majority, and some have data. */
  async #needsConsent(): Promise<boolean> {
    const statuses = await Promise.all(this.pods.voters.map((member) => this.pods.fetchStatus(member)));
    const reports = statuses.map((status) => status?.member);
    const votingCount = reports.filter((report) => report?.volume !== 'empty' || !report.waiting).length;
    return reports.some((report) => report?.volume === 'data') && votingCount <= reports.length / 2;
  }
}
