/** Follows "Move an ensemble from virtual machines" in docs/migration.md. */
import { existsSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import type { Launcher } from '../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { readMemberStateFile, stop, write } from '../../support/local-ensemble/member-actions.ts';
import { findMissingWrites, Writer } from '../../support/local-ensemble/writer.ts';
import {
  createEntrypointLaunch,
  createPlainZooKeeperLaunch,
  IMAGE_DEFAULTS,
  waitForServingMembers,
} from '../../support/real-members.ts';

const launch: Launcher = (spec) => {
  if (spec.id <= 3) return createPlainZooKeeperLaunch()(spec);
  const servers = spec.memberAddresses.map(
    (it) => `server.${it.id}=${it.host}:${it.serverPort}:${it.electionPort}`,
  );
  return createEntrypointLaunch({ ...IMAGE_DEFAULTS, ZK_ENSEMBLE: servers.join(';') })(spec);
};

it('three pods replace three plain servers, with a quorum at every step and without losing a write', async () => {
  const ensemble = await createLocalEnsemble({ size: 6, launch });
  onTestFinished(() => ensemble.close());
  const [machines, pods] = [ensemble.members.slice(0, 3), ensemble.members.slice(3)];
  let list = machines;
  const start = (member: LocalMember) =>
    member.start({
      memberAddresses: ensemble.memberAddresses.filter(({ id }) => list.some((it) => it.id === id)),
    });
  for (const machine of machines) start(machine);
  await waitForServingMembers(...machines);
  await write(ensemble.members[0], '/written', '');
  const writer = new Writer(ensemble.members, '/written', { pauseMs: 20 });
  onTestFinished(async () => void (await writer.end()));

  const startAndWait = async (member: LocalMember) => {
    const logOffset = existsSync(member.logFile) ? member.readLog().length : 0;
    const findToken = () =>
      /ZK-PEER-009.*zk-entrypoint consent (\w+)/s.exec(member.readLog().slice(logOffset))?.[1];
    start(member);
    await expect.poll(async () => findToken() !== undefined || (await member.querySrvr()).serving).toBe(true);
    const token = findToken();
    if (token !== undefined) expect(await member.run(['consent', token])).toMatchObject({ exitCode: 0 });
    await waitForServingMembers(...list);
  };
  const restart = async (member: LocalMember) => {
    await stop(member);
    // The others must accept writes without it.
    const count = writer.acknowledgedCount;
    await expect.poll(() => writer.acknowledgedCount).toBeGreaterThan(count + 1);
    await startAndWait(member);
  };
  const rollOut = async (members: readonly LocalMember[]) => {
    const leader = await ensemble.leader();
    for (const member of members.toSorted((a, b) => Number(a === leader) - Number(b === leader)))
      await restart(member);
  };

  for (const pod of pods) {
    const running = list;
    list = [...list, pod];
    await startAndWait(pod);
    await rollOut(running);
  }
  for (const machine of machines) {
    if ((await ensemble.leader()) === machine) await restart(machine);
    list = list.filter((member) => member !== machine);
    await rollOut(list);
    await stop(machine);
  }

  const { acknowledged } = await writer.end();
  for (const pod of pods) expect(await findMissingWrites(pod, '/written', acknowledged)).toEqual([]);
  for (const pod of pods) await expect.poll(() => readMemberStateFile(pod).members).toHaveLength(3);
});
