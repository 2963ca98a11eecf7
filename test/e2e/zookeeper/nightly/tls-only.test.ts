import { execFileSync } from 'node:child_process';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { supportsPemTls } from '../../../../src/config/settings/tls.ts';
import { isListening } from '../../../../src/platform/network/is-listening.ts';
import { hasFeature } from '../../../../src/zookeeper/features.ts';
import { isAtLeast } from '../../../../src/zookeeper/version.ts';
import { createLocalEnsemble } from '../../../support/local-ensemble/ensemble.ts';
import { queryMemberProbe } from '../../../support/local-ensemble/member-actions.ts';
import { runMemberCommand } from '../../../support/member-commands.ts';
import { TestCertificateAuthority } from '../../../support/mounted-secret.ts';
import { connectRawClient, request } from '../../../support/raw-client.ts';
import {
  createEntrypointLaunch,
  getTestJavaHome,
  getTestZooKeeperVersion,
  startMembers,
  waitForServingMembers,
} from '../../../support/real-members.ts';
import { sendRuokOverTls } from '../../../support/secure-members.ts';
import { findClosedPort } from '../../../support/tcp-servers.ts';

type Variables = Readonly<Record<string, string>>;

const NETTY = 'org.apache.zookeeper.server.NettyServerCnxnFactory';
/**
 * A second loopback address. A server that listens on all addresses is reachable here, but a server that listens only
 * on 127.0.0.1 is not.
 */
const OTHER_ADDRESS = '127.0.0.9';

const authority = new TestCertificateAuthority();
afterAll(() => authority.remove());
const keyPair = authority.issue('IP:127.0.0.1');
const [keyStore, trustStore] = [join(authority.directory, 'key.pem'), join(authority.directory, 'trust.pem')];
writeFileSync(keyStore, keyPair['tls.key'] + keyPair['tls.crt']);
writeFileSync(trustStore, authority.certificate);

const buildTlsConfigLines = (port: number) => [
  `secureClientPort=${port}`,
  `serverCnxnFactory=${NETTY}`,
  `ssl.keyStore.location=${keyStore}`,
  `ssl.trustStore.location=${trustStore}`,
];

