import { execFileSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { connectToMember } from '../../../../src/zookeeper/io/client.ts';
import { Kdc, REALM } from '../../../support/kdc.ts';
import { createLocalEnsemble, type LocalEnsemble } from '../../../support/local-ensemble/ensemble.ts';
import type { Launcher } from '../../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../../support/local-ensemble/member.ts';
import { queryMemberProbe } from '../../../support/local-ensemble/member-actions.ts';
import {
  createEntrypointLaunch,
  getTestZooKeeperHome,
  IMAGE_DEFAULTS,
  waitForServingMembers,
} from '../../../support/real-members.ts';
import { runEntrypoint } from '../../../support/run-program.ts';
import { runZkCli } from '../../../support/zk-cli.ts';

const WORK_DIR = join('/dev/shm', `zk-kerberos-test-${process.pid}`);
const krb5kdcPath = fetchKrb5kdc();
/**
 * Whether the server can reject unauthenticated clients. ZooKeeper 3.4 cannot, because the enforce.auth settings were
 * added in 3.7.
 */
const enforcesAuthentication = !getTestZooKeeperHome().includes('3.4.');

/**
 * Returns the path of the Kerberos server krb5kdc, or undefined if it is unavailable, in which case the tests are
 * skipped.
 */
function fetchKrb5kdc(): string | undefined {
  try {
    const script = join(import.meta.dirname, '../../../../scripts/fetch-tool');
    return execFileSync(script, ['krb5kdc'], { encoding: 'utf8', stdio: 'pipe' }).trim();
  } catch {
    return undefined;
  }
}

let kdc: Kdc;
let ensemble: LocalEnsemble | undefined;
beforeAll(async () => {
  if (krb5kdcPath !== undefined) kdc = await Kdc.start(krb5kdcPath);
});
afterEach(async () => {
  await ensemble?.close();
  ensemble = undefined;
  rmSync(WORK_DIR, { recursive: true, force: true });
});
afterAll(() => kdc?.close());

const buildPrincipal = (host: string) => `zookeeper/${host}@${REALM}`;

const withKerberos =
  (extraEnv: Readonly<Record<string, string>> = {}): Launcher =>
  (spec) =>
    createEntrypointLaunch({
      ...IMAGE_DEFAULTS,
      ZK_KERBEROS_KEYTAB: join(kdc.directory, `keytab-${spec.id}`),
      ZK_KERBEROS_PRINCIPAL: `zookeeper/_HOST@${REALM}`,
      ZK_SUPER_USER: `ops@${REALM}`,
      ZK_KERBEROS_CONF: kdc.krb5ConfPath,
      ZK_TLS_WORK_DIR: join(WORK_DIR, String(spec.id)),
      ...(enforcesAuthentication ? {} : { ZK_CLIENT_LOGIN: 'accept' }),
      ...extraEnv,
    })(spec);

describe.runIf(krb5kdcPath !== undefined)('an ensemble with Kerberos authentication', () => {
  it('the members form a quorum and accept only clients that have a Kerberos ticket, and the super user bypasses ACLs', async () => {
    ensemble = await createLocalEnsemble({ size: 3, launch: withKerberos() });
    for (const { id, host } of ensemble.members) kdc.createKeytab(`keytab-${id}`, buildPrincipal(host));
    for (const member of ensemble.members) member.start();
    await waitForServingMembers(...ensemble.members);
    const [first, second] = ensemble.members as unknown as readonly [LocalMember, LocalMember];
    for (const member of ensemble.members)
      await expect.poll(() => queryMemberProbe(member, '/readyz')).toMatch(/^200 /);
    const anonymous = await connectToMember({ host: first.host, port: first.port, timeoutMs: 10_000 });
    const anonymousResult =
      anonymous.kind === 'failed'
        ? anonymous
        : await anonymous.create({ path: '/stranger', value: '', ephemeral: false });
    if (anonymous.kind === 'connected') await anonymous.close();
    if (enforcesAuthentication)
      expect(anonymousResult).toMatchObject({ kind: 'failed', reason: 'not-allowed' });
    // Run the ZooKeeper CLI with the Client section of the generated jaas.conf, as a user inside the container would.
    // The result is not checked on ZooKeeper 3.4, whose client depends on reverse DNS.
    const flags = [
      `-Djava.security.auth.login.config=${join(WORK_DIR, '1/jaas.conf')}`,
      `-Djava.security.krb5.conf=${kdc.krb5ConfPath}`,
    ];
    const created = await runZkCli(
      second,
      flags,
      'create',
      '/kerberos',
      'protected-value',
      'sasl:other:cdrwa',
    );
    if (enforcesAuthentication) {
      expect(created).toMatch(/Created \/kerberos/);
      expect(await runZkCli(second, flags, 'get', '/kerberos')).toContain('Insufficient permission');
      // On loopback, as behind a closed plaintext port, the client cannot derive the server's principal.
      const principalFlag = `-Dzookeeper.server.principal=${buildPrincipal(first.host)}`;
      expect(
        await runZkCli({ host: 'localhost', port: first.port }, [...flags, principalFlag], 'ls', '/'),
      ).toContain('kerberos, zookeeper');
      const jaasPath = join(kdc.directory, 'ops.jaas');
      const options = `useKeyTab=true keyTab="${kdc.createKeytab('ops', 'ops')}" principal=ops`;
      writeFileSync(
        jaasPath,
        `Client { com.sun.security.auth.module.Krb5LoginModule required ${options}; };`,
      );
      const superUserFlags = [...flags, `-Djava.security.auth.login.config=${jaasPath}`];
      expect(await runZkCli(second, superUserFlags, 'get', '/kerberos')).toContain('protected-value');
    }
    const { env } = withKerberos()({
      id: 1,
      directory: first.directory,
      memberAddresses: ensemble.memberAddresses,
    });
    const refused = await runEntrypoint(['sanity'], env);
    if (enforcesAuthentication)
      expect(refused).toMatchObject({
        exitCode: 78,
        stderr: expect.stringMatching(/must authenticate with Kerberos/),
      });
    expect(await runEntrypoint(['status'], env)).toMatchObject({ exitCode: 0 });
  });
});
