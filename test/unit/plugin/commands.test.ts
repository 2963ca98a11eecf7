import { describe, expect, it } from 'vitest';
import { type Fault, failWith, MemoryCluster } from './memory-cluster.ts';

const print = (stdout: string) => ({ ...failWith(0, ''), stdout });
const containing = (text: string) => expect.stringContaining(text);

describe('the choice of the ensemble', () => {
  it.each([
    'restore zk.tar',
    'restore --undo',
    'restore --delete-quarantine',
    'recover',
    'scale 1',
    'restart',
  ])('%s needs a name if the namespace has two ensembles', async (line) => {
    const cluster = new MemoryCluster({ other: 1, zk: 3 });
    expect(await cluster.run(line)).toMatchObject({ exitCode: 64, output: containing('other or zk') });
    expect(cluster.calls.filter((call) => !call.startsWith('get'))).toEqual([]);
    expect((await cluster.run(`${line} sts/zk --dry-run`)).exitCode).toBe(0);
  });

  it.each(['status', 'check', 'backup'])('%s says which of two ensembles it uses', async (line) => {
    const { exitCode, output } = await new MemoryCluster({ other: 1, zk: 3 }).run(line);
    expect([exitCode, output]).toEqual([0, expect.stringMatching(/using other.*another ensemble.*zk/)]);
  });

  it('an unknown name is answered with the namespace and the names that exist', async () => {
    expect(await new MemoryCluster().run('status web')).toMatchObject({
      exitCode: 69,
      output: 'no pod of web is running in the namespace db; it has the StatefulSet zk',
    });
  });

  it('a user who may not list pods can name one', async () => {
    const cluster = new MemoryCluster();
    cluster.inject = (_, index) => (index < 2 ? 'forbidden' : undefined);
    expect(await cluster.run('status zk-1')).toMatchObject({ exitCode: 0, output: 'Healthy' });
    expect(cluster.calls.join()).toContain('KUBECTL_ZK_PODS= ');
    expect((await cluster.run('status zk')).exitCode).toBe(1);
  });

  it('a single server without a StatefulSet is found by its label', async () => {
    const cluster = new MemoryCluster({});
    const metadata = { name: 'alone', labels: { 'app.kubernetes.io/name': 'zookeeper' } };
    cluster.objects.push({ kind: 'Pod', metadata, status: { phase: 'Running' } });
    expect([(await cluster.run('check')).exitCode, cluster.calls.at(-1)]).toEqual([
      0,
      'exec alone zk-entrypoint check',
    ]);
  });

  it('of two such servers, the one that is up does not stand in for the other', async () => {
    const cluster = new MemoryCluster({});
    const labels = { 'app.kubernetes.io/name': 'zookeeper' };
    for (const [name, phase] of Object.entries({ evicted: 'Failed', orders: 'Pending', shop: 'Running' }))
      cluster.objects.push({ kind: 'Pod', metadata: { name, labels }, status: { phase } });
    expect(await cluster.run('check')).toMatchObject({
      exitCode: 69,
      output: expect.stringMatching(/using orders; .* by name: shop\n/),
    });
    expect(await cluster.run('restore zk.tar')).toMatchObject({
      exitCode: 64,
      output: expect.stringContaining('add the name of the pod: orders or shop'),
    });
    expect((await cluster.run('check shop')).exitCode).toBe(0);
  });
});

