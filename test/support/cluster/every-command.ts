import { expect } from 'vitest';
import { eventually, REPOSITORY } from '../cluster-ensemble/cluster.ts';
import type { Ensemble } from '../cluster-ensemble/ensemble.ts';

/** Runs each command of the plugin without the name of the StatefulSet. It must work, or say why it cannot. */
export async function runEveryCommand(ensemble: Ensemble, { isDynamic = false } = {}): Promise<void> {
  const { namespace } = ensemble;
  const zk = async (line: string, exitCode = 0) => {
    const result = await namespace.tryRun('sh', '-c', `kubectl zk ${line}`);
    const output = `${result.stdout}\n${result.stderr}`;
    expect(result.exitCode, `kubectl zk ${line}\n${output}`).toBe(exitCode);
    return output;
  };
  const waitUntilHealthy = async (replicas = 3) => {
    await ensemble.waitUntilHealthy(replicas);
    await eventually(async () => expect(await zk('status')).toMatch(/^Healthy/));
  };
  await waitUntilHealthy();
  const completion = await namespace.tryRun(`${REPOSITORY}/dist/kubectl-zk.cjs`, '__complete', 'hold', '');
  expect(completion.stdout).toContain('zk-0\nzk-1\nzk-2');
  expect((await zk('version')).match(/zk-\d: zk-entrypoint \d/g)).toHaveLength(3);
  await zk('check');
  expect(await zk('top --interval 1s')).toMatch(/^Members: +zk-0 .* zk-1 .* zk-2 /m);
  expect(await zk('backups', 69)).toContain('no CronJob backs up');
  expect(await zk('consent 1f0c9a3e zk-1 --dry-run')).toMatch(/dry run/i);
  expect(await zk('recover --dry-run', 69)).toContain('nothing was changed');

  await namespace.shell(
    "printf 'create /kept\\ncreate /kept/a\\ndeleteall /kept\\n' | kubectl exec -i zk-0 -- zkCli.sh",
  );
  expect(await zk('inspect')).toMatch(/^Total: /);
  const commands = (await zk('inspect /kept --history')).match(/^ {2}kubectl zk .* --context .*/gm) ?? [];
  expect(commands).toHaveLength(2);
  await namespace.shell(commands.join('\n'));
  expect(await zk('inspect /kept')).toContain('2 znodes');

  await zk('restore --undo');
  expect(await zk('inspect /kept', 69)).toContain('does not exist');
  for (const line of [
    'restore --delete-quarantine',
    'hold zk-1',
    'release zk-1',
    'restart',
    'replace-volume zk-1',
  ]) {
    if (!line.startsWith('release')) await waitUntilHealthy();
    await zk(line);
  }
  await waitUntilHealthy();
  if (isDynamic) expect(await zk('scale 4')).toContain('zk-3 has joined');
  else expect(await zk('scale 4', 78)).toContain('ZK_MEMBERSHIP=static');
}

/** Lets the last pod crash, and checks that a temporary pod finds all its data. */
export async function inspectCrashingMember({ namespace }: Ensemble): Promise<void> {
  const pod = (await namespace.kubectl('get', 'pods', '--output=name')).match(/zk-\d$/gm)?.at(-1) ?? '';
  await namespace.exec(pod, 'zkCli.sh', 'create', '/last');
  await namespace.kubectl('set', 'env', 'statefulset/zk', 'JVMFLAGS=-XX:+NoSuchFlag');
  await eventually(async () => {
    const { stdout } = await namespace.tryRun('kubectl', 'zk', 'status');
    expect(stdout).toMatch(
      /^Pods\n.*CrashLoopBackOff.*NoSuchFlag.*\n\nNext step\n {2}kubectl logs [^\n]*$/ms,
    );
  });
  expect(await namespace.kubectl('zk', 'inspect', pod, '/last')).toMatch(/^Path: .*\nTotal: +1 znode /);
}
