import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { poll } from '../poll.ts';
import type { Launcher, LocalMemberAddress } from './launch.ts';
import { LocalMember } from './member.ts';
import { reservePortBlock } from './ports.ts';
import { cleanUpEnsemble, listOwnedProcesses, type OwnedProcess } from './processes.ts';
import { startWatchdog } from './start-watchdog.ts';

/**
 * The mode that each member reports to the `srvr` command, such as `leader`. It is "-" while the member is
 * not serving clients.
 */
export type MemberRoles = ReadonlyMap<LocalMember, string>;

/** The options for waiting until members serve clients. */
export interface ServingWaitOptions {
  readonly timeoutMs: number;
  /** The members that must serve clients. Default: all members. */
  readonly members?: readonly LocalMember[];
  /** Called each time that the members have been asked for their roles. */
  onPoll?(roles: MemberRoles): void;
}

/**
 * An array of members whose length is known to TypeScript if `Size` is a number literal. A test can then
 * write `const [first, second] = members` without checking for undefined.
 */
type MemberTuple<
  Size extends number,
  Collected extends readonly LocalMember[] = readonly [],
> = number extends Size
  ? readonly LocalMember[]
  : Collected['length'] extends Size
    ? Collected
    : MemberTuple<Size, readonly [...Collected, LocalMember]>;

/** An ensemble whose members run on loopback addresses and share one temporary directory. */
export interface LocalEnsemble<Members = readonly LocalMember[]> {
  readonly directory: string;
  readonly members: Members;
  /** The addresses of all members, from which a test can build a partial server list. */
  readonly memberAddresses: readonly LocalMemberAddress[];
  /** The connect string for clients, such as `127.0.0.1:20001,127.0.0.2:20001`. */
  readonly connectString: string;
  roles(): Promise<MemberRoles>;
  /** Waits until the members serve clients. After the timeout, throws with the end of their logs. */
  waitUntilServing(waitOptions: ServingWaitOptions): Promise<MemberRoles>;
  leader(): Promise<LocalMember>;
  processes(): OwnedProcess[];
  /**
   * Kills the remaining processes of the ensemble and removes its directory. Calling `close` twice is safe.
   */
  close(): Promise<void>;
}

export type MemberPorts = Pick<
  LocalMemberAddress,
  'clientPort' | 'serverPort' | 'electionPort' | 'healthPort'
>;

/** Each member needs a client, quorum, election and health port. */
const PORTS_PER_MEMBER = 4;
const POLL_INTERVAL_MS = 100;

/** Creates an ensemble and starts all members. A watchdog process cleans up even if this process is killed. */
export async function startEnsemble<Size extends number>(options: {
  size: Size;
  launch: Launcher;
}): Promise<LocalEnsemble<MemberTuple<Size>>> {
  const ensemble = await createLocalEnsemble(options);
  for (const member of ensemble.members as readonly LocalMember[]) member.start();
  return ensemble;
}

/** Creates an ensemble without starting any member. */
export async function createLocalEnsemble<Size extends number>({
  size,
  launch,
  observers = 0,
  getHost = (id) => `127.0.0.${id}`,
  fixedPorts,
}: {
  size: Size;
  launch: Launcher;
  /** How many of the last members are observers. */
  observers?: number;
  getHost?: (id: number) => string;
  /** Ports to use instead of free ones, for members that have their own network namespace. */
  fixedPorts?: MemberPorts;
}): Promise<LocalEnsemble<MemberTuple<Size>>> {
  const { ports, release } = await reservePortBlock(PORTS_PER_MEMBER);
  const directory = mkdtempSync(join(tmpdir(), 'zk-ensemble-'));
  const stopWatchdog = startWatchdog(directory);
  const memberAddresses = Array.from({ length: size }, (_, index) => {
    const [clientPort = 0, serverPort = 0, electionPort = 0, healthPort = 0] = ports;
    const role = index >= size - observers && { isObserver: true };
    return {
      id: index + 1,
      host: getHost(index + 1),
      clientPort,
      serverPort,
      electionPort,
      healthPort,
      ...fixedPorts,
      ...role,
    };
  });
  const members = memberAddresses.map(
    (memberPorts) =>
      new LocalMember({ ports: memberPorts, memberAddresses, ensembleDirectory: directory, launch }),
  );
  return {
    directory,
    members: members as unknown as MemberTuple<Size>,
    memberAddresses,
    connectString: members.map(({ host, port }) => `${host}:${port}`).join(','),
    roles: () => queryRoles(members),
    waitUntilServing: (waitOptions) => waitUntilServing(members, waitOptions),
    leader: () => findLeader(members),
    processes: () => listOwnedProcesses(directory),
    async close() {
      await cleanUpEnsemble(directory);
      stopWatchdog();
      release();
    },
  };
}

async function queryRoles(members: readonly LocalMember[]): Promise<MemberRoles> {
  const responses = await Promise.all(members.map((member) => member.querySrvr()));
  return new Map(
    members.map((member, index) => {
      const response = responses[index];
      return [member, response?.serving ? response.mode : '-'];
    }),
  );
}

/** Waits until the members serve clients. After the timeout, throws with the end of their logs. */
export async function waitUntilServing(
  allMembers: readonly LocalMember[],
  waitOptions: ServingWaitOptions,
): Promise<MemberRoles> {
  const { timeoutMs, members = allMembers, onPoll } = waitOptions;
  let roles: MemberRoles = new Map();
  const attempt = async () => {
    roles = await queryRoles(members);
    onPoll?.(roles);
    return ![...roles.values()].includes('-') && roles;
  };
  const otherwise = () => {
    throw new Error(formatTimeoutError(roles, timeoutMs));
  };
  return poll(attempt, { timeoutMs, intervalMs: POLL_INTERVAL_MS, otherwise });
}

function formatTimeoutError(roles: MemberRoles, timeoutMs: number): string {
  const nonServingMembers = [...roles].filter(([, mode]) => mode === '-').map(([member]) => member);
  const logTails = nonServingMembers.map((member) => `${member.name}:\n${member.readLogTail()}`);
  const memberNames = nonServingMembers.map(({ name }) => name).join(', ');
  return `these members are not serving after ${timeoutMs / 1_000} s: ${memberNames}\n${logTails.join('\n')}`;
}

async function findLeader(members: readonly LocalMember[]): Promise<LocalMember> {
  const roles = await queryRoles(members);
  const [leader] = [...roles].find(([, mode]) => mode === 'leader' || mode === 'standalone') ?? [];
  if (leader === undefined) throw new Error('the ensemble has no leader');
  return leader;
}
