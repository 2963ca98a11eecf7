import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { querySupervisor } from '../../../src/quorum/io/supervisor-client.ts';
import type { ClientAddress, ClientConnection, ClientResult } from '../../../src/zookeeper/client-types.ts';
import { connectToMember } from '../../../src/zookeeper/io/client.ts';
import { poll } from '../poll.ts';
import type { LocalMember } from './member.ts';
import { sendSignal } from './processes.ts';

const REQUEST_TIMEOUT_MS = 10_000;
const RECONNECT_TIMEOUT_MS = 60_000;

/** Stops members with SIGTERM, as a kubelet does, and waits until they have exited. */
export async function stop(...members: readonly LocalMember[]): Promise<void> {
  for (const member of members) member.kill('SIGTERM');
  await Promise.all(members.map((member) => member.waitForExit()));
}

/** Simulates a power failure by killing all processes of the members, including their JVMs. */
export async function cutPower(...members: readonly LocalMember[]): Promise<void> {
  for (const { pid } of members.flatMap((member) => member.processes())) sendSignal(pid, 'SIGKILL');
  await Promise.all(members.map((member) => member.waitForExit()));
}

/** Deletes the member's data, which simulates a replaced volume. */
export function wipeMemberVolume({ directory }: LocalMember): void {
  for (const directoryName of ['data', 'datalog'])
    rmSync(join(directory, directoryName), { recursive: true, force: true });
}

/** Exchanges the volumes of two stopped members. */
export function swapVolumes(first: LocalMember, second: LocalMember): void {
  for (const directoryName of ['data', 'datalog']) {
    const [firstPath, secondPath] = [
      join(first.directory, directoryName),
      join(second.directory, directoryName),
    ];
    // A server that runs without zk-entrypoint has no separate transaction log directory.
    if (!existsSync(firstPath) && !existsSync(secondPath)) continue;
    const temporaryPath = `${firstPath}.aside`;
    renameSync(firstPath, temporaryPath);
    renameSync(secondPath, firstPath);
    renameSync(temporaryPath, secondPath);
  }
}

/** Returns the paths of a member's snapshots. */
export function listMemberSnapshots({ directory }: LocalMember): string[] {
  const snapshotDir = join(directory, 'data/version-2');
  return readdirSync(snapshotDir)
    .filter((name) => name.startsWith('snapshot.'))
    .map((name) => join(snapshotDir, name));
}

export function getStateFilePath({ directory }: LocalMember): string {
  return join(directory, 'data/zk-entrypoint.json');
}

/** Reads the member's state file, zk-entrypoint.json. */
export function readMemberStateFile(member: LocalMember) {
  return JSON.parse(readFileSync(getStateFilePath(member), 'utf8'));
}

/** Writes the state file as an earlier version or a restore would, without the recorded reach. */
export function forgetReach(member: LocalMember, state: unknown = readMemberStateFile(member)): void {
  const withoutReach = (key: string, value: unknown) => (/^(reached|ended)$/.test(key) ? undefined : value);
  writeFileSync(getStateFilePath(member), JSON.stringify(state, withoutReach));
}

/** Opens a client session with the member, or throws if that fails. */
export async function openMemberSession({ host, port }: LocalMember): Promise<ClientConnection> {
  const session = await connectToMember({ host, port, timeoutMs: REQUEST_TIMEOUT_MS });
  if (session.kind === 'failed') throw new Error(session.message);
  return session;
}

/** Creates a persistent znode, or throws if the write is not acknowledged. */
export async function write(member: LocalMember, path: string, value: string): Promise<void> {
  const session = await openMemberSession(member);
  const result = await session.create({ path, value, ephemeral: false });
  await session.close();
  if (result.kind === 'failed') throw new Error(result.message);
}

/**
 * Reads a znode after a sync. If the read fails, returns the reason in parentheses. Only a lost connection is retried,
 * because a member drops its clients whenever its role changes.
 */
export async function read(member: ClientAddress, path: string): Promise<string> {
  let lastError = '';
  const attempt = async () => {
    const result = await readOnce(member, path);
    if (result.kind === 'done') return result.value;
    lastError = result.message;
    return result.reason !== 'lost' && `(${result.reason})`;
  };
  const describe = () => `${path} from ${member.host}, which ${lastError}`;
  return poll(attempt, { timeoutMs: RECONNECT_TIMEOUT_MS, intervalMs: 200, describe });
}

export async function readOnce({ host, port }: ClientAddress, path: string): Promise<ClientResult<string>> {
  const session = await connectToMember({ host, port, timeoutMs: REQUEST_TIMEOUT_MS });
  if (session.kind === 'failed') return session;
  const syncResult = await session.sync(path);
  // The sync is a failing delete. If an ACL refuses it, as that of /zookeeper/config does, the quorum commits that error.
  const isSynced = syncResult.kind === 'done' || syncResult.reason === 'not-allowed';
  const result = isSynced ? await session.get(path) : syncResult;
  await session.close();
  return result;
}

/** Queries a probe endpoint and returns the HTTP status and body, such as `200 ok`. */
export async function queryMemberProbe(
  { host, healthPort }: LocalMember,
  path: '/livez' | '/readyz' | '/startupz' | '/ruok',
) {
  const response = await querySupervisor({ host, port: healthPort, path, timeoutMs: 3_000 });
  return response.kind === 'answer' ? `${response.status} ${response.body}` : response.kind;
}

/** Returns the paths of the member's transaction logs, oldest first. */
export function listMemberLogs({ directory }: LocalMember): string[] {
  const logDir = join(directory, 'datalog/version-2');
  const parseZxid = (name: string) => Number.parseInt(name.slice('log.'.length), 16);
  return readdirSync(logDir)
    .toSorted((one, other) => parseZxid(one) - parseZxid(other))
    .map((name) => join(logDir, name));
}

/** Creates a znode, and returns the member's transaction log once it has that write. */
export async function writeToLog(member: LocalMember, path: string): Promise<string> {
  await write(member, path, 'kept');
  const findLog = () => listMemberLogs(member).find((log) => readFileSync(log).includes(path));
  return poll(findLog, { intervalMs: 250, timeoutMs: 300_000 });
}
