import { dirname, join } from 'node:path';
import { execa, execaSync } from 'execa';
import { expect, it } from 'vitest';
import { getTestJavaHome, getTestZooKeeperHome } from '../../../support/real-members.ts';
import { createTempDirectory, LAUNCHER_PATH } from '../../../support/run-program.ts';

const UNSHARE_FLAGS = ['--mount', '--net', '--pid', '--fork', '--mount-proc', '--kill-child'];
const canUseIpv6 =
  execaSync('unshare', [...UNSHARE_FLAGS, 'ip', 'address', 'add', 'fd00:9::1/64', 'dev', 'lo'], {
    reject: false,
  }).exitCode === 0;

it.skipIf(!canUseIpv6)(
  'dual-stack pods with an IPv6-only headless Service and a read-only root file system form a quorum',
  async () => {
    const script = 'mount -t tmpfs none /run && mkdir /run/netns && exec "$@"';
    const stage = [process.execPath, join(import.meta.dirname, 'dual-stack.stage.ts')];
    const { exitCode, all } = await execa(
      'unshare',
      [...UNSHARE_FLAGS, 'bash', '--norc', '-c', script, 'bash', ...stage],
      {
        env: {
          PATH: `${dirname(process.execPath)}:${process.env['PATH']}`,
          WORK_DIR: createTempDirectory(),
          PROGRAM: LAUNCHER_PATH,
          ZK_HOME: getTestZooKeeperHome(),
          JAVA_HOME: getTestJavaHome(),
        },
        extendEnv: false,
        reject: false,
        all: true,
      },
    );
    expect(exitCode, all).toBe(0);
    expect(all).not.toContain('after ZK_DNS_TIMEOUT');
  },
);
