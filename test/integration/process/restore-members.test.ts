import { expect, it } from 'vitest';
import { encodeSnapshot } from '../../support/data-files.ts';
import { createStoppedMember } from '../../support/stopped-member.ts';

it.each([
  ['restore data --exec false', 'needs both --members and --exec'],
  ['restore --undo', 'needs both --members and --exec'],
  ['recover --members a --exec " "', 'needs both --members and --exec'],
  ['recover --members a,b --members a --exec false', 'lists a twice'],
  ['recover --members a,,b --exec false', 'not the name'],
  ['recover --members=-oFlag --exec false', 'not the name'],
  ['restore data --undo --members a --exec false', 'exactly one'],
  ['restore data --source a/b --members a --exec false', 'only with --undo'],
  ['restore missing.tar --members a --exec false', 'cannot be read'],
  ['restore --join --members a --exec false', 'cannot be used with'],
  ['restore --join --dry-run', 'cannot be used with'],
  ['restore --delete-quarantine --dry-run', 'cannot be used with'],
])('%s is a usage error, even in a member', async (args, message) => {
  const member = await createStoppedMember({ 'snapshot.0': encodeSnapshot([]) });
  expect(await member.shell(`$ZK ${args}`)).toMatchObject({
    exitCode: 64,
    stderr: expect.stringContaining(message),
  });
});
