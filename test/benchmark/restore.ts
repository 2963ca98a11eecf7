/** Measures backup and restore of an ensemble with 3 million znodes. */
import { randomUUID } from 'node:crypto';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { tryReadText } from '../../src/platform/fs/read.ts';
import { connectToMember } from '../../src/zookeeper/io/client.ts';
import { createLocalEnsemble, type LocalEnsemble } from '../support/local-ensemble/ensemble.ts';
import { createKubectlZk } from '../support/local-ensemble/kubectl.ts';
import { type Command, createEntrypointLauncher } from '../support/local-ensemble/launch.ts';
import type { LocalMember } from '../support/local-ensemble/member.ts';
import { stop } from '../support/local-ensemble/member-actions.ts';
import { copyDataSet, generateDataSet } from './large-data.ts';
import { measureMedians, PRODUCTION_SETTINGS, type Setup } from './measure.ts';
import { type Row, ratioAtMost, valueAtMost } from './report.ts';

const ZNODES = 3_000_000;
const ROUNDS = 3;
const TIMEOUT_MS = 1_200_000;

export async function measureRestore(setup: Setup): Promise<Row[]> {
  const rounds = setup.scaleRounds(ROUNDS);
  const launch = createEntrypointLauncher(setup, PRODUCTION_SETTINGS);
  const ensemble = await createLocalEnsemble({ size: 3, launch });
  const { members, directory, memberAddresses } = ensemble;
  const archive = join(directory, 'zk.tar');
  const kubectlZk = createKubectlZk(ensemble, launch);
  const restore = async (...args: string[]) => {
    const { exitCode, output } = await kubectlZk(['restore', ...args]);
    if (exitCode !== 0) throw new Error(output.replaceAll('\n', '; '));
  };
  const startAll = () => {
    for (const member of members) member.start();
    return ensemble.waitUntilServing({ timeoutMs: TIMEOUT_MS });
  };
  try {
    await generateDataSet(setup, directory, { znodes: ZNODES });
    copyDataSet(directory, members);
    await startAll();
    const command = launch({ id: 1, directory: members[0].directory, memberAddresses });
    const memory = await measureMedians(rounds, {
      backup: () => measurePeakRss(command, ['backup', '--to', '-'], archive),
      verify: () => measurePeakRss(command, ['backup', '--verify', archive]),
    });
    const downtime = await measureMedians(rounds, {
      async coldStart() {
        await stop(...members);
        return measureDowntime('cold start', ensemble, startAll);
      },
      async restore() {
        const downtimeMs = await measureDowntime('restore', ensemble, () => restore(archive));
        await restore('--delete-quarantine');
        return downtimeMs;
      },
    });
    return [
      {
        what: 'downtime of a restore, 3 million znodes',
        unit: 'ms',
        value: downtime.restore,
        reference: { what: 'cold start', value: downtime.coldStart },
        target: ratioAtMost(1.5),
        runs: rounds,
      },
      {
        what: 'peak RSS of backup',
        unit: 'MiB',
        value: memory.backup,
        target: valueAtMost(150),
        runs: rounds,
      },
      {
        what: 'peak RSS of backup --verify',
        unit: 'MiB',
        value: memory.verify,
        target: valueAtMost(150),
        runs: rounds,
      },
    ];
  } finally {
    await ensemble.close();
  }
}

/** Runs a command of the program, optionally piping its output to a file, and returns its last VmHWM (proc(5)) in MiB. */
export async function measurePeakRss(
  { file, env }: Command,
  args: readonly string[],
  output?: string,
): Promise<number> {
  const stdout = output === undefined ? 'ignore' : { file: output };
  const child = execa(file, args, { env, extendEnv: false, buffer: false, stdout });
  let peakKib = 0;
  const timer = setInterval(() => {
    const status = tryReadText(`/proc/${child.pid}/status`) ?? '';
    peakKib = Number(/^VmHWM:\s+(\d+)/m.exec(status)?.[1] ?? peakKib);
  }, 10);
  await child.finally(() => clearInterval(timer));
  if (peakKib === 0) throw new Error(`the memory of ${args.join(' ')} could not be read`);
  return peakKib / 1_024;
}

/** Returns the longest time without an acknowledged write, from the start of `action` until every member serves again. */
async function measureDowntime(
  what: string,
  ensemble: LocalEnsemble,
  action: () => Promise<unknown>,
): Promise<number> {
  let lastWriteMs = performance.now();
  let longestMs = 0;
  let endMs = Number.POSITIVE_INFINITY;
  const writers = ensemble.members.map(async (member) => {
    for (; lastWriteMs < endMs; await sleep(200)) {
      if (!(await tryWrite(member))) continue;
      longestMs = Math.max(longestMs, performance.now() - lastWriteMs);
      lastWriteMs = performance.now();
    }
  });
  try {
    await action();
    await ensemble.waitUntilServing({ timeoutMs: TIMEOUT_MS });
    endMs = performance.now();
  } catch (error) {
    endMs = 0;
    throw error;
  } finally {
    await Promise.all(writers);
  }
  console.error(`bench: ${what}: ${(longestMs / 1_000).toFixed(1)} s, load ${loadavg()[0]?.toFixed(1)}`);
  return longestMs;
}

async function tryWrite({ host, port }: LocalMember): Promise<boolean> {
  const session = await connectToMember({ host, port, timeoutMs: 2_000, credentials: {} });
  if (session.kind === 'failed') return false;
  const answer = await session.create({ path: `/bench-${randomUUID()}`, value: '', ephemeral: true });
  await session.close();
  return answer.kind === 'done';
}
