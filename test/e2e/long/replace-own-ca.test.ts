import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { readDocumentedCommands } from '../../support/cluster/documentation.ts';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import { mountSecret } from '../../support/mounted-secret.ts';
import {
  buildNewConnections,
  expectNoFailedConnection,
  listJavaArguments,
  listResults,
  STORE_PASSWORD,
} from '../../support/new-connections.ts';
import {
  createEntrypointLaunch,
  getTestJavaHome,
  restartMemberAndWait,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { createTempDirectory } from '../../support/run-program.ts';

const SECURE_CLIENT_PORT = 30_000 + (process.pid % 2_000);

/** The CA that has issued the certificates, and those that are trusted. */
interface State {
  readonly issuer: string;
  readonly trusted: readonly string[];
}
const START: State = { issuer: 'old', trusted: ['old'] };
const STEPS: readonly State[] = [
  { issuer: 'old', trusted: ['old', 'new'] },
  { issuer: 'new', trusted: ['old', 'new'] },
  { issuer: 'new', trusted: ['new'] },
];

it("a 3.8 client connects at every step of replacing both CAs from the manual's script", {
  timeout: 900_000,
}, async () => {
  const directory = createTempDirectory();
  const at = (...path: string[]) => join(directory, ...path);
  const read = (...path: string[]) => readFileSync(at(...path), 'utf8');
  const run = (cwd: string, script: string) => execa('bash', ['-ec', script], { cwd });
  const script = readDocumentedCommands('docs/security.md', 'Certificate requirements').replace(
    'names="',
    'names="IP:127.0.0.1,IP:127.0.0.2,IP:127.0.0.3,',
  );
  for (const name of ['old', 'new']) {
    mkdirSync(at(name));
    await run(at(name), script);
  }

  const mountForMembers = ({ issuer, trusted }: State) => {
    for (const [side, source] of Object.entries({ client: '.', quorum: 'members' }))
      mountSecret(at(side), {
        'tls.crt': read(issuer, source, 'tls.crt'),
        'tls.key': read(issuer, source, 'tls.key'),
        'ca.crt': trusted.map((name) => read(name, source, 'ca.crt')).join(''),
      });
  };
  const mountForApplication = async ({ issuer, trusted }: State) => {
    const files = createTempDirectory();
    const keytool = `${getTestJavaHome()}/bin/keytool -importcert -noprompt -storetype JKS -storepass ${STORE_PASSWORD}`;
    await run(
      files,
      `cat ${at(issuer, 'app.key')} ${at(issuer, 'app.crt')} >tls-combined.pem
      openssl pkcs12 -export -in tls-combined.pem -passout pass:${STORE_PASSWORD} -out keystore.jks
      for name in ${trusted.join(' ')}; do
        cat ${directory}/$name/ca.crt >>ca.crt
        ${keytool} -alias $name -file ${directory}/$name/ca.crt -keystore truststore.jks
      done`,
    );
    symlinkSync(files, at('next'));
    renameSync(at('next'), at('app'));
  };

  mountForMembers(START);
  await mountForApplication(START);
  const workDirectory = `/dev/shm/zk-own-ca-${process.pid}`;
  const ensemble = await createLocalEnsemble({
    size: 3,
    launch: (spec) =>
      createEntrypointLaunch({
        ZK_CLIENT_TLS_DIR: at('client'),
        ZK_QUORUM_TLS_DIR: at('quorum'),
        ZK_TLS_WORK_DIR: join(workDirectory, String(spec.id)),
        ZK_SECURE_CLIENT_PORT: String(SECURE_CLIENT_PORT),
      })(spec),
  });
  onTestFinished(async () => {
    await ensemble.close();
    rmSync(workDirectory, { recursive: true, force: true });
  });
  for (const member of ensemble.members) member.start();
  await waitForServingMembers(...ensemble.members);

  await buildNewConnections(at('program'));
  const servers = ensemble.members.map(({ host }) => `${host}:${SECURE_CLIENT_PORT}`).join();
  const client = spawn(
    join(getTestJavaHome(), 'bin/java'),
    listJavaArguments(at('program'), servers, at('app')),
  );
  onTestFinished(() => void client.kill('SIGKILL'));
  let output = '';
  for (const stream of [client.stdout, client.stderr]) stream.on('data', (chunk) => (output += chunk));
  const expectNewConnections = async () => {
    const count = listResults(output).length;
    await expect.poll(() => listResults(output).length, { timeout: 120_000 }).toBeGreaterThan(count + 2);
    expectNoFailedConnection(output);
  };

  await expectNewConnections();
  for (const step of STEPS) {
    await mountForApplication(step);
    await expectNewConnections();
    mountForMembers(step);
    for (const member of ensemble.members) await restartMemberAndWait(member);
    await expectNewConnections();
    expect(await ensemble.members[0].run(['sanity'])).toMatchObject({ exitCode: 0 });
  }
});
