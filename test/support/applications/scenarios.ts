/** The steps that the tests of Kafka and Solr share. */
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { createKubectlZk } from '../local-ensemble/kubectl.ts';
import type { LocalMember } from '../local-ensemble/member.ts';
import { cutPower, stop } from '../local-ensemble/member-actions.ts';
import { runMemberCommand } from '../member-commands.ts';
import { buildTestExtension, createEntrypointLaunch } from '../real-members.ts';
import type { Application } from './application.ts';
import { failMember, restartInTurn } from './disruptions.ts';
import { findExpiredSessions, listConnectedSessions, listSessions, SESSION_COMMANDS } from './sessions.ts';
import { createSite, type Site } from './site.ts';
import { StoreWriter } from './store-writer.ts';

/** Empty values restore the defaults that other tests shorten. The tick time limits the session timeout. */
const CHART_SETTINGS = { ZK_MEMBERSHIP: 'dynamic', ZK_TICK_TIME: '', ZK_STOP_WAIT: '' };

/** Creates a site for the current test, without starting its members. */
export async function useSite(variables: Readonly<Record<string, string>> = {}): Promise<Site> {
  buildTestExtension();
  const launch = createEntrypointLaunch({
    ...CHART_SETTINGS,
    ZK_4LW_WHITELIST: SESSION_COMMANDS,
    ...variables,
  });
  const site = await createSite((spec) => {
    const command = launch(spec);
    return { ...command, env: { ...command.env, ZK_TLS_WORK_DIR: join(spec.directory, 'secrets') } };
  });
  onTestFinished(() => site.close());
  return site;
}

/** Starts a writer that stops with the current test. */
export function useWriter(...args: ConstructorParameters<typeof StoreWriter>): StoreWriter {
  const writer = new StoreWriter(...args);
  onTestFinished(() => void writer.stop());
  return writer;
}

/** Changes the ensemble, and calls `verify` with the running members whenever the application must work again. */
type Disruption = (site: Site, verify: Verify) => Promise<void>;
type Verify = (members: readonly [LocalMember, ...LocalMember[]]) => Promise<void>;

export const DISRUPTIONS = {
  async 'a rolling restart'(site, verify) {
    await restartInTurn(site);
    await verify(site.members);
  },
  async 'a kill of the leader'(site, verify) {
    await failMember(site, await site.ensemble.leader(), cutPower, verify);
  },
  async "the loss of the leader's node"(site, verify) {
    await failMember(site, await site.ensemble.leader(), site.ensemble.turnOff, verify);
  },
  // The leader may have no client, but only a client of the vanished member has to notice the silence by itself.
  async 'the loss of a node with a client'(site, verify) {
    await failMember(site, await findBusiestMember(site), site.ensemble.turnOff, verify);
  },
  async 'scaling to five members and back'(site, verify) {
    const [first, ...others] = site.members;
    const added = await scaleToFive(site);
    await verify([first, ...others, ...added]);
    await runMemberCommand(first, 'scale', '3');
    await stop(...added);
    await expect.poll(() => readQuorum(first)).toMatchObject({ voters: 3, serving: 3 });
    await verify(site.members);
  },
} satisfies Record<string, Disruption>;

/** Returns the member that has the most sessions. */
async function findBusiestMember({ members }: Site): Promise<LocalMember> {
  const counts = (await Promise.all(members.map(listConnectedSessions))).map(({ length }) => length);
  return members[counts.indexOf(Math.max(...counts))] as LocalMember;
}

/** Starts two more members, waits until they vote, and returns them. */
export async function scaleToFive({ ensemble, members }: Site): Promise<LocalMember[]> {
  const added = ensemble.members.slice(members.length);
  for (const member of added) member.start();
  await expect
    .poll(() => readQuorum(members[0]), { interval: 1_000 })
    .toMatchObject({ voters: 5, serving: 5 });
  return added;
}

async function readQuorum(member: LocalMember): Promise<unknown> {
  return JSON.parse((await member.run(['status', '--output', 'json'])).stdout).quorum;
}

/** Asserts that the application keeps its sessions and all acknowledged writes, and accepts new ones after each disruption. */
export async function expectToWithstand(
  site: Site,
  application: Application,
  disruptions: Readonly<Record<string, Disruption>>,
  beforeEach?: (site: Site) => Promise<void>,
): Promise<void> {
  const sessions = await listSessions(await site.ensemble.leader());
  expect(sessions).toHaveLength(application.serverCount);
  const writers = [useWriter(application.data, 50), useWriter(application.metadata, 1_000)];
  const waitForProgress = () => Promise.all(writers.map((writer) => writer.waitForProgress()));
  await waitForProgress();
  for (const [name, disrupt] of Object.entries(disruptions)) {
    await beforeEach?.(site);
    await disrupt(site, async (members) => {
      expect(await findExpiredSessions(sessions, members), `expired sessions after ${name}`).toEqual([]);
      await waitForProgress();
    });
  }
  await Promise.all(writers.map((writer) => writer.stop()));
  // A server can take a moment to learn of the last write.
  for (const writer of writers)
    await expect.poll(() => writer.findMissing(), { interval: 1_000 }).toEqual([]);
}

/** Takes a backup, and returns a function that restores it with `kubectl zk restore`. */
export async function takeBackup(site: Site): Promise<() => Promise<void>> {
  const { directory, ensemble, members } = site;
  const archive = join(directory, 'zk.tar');
  await runMemberCommand(await ensemble.leader(), 'backup', '--to', archive);
  const memberAddresses = ensemble.memberAddresses.slice(0, members.length);
  const kubectlZk = createKubectlZk({ ...ensemble, members, memberAddresses }, ensemble.launch);
  return async () => {
    const { exitCode, output } = await kubectlZk(['restore', archive]);
    expect(exitCode, output).toBe(0);
  };
}
