import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, expect, it, vi } from 'vitest';
import { Namespace } from '../../support/cluster-ensemble/namespace.ts';
import { createTempDirectory } from '../../support/run-program.ts';

const script = join(import.meta.dirname, '../../../scripts/cluster');

afterEach(() => vi.unstubAllEnvs());

it.each([
  ['start', 'unknown command "start"'],
  ['--name ../other up', 'invalid cluster name'],
  ['--name', 'invalid cluster name'],
  ['up --workers 0', 'invalid --workers'],
  ['up --dns-cache=30s', 'invalid --dns-cache'],
  ['up --dns-cache', 'invalid --dns-cache'],
  ['down other', 'down takes no arguments'],
  ['node stop worker1', 'usage: scripts/cluster node off|on NODE'],
  ['--name kind:zk up --workers 2', 'a kind cluster takes no flags'],
])(
  'scripts/cluster exits with a usage error if its arguments are invalid (arguments: "%s")',
  async (args, message) => {
    const env = { ZK_ENTRYPOINT_CACHE: createTempDirectory() };
    const result = await execa(script, args.split(' '), { env, reject: false });
    expect(result).toMatchObject({ exitCode: 64, stderr: expect.stringContaining(message) });
  },
);

it('"scripts/cluster exec" fails without running its command if the test cluster is not running', async () => {
  const env = { ZK_ENTRYPOINT_CACHE: createTempDirectory() };
  const result = await execa(script, ['--name', 'absent', 'exec', 'echo', 'ran'], { env, reject: false });
  expect(result).toMatchObject({
    failed: true,
    stdout: '',
    stderr: expect.stringMatching(/not running|needs root/),
  });
});

it('the cluster tests fail instead of using the developer’s own kubeconfig if no test cluster is selected', async () => {
  vi.stubEnv('KUBECONFIG', join(createTempDirectory(), 'config'));
  vi.stubEnv('ZK_ENTRYPOINT_CLUSTER_KUBECONFIG', undefined);
  await expect(Namespace.create('test')).rejects.toThrow('no test cluster is selected');
});
