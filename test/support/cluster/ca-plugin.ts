import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished } from 'vitest';
import { eventually } from '../cluster-ensemble/cluster.ts';
import type { Namespace } from '../cluster-ensemble/namespace.ts';
import { grantRole, PLUGIN_RULES, PLUGIN_USER } from '../cluster-ensemble/plugin-role.ts';

const PLUGIN = join(import.meta.dirname, '../../../dist/kubectl-zk.cjs');

/** Adds the permissions that docs/operations.md lists for `kubectl zk ca`. */
export function grantCaPermissions(namespace: Namespace): Promise<void> {
  const verbs = ['get', 'list', 'delete'];
  return namespace.apply(
    ...grantRole(PLUGIN_USER, [
      ...PLUGIN_RULES,
      { apiGroups: ['cert-manager.io'], resources: ['certificates'], verbs },
      { apiGroups: [''], resources: ['secrets'], verbs: [...verbs, 'create', 'patch'] },
    ]),
  );
}

/**
 * Runs `kubectl zk ca replace`. With a chart, it runs as the administrator, because Helm needs more permissions. Ctrl-C is pressed
 * once `kubectl zk status` matches `interruptAt`.
 */
export async function replaceCa(namespace: Namespace, flags: string, interruptAt?: RegExp) {
  const program = flags.includes('--chart') ? PLUGIN : 'kubectl-zk';
  const args = `ca replace ${flags} --save-to zk-cas`.split(' ');
  const subprocess = execa(program, args, {
    ...namespace.processOptions,
    stdin: 'ignore',
    all: true,
    reject: false,
  });
  onTestFinished(() => void subprocess.kill());
  if (interruptAt !== undefined) {
    await eventually(async () =>
      expect((await namespace.tryRun('kubectl', 'zk', 'status')).stdout).toMatch(interruptAt),
    );
    subprocess.kill('SIGINT');
  }
  const { exitCode, all: output } = await subprocess;
  return { exitCode, output, next: /^Set (\S+)$/m.exec(output)?.[1] };
}