describe.runIf(supportsPemTls(getTestZooKeeperVersion()))('a server that is configured for TLS only', () => {
  it.each<[string, (port: number, confDir: string) => Variables]>([
    [
      'Confluent’s variables',
      (port) => ({
        ZOOKEEPER_SECURE_CLIENT_PORT: String(port),
        ZOOKEEPER_SERVER_CNXN_FACTORY: NETTY,
        ZOOKEEPER_SSL_KEYSTORE_LOCATION: keyStore,
        ZOOKEEPER_SSL_TRUSTSTORE_LOCATION: trustStore,
      }),
    ],
    [
      'the variables of the official image',
      (port) => ({
        ZOO_SERVERS: 'server.1=localhost:2888:3888',
        ZOO_CFG_EXTRA: buildTlsConfigLines(port).join(' '),
      }),
    ],
    [
      'a mounted zoo.cfg',
      (port, confDir) => {
        writeFileSync(join(confDir, 'zoo.cfg'), buildTlsConfigLines(port).join('\n'));
        return { ZOOCFGDIR: confDir };
      },
    ],
    [
      'ZK_EXTRA_CONFIG',
      (port) => ({ ZK_CLIENT_TLS: 'tls', ZK_EXTRA_CONFIG: buildTlsConfigLines(port).join('\n') }),
    ],
  ])(
    'the TLS port listens on all addresses, but the plaintext port listens only on 127.0.0.1 (configured through %s)',
    async (_, buildEnv) => {
      const ensemble = await createLocalEnsemble({
        size: 1,
        launch: createEntrypointLaunch({ ZK_CLIENT_ADDRESS: '' }),
      });
      onTestFinished(() => ensemble.close());
      const [member] = ensemble.members;
      const securePort = await findClosedPort();
      member.start({ env: buildEnv(securePort, member.directory) });
      await waitForServingMembers(member);
      expect(await sendRuokOverTls(OTHER_ADDRESS, securePort, { authority })).toMatchObject({
        answer: 'imok',
      });
      expect(await isListening(OTHER_ADDRESS, member.port)).toBe(false);
    },
  );

  it.runIf(hasFeature(getTestZooKeeperVersion(), 'fitsExtension'))(
    'on port 2181, it serves there, and is ready only with a trust store that Java can use',
    async () => {
      const ensemble = await createLocalEnsemble({ size: 1, launch: createEntrypointLaunch() });
      onTestFinished(() => ensemble.close());
      const [member] = ensemble.members;
      const [store, unmarked, marked] = ['trust', 'unmarked', 'marked'].map((name) =>
        join(member.directory, `${name}.p12`),
      ) as [string, string, string];
      execFileSync('openssl', [
        'pkcs12',
        '-export',
        '-nokeys',
        '-in',
        trustStore,
        '-out',
        unmarked,
        '-passout',
        'pass:secret',
      ]);
      const keytoolArgs = [
        '-importcert',
        '-noprompt',
        '-file',
        trustStore,
        '-keystore',
        marked,
        '-storepass',
        'secret',
      ];
      execFileSync(join(getTestJavaHome(), 'bin/keytool'), keytoolArgs, { stdio: 'ignore' });
      const lines = [
        ...buildTlsConfigLines(2181),
        `secureClientPortAddress=${member.host}`,
        `ssl.trustStore.location=${store}`,
        'ssl.trustStore.password=secret',
      ];
      writeFileSync(join(member.directory, 'zoo.cfg'), lines.join('\n'));
      const env = { ZOOCFGDIR: member.directory, ZK_CLIENT_PORT: '', ZK_CLIENT_ADDRESS: '' };
      const expectReadiness = (pattern: RegExp) =>
        expect.poll(() => queryMemberProbe(member, '/readyz')).toMatch(pattern);
      const sendRuok = (hasClientCertificate: boolean) =>
        sendRuokOverTls(member.host, 2181, { authority, hasClientCertificate }).then(
          ({ answer }) => answer,
          () => '',
        );

      copyFileSync(unmarked, store);
      const refusal = /ZK-TLS-002 .*no certificate that is marked as trusted/;
      expect(await member.run(['check'], { env })).toMatchObject({
        exitCode: 78,
        stdout: expect.stringMatching(refusal),
      });
      member.start({ env });
      expect(await member.waitForExit()).toMatchObject({ status: 78 });
      expect(member.readLog()).toMatch(refusal);

      copyFileSync(marked, store);
      member.start({ env });
      await expectReadiness(/^200/);
      expect([await sendRuok(true), await sendRuok(false)]).toEqual(['imok', '']);

      // Only these versions read the store again for each connection.
      if (!isAtLeast(getTestZooKeeperVersion(), '3.9.0')) return;
      copyFileSync(unmarked, store);
      await expectReadiness(/^503.*every TLS client is rejected/s);
      expect(await sendRuok(true)).toBe('');
      copyFileSync(marked, store);
      await expectReadiness(/^200/);
      expect(await sendRuok(true)).toBe('imok');
    },
  );

  it.runIf(hasFeature(getTestZooKeeperVersion(), 'fitsExtension'))(
    'top shows the clients of the TLS port',
    async () => {
      const port = await findClosedPort();
      const launch = createEntrypointLaunch({
        ZK_CLIENT_TLS: 'tls',
        ZK_EXTRA_CONFIG: buildTlsConfigLines(port).join('\n'),
        ZK_MIN_SESSION_TIMEOUT: '40000',
        ZK_MAX_SESSION_TIMEOUT: '40000',
      });
      const ensemble = await startMembers({ size: 1, launch });
      onTestFinished(() => ensemble.close());
      const tls = { key: keyPair['tls.key'], cert: keyPair['tls.crt'], ca: authority.certificate };
      const client = await connectRawClient({ host: '127.0.0.1', port }, { tls });
      await client.send(request.exists('/absent', true));
      const output = await runMemberCommand(ensemble.members[0], 'top', '--interval=100ms', '--output=json');
      expect(JSON.parse(output).clients).toMatchObject([
        { address: '127.0.0.1', connections: 1, watches: 1 },
      ]);
    },
  );
});
