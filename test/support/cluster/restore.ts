/** Helpers for the tests of `kubectl zk backup` and `kubectl zk restore`. */
import { execa } from 'execa';
import { expect } from 'vitest';
import { eventually, STEP_TIMEOUT_MS } from '../cluster-ensemble/cluster.ts';
import type { Ensemble } from '../cluster-ensemble/ensemble.ts';
import type { Namespace } from '../cluster-ensemble/namespace.ts';
import type { Writer } from '../cluster-ensemble/writer.ts';
import type { AcknowledgedWrite } from '../cluster-ensemble/writer-protocol.ts';

/**
 * The writes around a backup. Restoring the backup must bring back the `kept` writes, which came before it.
 * The `undone` writes came after the backup and must disappear.
 */
export interface Checkpoint {
  readonly kept: readonly AcknowledgedWrite[];
  readonly undone: readonly AcknowledgedWrite[];
}

/**
 * Waits for new writes and returns them. Each was sent after this function was called, and acknowledged
 * before it returns.
 */
export async function collectWrites(writer: Writer): Promise<AcknowledgedWrite[]> {
  // Skip the next write of each client, because it may have been sent before this function was called.
  await writer.waitForWrites();
  const firstWriteIndex = writer.writes.length;
  await writer.waitForWrites();
  return writer.writes.slice(firstWriteIndex);
}

/**
 * Runs `backUp` while clients write, and returns some writes from before the backup and some from after it.
 */
export async function recordWritesAroundBackup(
  writer: Writer,
  backUp: () => Promise<unknown>,
): Promise<Checkpoint> {
  const kept = await collectWrites(writer);
  await backUp();
  return { kept, undone: await collectWrites(writer) };
}

/**
 * Runs `kubectl zk backup` while clients write. The archive is saved as zk.tar in the test's working
 * directory.
 */
export function takeBackup({ namespace }: Ensemble, writer: Writer): Promise<Checkpoint> {
  return recordWritesAroundBackup(writer, () => namespace.shell('kubectl zk backup > zk.tar'));
}

/**
 * Checks the ensemble after a restore. Every member must have the writes from before the backup, and none
 * from between the backup and the restore. New writes must succeed and reach every member.
 */
export async function expectRestoredState(writer: Writer, { kept, undone }: Checkpoint): Promise<void> {
  const missing = await writer.findMissing([...kept, ...undone, ...(await collectWrites(writer))]);
  expect(Object.keys(missing)).not.toEqual([]);
  for (const [pod, paths] of Object.entries(missing))
    expect(paths.toSorted(), pod).toEqual(undone.map(({ path }) => path).toSorted());
}

/** Runs `kubectl zk restore`, which must succeed, and returns what it printed. */
export async function restore(namespace: Namespace, ...args: readonly string[]): Promise<string> {
  const { exitCode, stderr } = await namespace.tryRun('kubectl', 'zk', 'restore', ...args);
  expect(exitCode, stderr).toBe(0);
  return stderr;
}

/**
 * Returns the pod UID, pid and start time of each member's JVM. Tests compare two results to prove that no
 * ZooKeeper server was restarted.
 */
export async function listJvms(ensemble: Ensemble): Promise<string[]> {
  const describeJvm = async ({ name, uid }: { name: string; uid: string }) =>
    `${uid} ${await ensemble.namespace.exec(name, 'ps', '-o', 'pid=,lstart=', '-C', 'java')}`;
  return Promise.all((await ensemble.pods()).map(describeJvm));
}

/** Truncates the snapshots and logs of these members, and waits until their containers crash repeatedly. */
export async function corruptMembers(ensemble: Ensemble, ...pods: readonly string[]): Promise<void> {
  const { namespace } = ensemble;
  const files = '/var/lib/zookeeper/data/version-2/snapshot.* /var/lib/zookeeper/log/version-2/log.*';
  for (const pod of pods) await namespace.exec(pod, 'sh', '-c', `truncate -s 10 ${files}`);
  await namespace.kubectl('delete', 'pod', ...pods, '--grace-period=1');
  await eventually(async () => {
    const crashingPods = (await ensemble.pods()).filter(({ restarts, isReady }) => restarts > 1 && !isReady);
    expect(crashingPods.map(({ name }) => name)).toEqual(pods);
  });
}

