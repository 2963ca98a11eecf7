/** What an operator does. Each action runs one command, or a few that belong together. */

import { join } from 'node:path';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { wipeMemberVolume } from '../../support/local-ensemble/member-actions.ts';
import { poll } from '../../support/poll.ts';
import { pickRandom, shuffle } from '../plan/random.ts';
import { coversTime } from './coverage.ts';
import { describeDifference, exactly, ViolationError } from './model.ts';
import type { Operator } from './operator.ts';
import { INITIAL_SIZE } from './pods.ts';

export interface Action {
  readonly name: string;
  readonly weight: number;
  /** The weight right after an interrupted restore. Without one, the operator first completes that restore. */
  readonly weightAfterInterruption?: number;
  run(operator: Operator): Promise<void>;
}

const WAIT_TIMEOUT_MS = 150_000;
const TIMEOUT_FLAGS = ['--timeout', '120s'];
const DONE = { exitCode: 0, output: '' };

export const actions: readonly Action[] = [
  { name: 'backup', weight: 1, run: backUp },
  { name: 'restore', weight: 5, weightAfterInterruption: 3, run: restore },
  { name: 'restore --at', weight: 2, run: restoreMoment },
  { name: 'restore --without', weight: 1, run: restoreWithoutMember },
  { name: 'restore --undo', weight: 2, weightAfterInterruption: 4, run: undo },
  { name: 'restore --delete-quarantine', weight: 1, weightAfterInterruption: 1, run: deleteQuarantine },
  { name: 'hold', weight: 1, run: holdAndRelease },
  { name: 'scale', weight: 2, run: (operator) => resize(operator, 'participant') },
  { name: 'observer', weight: 2, run: (operator) => resize(operator, 'observer') },
  { name: 'delete volume', weight: 1, run: deleteVolume },
  { name: 'recover', weight: 1, run: recover },
  { name: 'consent', weight: 1, run: consentEverywhere },
  { name: 'rolling restart', weight: 1, run: restartAll },
  { name: 'restart one pod', weight: 0, weightAfterInterruption: 2, run: restartOne },
];

/** Chooses where the connection is lost, as a pattern for "POD ARGUMENTS". At least one member always switches. */
function chooseInterruption({ random, pods }: Operator): string | undefined {
  const ordinals = shuffle(random, pods.members).map(({ id }) => id - 1);
  const atStep = (step: string, count: number) =>
    `zk-[${ordinals.slice(0, count).join('')}] restore-step ${step}*`;
  const [afterOneSwitch, beforeLastSwitch] = [atStep('switch', ordinals.length - 1), atStep('switch', 1)];
  const early = atStep(pickRandom(random, ['stage', 'confirm']), 1);
  const late = atStep(pickRandom(random, ['verify', 'finish']), ordinals.length);
  return (
    pickRandom(random, ['', '', '', early, afterOneSwitch, afterOneSwitch, beforeLastSwitch, late, late]) ||
    undefined
  );
}

async function waitUntil(description: string, condition: () => Promise<boolean>): Promise<void> {
  const otherwise = () => {
    throw new ViolationError('not converged', `gave up waiting until ${description}`);
  };
  await poll(condition, { timeoutMs: WAIT_TIMEOUT_MS, intervalMs: 500, otherwise });
}

function takeBackup(operator: Operator, flags: readonly string[], mayBeRefused = false) {
  const { pods, counts } = operator;
  const name = ['backup', ...flags.slice(0, 1)].join(' ');
  const file = join(pods.ensemble.directory, `${name.replace(' ', '')}-${counts.get(name)?.runs ?? 0}.tar`);
  const command = () =>
    operator.underWriter(() => pods.kubectlZk(['backup', ...flags], { stdoutFile: file }));
  return operator.run(name, command, { mayBeRefused }).then((result) => ({ ...result, file }));
}

export async function backUp(operator: Operator): Promise<void> {
  const before = operator.model.current;
  const { output, file } = await takeBackup(operator, []);
  const zxid = BigInt(`0x${/\(zxid (\w+)\)/.exec(output)?.[1] ?? 0}`);
  const tree = await operator.followAdvice();
  const state = exactly(
    [...tree].filter(([, { czxid }]) => BigInt(`0x${czxid}`) <= zxid).map(([path]) => path),
  );
  const difference = describeDifference({ ...before, openParents: ['/'] }, state.paths);
  if (difference !== undefined) throw new ViolationError('bad backup', difference);
  operator.archives.push({ file, state });
}

function restore(operator: Operator, flags: readonly string[] = []): Promise<void> {
  const { file, state } = pickRandom(operator.random, operator.archives.slice(-2));
  const name = ['restore', ...flags.slice(0, 1)].join(' ');
  const args = ['restore', file, ...flags, ...TIMEOUT_FLAGS];
  return operator.replaceData({ name, args, state, mayBeRefused: false }, chooseInterruption(operator));
}

