import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { TestCertificateAuthority } from '../../support/mounted-secret.ts';
import {
  expectNoLostWritesDuring,
  restartMemberAndWait,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { createSecureMembers, sendRuokOverTls } from '../../support/secure-members.ts';

const SECURE_PORT = 30_000 + (process.pid % 2_000);
const OLD_KEY = `old-${'0123456789'.repeat(4)}`;
const NEW_KEY = OLD_KEY.replace('old', 'new');

let secure: Awaited<ReturnType<typeof createSecureMembers>> | undefined;
afterEach(() => secure?.close());

async function startSecureEnsemble(variables: Readonly<Record<string, string>>, env = {}) {
  const created = await createSecureMembers({ ZK_SECURE_CLIENT_PORT: String(SECURE_PORT), ...variables });
  secure = created;
  created.mount('password', 'the-first-one-1');
  created.mount('key', OLD_KEY);
  for (const member of created.ensemble.members) member.start({ env });
  await waitForServingMembers(...created.ensemble.members);
  return created;
}

it('the CA can be rotated by replacing the certificates, without restarting a member', async () => {
  const { ensemble, authority, certify } = await startSecureEnsemble({});
  const { members } = ensemble;
  const jvms = members.map((member) => member.jvmPid());
  const newAuthority = new TestCertificateAuthority();
  await expectNoLostWritesDuring(members, async () => {
    // All members first trust both CAs, then get certificates from the new CA, and finally stop trusting the old CA.
    for (const [step, issuer, trusted] of [
      [1, authority, [authority, newAuthority]],
      [2, newAuthority, [authority, newAuthority]],
      [3, newAuthority, [newAuthority]],
    ] as const)
      for (const member of members) {
        certify(member, { issuer, trusted });
        const countReloads = () =>
          member.readLog().match(/the other members now get the certificate/g)?.length;
        await expect.poll(countReloads).toBe(step);
      }
  });
  for (const { host } of members) {
    const answer = async () => (await sendRuokOverTls(host, SECURE_PORT, { authority: newAuthority })).answer;
    await expect.poll(answer).toBe('imok');
  }
  expect(members.map((member) => member.jvmPid())).toEqual(jvms);
  // Check that a restarted member can rejoin, now that the members trust only the new CA.
  await restartMemberAndWait(members[2]);
  newAuthority.remove();
});

it('the shared key with which members sign their status responses can be rotated in two rolling restarts without a signature warning', async () => {
  const { ensemble, mount } = await startSecureEnsemble({ ZK_PEER_KEY_FILE: 'key' });
  for (const keys of [`${OLD_KEY}\n${NEW_KEY}`, NEW_KEY]) {
    mount('key', keys);
    for (const member of ensemble.members) await restartMemberAndWait(member);
  }
  for (const member of ensemble.members) expect(member.readLog()).not.toContain('ZK-PEER-011');
});

it('the SASL password that members use to authenticate to each other can be rotated in three rolling restarts without losing writes', async () => {
  const { ensemble, mount } = await startSecureEnsemble({
    ZK_QUORUM_USER: 'zk',
    ZK_QUORUM_PASSWORD_FILE: 'password',
  });
  const { members } = ensemble;
  const next = { ZK_QUORUM_USER: 'zk2', ZK_QUORUM_PASSWORD: 'the-next-one 2', ZK_QUORUM_PASSWORD_FILE: '' };
  await expectNoLostWritesDuring(members, async () => {
    for (const env of [
      { ZK_QUORUM_USERS: 'zk2:the-next-one 2' },
      { ...next, ZK_QUORUM_USERS: 'zk:the-first-one-1' },
      next,
    ])
      for (const member of members.toReversed()) {
        await restartMemberAndWait(member, { env });
        await waitForServingMembers(...members);
      }
  });
  mount('password', '');
});

it('the `status`, `sanity` and `scale` commands work on an ensemble that requires TLS and SASL from clients', async () => {
  const { ensemble } = await startSecureEnsemble({
    ZK_MEMBERSHIP: 'dynamic',
    ZK_QUORUM_USER: 'zk',
    ZK_QUORUM_PASSWORD_FILE: 'password',
    ZK_CLIENT_USERS: 'alice:of-clients-1',
  });
  for (const args of [['status'], ['sanity'], ['scale', '2', '--timeout', '30s']])
    expect(await ensemble.members[0].run(args)).toMatchObject({ exitCode: 0 });
});

it('a rolling upgrade from ZooKeeper 3.8 to 3.9 with quorum TLS loses no write', async () => {
  const script = join(import.meta.dirname, '../../../scripts/fetch-zookeeper');
  const { stdout } = spawnSync(script, ['--release', '3.8'], { encoding: 'utf8' });
  const olderZooKeeper = { ZK_HOME: stdout.trim() };
  const { ensemble } = await startSecureEnsemble({ ZK_CLIENT_TLS: 'plain' }, olderZooKeeper);
  const { members } = ensemble;
  await expectNoLostWritesDuring(members, async () => {
    for (const member of members.toReversed()) {
      await restartMemberAndWait(member);
      await waitForServingMembers(...members);
    }
  });
  for (const member of members) expect(member.readLog()).toMatch(/ZooKeeper 3\.8\.[\s\S]*ZooKeeper 3\.9\./);
});
