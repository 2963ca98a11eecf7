import { join } from 'node:path';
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

/** Runs `kubectl zk ca replace`. With a chart, it runs as the administrator, because Helm needs more permissions. */
export async function replaceCa(namespace: Namespace, flags: string, { interruptAfterSeconds = 0 } = {}) {
  const program = flags.includes('--chart') ? [PLUGIN] : ['kubectl', 'zk'];
  const command = [...program, ...`ca replace ${flags} --save-to zk-cas`.split(' ')];
  const timeout = ['--preserve-status', '--signal=INT', String(interruptAfterSeconds)];
  const { exitCode, stdout, stderr } = await namespace.tryRun('timeout', ...timeout, ...command);
  return { exitCode, output: `${stdout}\n${stderr}`, next: /^Set (\S+)$/m.exec(stdout)?.[1] };
}
