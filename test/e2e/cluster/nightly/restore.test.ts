import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import {
  type Checkpoint,
  collectWrites,
  corruptMembers,
  expectRestoredState,
  interruptRestore,
  listJvms,
  type RestoreStep,
  restore,
  restoreWithPause,
  takeBackup,
} from '../../../support/cluster/restore.ts';
import { eventually } from '../../../support/cluster-ensemble/cluster.ts';
import { Ensemble } from '../../../support/cluster-ensemble/ensemble.ts';
import { Namespace } from '../../../support/cluster-ensemble/namespace.ts';
import { Writer } from '../../../support/cluster-ensemble/writer.ts';
import { isLongTestRun } from '../../../support/long.ts';

const STEPS_BEFORE_SWITCH = ['report', 'plan', 'stage'] as const;
const STEPS_FROM_SWITCH = ['switch of a minority', 'switch of a majority', 'verify', 'finish'] as const;
const SIGNALS = ['INT', 'KILL'] as const;

const withEachSignal = (steps: readonly RestoreStep[]) =>
  steps.flatMap((step) => SIGNALS.map((signal) => [step, signal] as const));

const replacePods = (pods: string) =>
  `kubectl delete pod ${pods}; until kubectl wait --for=condition=Ready pod ${pods}; do sleep 1; done`;

