import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import { tryOrUndefined } from '../../src/platform/errors.ts';
import { createSocketLister } from '../../src/platform/network/sockets.ts';
import { isKeySupportedBy } from '../../src/zookeeper/config-keys.ts';
import { hasFeature } from '../../src/zookeeper/features.ts';
import { parseZooKeeperVersion, type ZooKeeperVersion } from '../../src/zookeeper/version.ts';
import { startEnsemble, waitUntilServing } from './local-ensemble/ensemble.ts';
import {
  CHART_DEFAULTS,
  createEntrypointLauncher,
  createPlainLauncher,
  type Launcher,
} from './local-ensemble/launch.ts';
import type { LocalMember, StartOverrides } from './local-ensemble/member.ts';
import { readMemberStateFile, stop, write } from './local-ensemble/member-actions.ts';
import { findMissingWrites, Writer } from './local-ensemble/writer.ts';
import { poll } from './poll.ts';
import { LATEST_RELEASE } from './releases.ts';

const SERVING_TIMEOUT_MS = 300_000;

/** Returns the ZooKeeper home under test: the one that scripts/test chose, or the cached 3.9 distribution. */
export function getTestZooKeeperHome(): string {
  const { ZK_ENTRYPOINT_TEST_HOME, ZK_HOME } = process.env;
  return ZK_ENTRYPOINT_TEST_HOME ?? ZK_HOME ?? runProjectScript('fetch-zookeeper', '--print');
}

/** Returns the ZooKeeper version under test, parsed from the name of its directory. */
export function getTestZooKeeperVersion(): ZooKeeperVersion {
  const [text = ''] = /\d+\.\d+\.\d+/.exec(getTestZooKeeperHome()) ?? [];
  const version = parseZooKeeperVersion(text);
  if (version === undefined)
    throw new Error(`the path ${getTestZooKeeperHome()} contains no ZooKeeper version`);
  return version;
}

/** ZooKeeper 3.4 writes no snapshot at startup, so a new or restarted server may have none to back up. */
export const takesSnapshotAtStart = (): boolean => hasFeature(getTestZooKeeperVersion(), 'snapshotAtStart');

export const supportsDynamicMembership = (): boolean =>
  isKeySupportedBy(getTestZooKeeperVersion(), 'reconfigEnabled');

/** Returns the JAVA_HOME that scripts/fetch-java found or downloaded. */
export function getTestJavaHome(): string {
  return runProjectScript('fetch-java', '--print');
}

/** Compiles the Java extension for the ZooKeeper under test, unless it is up to date. */
export function buildTestExtension(): void {
  runProjectScript('build-extension', getTestZooKeeperHome());
}

/** Returns a function that builds the command to start a member as plain ZooKeeper, without zk-entrypoint. */
export function createPlainZooKeeperLaunch(): Launcher {
  return createPlainLauncher({ zkHome: getTestZooKeeperHome(), javaHome: getTestJavaHome() });
}

/** Test JVMs run for only a few seconds, so the C2 compiler and parallel GC threads would only slow their startup. */
const FAST_STARTUP_FLAGS = '-XX:+UseSerialGC -XX:TieredStopAtLevel=1';

/** For tests that must know every transaction. Otherwise, each supervisor opens a session soon after its start. */
export const STATIC_MEMBERSHIP = { ZK_MEMBERSHIP: 'static' };
export const NO_QUORUM_PASSWORD = { ZK_QUORUM_USER: '', ZK_QUORUM_PASSWORD: '' };
/** What the image does without the chart, and what plain ZooKeeper can join. */
export const IMAGE_DEFAULTS = { ...STATIC_MEMBERSHIP, ...NO_QUORUM_PASSWORD };

/**
 * Returns a function that builds the command to start a member with `bin/zk-entrypoint start`. An ensemble has the
 * settings of a new Helm release, and a single server is standalone. `env` adds or overrides environment variables.
 */
export function createEntrypointLaunch(env: Readonly<Record<string, string>> = {}): Launcher {
  return createLauncher(resolveInRepository('bin/zk-entrypoint'), getTestZooKeeperHome(), env);
}

/** Like `createEntrypointLaunch`, but with a given ZooKeeper release, whichever is under test. */
export function createReleaseLaunch(release: string): Launcher {
  const zkHome = runProjectScript('fetch-zookeeper', '--release', release);
  return createLauncher(resolveInRepository('bin/zk-entrypoint'), zkHome, {});
}

/**
 * Returns a function that builds the command to start a member with zk-entrypoint from an earlier commit, and
 * with the Java extension of that commit. Throws if the git clone does not have that commit.
 */
export function createEarlierEntrypointLaunch(
  commit: string,
  env: Readonly<Record<string, string>> = {},
): Launcher {
  const zkHome = runProjectScript('earlier-build', '--home', getTestZooKeeperHome(), commit);
  const variables = commit === LATEST_RELEASE ? env : { ...IMAGE_DEFAULTS, ...env };
  return createLauncher(runProjectScript('earlier-build', commit), zkHome, variables);
}

