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
    printf 'nameserver 127.0.0.1\\noptions timeout:1 attempts:1\\n' >"$FOLDER/resolv.conf"
    mount --bind "$FOLDER/resolv.conf" /etc/resolv.conf
    echo '{}' >"$NAMES"
    "$NODE" '${join(here, '../../../support/container-dns.ts')}' &
    exec "$NODE" '${join(here, 'peer-discovery.stage.ts')}'`;
  const unshareFlags = ['--mount', '--net', '--pid', '--fork', '--mount-proc', '--kill-child'];
  const { stdout } = await execa('unshare', [...unshareFlags, 'bash', '--norc', '-c', script], {
    env: {
      PATH: `${join(process.execPath, '..')}:${process.env['PATH']}`,
      NODE: process.execPath,
      FOLDER: directory,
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

/** Restores ZooKeeper's default election backoff and the JVM's default caching of failed DNS lookups. */
const DEFAULT_DNS_FLAGS =
  '-Dzookeeper.fastleader.maxNotificationInterval=60000 -Djava.security.properties=/dev/null';

/** Before 3.9, the other members connect to the address that they resolved earlier. */
const needsDnsRecord = isAtLeast(getTestZooKeeperVersion(), '3.9.0');

describe.runIf(canUnshare && needsDnsRecord)(
  'a member whose DNS record is published only when it is ready',
  () => {
    it('the member serves soon after its DNS record is published again', async () => {
      expect(await measureRecoveryMs('late DNS record')).toBeLessThan(9_000);
    });

    it('negative control: with the default election backoff of ZooKeeper and the default DNS caching of Java, the member takes much longer to serve', async () => {
      expect(await measureRecoveryMs('late DNS record', DEFAULT_DNS_FLAGS)).toBeGreaterThan(9_000);
    });
  },
);

describe.skipIf(!canUnshare)('a former leader that restarts with a new IP address', () => {
  it('a member that needs the former leader for a quorum finds its new address promptly', async () => {
    expect(await measureRecoveryMs('new address')).toBeLessThan(9_000);
  });

  it('negative control: with the default DNS cache time of Java, the new address is found much later', async () => {
    expect(await measureRecoveryMs('new address', '-Dsun.net.inetaddr.ttl=30')).toBeGreaterThan(9_000);
  });
});

/** Restores ZooKeeper's default timeouts for connecting to a new leader. */
const DEFAULT_CONNECT_FLAGS =
  '-Dzookeeper.leaderConnectDelayDuringRetryMs=100 -Dzookeeper.leader.maxTimeToWaitForEpoch=-1';

describe.runIf(canUnshare)('a new leader whose port opens a second late', () => {
  it('the followers connect to the leader without another election', async () => {
    expect(await measureRecoveryMs('late port')).toBeLessThan(12_000);
  });

  // Before 3.6, a follower retries for four seconds.
  it.runIf(isAtLeast(getTestZooKeeperVersion(), '3.6.0'))(
    'negative control: with the default connection timeouts of ZooKeeper, the leader has no followers until initLimit expires',
    async () => {
      expect(await measureRecoveryMs('late port', DEFAULT_CONNECT_FLAGS)).toBeGreaterThan(20_000);
    },
  );
});
