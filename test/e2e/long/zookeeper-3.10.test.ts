/** Moves ensembles and archives between ZooKeeper 3.9 and 3.10, in both directions. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { read, stop, write } from '../../support/local-ensemble/member-actions.ts';
import { putMembersOnHold, runMemberCommand } from '../../support/member-commands.ts';
import { connectRawClient, readServedTree, request } from '../../support/raw-client.ts';
import {
  createEntrypointLaunch,
  expectNoLostWritesDuring,
  restartMemberAndWait,
  runProjectScript,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { createSecureMembers, sendRuokOverTls } from '../../support/secure-members.ts';
import { findClosedPort } from '../../support/tcp-servers.ts';

const WRITE_PAUSE_MS = 20;

const findHome = (release: string) => runProjectScript('fetch-zookeeper', '--release', release);

beforeAll(() => {
  for (const release of ['3.9', '3.10']) runProjectScript('build-extension', findHome(release));
});

/** Gives the stored server lists secure client addresses, as a reconfig by hand can in 3.10. ZooKeeper 3.9 rejects them. */
function addSecureAddresses({ directory, port }: LocalMember, securePort: number): void {
  const configDir = join(directory, 'data/conf');
  const names = readdirSync(configDir).filter((name) => /^zoo\.cfg\.dynamic\.[0-9a-f]+$/.test(name));
  expect(names).not.toEqual([]);
  for (const path of names.map((name) => join(configDir, name))) {
    const ending = `$1;0.0.0.0:${port};0.0.0.0:${securePort}`;
    writeFileSync(path, readFileSync(path, 'utf8').replace(/(participant|observer).*/g, ending));
  }
}

it('a rolling upgrade to 3.10, a change of members and a rollback to 3.9 lose no write, with TLS', async () => {
  const securePort = await findClosedPort();
  const { ensemble, authority, close } = await createSecureMembers({
    ZK_MEMBERSHIP: 'dynamic',
    ZK_CLIENT_TLS: 'both',
    ZK_SECURE_CLIENT_PORT: String(securePort),
  });
  onTestFinished(close);
  const { members } = ensemble;
  const [first, , third] = members;
  const createPod = (release: string, uid = release) => ({
    env: { ZK_HOME: findHome(release), POD_UID: uid },
  });
  const countVoters = async () => (await read(first, '/zookeeper/config')).match(/participant/g)?.length;
  const expectServing = async (release: string) => {
    await waitForServingMembers(...members);
    for (const member of members) {
      await expect
        .poll(() => member.querySrvr())
        .toMatchObject({ version: expect.stringContaining(`${release}.`) });
      expect(await sendRuokOverTls(member.host, securePort, { authority })).toMatchObject({ answer: 'imok' });
    }
  };
  const rollOut = async (release: string, whileStopped?: (member: LocalMember) => void) => {
    for (const member of members.toReversed()) {
      await stop(member);
      whileStopped?.(member);
      const logLength = member.readLog().length;
      member.start(createPod(release));
      await waitForServingMembers(...members);
      expect(member.readLog().slice(logLength)).toContain('extension is active');
    }
    await expectServing(release);
  };
  for (const member of members) member.start(createPod('3.9', 'first'));
  await expectServing('3.9');

  const upgradeAndRollBack = async () => {
    await rollOut('3.10');
    await runMemberCommand(first, 'scale', '2');
    await expect.poll(countVoters).toBe(2);
    await restartMemberAndWait(third, createPod('3.10', 'recreated'));
    await expect.poll(countVoters).toBe(3);
    // In 3.10, a reconfig can close client ports (QuorumPeer.processReconfig).
    await expectServing('3.10');
    expect(await read(first, '/zookeeper/config')).not.toContain(';');
    await rollOut('3.9', (member) => member === first && addSecureAddresses(member, securePort));
  };
  await expectNoLostWritesDuring(members, upgradeAndRollBack, WRITE_PAUSE_MS);
  expect(await countVoters()).toBe(3);
});

it.each([
  ['3.9', '3.10'],
  ['3.10', '3.9'],
])('an archive of ZooKeeper %s can be restored into %s', async (from, to) => {
  const startServer = async (release: string) => {
    const env = { ZK_HOME: findHome(release), ZK_EXTRA_CONFIG: 'extendedTypesEnabled=true' };
    const ensemble = await startMembers({ size: 1, launch: createEntrypointLaunch(env) });
    onTestFinished(() => ensemble.close());
    return ensemble.members[0];
  };
  const [source, target] = await Promise.all([startServer(from), startServer(to)]);
  const writeEachKind = async (parent: string) => {
    const client = await connectRawClient(source);
    await client.send(request.create(parent));
    await client.send(request.createContainer(`${parent}/container`, 'a'));
    await client.send(request.createTtl(`${parent}/ttl`, 'b', 3_600_000));
    await client.send(
      request.multi([request.create(`${parent}/container/child`), request.setData(parent, from)]),
    );
    await client.close();
  };
  await write(source, '/app', '');
  await writeEachKind('/app/in-snapshot');
  await restartMemberAndWait(source);
  await writeEachKind('/app/in-log');
  const archive = join(source.directory, 'archive.tar');
  await runMemberCommand(source, 'backup', '--to', archive);

  await putMembersOnHold(target);
  await runMemberCommand(target, 'restore', archive);
  await runMemberCommand(target, 'release');
  await waitForServingMembers(target);

  const readApp = async (member: LocalMember) => readServedTree(await connectRawClient(member), '/app');
  const expected = await readApp(source);
  expect(expected).toHaveLength(9);
  expect(new Set(await readApp(target))).toEqual(new Set(expected));
  expect(await read(target, '/app/in-log')).toBe(from);
  await write(target, '/afterwards', 'works');
});
