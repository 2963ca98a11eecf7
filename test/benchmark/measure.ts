import { readdirSync } from 'node:fs';
import { tryReadText } from '../../src/platform/fs/read.ts';
import { sendFourLetterCommand } from '../../src/zookeeper/io/four-letter-client.ts';
import type { Installation } from '../support/local-ensemble/launch.ts';
import type { LocalMember } from '../support/local-ensemble/member.ts';
import { poll } from '../support/poll.ts';
import { median } from './statistics.ts';

/** The built program under test, with the ZooKeeper and Java installations that it runs. */
export interface Setup extends Installation {
  readonly program: string;
  /** Returns the number of rounds to run: `rounds`, or half as many with `--quick`. */
  scaleRounds(rounds: number): number;
}

/**
 * Makes a local member run as in production. Empty values restore the defaults that the test harness
 * overrides for speed, and membership is dynamic, as in the Kubernetes manifests.
 */
export const PRODUCTION_SETTINGS = {
  ZK_HEAP_SIZE: '',
  ZK_TICK_TIME: '',
  ZK_STOP_WAIT: '',
  ZK_MEMBERSHIP: 'dynamic',
};

/**
 * Returns the samples of each variant. The variants alternate, so that other work on the machine affects all of them equally.
 * An extra first round warms up the caches and is not counted.
 */
export async function measureSamples<Name extends string>(
  rounds: number,
  variants: Readonly<Record<Name, () => Promise<number>>>,
): Promise<Record<Name, number[]>> {
  const samples = new Map((Object.keys(variants) as Name[]).map((name) => [name, [] as number[]]));
  for (let round = 0; round <= rounds; round += 1)
    for (const [name, values] of samples) {
      const value = await variants[name]();
      if (round > 0) values.push(value);
    }
  return Object.fromEntries(samples) as Record<Name, number[]>;
}

/** Returns the median of each variant. */
export async function measureMedians<Name extends string>(
  rounds: number,
  variants: Readonly<Record<Name, () => Promise<number>>>,
): Promise<Record<Name, number>> {
  const samples = Object.entries<number[]>(await measureSamples(rounds, variants));
  return Object.fromEntries(samples.map(([name, values]) => [name, median(values)])) as Record<Name, number>;
}

const RESPONSE_TIMEOUT_MS = 30_000;

/** Sends `ruok` until the server responds, and returns that time (performance.now). @throws if the server exits or times out */
export async function waitForFirstResponse(member: LocalMember): Promise<number> {
  const { host, port } = member;
  const attempt = async () => {
    const { kind } = await sendFourLetterCommand({
      host,
      port,
      command: 'ruok',
      timeoutMs: 1_000,
      maxBytes: 100,
    });
    return kind === 'answer' && performance.now();
  };
  return poll(attempt, {
    timeoutMs: RESPONSE_TIMEOUT_MS,
    intervalMs: 2,
    isHopeless: () => member.pid === undefined,
    describe: () => `a response of the server: ${member.readLog().trimEnd().split('\n').at(-1)}`,
  });
}

/** Returns the CPU time and the wake-ups (voluntary context switches) of the running threads of a process. */
export function readUsage(pid: number): { readonly cpuMs: number; readonly wakeUps: number } {
  let cpuMs = 0;
  let wakeUps = 0;
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    // A thread may exit while the others are read.
    const read = (name: string) => tryReadText(`/proc/${pid}/task/${thread}/${name}`) ?? '';
    cpuMs += Number(read('schedstat').split(' ')[0]) / 1e6;
    wakeUps += Number(/^voluntary_ctxt_switches:\s+(\d+)$/m.exec(read('status'))?.[1] ?? 0);
  }
  return { cpuMs, wakeUps };
}
