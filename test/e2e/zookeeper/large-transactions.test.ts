/** Requests that ZooKeeper accepts, but turns into transactions that no member can read. */
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Launcher } from '../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { cutPower, stop } from '../../support/local-ensemble/member-actions.ts';
import { CLOSE_SESSION, countFailures, PipeliningClient } from '../../support/pipelining-client.ts';
import { request } from '../../support/raw-client.ts';
import { createEntrypointLaunch, startMembers, waitForServingMembers } from '../../support/real-members.ts';
import { hasExtension, readCounter } from '../../support/tls-server.ts';
import { int, type Operation, text } from '../../support/transactions.ts';

const BAD_ARGUMENTS = -8;
const NO_NODE = -101;
const SHORT_SESSION_MS = 6_000;
const ENV = { ZK_TICK_TIME: '', ZK_MAX_SESSION_TIMEOUT: '120000' };
const extended = createEntrypointLaunch(ENV);
const plain = createEntrypointLaunch({ ...ENV, ZK_EXTENSION: 'false' });

async function start(size: number, launch: Launcher) {
  const ensemble = await startMembers({ size, launch });
  onTestFinished(() => ensemble.close());
  const leader = await ensemble.leader();
  return {
    members: ensemble.members,
    leader,
    entry: ensemble.members.find((member) => member !== leader) ?? leader,
  };
}

async function open({ host, port }: LocalMember, timeoutMs = 120_000): Promise<PipeliningClient> {
  const client = await PipeliningClient.open({ host, port }, { timeoutMs });
  onTestFinished(() => client.close());
  return client;
}

/** Gives a session 2.2 MB of ephemeral paths, and returns the last. */
async function leakZnodes(client: PipeliningClient, parent: string, hasOneParent = true): Promise<string> {
  const paths = Array.from({ length: 4_000 }, (_, index) => `${parent}/${String(index).padEnd(540, 'x')}`);
  const ephemerals = hasOneParent ? paths : paths.map((path) => `${path}/e`);
  const creations = [
    ...[parent, ...(hasOneParent ? [] : paths)].map((path) => request.create(path)),
    ...ephemerals.map((path) => request.create(path, '', 1)),
  ];
  expect(countFailures(await Promise.all(creations.map((creation) => client.send(creation))))).toBe(0);
  return ephemerals.at(-1) as string;
}

async function waitUntilGone(members: readonly LocalMember[], path: string): Promise<void> {
  for (const member of members) {
    const findError = async () => (await (await open(member)).send(request.exists(path))).error;
    await expect.poll(() => findError().catch(String), { interval: 1_000 }).toBe(NO_NODE);
  }
}

const countElections = (members: readonly LocalMember[]) =>
  Promise.all(members.map((member) => readCounter(member, 'looking_count')));
const countZnodes = (members: readonly LocalMember[]) =>
  Promise.all(members.map((member) => readCounter(member, 'znode_count')));

/** Plain ZooKeeper must be able to replay everything that was logged. */
async function expectSameDataWithoutExtension(members: readonly LocalMember[]): Promise<void> {
  const counts = await countZnodes(members);
  await cutPower(...members);
  for (const member of members) member.start({ launch: plain });
  await waitForServingMembers(...members);
  expect(await countZnodes(members)).toEqual(counts);
  for (const member of members)
    expect(member.readLog()).not.toMatch(/Unreasonable length|digests? (are )?not match/i);
}