describe('the countdown', () => {
  const DESTRUCTIVE = [
    'restore zk.tar',
    'restore --undo',
    'recover',
    'restore --delete-quarantine',
    'replace-volume zk-1',
    'consent 1f0c9a3e zk-1',
  ];

  it.each(DESTRUCTIVE)('%s can be canceled in a terminal before it changes anything', async (line) => {
    const cluster = Object.assign(new MemoryCluster(), { isInteractive: true });
    cluster.inject = (call) => (call === 'sleep' ? 'Ctrl-C' : undefined);
    const { exitCode, output } = await cluster.run(line);
    expect([exitCode, cluster.changes]).toEqual([130, []]);
    expect(output).toMatch(
      /context prod.*(discard every write|lost|deleted).*Starting in 10 seconds.*nothing was changed/s,
    );
  });

  it.each(DESTRUCTIVE)('%s waits ten seconds, unless it has --yes or no terminal', async (line) => {
    const measure = async (isInteractive: boolean, flags = '') =>
      (await Object.assign(new MemoryCluster(), { isInteractive }).run(line + flags)).elapsedMs;
    const scripted = await measure(false);
    expect([await measure(true), await measure(true, ' --yes')]).toEqual([scripted + 10_000, scripted]);
  });

  it('replace-volume checks the quorum again after the countdown', async () => {
    const cluster = Object.assign(new MemoryCluster(), { isInteractive: true });
    const startMs = cluster.nowMs;
    cluster.answer = () => (cluster.nowMs > startMs ? print('step|blocked|||600|no quorum\n') : undefined);
    expect(await cluster.run('replace-volume zk-1')).toMatchObject({
      exitCode: 69,
      output: containing('no quorum'),
    });
    expect(cluster.changes).toEqual([]);
  });
});

