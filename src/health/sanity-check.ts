import type { NamedClientAddress } from '../config/ensemble/connect-string.ts';
import { formatColumns } from '../util/escape.ts';
import { formatMilliseconds, pluralize } from '../util/units.ts';
import type { ClientConnection, ClientResult, RequestFailure } from '../zookeeper/client-types.ts';

/**
 * The result of the sanity check for one member. `tookMs` is the duration of the write, or of the sync and the read,
 * without the time to connect. `sentence` says why the member failed or was skipped.
 */
type MemberReport = NamedClientAddress &
  (
    | { readonly kind: 'written' | 'read' | 'committed'; readonly connectMs: number; readonly tookMs: number }
    | { readonly kind: 'failed' | 'not-asked'; readonly sentence: string }
  );

/**
 * The result of a sanity check. `ok` is true only if every member wrote or read the value, or else committed a
 * transaction. The field names are part of `sanity --output json`.
 */
export interface SanityReport {
  readonly ok: boolean;
  /**
   * The path of the znode that was written. If the znode at `--path` already existed, this is the path of a new
   * sibling znode. The field is absent if nothing was written.
   */
  readonly node?: string;
  readonly value: string;
  readonly members: readonly MemberReport[];
  /** One message for each znode that the check created but could not delete. */
  readonly leftovers: readonly string[];
  /** What the check had to leave out, and why. */
  readonly notTested?: readonly string[];
}

interface SanityInput {
  readonly members: readonly NamedClientAddress[];
  readonly path: string;
  /** If true, and an ACL forbids the write, it is enough that every member can commit. */
  readonly isWriteOptional?: boolean;
  /**
   * The value to write. It must be unique to this run. It must also be valid in a znode name, because it names the
   * fallback znode if `path` exists.
   */
  readonly value: string;
  connect(to: NamedClientAddress): Promise<ClientConnection | RequestFailure>;
  /** Returns a monotonic time in milliseconds. */
  now(): number;
}

interface MemberSession {
  readonly member: NamedClientAddress;
  readonly session: ClientConnection;
  readonly connectMs: number;
}

/**
 * Checks that the ensemble replicates writes. The check creates a znode through the first reachable member, reads the
 * znode from every other member after a sync, and then deletes it. If there is only one member, the value is read
 * back from that member in a second session. Failures are returned in the report and never thrown.
 */
export async function runSanityCheck(input: SanityInput): Promise<SanityReport> {
  const { members, value, now } = input;
  const connectAttempts = await Promise.all(members.map((member) => openSession(input, member)));
  const [firstAttempt, secondAttempt] = connectAttempts;
  if (firstAttempt !== undefined && secondAttempt === undefined && 'session' in firstAttempt)
    connectAttempts.push(await openSession(input, firstAttempt.member));
  const openSessions = connectAttempts.filter((attempt) => 'session' in attempt);
  const connectFailures = connectAttempts.filter((attempt) => 'kind' in attempt);
  const [writer, ...readers] = openSessions;
  try {
    if (writer === undefined) return { ok: false, value, members: connectFailures, leftovers: [] };
    const { session, member, connectMs } = writer;
    const startMs = now();
    const createdPaths: string[] = [];
    const writeResult = await writeTestZnode(session, input, createdPaths);
    if (writeResult.kind === 'failed') {
      await deleteZnodes(session, createdPaths);
      if (input.isWriteOptional && writeResult.reason === 'not-allowed') {
        const commits = await Promise.all(openSessions.map((each) => commitOnMember(input, each)));
        // A member that rejects the session, and not just this znode, refuses the commit too.
        if (commits[0]?.kind === 'committed') return reportCommits(input, [...commits, ...connectFailures]);
      }
      const message = 'was skipped because nothing was written';
      const skippedReports = readers.map(
        (reader) => ({ ...reader.member, kind: 'not-asked', sentence: message }) as const,
      );
      const memberReports = [
        reportFailure(member, writeResult.message),
        ...skippedReports,
        ...connectFailures,
      ];
      return { ok: false, value, members: memberReports, leftovers: [] };
    }
    const node = writeResult.value;
    const writeReport = { ...member, kind: 'written', connectMs, tookMs: now() - startMs } as const;
    const readReports = await Promise.all(readers.map((reader) => verifyValueOnMember(input, reader, node)));
    const leftovers = await deleteZnodes(session, createdPaths);
    const ok = [...readReports, ...connectFailures].every(({ kind }) => kind === 'read');
    return { ok, node, value, members: [writeReport, ...readReports, ...connectFailures], leftovers };
  } finally {
    await Promise.all(openSessions.map(({ session }) => session.close()));
  }
}

async function openSession(
  { connect, now }: SanityInput,
  member: NamedClientAddress,
): Promise<MemberSession | MemberReport> {
  const startMs = now();
  const session = await connect(member);
  if (session.kind === 'failed') return reportFailure(member, session.message);
  return { member, session, connectMs: now() - startMs };
}

function reportFailure(member: NamedClientAddress, message: string): MemberReport {
  return { ...member, kind: 'failed', sentence: message };
}

/** A sync goes through the quorum like a write, but needs no permission if its znode does not exist. */
async function commitOnMember(
  { now, value }: SanityInput,
  { session, member, connectMs }: MemberSession,
): Promise<MemberReport> {
  const startMs = now();
  const result = await session.sync(`/${value}`);
  if (result.kind === 'failed') return reportFailure(member, result.message);
  return { ...member, kind: 'committed', connectMs, tookMs: now() - startMs };
}