describe.runIf(hasExtension).each([3, 1])('an ensemble of %i', (size) => {
  it('ends sessions with more ephemeral paths than a transaction holds, without an election', async () => {
    const { members, entry } = await start(size, extended);
    const elections = await countElections(members);
    const [closing, expiring] = await Promise.all([open(entry), open(entry, SHORT_SESSION_MS)]);
    const paths = [await leakZnodes(closing, '/closed'), await leakZnodes(expiring, '/expired', false)];
    expect((await closing.send(CLOSE_SESSION)).error).toBe(0);
    expiring.close();
    for (const path of paths) await waitUntilGone(members, path);
    expect(await countElections(members)).toEqual(elections);
    for (const member of members) {
      expect(await readCounter(member, 'ephemerals_count')).toBe(0);
      expect(member.readLog().includes('Unexpected extra paths')).toBe(false);
    }
    await expectSameDataWithoutExtension(members);
  });

  it('refuses only a write whose ACLs would make it unreadable, in the order of its requests', async () => {
    const { members, entry } = await start(size, extended);
    const elections = await countElections(members);
    const client = await open(entry);
    const authenticate = 100;
    await client.send({
      type: authenticate,
      body: Buffer.concat([int(0), text('digest'), text(`${'u'.repeat(1_000)}:p`)]),
    });
    const entryOf = (scheme: string, id: string | Buffer, permissions = 31) =>
      Buffer.concat([int(permissions), text(scheme), text(id)]);
    const acl = (...entries: Buffer[]) => Buffer.concat([int(entries.length), ...entries]);
    const create = (path: string, list: Buffer): Operation => ({
      type: 1,
      body: Buffer.concat([text(path), text(''), list, int(2)]),
    });
    const createMany = (count: number) =>
      request.multi(Array(count).fill(create('/n', acl(entryOf('auth', '')))));
    const distinctEntries = Array.from({ length: 2_100 }, (_, index) => entryOf('auth', '', 31 + 32 * index));
    const invalidUtf8 = Buffer.concat([Buffer.alloc(800_000, 0xff), Buffer.from(':p')]);
    const cases: [Operation, number][] = [
      [request.create('/first'), 0],
      // ZooKeeper reports a failed multi in the result of each operation.
      [createMany(2_000), 0],
      [createMany(1_900), 0],
      [create('/n', acl(...distinctEntries)), BAD_ARGUMENTS],
      [create('/n', acl(...Array(2_100).fill(entryOf('auth', '')))), 0],
      [{ type: 7, body: Buffer.concat([text('/first'), acl(...distinctEntries), int(-1)]) }, BAD_ARGUMENTS],
      [create('/n', acl(entryOf('digest', invalidUtf8))), BAD_ARGUMENTS],
      [
        { type: authenticate, body: Buffer.concat([int(0), text('digest'), text(invalidUtf8)]) },
        BAD_ARGUMENTS,
      ],
      [request.create('/last', 'x'.repeat(1_048_000)), 0],
    ];
    const replies = await Promise.all(cases.map(([operation]) => client.send(operation)));
    expect(replies.map(({ error }) => error)).toEqual(cases.map(([, error]) => error));
    const [headerBytes, errorResultBytes, endBytes] = [16, 13, 9];
    expect(replies[1]?.bytes).toBe(headerBytes + 2_000 * errorResultBytes + endBytes);
    expect(entry.readLog()).toMatch(/Refusing a request of the client 127\.0\.0\.\d+:\d+ .*jute\.maxbuffer/);
    expect(await countElections(members)).toEqual(elections);
    for (const member of members) await (await open(member)).send(request.sync('/'));
    await expectSameDataWithoutExtension(members);
  });

  it('recovers by an upgrade after such a session has ended without the extension', async () => {
    const { members, leader, entry } = await start(size, plain);
    const client = await open(entry, SHORT_SESSION_MS);
    const path = await leakZnodes(client, '/leaked');
    const closing = client.send(CLOSE_SESSION);
    if (size === 1) await closing;
    else await expect.poll(() => entry.readLog().includes('Unreasonable length')).toBe(true);
    client.close();
    if (size === 1) {
      await stop(leader);
      leader.start();
      expect(await leader.waitForExit()).toMatchObject({ status: 78 });
    }
    for (const member of [...members.filter((other) => other !== leader), leader]) {
      await stop(member);
      member.start({ launch: extended });
    }
    await waitForServingMembers(...members);
    await waitUntilGone(members, path);
    await expect.poll(async () => new Set(await countZnodes(members)).size).toBe(1);
    expect((await (await open(leader)).send(request.create('/after'))).error).toBe(0);
  });
});
