import { expect, it, onTestFinished } from 'vitest';
import { read, readMemberStateFile, stop, write } from '../../support/local-ensemble/member-actions.ts';
import {
  createEarlierEntrypointLaunch,
  createEntrypointLaunch,
  restartMemberAndWait,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';

it('a rollback keeps the committed zxids but drops the end of the log, and the next upgrade starts', async () => {
  const ensemble = await startMembers({ size: 1, launch: createEntrypointLaunch() });
  onTestFinished(() => ensemble.close());
  const [member] = ensemble.members;
  await write(member, '/before', 'kept');
  await stop(member);
  const { reached, begun } = readMemberStateFile(member);
  expect([reached.zxids, begun.ended]).toEqual([[expect.any(String)], expect.any(String)]);

  member.start({ launch: createEarlierEntrypointLaunch('46140bbc') });
  await waitForServingMembers(member);
  await write(member, '/during', 'kept');
  const rolledBackState = readMemberStateFile(member);
  expect([rolledBackState.reached, rolledBackState.begun.ended]).toEqual([reached, undefined]);

  await restartMemberAndWait(member);
  expect([await read(member, '/before'), await read(member, '/during')]).toEqual(['kept', 'kept']);
});