async function restoreMoment(operator: Operator): Promise<void> {
  const { time, state, isIntact } = pickRandom(operator.random, operator.moments.slice(-3));
  const mayBeRefused =
    !isIntact && !operator.pods.members.some((member) => coversTime(member, Date.parse(time)));
  const { exitCode, file } = await takeBackup(operator, ['--since', time], mayBeRefused);
  if (exitCode !== 0) return;
  const args = ['restore', file, '--at', time, ...TIMEOUT_FLAGS];
  await operator.replaceData(
    { name: 'restore --at', args, state, mayBeRefused },
    chooseInterruption(operator),
  );
}

async function restoreWithoutMember(operator: Operator): Promise<void> {
  const member = pickRandom(operator.random, operator.pods.members.slice(1));
  await operator.pods.stop(member);
  await restore(operator, ['--without', member.host]);
  await operator.completeInterruptedRestore();
  operator.pods.start(member);
}

function undo(operator: Operator): Promise<void> {
  const { model, interrupted } = operator;
  // An undo completes an interrupted undo, and it cancels a restore that has not served.
  const unfinished = interrupted?.name === 'restore --undo' ? interrupted.state : undefined;
  const state = unfinished ?? (model.pending.length > 0 ? model.current : model.previous);
  const args = ['restore', '--undo', ...TIMEOUT_FLAGS];
  const failAt = model.pending.length > 0 ? undefined : chooseInterruption(operator);
  // The writer runs until the switch, so the current state can still grow.
  const growing = state && state === model.current ? { ...state, openParents: ['/'] } : state;
  return operator.replaceData(
    { name: 'restore --undo', args, state: growing, mayBeRefused: state === undefined },
    failAt,
  );
}

async function deleteQuarantine(operator: Operator): Promise<void> {
  const args = ['restore', '--delete-quarantine'];
  const command = () => operator.pods.kubectlZk(args);
  // The quarantines of an unfinished restore may have the only copy of what the ensemble served last.
  const mayBeRefused = operator.interrupted !== undefined;
  if (!mayBeRefused && operator.random() < 0.2) {
    const failAt = `${pickRandom(operator.random, operator.pods.members).name} restore --*`;
    await operator.run('restore --delete-quarantine', () => operator.pods.kubectlZk(args, { failAt }), {
      failAt,
    });
  }
  const { exitCode } = await operator.run(
    'restore --delete-quarantine',
    () => operator.underWriter(command),
    { mayBeRefused },
  );
  if (exitCode !== 0) return;
  await operator.verify();
  operator.model.previous = undefined;
  // An undo that has taken effect needs no completion, and its source is now gone.
  if (operator.interrupted?.name === 'restore --undo' && operator.model.pending.length === 0)
    operator.interrupted = undefined;
}

async function restartOne(operator: Operator): Promise<void> {
  const member = pickRandom(operator.random, operator.pods.members);
  await operator.run('restart one pod', async () => {
    await operator.pods.stop(member);
    operator.pods.start(member);
    return DONE;
  });
}

async function holdAndRelease(operator: Operator): Promise<void> {
  const { pods } = operator;
  const [first, second] = shuffle(operator.random, pods.voters) as [LocalMember, LocalMember];
  await operator.underWriter(async () => {
    await operator.run('hold', () => pods.kubectlZk(['hold', first.name]));
    await waitUntil(
      `${first.name} is on hold`,
      async () => (await pods.fetchStatus(first))?.entrypoint.waiting?.kind === 'held',
    );
    await waitUntil(
      'the others serve',
      async () => (await pods.listServing()).length === pods.members.length - 1,
    );
    const { exitCode } = await operator.run('hold', () => pods.kubectlZk(['hold', second.name]), {
      mayBeRefused: true,
    });
    if (exitCode === 0) throw new ViolationError('not refused', `hold ${second.name} ended the quorum`);
    await operator.run('release', () => pods.kubectlZk(['release', first.name]));
  });
}

async function restartAll(operator: Operator): Promise<void> {
  const { pods } = operator;
  const restartEach = async () => {
    for (const member of pods.members.toReversed()) {
      await pods.stop(member);
      pods.start(member);
      await waitUntil(`${member.name} has rejoined`, async () => {
        const serving = await pods.listServing();
        // An added observer can serve only when the others list it.
        const needed =
          pods.options.membership === 'static' ? pods.members.slice(0, INITIAL_SIZE) : pods.members;
        return needed.every((other) => serving.includes(other));
      });
    }
    return DONE;
  };
  await operator.run('rolling restart', () => operator.underWriter(restartEach));
}