describe('scale', () => {
  it.each([
    ['scale 5', ['scale zk 5']],
    ['scale 3', ['exec zk-0 zk-entrypoint scale 3', 'scale zk 3']],
    ['scale 1 observers', ['exec observers-0 zk-entrypoint scale 1', 'scale observers 1']],
  ])('%s chooses the StatefulSet by the roles of its members', async (line, changes) => {
    const cluster = new MemoryCluster({ observers: 2, zk: 3 });
    expect([(await cluster.run(line)).exitCode, cluster.changes]).toEqual([0, changes]);
  });

  it('removes an observer whose server is down through a member that serves', async () => {
    const cluster = new MemoryCluster({ zk: 3, 'zk-observer': 1 });
    cluster.pods.set('zk-observer-0', { uid: 'down', readyAtMs: Number.MAX_SAFE_INTEGER / 2 });
    expect((await cluster.run('scale 0 observers')).exitCode).toBe(0);
    expect(cluster.changes).toEqual(['exec zk-0 zk-entrypoint scale 0 zk-observer', 'scale zk-observer 0']);
  });

  it('scales down observers that have never joined without asking for their removal', async () => {
    const cluster = new MemoryCluster({ zk: 3, 'zk-observer': 2 });
    for (const pod of ['zk-observer-0', 'zk-observer-1']) {
      cluster.pods.set(pod, { uid: pod, readyAtMs: Number.MAX_SAFE_INTEGER / 2 });
      cluster.members.delete(pod);
    }
    expect((await cluster.run('scale 1 zk-observer --no-wait')).exitCode).toBe(0);
    expect(cluster.changes).toEqual(['scale zk-observer 1']);
  });

  it('asks for the removal of voters that have not joined, because they may join at any moment', async () => {
    const cluster = new MemoryCluster({ zk: 3 });
    cluster.sets.set('more', { replicas: 2, service: 'zk' });
    for (const pod of ['more-0', 'more-1'])
      cluster.pods.set(pod, { uid: pod, readyAtMs: Number.MAX_SAFE_INTEGER / 2 });
    await cluster.run('scale 1 more --no-wait');
    expect(cluster.changes[0]).toBe('exec zk-0 zk-entrypoint scale 1 more');
  });

  it.each(['observers', 'zk-observer'])(
    'removes observers whose StatefulSet is gone (name: %s)',
    async (name) => {
      const cluster = new MemoryCluster({ zk: 3, 'zk-observer': 1 });
      cluster.sets.delete('zk-observer');
      cluster.pods.delete('zk-observer-0');
      expect((await cluster.run(`scale 0 ${name}`)).exitCode).toBe(0);
      expect(cluster.changes).toEqual(['exec zk-0 zk-entrypoint scale 0 zk-observer']);
    },
  );

  it.each(['zk-observer', 'observers'])('scales observers up from 0 (name: %s)', async (name) => {
    const { output } = await new MemoryCluster({ zk: 3, 'zk-observer': 0 }).run(`scale 1 ${name}`);
    expect(output).toContain('zk-observer-0 has joined');
  });

  it('can be repeated after the observers have left', async () => {
    const cluster = new MemoryCluster({ zk: 3, 'zk-observer': 1 });
    cluster.inject = (call) => (call === 'scale zk-observer 0' ? 'error' : undefined);
    expect((await cluster.run('scale 0 observers')).output).toContain('run this command again');
    cluster.settle();
    expect([(await cluster.run('scale 0 observers')).exitCode, cluster.pods.size]).toEqual([0, 3]);
  });

  it('gives no contrary advice when it is repeated', async () => {
    const cluster = new MemoryCluster();
    cluster.answer = (_, command) => (command.includes(' scale ') ? print('nothing to remove') : undefined);
    const { exitCode, output } = await cluster.run('scale 3');
    expect([exitCode, output.split('\n').slice(1)]).toEqual([
      0,
      ['Plan: keep zk at 3 replicas', 'statefulset.apps/zk scaled'],
    ]);
  });

  it.each([
    ['scale 3', ['zk-1', 'zk-2'], 69],
    ['scale 1', ['zk-1', 'zk-2'], 69],
    ['scale 3', ['zk-3', 'zk-4'], 0],
    ['scale 3', ['zk-1', 'zk-4'], 0],
  ])('the dry run of %s from 5, with %s down, exits with %i', async (line, down, exitCode) => {
    const cluster = new MemoryCluster({ zk: 5 });
    for (const pod of down) cluster.pods.set(pod, { uid: pod, readyAtMs: cluster.nowMs + 1 });
    expect((await cluster.run(`${line} --dry-run`)).exitCode).toBe(exitCode);
  });

  it.each([
    ['zk', true],
    ['another', false],
  ])(
    'warns of too few nodes only if the members avoid each other (they avoid app=%s)',
    async (app, warns) => {
      const cluster = new MemoryCluster();
      const term = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app } } };
      const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
      const template = { metadata: { labels: { app: 'zk' } }, spec: { affinity } };
      cluster.sets.set('zk', { replicas: 3, service: 'zk', template });
      for (const name of 'abc') cluster.objects.push({ kind: 'Node', metadata: { name } });
      const { output } = await cluster.run('scale 4 zk --dry-run');
      expect(output.includes('each member needs its own node')).toBe(warns);
    },
  );

  it('shows the progress of a long sync every few seconds', async () => {
    const cluster = new MemoryCluster();
    const startMs = cluster.nowMs;
    cluster.inject = () => {
      const pod = cluster.pods.get('zk-3');
      if (pod) pod.readyAtMs = startMs + 30_000;
      return undefined;
    };
    cluster.answer = (_, command) => {
      const seconds = (cluster.nowMs - startMs) / 1_000;
      return command.endsWith(' ready') ? failWith(1, `syncing for ${seconds} s`) : undefined;
    };
    const { output } = await cluster.run('scale 4');
    expect(output.match(/zk-3 is not Ready: syncing for \d+/g)).toHaveLength(3);
  });

  it('warns first, but still scales, if it may not give the replicas back to Helm', async () => {
    const cluster = new MemoryCluster();
    const managedFields = [{ manager: 'helm', operation: 'Apply' }];
    const metadata = { annotations: { 'meta.helm.sh/release-name': 'shop' }, managedFields };
    cluster.sets.set('zk', { replicas: 3, service: 'zk', metadata });
    cluster.inject = (call) => (call.startsWith('patch') ? 'forbidden' : undefined);
    const { exitCode, output } = await cluster.run('scale 1');
    expect([exitCode, cluster.pods.size]).toEqual([0, 1]);
    expect(output).toMatch(/warning: without the permission to patch zk.*Plan: scale/s);
  });

  it.each([
    ['scale 5', true, 78],
    ['scale 1 --dry-run', true, 78],
    ['scale 0', false, 64],
    ['scale 1 kz', false, 69],
  ])('%s is refused (static membership: %s)', async (line, isStatic, exitCode) => {
    const cluster = Object.assign(new MemoryCluster(), { isStatic });
    expect([(await cluster.run(line)).exitCode, cluster.changes]).toEqual([exitCode, []]);
  });

  it.each([
    ['later', 0],
    ['never', 78],
  ])(
    'asks the members, not the variable, whether they can change the membership (%s)',
    async (changes, exitCode) => {
      const cluster = Object.assign(new MemoryCluster(), { isStatic: true });
      const members = [0, 1, 2].map((id) => ({
        id,
        name: `zk-${id}`,
        votes: true,
        serves: true,
        reported: { changes },
      }));
      const stdout = JSON.stringify({ quorum: { exists: true }, members });
      cluster.answer = (_, command) =>
        command.includes(' status ') ? { ...failWith(0, ''), stdout } : undefined;
      expect((await cluster.run('scale 1 --dry-run')).exitCode).toBe(exitCode);
    },
  );

  it('with static membership, brings back the pods of configured voters', async () => {
    const cluster = Object.assign(new MemoryCluster({ zk: 1 }), { isStatic: true });
    cluster.members.add('zk-1').add('zk-2');
    expect([(await cluster.run('scale 3')).exitCode, cluster.changes]).toEqual([0, ['scale zk 3']]);
  });

  it.each([
    ['scale 3', 0, 3, 'zk-3, zk-4 will leave'],
    ['scale 3 --no-wait', 0, 5, 'Still in the ensemble: zk-3, zk-4'],
    ['scale 3 --timeout 1s', 69, 5, 'Still in the ensemble: zk-3, zk-4'],
  ])(
    '%s accounts for the voters that plain kubectl has scaled away',
    async (line, exitCode, count, message) => {
      const cluster = new MemoryCluster({ zk: 2 });
      cluster.members.add('zk-2').add('zk-3').add('zk-4');
      expect(await cluster.run(line)).toMatchObject({ exitCode, output: containing(message) });
      expect(cluster.members.size).toBe(count);
    },
  );

  it('after scaling up, removes the voters without a pod through a member that serves', async () => {
    const cluster = new MemoryCluster({ zk: 3 });
    // With `readiness: ruok`, zk-0 is Ready although it does not serve.
    const ids = [0, 1, 2, 3, 4];
    const members = ids.map((id) => ({ id, name: `zk-${id}`, votes: true, serves: id > 0 && id < 4 }));
    const status = { quorum: { exists: true }, members, membership: { voters: ids, observers: [] } };
    cluster.answer = (_, command) =>
      command.includes(' status ') ? print(JSON.stringify(status)) : undefined;
    expect((await cluster.run('scale 4')).exitCode).toBe(0);
    expect(cluster.changes).toEqual(['scale zk 4', 'exec zk-1 zk-entrypoint scale 4']);
  });

  it('with static membership, announces no removal', async () => {
    const cluster = Object.assign(new MemoryCluster({ zk: 1 }), { isStatic: true });
    cluster.members.add('zk-1').add('zk-2');
    expect(await cluster.run('scale 2')).toMatchObject({
      exitCode: 0,
      output: expect.not.stringContaining('leave'),
    });
  });

  it('restarts removed members that are still running, so that they join again', async () => {
    const cluster = new MemoryCluster();
    cluster.members.delete('zk-2');
    cluster.removed.add('zk-2');
    expect([(await cluster.run('scale 3')).exitCode, cluster.members.size]).toEqual([0, 3]);
  });

  it('waits for a future voter that is still an observer', async () => {
    const cluster = new MemoryCluster();
    cluster.invited.add('zk-3');
    expect(await cluster.run('scale 4 --timeout 20s')).toMatchObject({
      exitCode: 69,
      output: containing('zk-3 has not joined yet'),
    });
  });

  it('does not claim that a member has joined while it has not', async () => {
    expect(await new MemoryCluster().run('scale 4 --wait=false')).toMatchObject({
      exitCode: 0,
      output: containing('Not joined yet: zk-3'),
    });
    expect(await new MemoryCluster().run('scale 4 --timeout 1s')).toMatchObject({
      exitCode: 69,
      output: containing('zk-3 is not Ready'),
    });
  });

  it.each([
    ['Apply', 1],
    ['Update', 0],
  ])(
    'gives the replicas back to Helm only if it uses server-side apply (%s)',
    async (operation, patchCount) => {
      const cluster = new MemoryCluster();
      const managedFields = [
        { manager: 'helm', operation },
        { manager: 'kubectl', subresource: 'scale' },
      ];
      const metadata = { annotations: { 'meta.helm.sh/release-name': 'shop' }, managedFields };
      cluster.sets.set('zk', { replicas: 3, service: 'zk', metadata });
      expect((await cluster.run('scale 4')).output).toMatch(/--set replicaCount=4 .* release shop/);
      expect(
        cluster.changes.filter((call) => call.includes('"remove","path":"/metadata/managedFields/1"')),
      ).toHaveLength(patchCount);
    },
  );
});