function createLauncher(program: string, zkHome: string, env: Readonly<Record<string, string>>): Launcher {
  const installation = { zkHome, javaHome: getTestJavaHome(), program };
  return (spec) => {
    const defaults = spec.memberAddresses.length > 1 && supportsDynamicMembership() ? CHART_DEFAULTS : {};
    return createEntrypointLauncher(installation, { JVMFLAGS: FAST_STARTUP_FLAGS, ...defaults, ...env })(
      spec,
    );
  };
}

/** Starts an ensemble and waits until all members are serving. The caller must close the ensemble. */
export async function startMembers<Size extends number>(options: { size: Size; launch: Launcher }) {
  const ensemble = await startEnsemble(options);
  try {
    await waitForServingMembers(...(ensemble.members as readonly LocalMember[]));
    return ensemble;
  } catch (error) {
    await ensemble.close();
    throw error;
  }
}

/** Waits until all given members are serving. On timeout, the error includes their logs. */
export async function waitForServingMembers(...members: readonly LocalMember[]): Promise<void> {
  const roles = await waitUntilServing(members, { timeoutMs: SERVING_TIMEOUT_MS });
  for (const [member, role] of roles) if (role === 'standalone') await waitForTlsPort(member);
}

/**
 * A standalone server answers on its plaintext port before it opens its TLS port (ZooKeeperServerMain.runFromConfig).
 * This reads the JVM's sockets, because a test may count the connections.
 */
async function waitForTlsPort(member: LocalMember): Promise<void> {
  const zooCfg = tryOrUndefined(() => readFileSync(join(member.directory, 'conf/zoo.cfg'), 'utf8')) ?? '';
  const [, tlsPort] = /^secureClientPort=(\d+)$/m.exec(zooCfg) ?? [];
  const pid = tlsPort === undefined ? undefined : member.jvmPid();
  if (pid === undefined) return;
  const listSockets = createSocketLister();
  await poll(() => listSockets(pid).some(({ port }) => port === Number(tlsPort)), {
    timeoutMs: SERVING_TIMEOUT_MS,
    isHopeless: () => member.pid === undefined,
    describe: () => `the TLS port of ${member.name}:\n${member.readLogTail()}`,
  });
}

/** Waits until the member's log matches the pattern. */
export async function waitForMemberLog(member: LocalMember, pattern: string | RegExp): Promise<void> {
  await expect.poll(() => member.readLog()).toMatch(pattern);
}

/** Stops a member as the kubelet would, starts it again on the same volume, and waits until it is serving. */
export async function restartMemberAndWait(member: LocalMember, overrides?: StartOverrides): Promise<void> {
  await stop(member);
  member.start(overrides);
  await waitForServingMembers(member);
}

/** Runs `action` while a client writes continuously, then asserts that every member has all acknowledged writes. */
export async function expectNoLostWritesDuring(
  members: readonly LocalMember[],
  action: () => Promise<unknown>,
  pauseMs = 2,
): Promise<void> {
  const parent = `/written-${randomUUID()}`;
  await write(members[0] as LocalMember, parent, '');
  const writer = new Writer(members, parent, { pauseMs });
  try {
    await action();
    const countAfterAction = writer.acknowledgedCount;
    await expect.poll(() => writer.acknowledgedCount).toBeGreaterThan(countAfterAction);
  } finally {
    await writer.end();
  }
  const { acknowledged } = await writer.end();
  for (const member of members) expect(await findMissingWrites(member, parent, acknowledged)).toEqual([]);
}

/** Fetches the codes of the problems that a member currently reports on /status, such as ZK-VOLUME-028. */
export async function fetchMemberFindingCodes({ host, healthPort }: LocalMember): Promise<string[]> {
  const response = await fetch(`http://${host}:${healthPort}/status`);
  const { findings } = (await response.json()) as { readonly findings: readonly { readonly code: string }[] };
  return findings.map(({ code }) => code);
}

/** Runs a script from scripts/ and returns its trimmed standard output. */
export function runProjectScript(name: string, ...args: string[]): string {
  return execFileSync(resolveInRepository(`scripts/${name}`), args, { encoding: 'utf8' }).trim();
}

function resolveInRepository(path: string): string {
  return fileURLToPath(new URL(`../../${path}`, import.meta.url));
}

const readEpoch = ({ directory }: LocalMember) =>
  Number(readFileSync(join(directory, 'data/version-2/currentEpoch'), 'utf8'));

/** Waits until each member has recorded its current epoch, which takes a moment after an election. */
export async function waitForTimeline(...members: readonly LocalMember[]): Promise<void> {
  for (const member of members)
    await expect
      .poll(() => readMemberStateFile(member).reached?.timeline?.epochs.at(-1)?.epoch === readEpoch(member))
      .toBe(true);
}
