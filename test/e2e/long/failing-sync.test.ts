import { expect, it, onTestFinished } from 'vitest';
import { stop, write } from '../../support/local-ensemble/member-actions.ts';
import { createEntrypointLaunch, fetchMemberFindingCodes, startMembers } from '../../support/real-members.ts';

it('status gives the count and the last error of a sync that keeps failing', async () => {
  const ensemble = await startMembers({ size: 3, launch: createEntrypointLaunch() });
  onTestFinished(() => ensemble.close());
  const [first, , third] = ensemble.members;
  await stop(third);
  await expect.poll(() => write(first, '/large', 'x'.repeat(900_000))).toBeUndefined();
  third.start({ launch: createEntrypointLaunch({ JVMFLAGS: '-Djute.maxbuffer=100000' }) });
  await expect.poll(() => fetchMemberFindingCodes(third)).toContain('ZK-PEER-017');
  expect((await first.run(['status'])).stdout.replaceAll(/\s+/g, ' ')).toMatch(
    /failed \d+ times, last with .*Unreasonable length/,
  );
});