describe('restart and replace-volume', () => {
  it.each(['restart', 'replace-volume zk-1'])('%s fails if a deletion has no effect', async (line) => {
    const cluster = Object.assign(new MemoryCluster(), { ignoresDeletions: true });
    expect(await cluster.run(line)).toMatchObject({ exitCode: 69, output: containing('is unchanged') });
    expect(cluster.changes).toHaveLength(1);
  });

  it.each(['restart', 'replace-volume zk-1'])('%s does not wait out a pod that hangs', async (line) => {
    const cluster = new MemoryCluster();
    cluster.inject = (call) => (call.startsWith('exec') ? 'hang' : undefined);
    expect(await cluster.run(`${line} --timeout 5s`)).toMatchObject({ exitCode: 69, elapsedMs: 5_000 });
  });

  it.each([
    [print('step|refuse|||600|zk-0 is on hold\n'), 69, 'zk-0 is on hold\nnothing was changed'],
    [print('step|blocked|||600|no quorum\n'), 69, 'no quorum\nnothing was changed'],
    [print('step|restart|zk-'), 69, 'no member can confirm'],
    [failWith(64, "error: unknown command 'plan-restart'"), 69, 'Run kubectl zk restart --outdated'],
    [
      failWith(64, "error: unknown option '--x'\n(run zk-entrypoint --help)"),
      64,
      "'--x'\nnothing was changed",
    ],
  ])('restart deletes nothing after the answer %j', async (result, exitCode, message) => {
    const cluster = Object.assign(new MemoryCluster(), { answer: () => result });
    expect(await cluster.run('restart')).toMatchObject({ exitCode, output: containing(message) });
    expect(cluster.changes).toEqual([]);
  });

  it.each(['0', '1h', '1m30s'])('restart --timeout %s waits for each pod', async (timeout) => {
    expect((await new MemoryCluster().run(`restart --timeout ${timeout}`)).exitCode).toBe(0);
  });

  it('restart finishes a downgrade to an image that cannot plan, once the last pod is Ready', async () => {
    const cluster = new MemoryCluster();
    cluster.answer = () => (cluster.changes.length === 3 ? failWith(64, 'unknown command') : undefined);
    expect(await cluster.run('restart')).toMatchObject({ exitCode: 0, output: containing('cannot confirm') });
  });

  it('restart passes its flags to the planner, and refuses an ambiguous --without', async () => {
    const cluster = new MemoryCluster();
    await cluster.run('restart --without zk-1 zk --outdated --without=zk-2 --dry-run');
    expect(cluster.calls.at(-1)).toMatch(
      /plan-restart --statefulset=zk --outdated --without=zk-1 --without=zk-2$/,
    );
    expect((await cluster.run('restart --without zk-1 zk-2')).exitCode).toBe(64);
  });

  it('replace-volume names the failed node that keeps the pod from being replaced', async () => {
    const cluster = new MemoryCluster();
    cluster.pods.set('zk-1', { uid: 'old', readyAtMs: cluster.nowMs + 3_600_000 });
    cluster.objects.push({ kind: 'Node', metadata: { name: 'node-zk-1' } });
    const { exitCode, output } = await cluster.run('replace-volume zk-1 --timeout 20s');
    expect([exitCode, output]).toEqual([
      69,
      expect.stringMatching(/powered off.*^ +kubectl delete node node-zk-1 -n db$.*gave up.*NotReady/ms),
    ]);
    expect(output.match(/powered off/g)).toHaveLength(1);
  });
});