function reportCommits({ value, path }: SanityInput, members: readonly MemberReport[]): SanityReport {
  const notTested = [
    `writing and reading, because an ACL forbids ${path}; name another znode with --path (sanity.path in the chart)`,
  ];
  return { ok: members.every(({ kind }) => kind === 'committed'), value, members, leftovers: [], notTested };
}

async function verifyValueOnMember(
  { now, value }: SanityInput,
  { session, member, connectMs }: MemberSession,
  node: string,
): Promise<MemberReport> {
  const startMs = now();
  const result = await getAfterSync(session, node);
  if (result.kind === 'failed') return reportFailure(member, result.message);
  if (result.value === value) return { ...member, kind: 'read', connectMs, tookMs: now() - startMs };
  return reportFailure(
    member,
    `returned "${result.value}" instead of "${value}"; it may belong to another ensemble`,
  );
}

async function getAfterSync(session: ClientConnection, node: string): Promise<ClientResult<string>> {
  const synced = await session.sync(node);
  if (synced.kind === 'failed') return { ...synced, message: `${synced.message} (sync)` };
  const result = await session.get(node);
  if (result.kind === 'done') return result;
  if (result.reason !== 'no-node') return { ...result, message: `${result.message} (reading ${node})` };
  return {
    ...result,
    message: `does not have ${node}, even after a sync; it may belong to another ensemble`,
  };
}

/**
 * Writes the value to a new znode: `path` itself or, if `path` exists, the sibling `<path>-<value>`. Existing znodes
 * are never modified. Every znode that is created is appended to `createdPaths`, parents first.
 */
async function writeTestZnode(
  session: ClientConnection,
  { path, value }: SanityInput,
  createdPaths: string[],
): Promise<ClientResult<string>> {
  const createZnode = async (
    node: string,
    content: string,
    ephemeral: boolean,
  ): Promise<ClientResult<string>> => {
    const result = await session.create({ path: node, value: content, ephemeral });
    if (result.kind === 'failed') return { ...result, message: `${result.message} (creating ${node})` };
    createdPaths.push(node);
    return { kind: 'done', value: node };
  };
  // Create the parent znodes, and continue even if that fails. For a parent that already exists, ZooKeeper can return
  // a permission error instead of "node exists". If a parent is really missing, creating its child fails below.
  let parentFailure: RequestFailure | undefined;
  for (const parent of listParentPaths(path)) {
    const result = await createZnode(parent, '', false);
    if (result.kind === 'failed' && result.reason !== 'node-exists') parentFailure ??= result;
  }
  const candidatePaths = path === '/' ? [`/${value}`] : [path, `${path}-${value}`];
  for (const node of candidatePaths) {
    // The znode is ephemeral, so that ZooKeeper deletes it even if this process is killed.
    const result = await createZnode(node, value, true);
    if (result.kind === 'done') return result;
    if (result.reason === 'no-node') return parentFailure ?? result;
    if (result.reason !== 'node-exists') return result;
  }
  return { kind: 'failed', reason: 'node-exists', message: `already has ${candidatePaths.join(' and ')}` };
}

/** Returns the ancestors of a path from the top down, without the root. For `/a/b/c`, these are `/a` and `/a/b`. */
export function listParentPaths(path: string): string[] {
  const pathSegments = path.split('/').slice(1, -1);
  return pathSegments.map((_, index) => `/${pathSegments.slice(0, index + 1).join('/')}`);
}

/** Deletes the znodes in reverse order. Returns a message for each one that could not be deleted. */
async function deleteZnodes(session: ClientConnection, paths: readonly string[]): Promise<string[]> {
  const messages: string[] = [];
  for (const path of paths.toReversed()) {
    const result = await session.remove(path);
    if (result.kind === 'done' || result.reason === 'no-node') continue;
    messages.push(
      result.reason === 'not-empty'
        ? `${path} was created by this check but not deleted, because other clients have created znodes under it`
        : `${path} could not be deleted: the member ${result.message}`,
    );
  }
  return messages;
}

/** Formats the report as lines for the terminal. */
export function formatSanityReport(report: SanityReport, path: string): string[] {
  const { members, node, leftovers, notTested = [] } = report;
  const hasUsedSiblingZnode = node !== undefined && node !== path && path !== '/';
  return [
    ...(hasUsedSiblingZnode
      ? [`${path} already exists and was left unchanged; the check used ${node} instead`]
      : []),
    ...formatColumns(members.map((member) => [member.name, describeMember(member, node)])),
    ...leftovers,
    ...notTested.map((text) => `not tested: ${text}`),
    formatSummary(report),
  ];
}

function describeMember(member: MemberReport, node = ''): string {
  if ('sentence' in member) return member.kind === 'failed' ? `FAILED: ${member.sentence}` : member.sentence;
  const { kind, tookMs, connectMs } = member;
  const action = {
    written: `wrote ${node}`,
    read: 'read it after a sync',
    committed: 'committed an empty transaction',
  }[kind];
  return `${action} in ${formatMilliseconds(tookMs)} ms (connected in ${formatMilliseconds(connectMs)} ms)`;
}

function formatSummary({ ok, members, node }: SanityReport): string {
  if (ok && node === undefined) return 'ok: every member can commit';
  if (ok) return `ok: one write, ${pluralize(members.length - 1, 'read')}, the same value everywhere`;
  const failedMemberNames = members.filter(({ kind }) => kind === 'failed').map(({ name }) => name);
  return `failed: ${failedMemberNames.join(', ')}${node === undefined ? '; nothing was written' : ''}`;
}
