/** Follows the advice of the messages and the manual for authentication that users bring with them. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { isClientAdmitted } from '../../support/access-attempts.ts';
import { Kdc, REALM } from '../../support/kdc.ts';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { stop } from '../../support/local-ensemble/member-actions.ts';
import {
  createEntrypointLaunch,
  createPlainZooKeeperLaunch,
  IMAGE_DEFAULTS,
  restartMemberAndWait,
  runProjectScript,
  waitForMemberLog,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { runZkCli } from '../../support/zk-cli.ts';

const PASSWORD = 'k3Jx9-wq7Lm2';
const MODULE = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
const SERVER = `Server { ${MODULE} user_app="${PASSWORD}"; };`;
const REQUIRE = '-Dzookeeper.sessionRequireClientSASLAuth=true';

async function createMembers<Size extends number>(size: Size, env: Record<string, string> = {}) {
  const ensemble = await createLocalEnsemble({
    size,
    launch: (spec) =>
      createEntrypointLaunch({ ...IMAGE_DEFAULTS, ZK_TLS_WORK_DIR: join(spec.directory, 'work'), ...env })(
        spec,
      ),
  });
  onTestFinished(() => ensemble.close());
  return ensemble;
}

/** Writes a JAAS file, and returns the JVM flags for it. */
function writeJaas({ directory }: LocalMember, text: string): string[] {
  writeFileSync(join(directory, 'own.jaas'), text);
  return [`-Djava.security.auth.login.config=${directory}/own.jaas`, '-Dzookeeper.fips-mode=false'];
}

function runAs(member: LocalMember, user: string, command: string): Promise<string> {
  const flags = writeJaas(member, `Client { ${MODULE} username="${user}" password="${PASSWORD}"; };`);
  return runZkCli(member, flags, ...command.split(' '));
}

it("the commands for a new volume give the protection of Bitnami's image", async () => {
  const {
    members: [member],
  } = await createMembers(1, {
    ZOO_ENABLE_AUTH: 'yes',
    ZOO_SERVER_USERS: 'app',
    ZOO_SERVER_PASSWORDS: PASSWORD,
    ZK_CLIENT_LOGIN: 'accept',
  });
  member.start();
  await waitForServingMembers(member);
  const anonymous = { host: member.host, port: member.port, timeoutMs: 60_000 };
  expect(await isClientAdmitted(anonymous)).toBe(true);
  for (const path of ['/zookeeper/quota', '/zookeeper', '/'])
    expect(await runZkCli(member, [], 'setAcl', path, 'sasl:app:crdwa')).not.toMatch(
      /Insufficient|not valid/,
    );
  expect(await isClientAdmitted(anonymous)).toBe(false);
  expect(await runAs(member, 'app', 'create /mine')).toContain('Created /mine');
  expect(await runZkCli(member, [], 'delete', '/mine')).toContain('Insufficient permission');
});

it("changing a client's user leaves no znode locked", async () => {
  const listUsers = (...names: string[]) => names.map((name) => `${name}:${PASSWORD}`).join('\n');
  const {
    members: [member],
  } = await createMembers(1);
  member.start({ env: { ZK_CLIENT_USERS: listUsers('alice', 'alice2'), ZK_SUPER_USER: 'alice' } });
  await waitForServingMembers(member);
  await runAs(member, 'alice', 'create /app x auth::cdrwa');
  await runAs(member, 'alice', 'setAcl -R /app sasl:alice:cdrwa,sasl:alice2:cdrwa');
  await runAs(member, 'alice', 'create /app/late x auth::cdrwa');
  await runAs(member, 'alice2', 'create /app/new x auth::cdrwa');
  expect(await runAs(member, 'alice2', 'ls -R /app')).toContain('Insufficient permission');
  expect(await runAs(member, 'alice', 'setAcl -R /app sasl:alice2:cdrwa')).not.toMatch(/Insufficient|NoAuth/);
  await restartMemberAndWait(member, { env: { ZK_CLIENT_USERS: listUsers('alice2') } });
  const listing = await runAs(member, 'alice2', 'ls -R /app');
  expect(listing).toMatch(/\/app\/late\n\/app\/new/);
  expect(listing).not.toContain('Insufficient permission');
});

