/** Members with a heap of 128 MiB and, where a test can set one, the smallest memory limit for it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { tryCapMemory } from './cgroups.ts';
import { createGreedyData } from './greedy-requests.ts';
import { createLocalEnsemble, type LocalEnsemble } from './local-ensemble/ensemble.ts';
import type { Launcher } from './local-ensemble/launch.ts';
import type { LocalMember } from './local-ensemble/member.ts';
import { type Endpoint, PipeliningClient } from './pipelining-client.ts';
import { request } from './raw-client.ts';
import { createEntrypointLaunch, waitForServingMembers } from './real-members.ts';
import { createClientContext } from './session-swarm.ts';
import { createPki, readCounter, startTlsServers } from './tls-server.ts';

const TRANSPORTS = ['NIO', 'Netty', 'TLS'] as const;
const ROLES = ['standalone', 'leader', 'follower', 'observer'] as const;
const ENV = { ZK_TICK_TIME: '', ZK_MAX_SESSION_TIMEOUT: '120000', ZK_MAX_CLIENT_CNXNS: '0' };

export type Setup = [transport: (typeof TRANSPORTS)[number], role: (typeof ROLES)[number]];
type Variables = Readonly<Record<string, string>>;
type CreateEnsemble = (options: {
  size: number;
  observers: number;
  launch: Launcher;
}) => Promise<LocalEnsemble>;

export const ALL_SETUPS = TRANSPORTS.flatMap((transport) => ROLES.map((role): Setup => [transport, role]));

export type GreedyServers = Awaited<ReturnType<typeof startGreedyServers>>;

/** `member` has the role, and `endpoint` is its port for the transport. The caller must close the servers. */
export async function startGreedyServers(
  transport: Setup[0],
  role: Setup[1],
  {
    createEnsemble = createLocalEnsemble,
    variables,
  }: { createEnsemble?: CreateEnsemble; variables?: Variables } = {},
) {
  const env = { ...ENV, ...variables };
  const cap = tryCapMemory(transport === 'NIO' ? 272 : 352);
  const wrapLaunch = (launch: Launcher) => cap?.wrap(launch) ?? launch;
  const observers = Number(role === 'observer');
  const size = role === 'standalone' ? 1 : 3 + observers;
  const pki = createPki();
  const tls =
    transport === 'NIO'
      ? undefined
      : await startTlsServers(pki, { size, observers, env, wrapLaunch, createEnsemble });
  const ensemble =
    tls?.ensemble ??
    (await createEnsemble({ size, observers, launch: wrapLaunch(createEntrypointLaunch(env)) }));
  const { members } = ensemble;
  if (tls === undefined) for (const member of members) member.start();
  await waitForServingMembers(...members);
  const roles = await ensemble.waitUntilServing({ timeoutMs: 120_000 });
  const member = members.find((candidate) => roles.get(candidate) === role) as LocalMember;
  const endpoint: Endpoint =
    tls !== undefined && transport === 'TLS'
      ? { host: member.host, port: tls.address.port, tls: createClientContext(pki.read('client')) }
      : { host: member.host, port: member.port };
  await createGreedyData(endpoint);
  return {
    members,
    roles,
    member,
    endpoint,
    /** Expects that no member exits or begins an election, and that a polite client is served throughout. */
    async besidePoliteClient(action: () => Promise<void>, observed = members): Promise<void> {
      const observe = () =>
        Promise.all(observed.map(async (each) => [each.jvmPid(), await readCounter(each, 'looking_count')]));
      const before = await observe();
      const polite = await PipeliningClient.open(endpoint, { timeoutMs: 30_000 });
      let isOver = false;
      const usePolitely = async () => {
        for (; !isOver; await sleep(50))
          for (const operation of [request.getData('/medium'), request.setData('/small', 'x')])
            expect((await polite.send(operation)).error).toBe(0);
      };
      await Promise.all([action().finally(() => (isOver = true)), usePolitely()]).finally(() =>
        polite.close(),
      );
      expect(await observe()).toEqual(before);
    },
    async close(): Promise<void> {
      await (tls ?? ensemble).close();
      await cap?.remove();
    },
  };
}
