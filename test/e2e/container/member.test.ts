import { beforeAll, describe, expect, it } from 'vitest';
import {
  canRunContainers,
  eventually,
  image,
  listSetuidFiles,
  runEngine,
  tryEngine,
  useContainerNetwork,
} from '../../support/container-engine.ts';
import { type Pod, startPod, waitForServingPod } from './pod.ts';

const probes = ['zkOk.sh', 'zookeeper-ready', 'zk-live', 'zk-ready'] as const;
/**
 * The exit code of a failing probe. A broken probe script must still run and exit with this code, because the kubelet
 * ignores a probe that the container runtime cannot execute.
 */
const PROBE_FAILURE_EXIT_CODE = 1;

describe.skipIf(!canRunContainers)(
  'a container that is configured with flags of the `start-zookeeper` script',
  () => {
    const network = useContainerNetwork('member');
    let pod: Pod;
    const runBash = (script: string, ...args: string[]) => pod.exec('bash', '-c', script, 'bash', ...args);

    beforeAll(async () => {
      const command = ['sh', '-c', 'start-zookeeper --servers=1 --tick_time=1000 --heap=96M'];
      const variables = { ZK_REPLICAS: '', ZK_TICK_TIME: '3000' };
      pod = await startPod(network(), { ordinal: 0, variables, command });
      await waitForServingPod(pod);
    });

    it('a zk-entrypoint command that is run inside the container uses the settings that the server was started with', async () => {
      for (const command of ['ready', 'live', 'status', 'sanity'])
        expect(await pod.exec('zk-entrypoint', command)).toMatchObject({ exitCode: 0 });
      expect((await pod.exec('zk-entrypoint', 'render')).stdout).toContain('tickTime=1000\n');
      const { summary } = JSON.parse((await pod.exec('zk-entrypoint', 'check', '--output', 'json')).stdout);
      expect(summary).toMatchObject({ wouldStart: true, startedAs: expect.any(Number) });
      expect((await pod.exec('ps', '-o', 'uid=', '-C', 'java')).stdout.trim()).toBe('1000');
    });

    it('a zk-entrypoint command ignores the settings of the running server if the command is given its own settings or runs as another user', async () => {
      const result = await pod.exec('zk-entrypoint', 'check', '--hostname', 'zk-0');
      expect(result).toMatchObject({ exitCode: 78, stdout: expect.stringContaining('ZK_REPLICAS') });
      const args = ['env', 'ZK_REPLICAS=1', 'zk-entrypoint', 'check', '--output', 'json'];
      const { stdout, stderr } = await tryEngine('exec', '--user', '1234', pod.container, ...args);
      expect([JSON.parse(stdout).summary.startedAs, stderr]).toEqual([
        undefined,
        expect.stringMatching(/pid \d+/),
      ]);
    });

    it('a member of an ensemble would run with the Java extension', async () => {
      const { stdout } = await pod.exec(
        'env',
        'ZK_REPLICAS=3',
        'zk-entrypoint',
        'render',
        '--hostname',
        'zk-0.zk-headless.default.svc.cluster.local',
      );
      expect(stdout).toContain('zkentrypoint.QuorumPeerMain');
    });

    /** Lists the processes in the container, except for `ps` itself. */
    async function listProcesses(): Promise<string[]> {
      const { stdout } = await pod.exec('ps', '-eo', 'stat=,comm=');
      return stdout
        .split('\n')
        .map((line) => line.trim().replace(/^\S+\s+/, (stat) => (stat.startsWith('Z') ? 'zombie ' : '')))
        .filter((line) => line !== '' && line !== 'ps')
        .toSorted();
    }

    /**
     * A script that runs a command 20 times in parallel, kills each run after a timeout, and prints the exit codes. Like
     * the kubelet, the script kills only the probe process and not its children.
     */
    const RUN_AND_KILL_SCRIPT = `
    for i in $(seq 20); do { timeout --foreground -s KILL "$@" >/dev/null 2>&1; echo $?; } 2>/dev/null & done; wait`;

    it('exec probes that are killed on timeout leave no process behind', async () => {
      const processesBefore = await listProcesses();
      // Freeze the JVM and the supervisor, so that every probe blocks until it is killed.
      await runBash('pkill -STOP java; pkill -STOP -f "zk-entrypoint start"');
      const exitCodes = [];
      for (const probe of ['zkOk.sh', 'zk-ready', 'zkOk.sh', 'zk-ready'])
        exitCodes.push(...(await runBash(RUN_AND_KILL_SCRIPT, '0.3', probe)).stdout.split('\n'));
      await runBash('pkill -CONT -f "zk-entrypoint start"; pkill -CONT java');
      expect(exitCodes).toEqual(Array(80).fill('137'));
      await eventually(async () => expect(await listProcesses()).toEqual(processesBefore));
      await eventually(async () => expect((await pod.exec('zk-ready')).exitCode).toBe(0));
      // Negative control: run a command that does leave child processes behind, to show that this test detects them.
      await runBash(RUN_AND_KILL_SCRIPT, '5', 'sh', '-c', 'sleep 600 & wait');
      expect((await listProcesses()).filter((line) => line === 'sleep')).toHaveLength(20);
      await pod.exec('pkill', 'sleep');
      await eventually(async () => expect(await listProcesses()).toEqual(processesBefore));
    });

    /**
     * A script that breaks each probe script with BREAK_COMMAND and runs the probes. It then restores the probe scripts
     * and runs them again. It prints the exit code and stderr of each run on one line.
     */
    const BREAK_PROBES_SCRIPT = `
    run_probes() { for probe; do stderr=$("$probe" 2181 2>&1 >/dev/null); echo "$? $stderr"; done; }
    for probe; do path=/opt/zookeeper/bin/$probe; cp -p "$path" "/tmp/$probe"; BREAK_COMMAND; done
    run_probes "$@"
    for probe; do path=/opt/zookeeper/bin/$probe; rm -rf "$path"; cp -p "/tmp/$probe" "$path"; done
    run_probes "$@"`;

    it.each([
      ['removed', 'rm "$path"', PROBE_FAILURE_EXIT_CODE, 'is missing'],
      ['not executable', 'chmod 0644 "$path"', PROBE_FAILURE_EXIT_CODE, 'is not executable'],
      ['replaced by a custom script', 'printf "#!/bin/bash\\nexit 3\\n" >"$path"', 3, ''],
    ])(
      'each exec probe fails while its script is broken, and passes after the script is restored (case: the script is %s)',
      async (_label, breakCommand, exitCode, message) => {
        const { stdout } = await runBash(
          BREAK_PROBES_SCRIPT.replace('BREAK_COMMAND', breakCommand),
          ...probes,
        );
        const lines = stdout.split('\n');
        expect(lines.slice(0, 4)).toEqual(
          probes.map(() => expect.stringMatching(`^${exitCode} .*${message}`)),
        );
        expect(lines.slice(4).map((line) => line.trim())).toEqual(['0', '0', '0', '0']);
      },
    );

    it('the exec probes fail with exit code 1 when all files in /opt/zookeeper/bin are deleted, even if the manifest overrides PATH', async () => {
      await runBash('rm -rf /opt/zookeeper/bin/*');
      const PATH = 'PATH=/opt/zookeeper/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
      for (const probe of probes) {
        expect((await pod.exec(probe, '2181')).exitCode).toBe(PROBE_FAILURE_EXIT_CODE);
        expect((await pod.exec('env', PATH, 'sh', '-c', probe)).exitCode).toBe(PROBE_FAILURE_EXIT_CODE);
      }
    });
  },
);

