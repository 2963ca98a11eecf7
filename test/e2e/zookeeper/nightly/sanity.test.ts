/** Tests the sanity command against servers that restrict their clients. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { supportsPemTls } from '../../../../src/config/settings/tls.ts';
import { buildJuteRecord } from '../../../../src/zookeeper/io/protocol.ts';
import { Session } from '../../../../src/zookeeper/io/session.ts';
import { mountSecret } from '../../../support/mounted-secret.ts';
import { CA_EXTENSION, createOpensslWorkspace } from '../../../support/openssl.ts';
import {
  createEntrypointLaunch,
  getTestZooKeeperVersion,
  startMembers,
} from '../../../support/real-members.ts';
import { createTempDirectory } from '../../../support/run-program.ts';
import { findClosedPort } from '../../../support/tcp-servers.ts';
import { AS_IF_BUSY, AS_IF_QUIET } from '../../../support/tls-server.ts';

type Variables = Record<string, string>;

const { issue, text } = createOpensslWorkspace();
issue('ca', { extensions: [CA_EXTENSION] });
const OWN_NAME = 'subjectAltName=IP:127.0.0.1';

async function startServer(variables: Variables) {
  const ensemble = await startMembers({ size: 1, launch: createEntrypointLaunch(variables) });
  onTestFinished(() => ensemble.close());
  return ensemble.members[0];
}

async function startTlsServer(extensions: string[], mode: string, JVMFLAGS = '') {
  const directory = createTempDirectory();
  issue('tls', { issuer: 'ca', extensions });
  mountSecret(
    directory,
    Object.fromEntries(['tls.crt', 'tls.key', 'ca.crt'].map((file) => [file, text(file)])),
  );
  const member = await startServer({
    JVMFLAGS,
    ZK_CLIENT_TLS: mode,
    ZK_CLIENT_TLS_DIR: directory,
    ZK_TLS_WORK_DIR: join(directory, 'work'),
    ZK_SECURE_CLIENT_PORT: String(await findClosedPort()),
  });
  return async (env: Variables = {}) => {
    const { exitCode, stdout } = await member.run(['sanity', '--output=json'], { env });
    return { exitCode, notTested: JSON.parse(stdout).notTested };
  };
}

describe.runIf(supportsPemTls(getTestZooKeeperVersion()))('with TLS', () => {
  it('tests the TLS port although the plaintext port is open', async () => {
    const sanity = await startTlsServer([OWN_NAME], 'both');
    expect(await sanity({ ZK_SECURE_CLIENT_PORT: String(await findClosedPort()) })).toMatchObject({
      exitCode: 69,
    });
    await expect.poll(() => sanity()).toEqual({ exitCode: 0, notTested: [] });
  });

  it("passes in the pod of helm test without a plaintext port, even if the certificate has only a Service's name", async () => {
    const sanity = await startTlsServer(['subjectAltName=DNS:zk'], 'tls');
    expect(await sanity({ SANITY_REMOTE: 'true', ZK_CLIENT_PORT: String(await findClosedPort()) })).toEqual({
      exitCode: 0,
      notTested: [expect.stringMatching(/^the validity of the certificate .*127\.0\.0\.1/)],
    });
  });

  it.each([
    ['quiet', AS_IF_QUIET],
    ['busy', AS_IF_BUSY],
  ])('says that it has used plaintext if it has no client certificate for a %s server', async (_, flags) => {
    const sanity = await startTlsServer([OWN_NAME, 'extendedKeyUsage=serverAuth'], 'both', flags);
    expect(await sanity()).toEqual({ exitCode: 0, notTested: [expect.stringMatching(/^TLS on /)] });
  });
});

it('in the pod of helm test, it waits until a NetworkPolicy admits the new pod', async () => {
  const member = await startServer({});
  let connections = 0;
  const firewall = createServer((client) => {
    client.on('error', () => undefined);
    connections += 1;
    if (connections <= 3) return void client.once('data', () => client.resetAndDestroy());
    const server = connect(member.port, member.host).on('error', () => client.destroy());
    client.pipe(server).pipe(client);
  });
  onTestFinished(() => void firewall.close());
  await once(firewall.listen(0, member.host), 'listening');
  const ZK_CLIENT_PORT = String((firewall.address() as AddressInfo).port);
  const runSanity = async (env: Variables) => {
    connections = 0;
    return (await member.run(['sanity'], { env: { ZK_CLIENT_PORT, ...env } })).exitCode;
  };
  expect(await runSanity({})).toBe(69);
  expect(await runSanity({ SANITY_REMOTE: 'true' })).toBe(0);
});

it('checks that members commit if the root is locked, but fails for a forbidden --path', async () => {
  const member = await startServer({});
  const session = await Session.open({ host: member.host, port: member.port, timeoutMs: 30_000 });
  if ('kind' in session) throw new Error(session.message);
  const [setAcl, allPermissions, anyVersion] = [7, 31, -1];
  const acl = [
    ['int', 1],
    ['int', allPermissions],
    ['ustring', 'digest'],
    ['ustring', 'nobody:x'],
  ] as const;
  await session.request(setAcl, buildJuteRecord(['ustring', '/'], ...acl, ['int', anyVersion]), () => {});
  await session.close();

  expect(await member.run(['sanity'])).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/not tested: writing and reading.*--path.*\nok: every member can commit/),
  });
  expect(await member.run(['sanity', '--path=/mine'])).toMatchObject({ exitCode: 69 });
});