describe('restore', () => {
  it.each(['--without zk-1', '--without=zk-1', '--without zk-5,zk-1'])(
    'does not contact a pod after %s',
    async (flag) => {
      const cluster = new MemoryCluster();
      await cluster.run(`restore zk.tar ${flag} --dry-run`);
      expect(cluster.calls.map((call) => call.split(' ')[1])).toEqual([
        'pods,statefulsets',
        'zk-0',
        'zk-2',
        'zk-0',
      ]);
    },
  );

  it('includes observers, and passes the source of an undo on', async () => {
    const cluster = new MemoryCluster({ zk: 3, 'zk-observer': 1 });
    expect((await cluster.run('restore --undo --source zk-1/before-restore')).exitCode).toBe(0);
    expect(cluster.restore.switched.size).toBe(4);
    expect(cluster.calls).toContain(
      'exec zk-1 zk-entrypoint restore-step export --undo --source=zk-1/before-restore',
    );
  });

  it.each([
    ['has restored data that has never served', print('id 1\nunserved zk-1\n')],
    ['is not serving', print('id 1\nnot-serving zk-1\n')],
    ['cannot be reached', failWith(1, 'container not found')],
  ])('deletes no quarantine while a member %s', async (_, result) => {
    const cluster = new MemoryCluster();
    cluster.answer = (pod) => (pod === 'zk-1' ? result : undefined);
    expect([(await cluster.run('restore --delete-quarantine')).exitCode, cluster.changes]).toEqual([69, []]);
  });

  it.each([
    'recover',
    'recover --timeout 1m',
    'restore --undo --timeout 1m',
    'restore --from latest --timeout 1m',
  ])('%s lets the steps that read data be silent for 20 minutes', async (line) => {
    const cluster = new MemoryCluster();
    cluster.answer = (_, command, { timeoutMs = 0, busyTimeoutMs = 0 }) =>
      /job.sh|restore-step (plan|export|stage|confirm|switch)/.test(command) &&
      Math.max(timeoutMs, busyTimeoutMs) < 1_200_000
        ? failWith(69, 'no response')
        : undefined;
    expect((await cluster.run(line)).exitCode).toBe(0);
  });

  it.each([
    ['1m', 21_600],
    ['600m', 36_000],
  ])('with --timeout %s, the pod that fetches the archive may run for %i s', async (timeout, seconds) => {
    const cluster = new MemoryCluster();
    await cluster.run(`restore --from latest --timeout ${timeout}`);
    const template = { spec: { containers: [{ command: ['sleep', String(seconds)] }] } };
    expect(cluster.createdManifests).toMatchObject([{ spec: { activeDeadlineSeconds: seconds, template } }]);
  });

  it('offers the undo as a command for the same ensemble', async () => {
    const { output } = await new MemoryCluster({ other: 1, zk: 3 }).run('restore zk.tar zk');
    expect(output).toContain('\n  kubectl zk restore --undo zk -n db\n');
  });

  it('an undo that may have taken effect is confirmed after Ctrl-C, or else offered with its source', async () => {
    const runWith = (fault: Fault) =>
      Object.assign(new MemoryCluster(), {
        inject: (call: string) => (call.includes(' finish ') ? fault : undefined),
      }).run('restore --undo');
    expect(await runWith('late Ctrl-C')).toMatchObject({ exitCode: 0 });
    expect(await runWith('late cut')).toMatchObject({
      exitCode: 69,
      output: containing('again with --source zk-1/before-restore'),
    });
  });
});

