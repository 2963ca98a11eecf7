import { join } from 'node:path';
import { execa, execaSync } from 'execa';
import { describe, expect, it } from 'vitest';
import { isAtLeast } from '../../../../src/zookeeper/version.ts';
import {
  getTestJavaHome,
  getTestZooKeeperHome,
  getTestZooKeeperVersion,
} from '../../../support/real-members.ts';
import { createTempDirectory, LAUNCHER_PATH } from '../../../support/run-program.ts';

const here = import.meta.dirname;

const canUnshare =
  execaSync('unshare', ['--mount', '--net', '--pid', '--fork', 'ip', 'link', 'set', 'lo', 'up'], {
    reject: false,
  }).exitCode === 0;
if (!canUnshare)
  process.stderr.write('SKIPPED: unshare is not permitted, so the peer discovery tests cannot run\n');

/** Runs a scenario of peer-discovery.stage.ts, and returns how many milliseconds the recovery took. */
async function measureRecoveryMs(
  scenario: 'late DNS record' | 'new address' | 'late port',
  jvmFlags = '',
): Promise<number> {
  const directory = createTempDirectory();
  const script = `
    ip link set lo up
    printf 'nameserver 127.0.0.1\\noptions timeout:1 attempts:1\\n' >"$WORK_DIR/resolv.conf"
    mount --bind "$WORK_DIR/resolv.conf" /etc/resolv.conf
    echo '{}' >"$NAMES"
    "$NODE" '${join(here, '../../../support/container-dns.ts')}' &
    exec "$NODE" '${join(here, 'peer-discovery.stage.ts')}'`;
  const unshareFlags = ['--mount', '--net', '--pid', '--fork', '--mount-proc', '--kill-child'];
  const { stdout } = await execa('unshare', [...unshareFlags, 'bash', '--norc', '-c', script], {
    env: {
      PATH: `${join(process.execPath, '..')}:${process.env['PATH']}`,
      NODE: process.execPath,
      WORK_DIR: directory,
      NAMES: join(directory, 'names.json'),
      PROGRAM: LAUNCHER_PATH,
      ZK_HOME: getTestZooKeeperHome(),
      JAVA_HOME: getTestJavaHome(),
      JVMFLAGS: jvmFlags,
      SCENARIO: scenario,
    },
    extendEnv: false,
    timeout: 200_000,
  });
  return Number(stdout);
}

/**
 * JVM flags that undo the tuning of zk-entrypoint. They restore ZooKeeper's default election backoff and Java's default
 * caching of failed DNS lookups.
 */
const DEFAULT_DNS_FLAGS =
  '-Dzookeeper.fastleader.maxNotificationInterval=60000 -Djava.security.properties=/dev/null';

/**
 * Whether a restarted member needs a DNS record to rejoin. Before ZooKeeper 3.9, its peers reuse the address that they
 * resolved earlier.
 */
const needsDnsRecord = isAtLeast(getTestZooKeeperVersion(), '3.9.0');

describe.runIf(canUnshare && needsDnsRecord)(
  'a restarted member whose DNS record is temporarily missing',
  () => {
    it('the member serves clients within 9 seconds after its DNS record returns', async () => {
      expect(await measureRecoveryMs('late DNS record')).toBeLessThan(9_000);
    });

    it('negative control: with the default settings of ZooKeeper and Java, the member needs more than 9 seconds to serve after its DNS record returns', async () => {
      expect(await measureRecoveryMs('late DNS record', DEFAULT_DNS_FLAGS)).toBeGreaterThan(9_000);
    });
  },
);

describe.skipIf(!canUnshare)('a former leader that restarts with a new IP address', () => {
  it('another member finds the new address and forms a quorum with the former leader within 9 seconds', async () => {
    expect(await measureRecoveryMs('new address')).toBeLessThan(9_000);
  });

  it('negative control: with the default DNS cache time of Java, another member needs more than 9 seconds to find the new address', async () => {
    expect(await measureRecoveryMs('new address', '-Dsun.net.inetaddr.ttl=30')).toBeGreaterThan(9_000);
  });
});

/** JVM flags that restore ZooKeeper's default timeouts for a follower that connects to a new leader. */
const DEFAULT_CONNECT_FLAGS =
  '-Dzookeeper.leaderConnectDelayDuringRetryMs=100 -Dzookeeper.leader.maxTimeToWaitForEpoch=-1';

describe.runIf(canUnshare)('a newly elected leader whose quorum port opens one second late', () => {
  it('the followers connect to the leader without another election', async () => {
    expect(await measureRecoveryMs('late port')).toBeLessThan(12_000);
  });

  // This test needs ZooKeeper 3.6 or later. In older versions, a follower retries for four seconds, so a one-second
  // delay is harmless.
  it.runIf(isAtLeast(getTestZooKeeperVersion(), '3.6.0'))(
    'negative control: with the default connection timeouts of ZooKeeper, the leader has no followers until initLimit expires',
    async () => {
      expect(await measureRecoveryMs('late port', DEFAULT_CONNECT_FLAGS)).toBeGreaterThan(20_000);
    },
  );
});
