/** Runs the manual's procedures that use zkCli.sh. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { isKeySupportedBy } from '../../../../src/zookeeper/config-keys.ts';
import { readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { writeDataFile } from '../../../support/data-files.ts';
import type { LocalMember } from '../../../support/local-ensemble/member.ts';
import { stop, wipeMemberVolume } from '../../../support/local-ensemble/member-actions.ts';
import { runMemberCommand } from '../../../support/member-commands.ts';
import { connectRawClient, request } from '../../../support/raw-client.ts';
import {
  createEntrypointLaunch,
  getTestJavaHome,
  getTestZooKeeperHome,
  getTestZooKeeperVersion,
  startMembers,
  supportsDynamicMembership,
  waitForServingMembers,
} from '../../../support/real-members.ts';
import { encodeTree, int, text } from '../../../support/transactions.ts';

const SCRIPTS = join(import.meta.dirname, '../../../../image/bin');

async function start(size: number, env: Readonly<Record<string, string>>): Promise<readonly LocalMember[]> {
  const ensemble = await startMembers({
    size,
    launch: createEntrypointLaunch({
      ZK_MIN_SESSION_TIMEOUT: '40000',
      ZK_MAX_SESSION_TIMEOUT: '40000',
      ...env,
    }),
  });
  onTestFinished(() => ensemble.close());
  return ensemble.members;
}

async function runInMember({ directory }: LocalMember, commands: string): Promise<void> {
  const env = {
    PATH: `${SCRIPTS}:${process.env['PATH']}`,
    JAVA_HOME: getTestJavaHome(),
    ZK_HOME: getTestZooKeeperHome(),
    ZK_CONF_DIR: join(directory, 'conf'),
  };
  // Without -server, zkCli.sh connects to this member's plaintext port.
  const script = commands.replaceAll(/kubectl exec \S+ -- | -server zk:3181/g, '');
  await execa('bash', ['-ec', script], { env, extendEnv: false });
}

it.runIf(isKeySupportedBy(getTestZooKeeperVersion(), 'enforceQuota'))(
  'a child list above jute.maxbuffer can be deleted, and a quota stops its growth',
  async () => {
    const [member] = (await start(1, { ZK_EXTRA_CONFIG: 'enforceQuota=true' })) as [LocalMember];
    const client = await connectRawClient(member);
    for (const path of ['/shop', '/shop/tables', '/shop/tables/t7', '/shop/tables/t7/log'])
      await client.send(request.create(path));
    const createChild = request.create(`/shop/tables/t7/log/${'x'.repeat(1_100)}`, '', 2);
    // A thousand of these names, which is the default batch of deleteall, exceed jute.maxbuffer too.
    for (let batch = 0; batch < 5; batch += 1)
      expect(await client.send(request.multi(Array(500).fill(createChild)))).toBeDefined();

    await runInMember(member, readDocumentedCommands('docs/inspect.md', 'Delete a large subtree'));
    expect(await client.send(request.exists('/shop/tables/t7/log'))).toBeUndefined();

    await runInMember(
      member,
      readDocumentedCommands('docs/inspect.md', 'Set a quota').replace('100000', '4'),
    );
    expect(await client.send(request.create('/shop/fourth'))).toBeDefined();
    expect(await client.send(request.create('/shop/fifth'))).toBeUndefined();
  },
);

it.runIf(isKeySupportedBy(getTestZooKeeperVersion(), 'enforceQuota'))(
  'inspect warns of a sequence counter that runs out, and the counter can be reset',
  async () => {
    const [member] = (await start(1, {})) as [LocalMember];
    await stop(member);
    wipeMemberVolume(member);
    const parent = (path: string, sequence: number) => [path, '', 0n, 1, sequence] as const;
    const tree = encodeTree([
      ['/shop'],
      parent('/shop/old', 1_700_000_000),
      parent('/shop/queue', 2 ** 31 - 3),
      ['/zookeeper'],
      ['/zookeeper/quota'],
    ]);
    writeDataFile(join(member.directory, 'data/version-2/snapshot.0'), tree);
    member.start();
    await waitForServingMembers(member);
    const output = await runMemberCommand(member, 'inspect');
    expect(output).toMatch(/sequential creates fail.*\n.*\n +99% +2,147,483,645 +\/shop\/queue\nSee /);
    const client = await connectRawClient(member);
    const createItem = async () =>
      (await client.send(request.create('/shop/queue/item-', '', 2)))?.toString();
    for (let count = 0; count < 3; count += 1) expect(await createItem()).toContain('item-214748364');
    expect(await createItem()).toBeUndefined();

    await runInMember(member, readDocumentedCommands('docs/inspect.md', 'Reset a sequence counter'));
    expect(await runMemberCommand(member, 'inspect')).not.toContain('WARNING');
    const newClient = await connectRawClient(member);
    expect((await newClient.send(request.create('/shop/queue/item-', '', 2)))?.toString()).toContain(
      'item-0000000000',
    );
  },
);

it.runIf(supportsDynamicMembership()).each(['static', 'dynamic'])(
  'a locked-out ACL can be repaired by a SASL superuser through a follower (membership: %s)',
  async (membership) => {
    const members = await start(2, {
      ZK_MEMBERSHIP: membership,
      ZK_CLIENT_USERS: 'admin:a-long-password',
      ZK_SUPER_USER: 'admin',
      ZK_CLIENT_LOGIN: 'accept',
    });
    const modes = await Promise.all(members.map(async (member) => JSON.stringify(await member.querySrvr())));
    const follower = members[modes.findIndex((mode) => mode.includes('follower'))] as LocalMember;
    const client = await connectRawClient(follower);
    const lostAcl = [int(1), int(31), text('digest'), text('gone:AAAAAAAAAAAAAAAAAAAAAAAAAAA=')];
    expect(
      await client.send({ type: 1, body: Buffer.concat([text('/locked'), text(''), ...lostAcl, int(0)]) }),
    ).toBeDefined();
    expect(await client.send(request.setData('/locked', 'x'))).toBeUndefined();

    const [, jaasFile = ''] =
      /auth\.login\.config=([^\0]+)/.exec(readFileSync(`/proc/${follower.jvmPid()}/cmdline`, 'utf8')) ?? [];
    const zkcli = readDocumentedCommands('docs/clients.md', 'Use zkCli.sh in a pod with SASL');
    const commands = `${zkcli}zkcli setAcl /locked world:anyone:cdrwa`;
    await runInMember(follower, commands.replace('/dev/shm/zk-entrypoint/jaas.conf', jaasFile));
    expect(await client.send(request.setData('/locked', 'x'))).toBeDefined();
  },
);
