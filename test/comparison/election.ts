/** Runs several workloads at once, and kills the leader while they are in their main parts. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClientCommands, Library } from './libraries.ts';
import { type Outcome, runWorkload, Scene, type Workload } from './scene.ts';
import type { Servers } from './servers.ts';

interface ElectionOutcome {
  readonly outcomes: readonly Outcome[];
  /** For each workload, the number of its znodes and a checksum of their data. */
  readonly data: readonly string[];
  /** The same for each member, with a checksum that covers every Stat too. */
  readonly replicas: readonly (readonly string[])[];
}

export async function runThroughElection(
  cases: readonly { readonly workload: Workload; readonly library: Library }[],
  commands: ClientCommands,
  servers: Servers,
): Promise<ElectionOutcome> {
  const [leader, follower] = [await servers.findMember('leader'), await servers.findMember('follower')];
  const scenes: Scene[] = [];
  const allReady = Promise.withResolvers<void>();
  const interrupt = (scene: Scene) => {
    // The limit keeps the requests in flight until the leader dies.
    if (scenes.push(scene) === cases.length) {
      limitLinks(10_000);
      allReady.resolve();
    }
    return allReady.promise;
  };
  const limitLinks = (bytesPerSecond: number) => {
    for (const link of scenes.flatMap(({ links }) => links)) link.limit(bytesPerSecond);
  };
  const killed = allReady.promise.then(async () => {
    await sleep(300);
    for (const scene of scenes) scene.member = follower;
    const restarted = servers.restart(leader);
    await leader.exited;
    limitLinks(Infinity);
    if (!(await restarted)) throw new Error(`the former leader has exited:\n${leader.readLogTail()}`);
  });
  const runs = cases.map(async ({ workload, library }, index) => {
    const member = index % 2 === 0 ? follower : leader;
    const options = {
      commands,
      servers,
      member,
      library,
      root: `/election-${index}`,
      election: { interrupt },
    };
    // If one fails early, the others must not wait for it.
    const { outcome } = await runWorkload(workload, options).finally(allReady.resolve);
    return outcome;
  });
  await Promise.allSettled([...runs, killed]);
  const outcomes = await Promise.all(runs);
  await killed;
  const members = await Promise.all(
    servers.members.map(async (member) => {
      const scene = new Scene({ commands, servers, member, library: 'Java', root: '' });
      try {
        const client = await scene.connect('reader');
        await client.ask('auth', 'user:password');
        await client.ask('sync', '/');
        const roots = cases.map((_, index) => `/election-${index}`);
        const replica = await client.sendAll('replica', roots);
        return { replica, data: member === follower ? await client.sendAll('cache', roots) : [] };
      } finally {
        await scene.finish();
      }
    }),
  );
  return {
    outcomes,
    data: members.flatMap(({ data }) => data),
    replicas: members.map(({ replica }) => replica),
  };
}
