import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { SaslUser } from '../../../../src/zookeeper/client-types.ts';
import { connectToMember } from '../../../../src/zookeeper/io/client.ts';
import { isAtLeast } from '../../../../src/zookeeper/version.ts';
import type { LocalMember } from '../../../support/local-ensemble/member.ts';
import { queryMemberProbe, stop } from '../../../support/local-ensemble/member-actions.ts';
import { TestCertificateAuthority } from '../../../support/mounted-secret.ts';
import {
  fetchMemberFindingCodes,
  getTestZooKeeperHome,
  getTestZooKeeperVersion,
  restartMemberAndWait,
  waitForServingMembers,
} from '../../../support/real-members.ts';
import { createSecureMembers, sendRuokOverTls } from '../../../support/secure-members.ts';

/** A random string that is part of every secret, so that leaks can be found by searching for it. */
const SECRET_MARKER = randomBytes(16).toString('hex');
/** Builds a password with characters that are special in JAAS files, shells and properties files. */
const buildPassword = (name: string) => `${name}"li\\ce:{};=# 1$ ${SECRET_MARKER}`;
const ALICE: SaslUser = { name: 'alice', password: buildPassword('alice') };
const SECURE_CLIENT_PORT = 30_000 + (process.pid % 2_000);

/** These tests share three members that use every kind of secret. ZooKeeper 3.4 does not support TLS. */
describe.skipIf(getTestZooKeeperHome().includes('3.4'))(
  'an ensemble that uses TLS, SASL and signed status responses between members',
  () => {
    let secure: Awaited<ReturnType<typeof createSecureMembers>>;
    beforeAll(async () => {
      secure = await createSecureMembers({
        ZK_LOG_LEVEL: 'TRACE',
        ZK_SECURE_CLIENT_PORT: String(SECURE_CLIENT_PORT),
        ZK_PEER_KEY_FILE: 'peer-key',
        ZK_EXTRA_CONFIG_FILE: 'extra-config',
        // Dynamic membership needs the superuser for itself.
        ZK_MEMBERSHIP: 'static',
        ZK_SUPER_DIGEST_FILE: 'super-digest',
        ZK_QUORUM_USER: 'zk',
        ZK_QUORUM_PASSWORD_FILE: 'quorum-password',
        ZK_CLIENT_USERS_FILE: 'users',
      });
      secure.mount('peer-key', `peer-${SECRET_MARKER}`);
      secure.mount('extra-config', `my.passwd=${SECRET_MARKER}`);
      secure.mount('super-digest', `super:${SECRET_MARKER}AAAAAAAAAAA=`);
      secure.mount('quorum-password', buildPassword('quorum'));
      secure.mount('users', `# clients\n${ALICE.name}:${ALICE.password}`);
      const { members } = secure.ensemble;
      for (const member of members) member.start();
      await waitForServingMembers(...members);
    });
    afterAll(() => secure?.close());

    const sendRuok = ({ host }: LocalMember, hasClientCertificate = true) =>
      sendRuokOverTls(host, SECURE_CLIENT_PORT, { authority: secure.authority, hasClientCertificate });

    /**
     * Tries to create a znode through the plaintext client port, which in a pod listens only on loopback. Returns
     * 'done', or the reason for the failure.
     */
    async function tryCreate({ host, port }: LocalMember, path: string, user?: SaslUser): Promise<string> {
      const session = await connectToMember({ host, port, timeoutMs: 10_000, credentials: { user } });
      if (session.kind === 'failed') return session.reason;
      const result = await session.create({ path, value: 'x', ephemeral: false });
      await session.close();
      return result.kind === 'done' ? 'done' : result.reason;
    }

    it('every member encrypts client and quorum connections, and rejects clients that have no certificate', async () => {
      for (const member of secure.ensemble.members) {
        expect((await sendRuok(member)).answer).toBe('imok');
        await expect(sendRuok(member, false)).rejects.toThrow(/certificate|handshake|ECONNRESET/i);
        expect(member.readLog()).toMatch(/TLS-only quorum server socket|TLS-enabled quorum communication/);
      }
    });

    it('only clients with the correct password can write', async () => {
      const [first, second] = secure.ensemble.members;
      expect(await tryCreate(first, '/alice', ALICE)).toBe('done');
      expect(await tryCreate(second, '/nobody')).toBe('not-allowed');
      expect(await tryCreate(second, '/wrong', { ...ALICE, password: 'another-one-1' })).not.toBe('done');
      for (const command of ['sanity', 'status'])
        expect(await first.run([command])).toMatchObject({ exitCode: 0 });
    });

    it('the health port names no znode', async () => {
      const [first] = secure.ensemble.members;
      expect(await tryCreate(first, '/payroll', ALICE)).toBe('done');
      // This is longer than the responses of ZooKeeper are cached.
      await sleep(1_500);
      for (const path of ['/metrics', '/status?verbose', '/']) {
        const response = await fetch(`http://${first.host}:${first.healthPort}${path}`);
        expect([response.status, (await response.text()).includes('payroll')], path).toEqual([200, false]);
      }
    });

    it('a member loads a renewed certificate without a restart, but keeps the old certificate if the new one does not match its private key', async () => {
      const [first] = secure.ensemble.members;
      const { serial } = await sendRuok(first);
      secure.certify(first, { fileOverrides: { 'tls.key': secure.authority.issue('DNS:other')['tls.key'] } });
      await expect.poll(() => fetchMemberFindingCodes(first)).toContain('ZK-TLS-020');
      expect((await sendRuok(first)).serial).toBe(serial);
      const status = await first.run(['status']);
      expect(status).toMatchObject({
        exitCode: 1,
        stdout: expect.stringMatching(/^Degraded: 3 of 3 voters.*ZK-TLS-/s),
      });
      secure.certify(first);
      await expect.poll(async () => (await sendRuok(first)).serial).not.toBe(serial);
    });

    it('a member with the wrong quorum SASL password cannot join, and the other members keep serving', async () => {
      const [first, , third] = secure.ensemble.members;
      secure.mount('quorum-password', 'another-one-1', [third]);
      await expect.poll(() => fetchMemberFindingCodes(third)).toContain('ZK-LOGIN-009');
      expect(await fetchMemberFindingCodes(first)).not.toContain('ZK-LOGIN-009');
      await stop(third);
      const logOffset = third.readLog().length;
      third.start();
      await expect.poll(() => third.readLog().slice(logOffset)).toMatch(/SaslException|authentication fail/i);
      expect((await third.querySrvr()).serving).toBe(false);
      await expect.poll(() => queryMemberProbe(first, '/readyz')).toMatch(/^200 /);
      await expect.poll(() => fetchMemberFindingCodes(third)).toContain('ZK-LOGIN-008');
      expect((await first.run(['status'])).stdout).toMatch(/SASL\s+password/);
      secure.mount('quorum-password', buildPassword('quorum'), [third]);
      await restartMemberAndWait(third);
    });

    // ZooKeeper 3.8 uses TLS 1.2, where the member sees only a broken pipe or an unspecific handshake failure.
    const usesTls13 = isAtLeast(getTestZooKeeperVersion(), '3.9.3');
    it.runIf(usesTls13)('a member whose certificate the others do not trust says so', async () => {
      const [, , third] = secure.ensemble.members;
      await stop(third);
      const issuer = new TestCertificateAuthority('other');
      onTestFinished(() => rmSync(issuer.directory, { recursive: true }));
      secure.certify(third, { issuer, trusted: [issuer, secure.authority] });
      third.start();
      await expect.poll(() => third.readLog()).toMatch(/ZK-TLS-023 .*certificate is rejected by/);
      secure.certify(third);
      await restartMemberAndWait(third);
    });

    it('no secret leaks into process arguments, environment variables, logs, status output, printed configuration, or files that other users can read', async () => {
      const { members } = secure.ensemble;
      for (const member of members) {
        for (const { pid } of member.processes())
          for (const procFile of ['cmdline', 'environ'])
            expect(readFileSync(`/proc/${pid}/${procFile}`, 'latin1')).not.toContain(SECRET_MARKER);
        const response = await fetch(`http://${member.host}:${member.healthPort}/status`);
        expect(await response.text()).not.toContain(SECRET_MARKER);
        expect((await member.run(['render'])).stdout).not.toContain(SECRET_MARKER);
        const workDir = join(secure.tlsWorkParentDir, String(member.id));
        for (const name of readdirSync(workDir))
          expect(statSync(join(workDir, name)).mode & 0o777).toBe(0o600);
      }
      await stop(...members);
      for (const { directory, logFile } of members) {
        expect(readFileSync(logFile, 'utf8')).toMatch(/TRACE|DEBUG/);
        const files = readdirSync(directory, { recursive: true, encoding: 'utf8' })
          .filter((name) => !name.startsWith('secrets/') && statSync(join(directory, name)).isFile())
          .filter((name) => readFileSync(join(directory, name), 'latin1').includes(SECRET_MARKER));
        // Only zoo.cfg may contain a secret, because the settings from ZK_EXTRA_CONFIG_FILE must be copied there for
        // ZooKeeper to read them.
        expect(files).toEqual(['conf/zoo.cfg']);
        expect(statSync(join(directory, 'conf/zoo.cfg')).mode & 0o777).toBe(0o600);
      }
    });
  },
);