it('status says why a member with an own JAAS file cannot join, and the advice lets it join', async () => {
  const {
    members: [first, second],
    memberAddresses,
  } = await createMembers(2, { ZK_MEMBERSHIP: 'dynamic' });
  const env = {
    SERVER_JVMFLAGS: [...writeJaas(first, SERVER), REQUIRE].join(' '),
    ZK_EXTRA_CONFIG: 'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
  };
  first.start({ env, memberAddresses: memberAddresses.slice(0, 1) });
  await waitForServingMembers(first);
  second.start({ env });
  await waitForMemberLog(second, 'cannot join yet');
  const { stdout, exitCode } = await first.run(['status', '-o', 'wide'], { env });
  expect(stdout).toMatch(/^Degraded.*cannot join yet: its server rejects.*ZK_CLIENT_USERS_FILE/s);
  expect(stdout).not.toContain('being added');
  expect(exitCode).toBe(1);
  expect(first.readLog()).not.toContain('cannot join yet');
  await stop(second);
  second.start({ env: { ZK_CLIENT_USERS: `app:${PASSWORD}` } });
  await waitForMemberLog(second, /is in the committed configuration \w+ as participant/);
});

it('plain ZooKeeper does not serve either if the enforced scheme has no provider', async () => {
  const {
    members: [member],
  } = await createMembers(1);
  const env = { JAVA_TOOL_OPTIONS: [...writeJaas(member, SERVER), REQUIRE].join(' ') };
  member.start({ env, launch: createPlainZooKeeperLaunch() });
  await waitForMemberLog(member, 'Authentication scheme sasl is not available');
  expect((await member.waitForExit()).status).not.toBe(0);
});

it('the last line of a failed start names the cause', async () => {
  const kdc = await Kdc.start(runProjectScript('fetch-tool', 'krb5kdc'));
  onTestFinished(() => kdc.close());
  const {
    members: [member],
  } = await createMembers(1);
  const expectCause = async (env: Record<string, string>, cause: string) => {
    member.start({ env });
    await member.waitForExit();
    expect.soft(member.readLogTail().split('\n').at(-1), member.readLogTail()).toContain(cause);
  };
  await expectCause(
    { SERVER_JVMFLAGS: writeJaas(member, SERVER.slice(0, -1)).join(' ') },
    'expected a semicolon',
  );
  await expectCause(
    { SERVER_JVMFLAGS: `-Djava.security.auth.login.config=${member.directory}/none` },
    'none does not exist',
  );

  const principal = `zookeeper/${member.host}`;
  const keytab = { ZK_KERBEROS_KEYTAB: kdc.createKeytab('keytab', principal) };
  const path = join(member.directory, 'krb5.conf');
  await expectCause(
    { ...keytab, SERVER_JVMFLAGS: `-Djava.security.krb5.conf=${path}` },
    'krb5.conf does not exist',
  );
  kdc.changeKey(principal);
  await expectCause({ ...keytab, ZK_KERBEROS_CONF: kdc.krb5ConfPath }, 'the key in the keytab differs');
  // Nothing listens on the member's client port of this address. The limit selects TCP or UDP.
  for (const limit of [1, 1465]) {
    writeFileSync(
      path,
      `[libdefaults]\ndefault_realm = ${REALM}\nudp_preference_limit = ${limit}\n[realms]\n${REALM} = {\nkdc = 127.0.0.2:${member.port}\n}\n`,
    );
    await expectCause({ ...keytab, ZK_KERBEROS_CONF: path }, 'the KDC cannot be reached');
  }
});
