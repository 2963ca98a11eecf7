/** Checks the arguments of `kubectl zk ca`. */
import type { ChangeFlags } from '../../operations/announce.ts';
import { SIDES } from '../../operations/upgrade-status/ca-steps.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import type { CaSession } from './authority.ts';
import { restore, save } from './copies.ts';
import { type ReplaceFlags, replace } from './replace.ts';

const REPLACE_FLAGS = ['saveTo', 'chart', 'subchart', 'helmArg', 'generation', 'lockOut'] as const;

/** Returns what to run once the cluster has been contacted. */
export function selectCaAction(
  action: 'save' | 'restore' | 'replace',
  target: string,
  name: string | undefined,
  flags: ChangeFlags & Omit<ReplaceFlags, 'saveTo'> & { readonly saveTo?: string },
): (session: CaSession) => Promise<number> {
  const usageError = (message: string) => new CliError(ExitCode.wrongFlags, message);
  if (action !== 'replace') {
    if (REPLACE_FLAGS.some((flag) => flags[flag] !== undefined))
      throw usageError(`ca ${action} takes a directory, and none of the flags of ca replace`);
    return (session) => (action === 'save' ? save : restore)(session, target, name, flags);
  }
  const side = SIDES[['clients', 'members'].indexOf(target)];
  const { saveTo } = flags;
  if (side === undefined) throw usageError('ca replace takes the word clients or members');
  if (saveTo === undefined)
    throw usageError(
      'ca replace needs --save-to DIRECTORY, because it saves the new CA before it deletes the old one',
    );
  return (session) => replace(session, side, name, { ...flags, saveTo });
}
