import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa, execaSync } from 'execa';
import { describe, expect, it } from 'vitest';
import { TestCertificateAuthority } from '../../support/mounted-secret.ts';
import { getTestJavaHome, getTestZooKeeperHome } from '../../support/real-members.ts';
import { createTempDirectory, LAUNCHER_PATH } from '../../support/run-program.ts';

const UNSHARE_FLAGS = ['--mount', '--net', '--pid', '--fork', '--mount-proc', '--kill-child'];
const canUnshare =
  execaSync('unshare', [...UNSHARE_FLAGS, 'ip', 'link', 'set', 'lo', 'up'], { reject: false }).exitCode === 0;
if (!canUnshare)
  process.stderr.write('SKIPPED: unshare is not permitted, so pod addresses cannot be changed\n');

const curator = spawnSync(join(import.meta.dirname, '../../../scripts/fetch-tool'), ['apache-curator'], {
  encoding: 'utf8',
});
if (curator.status !== 0)
  process.stderr.write(`SKIPPED: Apache Curator is not available: ${curator.stderr}\n`);

const hasDynamicMembership = !getTestZooKeeperHome().includes('zookeeper-3.4');

/** Writes the certificates that all pods and clients share, and returns their directory. */
function writeTlsSecret(directory: string): string {
  const authority = new TestCertificateAuthority();
  const names = ['zk-0', 'zk-1', 'zk-2'].map((name) => `DNS:${name}.zk.test`).join();
  const pair = authority.issue(names);
  const secret = join(directory, 'secret');
  mkdirSync(secret);
  const files = {
    ...pair,
    'ca.crt': authority.certificate,
    'trust.pem': authority.certificate,
    'client.pem': `${pair['tls.key']}${pair['tls.crt']}`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(secret, name), text);
  authority.remove();
  return secret;
}

async function runRollingUpdate(
  kind: 'plain' | 'tls',
): Promise<Record<'connectionString' | 'before' | 'after', string>> {
  const directory = createTempDirectory();
  const script = `
    ip link set lo up
    mount -t tmpfs none /run && mkdir /run/netns
    touch "$WORK_DIR/hosts" && mount --bind "$WORK_DIR/hosts" /etc/hosts
    exec "$NODE" '${join(import.meta.dirname, 'curator-address-change.stage.ts')}'`;
  const { stdout } = await execa('unshare', [...UNSHARE_FLAGS, 'bash', '--norc', '-c', script], {
    env: {
      PATH: `${join(process.execPath, '..')}:${process.env['PATH']}`,
      NODE: process.execPath,
      WORK_DIR: directory,
      PROGRAM: LAUNCHER_PATH,
      ZK_HOME: getTestZooKeeperHome(),
      JAVA_HOME: getTestJavaHome(),
      CURATOR: curator.stdout.trim(),
      ...(kind === 'tls' ? { SECRET: writeTlsSecret(directory) } : {}),
    },
    extendEnv: false,
    timeout: 400_000,
  });
  return JSON.parse(stdout);
}

describe.skipIf(!canUnshare || curator.status !== 0 || !hasDynamicMembership)(
  'Apache Curator clients of an ensemble with dynamic membership',
  () => {
    it.each(['plain', 'tls'] as const)(
      'the clients reconnect after every pod has restarted with a new IP address (connection type: %s)',
      async (kind) => {
        const { connectionString, before, after } = await runRollingUpdate(kind);
        const connected = `connected ${connectionString}`;
        expect([before, after]).toEqual([`${connected} ${connected}`, `${connected} ${connected}`]);
      },
    );
  },
);
