/** Turns workloads into tests. Each runs on both sides at once. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect } from 'vitest';
import type { LocalMember } from '../support/local-ensemble/member.ts';
import { getTestJavaHome, getTestZooKeeperHome } from '../support/real-members.ts';
import { hasExtension } from '../support/tls-server.ts';
import {
  buildClients,
  type ClientCommands,
  type Library,
  listLibraries,
  listMissingPrerequisites,
} from './libraries.ts';
import { listFailures, type Outcome, runWorkload, type Workload } from './scene.ts';
import { type ServerOptions, type Servers, SIDES, startServers, type Transport } from './servers.ts';

export interface Case {
  readonly workload: Workload;
  readonly library: Library;
  readonly transport: Transport;
  readonly role: 'leader' | 'follower';
}

const missing = listMissingPrerequisites();
if (missing.length > 0)
  process.stderr.write(`SKIPPED: the comparison with plain ZooKeeper needs ${missing.join(', ')}\n`);

export const describeComparison = describe.runIf(hasExtension && missing.length === 0);

/** The roles alternate, so that each library and each transport meets both. */
export function listCases(workloads: readonly Workload[], transport: Transport, isComplete: boolean): Case[] {
  return workloads.flatMap((workload, position) =>
    listLibraries(transport)
      .filter((library) => workload.libraries?.includes(library) ?? true)
      .map((library, index): Case => {
        const role = (position + index + Number(transport === 'TLS')) % 2 === 0 ? 'follower' : 'leader';
        return { workload, library, transport, role };
      })
      .filter(({ library }) => isComplete || workload.sample?.includes(`${library} ${transport}`)),
  );
}

let clients: Promise<ClientCommands> | undefined;
const directory = mkdtempSync(join(tmpdir(), 'zk-clients-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Starts both sides for the tests of the current suite. */
export function useSides(transport: Transport, isComplete: boolean, options: ServerOptions = {}) {
  // The C2 compiler costs more than it saves, except that it has the fast ciphers.
  const jvmFlags = `${transport === 'NIO' ? '-XX:TieredStopAtLevel=1' : ''} ${options.jvmFlags ?? ''}`;
  const sides: Servers[] = [];
  beforeAll(async () => {
    const programs = {
      zkHome: getTestZooKeeperHome(),
      javaHome: getTestJavaHome(),
      program: join(import.meta.dirname, '../../bin/zk-entrypoint'),
    };
    clients ??= buildClients(programs.javaHome, directory, isComplete);
    await clients;
    await settle(
      SIDES.map(
        async (side, index) =>
          (sides[index] = await startServers(programs, side, transport, { ...options, jvmFlags })),
      ),
    );
  });
  afterAll(() => Promise.all(sides.map((servers) => servers.close())));

  /** Returns the results of our side and of plain ZooKeeper. */
  async function onBothSides<Result>(
    action: (servers: Servers, commands: ClientCommands) => Promise<Result>,
  ) {
    const commands = (await clients) as ClientCommands;
    return (await settle(sides.map((servers) => action(servers, commands)))) as [Result, Result];
  }

  let rootCount = 0;
  async function compare({ workload, library, role }: Case, members?: readonly LocalMember[]): Promise<void> {
    const root = `/workload-${rootCount++}`;
    const [ours, plain] = await onBothSides(async (servers, commands) => {
      const member = members?.[sides.indexOf(servers)] ?? (await servers.findMember(role));
      return (
        await runWorkload(workload, {
          commands,
          servers,
          member,
          library,
          root,
          matchesReplies: isComplete && servers.transport === 'NIO',
        })
      ).outcome;
    });
    expectSameOutcome(workload, ours, plain);
  }
  return { onBothSides, compare };
}

/** Plain ZooKeeper must succeed first, or a broken workload would fail on both sides alike, and pass. */
export function expectSameOutcome(
  { title, expected, difference }: Workload,
  ours: Outcome,
  plain: Outcome,
): void {
  const failures = listFailures(plain);
  expect(
    { returned: plain.returned, failures, unaskedReplies: plain.unaskedReplies },
    `plain ZooKeeper, when ${title}`,
  ).toEqual({
    returned: expected,
    failures: [],
    unaskedReplies: [],
  });
  expect(ours, `zk-entrypoint, when ${title}`).toEqual({ ...plain, returned: difference?.ours ?? expected });
}

/** Unlike Promise.all, this leaves nothing running when it throws. */
async function settle<Result>(promises: readonly Promise<Result>[]): Promise<Result[]> {
  await Promise.allSettled(promises);
  return Promise.all(promises);
}
