/** The main job on a real ensemble. The plain `scripts/test` runs this file, and leaves the other real servers to --all. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createKubectlZk } from '../support/local-ensemble/kubectl.ts';
import { queryMemberProbe, read, write } from '../support/local-ensemble/member-actions.ts';
import { sendSignal } from '../support/local-ensemble/processes.ts';
import { runMemberCommand } from '../support/member-commands.ts';
import {
  createEntrypointLaunch,
  expectNoLostWritesDuring,
  startMembers,
  takesSnapshotAtStart,
  waitForServingMembers,
} from '../support/real-members.ts';

const launch = createEntrypointLaunch({ ZK_READINESS: 'serving' });
let ensemble: Awaited<ReturnType<typeof startMembers<3>>>;
beforeAll(async () => {
  ensemble = await startMembers({ size: 3, launch });
});
afterAll(() => ensemble?.close());

it('three members start, pass their probes and report a healthy ensemble', async () => {
  for (const member of ensemble.members)
    for (const path of ['/startupz', '/livez', '/readyz'] as const)
      await expect.poll(() => queryMemberProbe(member, path)).toMatch(/^200 /);
  await expect.poll(async () => (await ensemble.members[0].run(['status'])).stdout).toMatch(/^Healthy/);
});

it("when the leader's JVM is killed, its container exits and no acknowledged write is lost", async () => {
  const leader = await ensemble.leader();
  await expectNoLostWritesDuring(ensemble.members, async () => {
    sendSignal(leader.jvmPid() as number, 'SIGKILL');
    expect(await leader.waitForExit()).toMatchObject({ status: 137 });
    await waitForServingMembers(...ensemble.members.filter((member) => member !== leader));
    leader.start();
    await waitForServingMembers(...ensemble.members);
  });
});

it.runIf(takesSnapshotAtStart())('a restore brings back the data of a backup on every member', async () => {
  const [first] = ensemble.members;
  const archive = join(ensemble.directory, 'zk.tar');
  await write(first, '/before', 'kept');
  await runMemberCommand(first, 'backup', '--to', archive);
  await write(first, '/after', 'discarded');
  const { exitCode, output } = await createKubectlZk(ensemble, launch)(['restore', archive]);
  expect(exitCode, output).toBe(0);
  for (const member of ensemble.members)
    expect([await read(member, '/before'), await read(member, '/after')]).toEqual(['kept', '(no-node)']);
});