/**
 * How to interrupt each step of `kubectl zk restore`. Each entry has a shell pattern that matches the step's
 * kubectl arguments, and the shell command to run in place of that kubectl call.
 */
const INTERRUPTIONS_BY_STEP = {
  report: ['*zk-1*restore-step?report*', 'interrupt'],
  // Interrupt when the pod has received only the first 2000 bytes of the archive.
  plan: ['*restore-step?plan*', '{ head -c 2000; sleep 2; interrupt; } | kubectl "$@"'],
  stage: ['*zk-1*restore-step?stage*', '{ head -c 2000; sleep 2; interrupt; } | kubectl "$@"'],
  // Interrupt when only zk-0 has switched to the restored data. The other members still serve the old data.
  'switch of a minority': ['*zk-[12]*restore-step?switch*', 'wait_for_switches 1; interrupt'],
  'switch of a majority': ['*zk-2*restore-step?switch*', 'wait_for_switches 2; interrupt'],
  verify: ['*restore-step?verify*', '{ sleep 1; interrupt; } & kubectl "$@"; wait'],
  finish: ['*restore-step?finish*', 'interrupt'],
} as const;

export type RestoreStep = keyof typeof INTERRUPTIONS_BY_STEP;

/**
 * Runs `kubectl zk restore` and interrupts it at the given step. The signal goes to the whole process group,
 * as Ctrl-C in a terminal does. Returns the command's stderr.
 */
export async function interruptRestore(
  namespace: Namespace,
  step: RestoreStep,
  signal: 'INT' | 'KILL',
  ...args: readonly string[]
): Promise<string> {
  const [pattern, action] = INTERRUPTIONS_BY_STEP[step];
  namespace.writeFile('interrupt/switched', '');
  namespace.writeFile(
    'interrupt/kubectl',
    `#!/bin/sh
PATH=\${PATH#*:}
interrupt() { kill -s ${signal} 0; }
wait_for_switches() { until [ "$(wc -l <interrupt/switched)" -ge "$1" ]; do sleep 0.1; done; }
case "$*" in
  ${pattern}) ${action} ;;
  *restore-step?switch*) kubectl "$@" && echo >>interrupt/switched ;;
  *) exec kubectl "$@" ;;
esac
`,
    0o755,
  );
  const { cwd, env } = namespace.processOptions;
  const result = await execa(`${cwd}/bin/kubectl-zk`, ['restore', ...args], {
    cwd,
    env: { ...env, PATH: `${cwd}/interrupt:${env['PATH']}` },
    detached: true,
    reject: false,
    stdin: 'ignore',
    timeout: STEP_TIMEOUT_MS,
  });
  expect(result.signal ?? result.exitCode, result.stderr).toBe(signal === 'INT' ? 130 : 'SIGKILL');
  return result.stderr;
}

/**
 * Runs `kubectl zk restore`, and pauses it to run a shell command once all three members have completed the
 * given step.
 */
export function restoreWithPause(
  namespace: Namespace,
  step: 'stage' | 'confirm',
  command: string,
  ...args: readonly string[]
) {
  // The command must print nothing, because the plugin reports a lost connection if output follows the step's end marker.
  const script = `#!/bin/sh
PATH=\${PATH#*:}
kubectl "$@" || exit
case "$*" in
  *zk-2*restore-step?${step}*) until [ "$(wc -l <pause/done)" -ge 2 ]; do sleep 0.1; done; { ${command}; } >/dev/null ;;
  *restore-step?${step}*) echo >>pause/done ;;
esac
`;
  namespace.writeFile('pause/done', '');
  namespace.writeFile('pause/kubectl', script, 0o755);
  return namespace.tryRun('sh', '-c', 'PATH=$PWD/pause:$PATH exec kubectl-zk restore "$@"', 'sh', ...args);
}