// These tests share one ensemble, so each test must leave the ensemble healthy.
describe('`kubectl zk restore` while a client is writing', () => {
  let namespace: Namespace;
  let ensemble: Ensemble;
  let writer: Writer;
  let backup: Checkpoint;

  /** Returns the state to expect after a restore: the writes in the backup are kept, and the most recent writes are gone. */
  const stateOfBackup = async (): Promise<Checkpoint> => ({
    kept: backup.kept,
    undone: await collectWrites(writer),
  });

  beforeAll(async () => {
    namespace = await Namespace.create('restore');
    ensemble = await Ensemble.install(namespace, { components: ['fewer-nodes'] });
    writer = await Writer.start(ensemble);
    backup = await takeBackup(ensemble, writer);
    // Pad the archive with zeros, which tar ignores. This exposes any command that leaves its input unread, because
    // `kubectl exec` hangs when more than about 100 KiB remain.
    await namespace.shell('head -c 2M /dev/zero >> zk.tar');
  });
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') process.stderr.write(`${await namespace.describe()}\n`);
  });
  afterAll(async () => {
    writer?.close();
    await namespace?.delete();
  });

  it('a restore that is interrupted several times, at different steps, completes when it is run again and can then be undone', async () => {
    const [jvms, state] = [await listJvms(ensemble), await stateOfBackup()];
    for (const step of STEPS_BEFORE_SWITCH)
      expect(await interruptRestore(namespace, step, 'INT', 'zk.tar')).toContain('nothing was changed');
    await interruptRestore(namespace, 'stage', 'KILL', 'zk.tar');
    expect(await listJvms(ensemble)).toEqual(jvms);

    await interruptRestore(namespace, 'switch of a minority', 'KILL', 'zk.tar');
    // One member has already switched to the restored data, so the following writes reach only the other two members.
    const lastWrites = await collectWrites(writer);
    for (const step of ['switch of a majority', 'verify'] as const)
      expect(await interruptRestore(namespace, step, 'INT', 'zk.tar')).toContain(
        'run the same command again',
      );
    expect(await restore(namespace, 'zk.tar')).toContain('complete an interrupted restore');
    const replaced = [...state.undone, ...lastWrites];
    await expectRestoredState(writer, { kept: state.kept, undone: replaced });

    const undone = await collectWrites(writer);
    await restore(namespace, '--undo');
    await expectRestoredState(writer, { kept: replaced, undone });
    expect((await ensemble.pods()).map(({ restarts }) => restarts)).toEqual([0, 0, 0]);
  });

  if (isLongTestRun) {
    it('an undo after a partial switch keeps every acknowledged write, and a second undo changes nothing', async () => {
      const before = await collectWrites(writer);
      await interruptRestore(namespace, 'switch of a minority', 'KILL', 'zk.tar');
      const kept = [...before, ...(await collectWrites(writer))];
      expect(await restore(namespace, '--undo')).toContain('Restore canceled');
      expect(await restore(namespace, '--undo')).toContain('already canceled');
      await ensemble.waitUntilHealthy();
      await expectRestoredState(writer, { kept, undone: [] });
    });

    it.each(withEachSignal([...STEPS_BEFORE_SWITCH, ...STEPS_FROM_SWITCH]))(
      'an interrupted restore completes when it is run again (step: %s, signal: SIG%s)',
      async (step, signal) => {
        const state = await stateOfBackup();
        await interruptRestore(namespace, step, signal, 'zk.tar');
        await restore(namespace, 'zk.tar');
        await expectRestoredState(writer, state);
      },
    );

    it.each([
      ['stage', 'INT'],
      ['switch of a minority', 'KILL'],
      ['switch of a majority', 'INT'],
      ['verify', 'KILL'],
      ['finish', 'INT'],
    ] as const)(
      'an interrupted `restore --undo` completes when it is run again (step: %s, signal: SIG%s)',
      async (step, signal) => {
        const kept = await collectWrites(writer);
        await restore(namespace, 'zk.tar');
        const undone = await collectWrites(writer);
        await interruptRestore(namespace, step, signal, '--undo');
        await restore(namespace, '--undo');
        await expectRestoredState(writer, { kept, undone });
      },
    );

    it.each(['zk-1', 'zk-0 zk-1 zk-2'])(
      'the restore fails and changes nothing if pods are replaced after the archive was unpacked on them (pods: %s)',
      async (pods) => {
        const state = await stateOfBackup();
        expect(await restoreWithPause(namespace, 'stage', replacePods(pods), 'zk.tar')).toMatchObject({
          exitCode: 78,
          stderr: expect.stringMatching(/planned for another pod.*nothing was changed/s),
        });
        await expectRestoredState(writer, { kept: state.undone, undone: [] });
        await restore(namespace, 'zk.tar');
        await expectRestoredState(writer, state);
      },
    );

    it('if a pod is replaced just before it switches to the restored data, the restore fails, and completes when it is run again', async () => {
      const state = await stateOfBackup();
      expect(await restoreWithPause(namespace, 'confirm', replacePods('zk-1'), 'zk.tar')).toMatchObject({
        exitCode: 78,
        stderr: expect.stringMatching(/planned for another pod.*run the same command again/s),
      });
      await restore(namespace, 'zk.tar');
      await expectRestoredState(writer, state);
    });

    it('a restore also starts a member that was stopped for maintenance with `kubectl zk hold`', async () => {
      await namespace.kubectl('zk', 'hold', 'zk-0');
      await eventually(async () =>
        expect(await namespace.exec('zk-0', 'zk-entrypoint', 'live')).toMatch(/held|hold/),
      );
      const state = await stateOfBackup();
      expect(await restore(namespace, 'zk.tar')).toContain('zk-0 (will be released)');
      await ensemble.waitUntilHealthy();
      await expectRestoredState(writer, state);
    });

    it('the --delete-quarantine flag deletes the old data that was kept for undoing a restore, so --undo is then refused', async () => {
      await restore(namespace, '--delete-quarantine');
      for (const { name } of await ensemble.pods())
        expect(await namespace.exec(name, 'find', '/var/lib/zookeeper', '-name', 'before-restore-*')).toBe(
          '',
        );
      expect(await namespace.tryRun('kubectl', 'zk', 'restore', '--undo')).toMatchObject({ exitCode: 69 });
    });

    it('the restore is refused until a member in CrashLoopBackOff is excluded with --without, and that member recovers after the restore', async () => {
      await corruptMembers(ensemble, 'zk-0');
      const state = await stateOfBackup();
      expect(await namespace.tryRun('kubectl', 'zk', 'restore', 'zk.tar')).toMatchObject({
        exitCode: 78,
        stderr: expect.stringMatching(/add --without zk-0.*nothing was changed/s),
      });
      await restore(namespace, 'zk.tar', '--without', 'zk-0');
      // Delete the pod only to avoid waiting for the restart back-off of the kubelet. The volume with the corrupt data is
      // kept.
      await namespace.kubectl('delete', 'pod', 'zk-0');
      await ensemble.waitUntilHealthy();
      await expectRestoredState(writer, state);
    });

    it('restoring a backup that was taken before the ensemble grew from three to five members leaves it with five voters', async () => {
      await namespace.kubectl('zk', 'scale', '5');
      await ensemble.waitUntilHealthy(5);
      const state = await stateOfBackup();
      await restore(namespace, 'zk.tar');
      const modes = (await ensemble.status()).members.map(({ mode }) => mode).toSorted();
      expect(modes).toEqual(['follower', 'follower', 'follower', 'follower', 'leader']);
      await expectRestoredState(writer, state);

      // Stop two of the five members. Writes then succeed only if both newly added members really are voters.
      for (const pod of ['zk-0', 'zk-1']) await namespace.kubectl('zk', 'hold', pod);
      await collectWrites(writer);
    });
  }
});
