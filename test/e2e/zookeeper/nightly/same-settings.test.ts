/** Compares the settings in effect inside the server under zkServer.sh and under zk-entrypoint. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import {
  isKeySupportedBy,
  isZooCfgOnlyKey,
  KNOWN_CONFIG_KEYS,
} from '../../../../src/zookeeper/config-keys.ts';
import { hasFeature } from '../../../../src/zookeeper/features.ts';
import { isAtLeast } from '../../../../src/zookeeper/version.ts';
import { createLocalEnsemble } from '../../../support/local-ensemble/ensemble.ts';
import { buildMinimalEnv, type Launcher } from '../../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../../support/local-ensemble/member.ts';
import { stop } from '../../../support/local-ensemble/member-actions.ts';
import { reservePortBlock } from '../../../support/local-ensemble/ports.ts';
import {
  buildTestExtension,
  createEntrypointLaunch,
  getTestJavaHome,
  getTestZooKeeperHome,
  getTestZooKeeperVersion,
  IMAGE_DEFAULTS,
  waitForMemberLog,
} from '../../../support/real-members.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

const version = getTestZooKeeperVersion();

/** With ssl.ocsp, the Netty server of ZooKeeper 3.9.3 fails every connection, because the JDK's SSL provider lacks OCSP stapling. */
const acceptsOcsp = isAtLeast(version, '3.9.6');

/** The keys that zk-entrypoint takes only from a variable. */
const VARIABLES = [
  ['tickTime', 'ZK_TICK_TIME', '1001'],
  ['initLimit', 'ZK_INIT_LIMIT', '61'],
  ['syncLimit', 'ZK_SYNC_LIMIT', '31'],
  ['maxClientCnxns', 'ZK_MAX_CLIENT_CNXNS', '61'],
  ['minSessionTimeout', 'ZK_MIN_SESSION_TIMEOUT', '4001'],
  ['maxSessionTimeout', 'ZK_MAX_SESSION_TIMEOUT', '40001'],
  ['autopurge.snapRetainCount', 'ZK_SNAP_RETAIN_COUNT', '4'],
  ['autopurge.purgeInterval', 'ZK_PURGE_INTERVAL', '2'],
  ['4lw.commands.whitelist', 'ZK_4LW_WHITELIST', 'ruok,srvr,mntr,conf,hash'],
] as const;

/** The keys that keep their default here, because another value would need a different ensemble or a class of its own. */
const UNCHANGED_KEYS = [
  'electionAlg',
  'peerType',
  'quorumListenOnAllIPs',
  'dynamicConfigFile',
  'reconfigEnabled',
  'observerMasterPort',
  'oraclePath',
  'metricsProvider.httpPort',
  'metricsProvider.httpHost',
  'admin.serverPort',
  // zoo.cfg cannot set this one, because ZooKeeper takes it for a server.N line.
  'server.realm',
  'ssl.context.supplier.class',
  'ssl.quorum.context.supplier.class',
];

/**
 * The keys that are set but never read here, because the server needs them only for the AdminServer, Kerberos, an observer or
 * a client's login. Of the keys that QuorumPeerConfig parses, autopurge.*, sslQuorumReloadCertFiles, the addresses and
 * metricsProvider.className cannot be observed either, because they reach no field that the agent prints.
 */
const UNREAD_KEYS = [
  /^(admin|observer|observerMaster|kerberos|enforce\.auth)\./,
  /superUser|superPassword|usexforwardedfor|auth_to_local/,
  'allowSaslFailedClients',
  'bitHashCacheSize',
  'ensembleAuthName',
  'globalOutstandingLimit',
  'jmx.log4j.mbean',
  'letAnySaslUserDoX',
  'netty.server.earlyDropSecureConnectionHandshakes',
  'requireKerberosConfig',
];

/** The settings that differ on purpose. */
const DELIBERATE_DIFFERENCES = [
  // An empty member must not vote.
  'db.autocreate',
  // Our logging configuration reads it, and zkServer.sh has none here.
  'console.threshold',
  // The extension's connection factories have fields of their own, and look for the files of newer versions too.
  /^Extended\w+Factory#/,
  ...['ssl.server.trustStore.location', 'ssl.server.trustStore.passwordPath'].filter(
    (key) => !isKeySupportedBy(version, key),
  ),
  // Not settings, but the state of a run.
  /^QuorumPeer#(start_fle|end_fle|electionTimeTaken|unavailableStartTime|acceptedEpoch|currentEpoch|leaderAddress)$/,
  /^JvmPauseMonitor#(numGc|totalGc)/,
];

