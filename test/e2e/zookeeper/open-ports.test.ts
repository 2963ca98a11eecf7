import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { formatAccessLogLine, type PortAccess } from '../../../src/config/access/port-access.ts';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import type { Launcher } from '../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { read, stop, write } from '../../support/local-ensemble/member-actions.ts';
import { reservePortBlock } from '../../support/local-ensemble/ports.ts';
import { putMembersOnHold, runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  IMAGE_DEFAULTS,
  startMembers,
  supportsDynamicMembership,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { runZkCli } from '../../support/zk-cli.ts';

const PASSWORD = 'k3Jx9-wq7Lm2';
const portBlock = await reservePortBlock(3);
afterAll(() => portBlock.release());
const [jmxPort, rmiPort, newClientPort] = portBlock.ports;

/** Returns where the member's JVM listens, according to `ss`. */
function listSockets(member: LocalMember): string[] {
  return execFileSync('ss', ['-Hltnp'], { encoding: 'utf8' })
    .split('\n')
    .filter((line) => line.includes(`pid=${member.jvmPid()},`))
    .map((line) => (line.split(/ +/)[3] ?? '').replace(/^\[::ffff:(.*)\]/, '$1').replace(/^0\.0\.0\.0/, '*'))
    .toSorted();
}

async function readTable(member: LocalMember, overrides = {}): Promise<PortAccess[]> {
  return JSON.parse((await member.run(['check', '-o', 'json'], overrides)).stdout).access;
}

const listAddresses = (table: PortAccess[]) =>
  table.flatMap(({ name, address, port }) => (name === 'health' ? [] : `${address}:${port}`)).toSorted();

it.runIf(supportsDynamicMembership()).each(['static', 'dynamic'])(
  'a restored single server keeps its quorum ports on loopback, and can grow into a %s ensemble',
  async (membership) => {
    let size = 1;
    const ensemble = await createLocalEnsemble({
      size: 3,
      launch: (spec) =>
        createEntrypointLaunch(IMAGE_DEFAULTS)({
          ...spec,
          memberAddresses: spec.memberAddresses.slice(0, size),
        }),
      getHost: (id) => `127.0.0.${id + 1}`,
    });
    onTestFinished(() => ensemble.close());
    const [member, ...others] = ensemble.members;
    const alone = { env: { ZK_QUORUM_LISTEN_ON_ALL_IPS: String(membership === 'static') } };
    member.start(alone);
    await waitForServingMembers(member);
    await write(member, '/kept', 'value');
    const archive = join(member.directory, 'zk.tar');
    await runMemberCommand(member, 'backup', '--to', archive);
    await putMembersOnHold(member);
    await runMemberCommand(member, 'restore', archive);
    await runMemberCommand(member, 'release');
    await waitForServingMembers(member);

    const sockets = listSockets(member);
    const { serverPort, electionPort } = ensemble.memberAddresses[0] ?? {};
    expect(sockets).toEqual([
      `127.0.0.1:${serverPort}`,
      `127.0.0.1:${electionPort}`,
      `${member.host}:${member.port}`,
    ]);
    const table = await readTable(member, alone);
    expect(listAddresses(table)).toEqual(sockets);
    expect(member.readLog()).toContain(formatAccessLogLine(table));
    await write(member, '/later', 'value');
    await stop(member);
    expect(await readTable(member, alone)).toEqual(table);

    size = 3;
    for (const each of ensemble.members) each.start({ env: { ZK_MEMBERSHIP: membership } });
    await waitForServingMembers(...ensemble.members);
    for (const other of others)
      expect([await read(other, '/kept'), await read(other, '/later')]).toEqual(['value', 'value']);
  },
);

it('check and status list every port that JMX opens', async () => {
  const ensemble = await createLocalEnsemble({ size: 1, launch: createEntrypointLaunch() });
  onTestFinished(() => ensemble.close());
  const [member] = ensemble.members;
  const file = join(member.directory, 'management.properties');
  const lines = [
    `port=${jmxPort}`,
    `rmi.port=${rmiPort}`,
    'host=127.0.0.1',
    'ssl=false',
    'authenticate=false',
  ];
  writeFileSync(file, lines.map((line) => `com.sun.management.jmxremote.${line}\n`).join(''));
  const overrides = { env: { SERVER_JVMFLAGS: `-Dcom.sun.management.config.file=${file}` } };
  member.start(overrides);
  await waitForServingMembers(member);

  const table = await readTable(member, overrides);
  expect(listAddresses(table)).toEqual(listSockets(member));
  // The last one is the random port of Java's connector for local tools, which no flag names.
  expect(table.map(({ name }) => name)).toEqual(['client', 'health', 'jmx', 'jmx', 'other']);
  const { stdout } = await member.run(['status', '-o', 'wide']);
  for (const { name, port } of table) expect(stdout).toMatch(new RegExp(`${name} +${port} `));
});

it.runIf(supportsDynamicMembership())(
  'check and status list a client port that a reconfig has opened',
  async () => {
    const launch: Launcher = (spec) =>
      createEntrypointLaunch({
        ZK_TLS_WORK_DIR: join(spec.directory, 'work'),
        ZK_MEMBERSHIP: 'dynamic',
        ZK_CLIENT_USERS: `admin:${PASSWORD}`,
        ZK_SUPER_USER: 'admin',
      })(spec);
    const ensemble = await startMembers({ size: 1, launch });
    onTestFinished(() => ensemble.close());
    const [member] = ensemble.members;
    expect(listAddresses(await readTable(member))).toEqual(listSockets(member));
    expect((await member.run(['status', '-o', 'wide'])).stdout).not.toContain('other ');

    const { serverPort, electionPort } = ensemble.memberAddresses[0] ?? {};
    const line = `server.1=${member.host}:${serverPort}:${electionPort}:participant;127.0.0.2:${newClientPort}`;
    const jaasFile = join(member.directory, 'client.jaas');
    const module = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
    writeFileSync(jaasFile, `Client { ${module} username="admin" password="${PASSWORD}"; };`);
    const flags = [`-Djava.security.auth.login.config=${jaasFile}`, '-Dzookeeper.fips-mode=false'];
    expect(await runZkCli(member, flags, 'reconfig', '-add', line)).toContain('Committed new configuration');
    await expect.poll(() => listSockets(member)).toContain(`127.0.0.2:${newClientPort}`);
    expect(await readTable(member)).toContainEqual(
      expect.objectContaining({
        name: 'other',
        address: '127.0.0.2',
        port: newClientPort,
        admits: 'unknown',
      }),
    );
    expect((await member.run(['status', '-o', 'wide'])).stdout).toMatch(
      new RegExp(`other +${newClientPort} +127.0.0.2`),
    );
  },
);