describe('backup', () => {
  const createArchive = (takenAt: string, isCommitted = true) => {
    const manifest = JSON.stringify({ takenAt, isCommitted });
    return `${' '.repeat(124)}${manifest.length.toString(8).padStart(11, '0')}`.padEnd(512) + manifest;
  };

  it('writes nothing if the copy cannot be verified', async () => {
    const cluster = new MemoryCluster();
    cluster.answer = (_, command) =>
      command.includes('--verify') ? failWith(69, 'truncated') : print('arc');
    expect(await cluster.run('backup')).toMatchObject({ exitCode: 69, written: '' });
    expect(cluster.calls.at(-1)).toContain('env ZK_BACKUP_SCHEDULED=false zk-entrypoint backup --verify -');
  });

  it.each([
    ['backup', { exists: true, reachesOthers: false }, 'zk-1'],
    ['backup zk-0', { exists: true, reachesOthers: false }, undefined],
    ['backup zk-0', { exists: true, reachesOthers: true }, 'zk-0'],
    ['backup zk-0', { exists: false, reachesOthers: false }, 'zk-0'],
  ])(
    'if zk-0 does not serve, %s with the status %j writes the archive of %s',
    async (line, { exists, reachesOthers }, source) => {
      const cluster = new MemoryCluster();
      const archiveOf = (pod: string) => createArchive(pod, pod !== 'zk-0');
      const statusOf = (pod: string) => {
        const serves = exists && (reachesOthers || pod !== 'zk-0');
        return JSON.stringify({
          quorum: { exists: serves },
          members: [
            { name: 'zk-0.zk', serves: false },
            { name: 'zk-1.zk', serves },
          ],
        });
      };
      cluster.answer = (pod, command) => print(command.includes('status') ? statusOf(pod) : archiveOf(pod));
      expect(await cluster.run(line)).toMatchObject(
        source
          ? { exitCode: 0, written: archiveOf(source) }
          : { exitCode: 69, written: '', output: containing('on zk-1') },
      );
    },
  );

  it('takes the archive that ends last if every member has a gap, and prints no error', async () => {
    const cluster = new MemoryCluster();
    const archiveOf = (pod: string) => createArchive(`2026-01-31T0${pod === 'zk-1' ? 2 : 1}:00:00Z`);
    cluster.answer = (pod, command) =>
      /--verify|--until=gap/.test(command) ? print(archiveOf(pod)) : failWith(69, 'error: gap');
    const { exitCode, output, written } = await cluster.run('backup --since 2026-01-31');
    expect([exitCode, written]).toEqual([0, archiveOf('zk-1')]);
    expect(output).toContain('ends before a gap');
    expect(output).not.toContain('error');
  });

  it('backups lists the archives, fetches one only if it arrives completely, and deletes its Job', async () => {
    const cluster = new MemoryCluster();
    const [older, newer] = ['zk-2026-01-30T031700Z.tar', 'zk-2026-01-31T031700Z-0123abcd.tar'];
    const listing = `2048 ${newer}\n   3 ${older}\n9 zk-2026-01-31T031700Z-1.tar.partial\nend /backups\n`;
    cluster.answer = (_, command) => print(command.includes('lsf') ? listing : 'abc');
    expect((await cluster.run('backups')).output.split('\n').slice(1)).toEqual([
      'NAME                                TIME                  SIZE',
      `${older}           2026-01-30T03:17:00Z  3 bytes`,
      `${newer}  2026-01-31T03:17:00Z  2 KiB`,
    ]);
    expect(await cluster.run(`backups --get ${older}`)).toMatchObject({ exitCode: 0, written: 'abc' });
    expect(await cluster.run(`backups --get ${newer}`)).toMatchObject({ exitCode: 69, written: '' });
    expect(cluster.jobs.size).toBe(0);
  });
});

it.each(['hold zk-1', 'release zk-1', 'consent 1f0c9a3e zk-1'])(
  'after Ctrl-C, %s says that it may still take effect',
  async (line) => {
    const cluster = new MemoryCluster();
    cluster.inject = (call) => (call.startsWith('exec') ? 'late Ctrl-C' : undefined);
    expect(await cluster.run(line)).toMatchObject({
      exitCode: 130,
      output: containing('may still take effect'),
    });
  },
);

it('status --watch redraws a terminal until Ctrl-C, and outlasts an outage', async () => {
  const cluster = new MemoryCluster();
  cluster.screen = { columns: 80, rows: 24, hasColors: false };
  let refreshes = 0;
  cluster.inject = (call) => {
    if (call === 'sleep') return ++refreshes === 3 ? 'Ctrl-C' : undefined;
    return refreshes === 1 ? 'error' : undefined;
  };
  const { exitCode, output } = await cluster.run('status -w');
  const screens = output.split('\x1b[2J').slice(1);
  expect([exitCode, screens]).toEqual([0, ['Healthy', 'connection lost', 'Healthy'].map(containing)]);
});
