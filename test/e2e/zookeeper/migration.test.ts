import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isClientAdmitted } from '../../support/access-attempts.ts';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import type { Launcher } from '../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { read, write } from '../../support/local-ensemble/member-actions.ts';
import { reservePortBlock } from '../../support/local-ensemble/ports.ts';
import { migrate } from '../../support/migration/migrate.ts';
import { SOURCE_IMAGES } from '../../support/migration/source-images.ts';
import {
  canCreateMountNamespace,
  mountOnlyDataDir,
  RUN_WITH_MOUNTS,
} from '../../support/migration/volume-layout.ts';
import {
  createEntrypointLaunch,
  getTestJavaHome,
  getTestZooKeeperHome,
  IMAGE_DEFAULTS,
  restartMemberAndWait,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';
import { LAUNCHER_PATH } from '../../support/run-program.ts';

/**
 * The test skips ZooKeeper 3.4, because its server lists have no client ports and none of the images to migrate from
 * uses that version.
 */
const isZooKeeper34 = getTestZooKeeperHome().includes('zookeeper-3.4');

/**
 * This is one representative migration. The long tests cover the other source images and the migration to a new
 * StatefulSet.
 */
it.skipIf(isZooKeeper34 || !canCreateMountNamespace)(
  'an in-place migration from the Bitnami image under load loses no write, and keeps the server IDs and data files',
  async () => {
    const source = SOURCE_IMAGES.find(({ name }) => name === 'Bitnami, ids from 0');
    if (source === undefined) throw new RangeError('the Bitnami migration source is not defined');
    const home = getTestZooKeeperHome();
    const stage = {
      javaHome: getTestJavaHome(),
      program: LAUNCHER_PATH,
      sourceZkHome: home,
      targetZkHome: home,
    };
    expect((await migrate(source, stage, 'in place')).problems).toEqual([]);
  },
);

it('members with ZOO_SERVERS and a stray Confluent variable form one ensemble', async () => {
  const launch: Launcher = (spec) => {
    const ZOO_SERVERS = spec.memberAddresses
      .map(({ id, host, serverPort, electionPort }) => `server.${id}=${host}:${serverPort}:${electionPort}`)
      .join(' ');
    return createEntrypointLaunch({
      ...IMAGE_DEFAULTS,
      ZK_ENSEMBLE: '',
      ZOOKEEPER_CLIENT_PORT: '2181',
      ZOO_SERVERS,
    })(spec);
  };
  const ensemble = await startMembers({ size: 2, launch });
  onTestFinished(() => ensemble.close());
  const [first, second] = ensemble.members;
  await write(first, '/shared', 'one tree');
  await expect.poll(() => read(second, '/shared')).toBe('one tree');
});

it.skipIf(!canCreateMountNamespace)(
  'with a volume only at /var/lib/zookeeper/data, writes survive the removal of the container',
  async () => {
    const launch = createEntrypointLaunch();
    const ensemble = await startMembers({ size: 1, launch: mountOnlyDataDir(launch, 'a') });
    onTestFinished(() => ensemble.close());
    const [member] = ensemble.members;
    await write(member, '/acknowledged', 'kept');
    await restartMemberAndWait(member, { launch: mountOnlyDataDir(launch, 'b') });
    expect(await read(member, '/acknowledged')).toBe('kept');
    expect(member.readLog()).not.toContain('ZK-VOLUME-018');
  },
);

describe.skipIf(isZooKeeper34 || !canCreateMountNamespace)(
  "a login that the old image's files require",
  () => {
    const USER = { name: 'kafka', password: 'kafka-secret' };
    const JAAS_FLAG = '-Djava.security.auth.login.config=/etc/secrets/jaas.conf';
    const SASL_FLAG = '-Dzookeeper.sessionRequireClientSASLAuth=true';
    const PROVIDER = 'authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider';

    /** Starts a server that has the files and a JAAS file with passwords at their paths in a container. */
    async function startWithFiles(ownFiles: Record<string, string>, variables: Record<string, string>) {
      const files = {
        '/etc/secrets/jaas.conf': `Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_kafka="${USER.password}"; };`,
        ...ownFiles,
      };
      const launch: Launcher = (spec) => {
        const { file, args, env } = createEntrypointLaunch(variables)(spec);
        const root = join(spec.directory, 'root');
        mkdirSync(root, { recursive: true });
        const mounts = Object.entries(files).map(([path, text], index) => {
          writeFileSync(join(spec.directory, `file-${index}`), text);
          return `${join(spec.directory, `file-${index}`)}=${path}`;
        });
        return { file: RUN_WITH_MOUNTS, args: [root, ...mounts, '--', file, ...args], env };
      };
      const ensemble = await createLocalEnsemble({ size: 1, launch });
      onTestFinished(() => ensemble.close());
      const [member] = ensemble.members;
      member.start();
      await waitForServingMembers(member);
      return member;
    }

    async function expectOnlyUserAdmitted({ host, port }: LocalMember): Promise<void> {
      expect(await isClientAdmitted({ host, port, timeoutMs: 30_000, credentials: { user: USER } })).toBe(
        true,
      );
      expect(await isClientAdmitted({ host, port, timeoutMs: 30_000 })).toBe(false);
    }

    it('applies from a java.env that sources a file and runs a command, without a zoo.cfg', async () => {
      const files = {
        '/conf/java.env': '. /conf/common.sh\nJVMFLAGS="$JVMFLAGS $(cat /conf/login) @/conf/arguments"',
        '/conf/common.sh': `SERVER_JVMFLAGS=${JAAS_FLAG}`,
        '/conf/login': SASL_FLAG,
        '/conf/arguments': `-Dzookeeper.${PROVIDER} # offers SASL\n`,
      };
      await expectOnlyUserAdmitted(await startWithFiles(files, {}));
    });

    it('applies from KAFKA_OPTS beside a .properties file, and so do the ports in KAFKA_JMX_OPTS', async () => {
      const block = await reservePortBlock(1);
      onTestFinished(() => block.release());
      const [port] = block.ports;
      const jmxFlags = [
        'host=127.0.0.1',
        `port=${port}`,
        `rmi.port=${port}`,
        'ssl=false',
        'authenticate=false',
      ];
      const member = await startWithFiles(
        { '/etc/secrets/zk.properties': PROVIDER },
        {
          ZK_ZOO_CFG: '/etc/secrets/zk.properties',
          KAFKA_OPTS: `${JAAS_FLAG} ${SASL_FLAG}`,
          KAFKA_JMX_OPTS: `-Djava.rmi.server.hostname=127.0.0.1 ${jmxFlags.map((flag) => `-Dcom.sun.management.jmxremote.${flag}`).join(' ')}`,
        },
      );
      await expectOnlyUserAdmitted(member);
      const args = [join(import.meta.dirname, 'java/JmxLogin.java'), String(port), ''];
      expect(execFileSync(join(getTestJavaHome(), 'bin/java'), args, { encoding: 'utf8' })).toBe(
        'read-write\n',
      );
    });

    it("applies from Confluent's template", async () => {
      const template = `${PROVIDER}\nsessionRequireClientSASLAuth={{ env['REQUIRE_SASL'] }}\n`;
      const files = { '/etc/confluent/docker/zookeeper.properties.template': template };
      await expectOnlyUserAdmitted(
        await startWithFiles(files, { KAFKA_OPTS: JAAS_FLAG, REQUIRE_SASL: 'true' }),
      );
    });
  },
);