describe.skipIf(!canRunContainers)('a container into which a platform injects agents', () => {
  const network = useContainerNetwork('agents');

  it('the server loads the Java agent and makes a flight recording, and the tools still work', async () => {
    // Like many agents, this one needs a port, so a second JVM that loads it fails.
    const agent = ['port=9010', 'host=127.0.0.1', 'authenticate=false', 'ssl=false']
      .map((property) => `-Dcom.sun.management.jmxremote.${property}`)
      .join(' ');
    const JAVA_TOOL_OPTIONS = `${agent} -XX:StartFlightRecording=name=test -Dservice="my service"`;
    const variables = { JAVA_TOOL_OPTIONS, NODE_OPTIONS: '--require /missing.js' };
    const pod = await startPod(network(), { ordinal: 0, variables });
    await waitForServingPod(pod);
    const run = async (command: string) => {
      const { exitCode, stdout, stderr } = await pod.exec('bash', '-c', command);
      expect(exitCode, stdout + stderr).toBe(0);
      return stdout;
    };
    expect(await run('jcmd QuorumPeerMain ManagementAgent.status')).toMatch(
      /^\d+:\nAgent: enabled.*port = 9010/s,
    );
    await run('jcmd QuorumPeerMain JFR.dump name=test filename=/tmp/test.jfr');
    expect(await run('jfr summary /tmp/test.jfr')).toMatch(/^\s*Version: .*jdk\.JVMInformation +[1-9]/s);
    expect(await run('zkCli.sh ls /')).toContain('[zookeeper]');
    await run('zk-entrypoint backup --to - >/tmp/zk.tar && zk-entrypoint backup --verify /tmp/zk.tar');
  });
});