/** Writes the agent, a key store and a JAAS file, and returns the JVM flags that load them. */
function prepareFiles(directory: string): string {
  const run = (line: string, ...args: string[]) => {
    const [program = '', ...first] = line.split(' ');
    execFileSync(join(getTestJavaHome(), 'bin', program), [...first, ...args], {
      cwd: directory,
      stdio: 'pipe',
    });
  };
  const server = join(getTestZooKeeperHome(), 'lib');
  const jar = execFileSync('sh', ['-c', 'printf %s: "$0"/zookeeper-*.jar', server], { encoding: 'utf8' });
  const source = join(import.meta.dirname, 'SettingsAgent.java');
  run('java -m jdk.compiler/com.sun.tools.javac.Main -proc:none -d classes -cp', jar, source);
  writeFileSync(join(directory, 'manifest'), 'Premain-Class: SettingsAgent\n');
  run('java -m jdk.jartool/sun.tools.jar.Main cfm agent.jar manifest -C classes .');
  run(
    'keytool -genkeypair -keyalg EC -dname CN=zk -ext san=ip:127.0.0.1,ip:127.0.0.2 -validity 365 -keystore store.p12 -storepass password',
  );
  run('keytool -exportcert -keystore store.p12 -storepass password -file zk.crt');
  run('keytool -importcert -noprompt -keystore trust.p12 -storepass password -file zk.crt');
  writeFileSync(join(directory, 'password'), 'password');
  const section = (name: string, options: string) =>
    `${name} { org.apache.zookeeper.server.auth.DigestLoginModule required ${options}; };\n`;
  writeFileSync(
    join(directory, 'jaas.conf'),
    section('Master', 'user_zk="password"') +
      section('Clients', 'user_zk="password"') +
      section('Learner', 'username="zk" password="password"'),
  );
  return `-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -javaagent:${directory}/agent.jar -Djava.security.auth.login.config=${directory}/jaas.conf`;
}

/** Returns the lines for ZK_EXTRA_CONFIG. Member 1 uses NIO and member 2 Netty, because each reads keys of its own. */
function listExtraLines(id: number, directory: string, securePort: number): string[] {
  const fixture = readFileSync(new URL('../../../fixtures/changed-keys.cfg', import.meta.url), 'utf8');
  const nettyLines = [
    'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
    `secureClientPort=${securePort}`,
    'secureClientPortAddress=127.0.0.2',
  ];
  return [
    ...fixture.replaceAll('$DIR', directory).trim().split('\n').slice(1),
    ...(id === 2 ? nettyLines : []),
  ]
    .filter((line) => isKeySupportedBy(version, getKey(line)))
    .filter((line) => id === 2 || getKey(line) !== 'client.portUnification')
    .filter((line) => acceptsOcsp || getKey(line) !== 'ssl.ocsp');
}

const getKey = (line: string) => line.slice(0, line.indexOf('='));

function createZkServerLaunch(jvmFlags: string, listLines: (id: number) => string[]): Launcher {
  return ({ id, directory, memberAddresses }) => {
    const own = memberAddresses[id - 1];
    const lines = [
      `dataDir=${directory}/data`,
      `dataLogDir=${directory}/datalog`,
      `clientPort=${own?.clientPort}`,
      `clientPortAddress=${own?.host}`,
      'admin.enableServer=false',
      ...memberAddresses.map((it) => `server.${it.id}=${it.host}:${it.serverPort}:${it.electionPort}`),
      ...VARIABLES.map(([key, , value]) => `${key}=${value}`),
      ...listLines(id),
    ];
    const zooCfg = join(directory, 'conf/zoo.cfg');
    writeFileSync(zooCfg, lines.join('\n'));
    return {
      file: join(getTestZooKeeperHome(), 'bin/zkServer.sh'),
      args: ['start-foreground', zooCfg],
      env: { ...buildMinimalEnv(getTestJavaHome()), JVMFLAGS: jvmFlags, ZOO_LOG_DIR: join(directory, 'log') },
    };
  };
}

