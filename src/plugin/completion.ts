/** Tab completion. kubectl runs `kubectl_complete-zk` with the words after `zk`, and reads cobra's format. */
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { getName, getOwner } from '../operations/cluster/resources.ts';
import { listWorkloads, listZooKeeperSets } from '../operations/cluster/select-ensemble.ts';
import type { Session } from '../operations/session.ts';

/** The last line tells the shell whether to offer file names (ShellCompDirective). */
const WITH_FILES = ':0';
const WITHOUT_FILES = ':4';
const TIMEOUT_MS = 3_000;

/** The last word is the one to complete, and may be empty. `connect` gets the command with its flags parsed. */
export async function complete(
  program: CommandUnknownOpts,
  words: readonly string[],
  connect: (command: CommandUnknownOpts) => Promise<Session>,
): Promise<string[]> {
  const prefix = words.at(-1) ?? '';
  const offer = (candidates: readonly string[]) => [
    ...new Set(candidates.filter((candidate) => candidate.startsWith(prefix))),
    WITHOUT_FILES,
  ];
  const command =
    words.length > 1 ? program.commands.find((candidate) => candidate.name() === words[0]) : undefined;
  if (command === undefined)
    return offer(program.commands.map((candidate) => `${candidate.name()}\t${candidate.summary()}`));
  const option = command.options.find(
    ({ long, short, required }) => required && [long, short].includes(words.at(-2)),
  );
  if (option === undefined && prefix.startsWith('-'))
    return offer(
      command.options
        .filter(({ hidden }) => !hidden)
        .map(({ long, description }) => `${long}\t${description}`),
    );
  if (option !== undefined && option.long !== '--without')
    return option.long === '--kubeconfig' ? [WITH_FILES] : offer(option.argChoices ?? []);
  try {
    const { operands } = command.parseOptions(words.slice(1, option === undefined ? -1 : -2));
    const takesNoFile = ['from', 'undo', 'deleteQuarantine'].some((flag) => command.getOptionValue(flag));
    const kind = option ? 'pod' : command.registeredArguments[operands.length + +takesNoFile]?.name();
    if (kind === 'file') return [WITH_FILES];
    if (kind !== 'pod' && kind !== 'name') return offer([]);
    const { pods, statefulSets } = await listWorkloads(await connect(command), undefined, TIMEOUT_MS);
    const sets = listZooKeeperSets(pods, statefulSets).map(({ name }) => name);
    const members = pods.filter((pod) => sets.includes(getOwner(pod)));
    return offer([...(kind === 'name' ? sets : []), ...members.map(getName)]);
  } catch {
    return offer([]);
  }
}