/** Adds a fourth member with the given role, or removes the one that exists. */
async function resize(operator: Operator, role: 'participant' | 'observer'): Promise<void> {
  const { pods } = operator;
  const [first, extra] = [pods.members[0], pods.ensemble.members[INITIAL_SIZE]] as [LocalMember, LocalMember];
  const isDynamic = pods.options.membership === 'dynamic';
  const isAdding = pods.extraRole === undefined;
  const isObserver = (pods.extraRole ?? role) === 'observer';
  const change = async () => {
    const args = isObserver ? ['scale', '0', 'observers'] : ['scale', String(INITIAL_SIZE)];
    // A timeout ends the command at a random step, as Ctrl-C does.
    const timeoutMs = Math.ceil(operator.random() * 300);
    if (isDynamic && !isAdding) await pods.exec(first, [...args, '--timeout', `${timeoutMs}ms`]);
    const result = isDynamic && !isAdding ? await pods.exec(first, args) : DONE;
    if (result.exitCode !== 0) return result;
    pods.extraRole = isAdding ? role : undefined;
    if (isAdding) pods.start(extra);
    else await pods.stop(extra).then(() => wipeMemberVolume(extra));
    if (isDynamic)
      await waitUntil('all members have the new configuration', async () => {
        const statuses = await Promise.all(pods.members.map((member) => pods.fetchStatus(member)));
        return statuses.every((status) => {
          const servers = status?.member?.committed?.servers ?? [];
          const voters = servers.filter((line) => line.includes(':participant'));
          return servers.length === pods.members.length && voters.length === pods.voters.length;
        });
      });
    return result;
  };
  const name = `${isAdding ? 'add' : 'remove'} ${isObserver ? 'observer' : 'voter'}`;
  await operator.run(name, () => operator.underWriter(change));
  if (isDynamic) return;
  if (!isAdding || isObserver) return restartAll(operator);
  // A rollout from three voters to four can stall, and the manual then has all pods with the old list deleted at once.
  const oldMembers = pods.members.slice(0, INITIAL_SIZE);
  await operator.underWriter(() => pods.stop(...oldMembers));
  pods.start(...oldMembers);
}

async function wipe(operator: Operator, members: readonly LocalMember[]): Promise<void> {
  await operator.pods.stop(...members);
  for (const member of members) wipeMemberVolume(member);
  for (const moment of operator.moments) moment.isIntact = false;
  operator.pods.start(...members);
}

/** Deletes the quarantines first, because the model does not know which volumes hold a complete one. */
async function loseVolumes(operator: Operator, name: string, members: readonly LocalMember[]): Promise<void> {
  if (operator.model.previous !== undefined) await deleteQuarantine(operator);
  await operator.followAdvice();
  await operator.run(name, () => wipe(operator, members).then(() => DONE));
}

function deleteVolume(operator: Operator): Promise<void> {
  return loseVolumes(operator, 'delete one volume', [pickRandom(operator.random, operator.pods.members)]);
}

/** Recovers from the loss of two volumes. With a plugin that has no `recover`, the operator follows the advice. */
async function recover(operator: Operator): Promise<void> {
  const { pods, model, random } = operator;
  const lost = shuffle(random, pods.voters.slice(0, INITIAL_SIZE)).slice(0, 2);
  await loseVolumes(operator, 'delete two volumes', lost);
  const failAt = chooseInterruption(operator);
  if (!/^ {2}recover /m.test((await pods.kubectlZk(['help'])).output)) return;
  await waitUntil('the quorum is lost', async () => (await pods.listServing()).length === 0);
  const args = ['recover', ...TIMEOUT_FLAGS];
  await operator.replaceData({ name: 'recover', args, state: model.current, mayBeRefused: false }, failAt);
  await operator.followAdvice();
  model.pending = [];
  await deleteQuarantine(operator);
}

/** Makes the mistake of giving consent to every empty member while the only member with data is down. */
async function consentEverywhere(operator: Operator): Promise<void> {
  const { pods } = operator;
  // With dynamic membership, an empty member offers no token until it has reached a member with data.
  if (pods.options.membership === 'dynamic' || pods.extraRole !== undefined) return recover(operator);
  const [survivor, ...lost] = shuffle(operator.random, pods.voters) as [LocalMember, ...LocalMember[]];
  if (operator.model.previous !== undefined) await deleteQuarantine(operator);
  await operator.followAdvice();
  await pods.stop(survivor);
  await operator.run('delete two volumes', () => wipe(operator, lost).then(() => DONE));
  for (const member of lost) {
    const findToken = async () =>
      /zk-entrypoint consent (\w{8})/.exec(
        (await pods.fetchStatus(member))?.entrypoint.waiting?.remedy ?? '',
      )?.[1];
    await waitUntil(`${member.name} offers a token`, async () => (await findToken()) !== undefined);
    const args = ['consent', (await findToken()) ?? '', member.name];
    const mayBeRefused = member !== lost[0];
    const { exitCode } = await operator.run('consent', () => pods.kubectlZk(args), { mayBeRefused });
    if (mayBeRefused && exitCode === 0)
      await waitUntil('the empty members serve', async () => (await pods.listServing()).length > 0);
    await operator.verify();
  }
  pods.start(survivor);
}