/** Replaces the extension's subclass with what it stands in for. The NIO factory is the default, so nobody names it. */
function nameOwnFactory(setting: string): string {
  return setting
    .replace('ExtendedNettyFactory', 'NettyServerCnxnFactory')
    .replace(/=.*ExtendedNioFactory$/, '=null');
}

/** Runs the members until they serve, and returns what the agent has printed, as `ID NAME=VALUE`. */
async function observeSettings(members: readonly LocalMember[], launch: Launcher): Promise<string[]> {
  for (const member of members) {
    writeFileSync(member.logFile, '');
    member.start({ launch });
  }
  for (const member of members) {
    await waitForMemberLog(member, 'in effect: printed=all');
    // Some keys are read at the first connection.
    await expect.poll(() => member.querySrvr().then(() => member.readLog())).toContain('in effect: 4lw');
  }
  const lines = members.flatMap((member) =>
    [...member.readLog().matchAll(/in effect: ((.*?)=.*)/g)]
      .filter(([, , name = '']) => !DELIBERATE_DIFFERENCES.some((it) => name.match(it)))
      .map(([, setting = '']) => `${member.id} ${nameOwnFactory(setting)}`),
  );
  await stop(...members);
  return lines.toSorted();
}

it.runIf(hasFeature(version, 'fitsExtension'))(
  'each zoo.cfg key has the same effect as under zkServer.sh, with and without the extension',
  async () => {
    buildTestExtension();
    const directory = createTempDirectory();
    const jvmFlags = prepareFiles(directory);
    const { ports, release } = await reservePortBlock(1);
    onTestFinished(release);
    const listLines = (id: number) => listExtraLines(id, directory, ports[0] ?? 0);
    const createLaunch =
      (extension: string): Launcher =>
      (spec) =>
        createEntrypointLaunch({
          ...IMAGE_DEFAULTS,
          ...Object.fromEntries(VARIABLES.map(([, variable, value]) => [variable, value])),
          ZK_EXTENSION: extension,
          ZK_EXTRA_CONFIG: listLines(spec.id).join('\n'),
          JVMFLAGS: jvmFlags,
        })(spec);
    const { members, close } = await createLocalEnsemble({ size: 2, launch: createLaunch('true') });
    onTestFinished(close);
    // With datadir.autocreate=false, the directories must exist.
    for (const member of members)
      for (const name of ['data', 'datalog'])
        mkdirSync(join(member.directory, name, 'version-2'), { recursive: true });

    const withoutExtension = await observeSettings(members, createLaunch('false'));
    const withExtension = await observeSettings(members, createLaunch('true'));
    expect(members[0].readLog()).toContain('extension is active');
    const plain = await observeSettings(members, createZkServerLaunch(jvmFlags, listLines));
    expect.soft(withoutExtension).toEqual(plain);
    expect.soft(withExtension).toEqual(plain);

    const changedLines = [...listLines(2), ...VARIABLES.map(([key, , value]) => `${key}=${value}`)];
    const setKeys = readFileSync(join(members[1].directory, 'conf/zoo.cfg'), 'utf8').split('\n').map(getKey);
    const listedKeys = [...setKeys, ...UNCHANGED_KEYS, 'db.autocreate', ...(acceptsOcsp ? [] : ['ssl.ocsp'])];
    expect
      .soft(KNOWN_CONFIG_KEYS.filter((key) => isKeySupportedBy(version, key) && !listedKeys.includes(key)))
      .toEqual([]);
    const unobservedKeys = changedLines
      .filter((line) => !plain.includes(`1 ${line}`) && !plain.includes(`2 ${line}`))
      .map(getKey)
      // The agent prints these as fields.
      .filter((key) => !isZooCfgOnlyKey(key) && !key.startsWith('multiAddress.'))
      .filter((key) => !UNREAD_KEYS.some((it) => key.match(it)));
    if (isAtLeast(version, '3.9.6')) expect(unobservedKeys).toEqual([]);
  },
);