it.skipIf(!canRunContainers)('the image has at most 350 MB', async () => {
  expect(Number(await runEngine('image', 'inspect', '--format', '{{.Size}}', image))).toBeLessThanOrEqual(
    350e6,
  );
});

it.skipIf(!canRunContainers)('no file in the image is setuid or setgid', async () => {
  expect(await listSetuidFiles(image)).toBe('');
});

describe.skipIf(!canRunContainers)('a container with a restricted security context', () => {
  const network = useContainerNetwork('one');

  it('the server starts and stops cleanly with a read-only root file system, an arbitrary user ID and no capabilities', async () => {
    const pod = await startPod(network(), {
      ordinal: 0,
      variables: { ZK_HEAP_SIZE: '50%' },
      flags: [
        ...['--read-only', '--user', '12345:0', '--cap-drop', 'ALL', '--security-opt', 'no-new-privileges'],
        ...['--tmpfs', '/tmp', '--tmpfs', '/opt/zookeeper/conf:mode=0775', '--tmpfs', '/var/log/zookeeper'],
        ...['--memory', '512m'],
      ],
    });
    await waitForServingPod(pod);
    const { stdout } = await pod.exec('ps', '-o', 'uid=,args=', '-C', 'java');
    expect(stdout).toMatch(/^ *12345 .*-Xmx256m/);
    expect((await pod.exec('touch', '/opt/zookeeper/written')).exitCode).not.toBe(0);
    await runEngine('stop', '-t', '120', pod.container);
    expect((await pod.status()).exitCode).toBe(0);
  });
});

it.skipIf(!canRunContainers)(
  'when zk-entrypoint is the container command, it starts only one Node.js process and reuses the V8 code cache that ships in the image',
  async () => {
    // This preloaded script prints "node" once per Node.js process. On exit it prints 0, unless the launcher has
    // registered the listener that rewrites the V8 code cache.
    const reportScript =
      "console.log('node');process.on('exit',()=>console.log(process.listenerCount('zk-entrypoint:started')))";
    const options = `NODE_OPTIONS=--import=data:text/javascript,${reportScript}`;
    const flags = ['--rm', '--network=none', '--user=12345', '--entrypoint=/bin/bash', '-e', options];
    // Run the launcher's shell line as PID 1, but let it keep NODE_OPTIONS.
    const launcher = [
      '-c',
      'eval "$(sed -n "2s/unset NODE_OPTIONS/unset/p" "$0")"',
      '/usr/local/bin/zk-entrypoint',
    ];
    // An invalid setting makes the container exit instead of starting a standalone server.
    const result = await tryEngine('run', ...flags, '-e', 'ZK_REPLICAS=many', image, ...launcher, 'start');
    expect(result).toMatchObject({ exitCode: 78, stdout: 'node\n0' });
  },
);
