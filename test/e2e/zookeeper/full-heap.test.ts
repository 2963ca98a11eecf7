/** Greedy clients on members whose heap of 128 MiB is 70% full. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { GREEDY_REQUESTS } from '../../support/greedy-requests.ts';
import { type Setup, startGreedyServers } from '../../support/greedy-servers.ts';
import { isLongTestRun } from '../../support/long.ts';
import { countFailures, PipeliningClient } from '../../support/pipelining-client.ts';
import { request } from '../../support/raw-client.ts';
import { getClientAddress } from '../../support/session-swarm.ts';
import { hasExtension } from '../../support/tls-server.ts';
import type { Operation } from '../../support/transactions.ts';

const { largeRead, listing, largeWrite } = GREEDY_REQUESTS;
const createZnodes = (count: number, bytes: number, pathLength = 0) =>
  Array.from({ length: count }, (_, index) =>
    request.create(`/filler/${index}`.padEnd(pathLength, 'x'), 'x'.repeat(bytes)),
  );
const inBatches = (operations: readonly Operation[]) =>
  Array.from({ length: operations.length / 1_000 }, (_, index) =>
    request.multi(operations.slice(index * 1_000, (index + 1) * 1_000)),
  );

/** Each takes about 87 MiB. G1 gives a value of 600 kB a whole region of 1 MiB. */
const FILLERS = {
  'large znodes': () => createZnodes(87, 600_000),
  'medium znodes': () => createZnodes(1_750, 50_000),
  'small znodes': () => [...createZnodes(100, 0), ...inBatches(createZnodes(170_000, 20, 80))],
  'znodes and watches': () => [
    ...createZnodes(800, 50_000),
    ...Array.from({ length: 110_000 }, (_, index) => request.exists(`/absent/${index}`, true)),
  ],
};

const CASES: [keyof typeof FILLERS, ...Setup][] = [
  ['large znodes', 'NIO', 'leader'],
  ['small znodes', 'TLS', 'follower'],
  ['medium znodes', 'TLS', 'leader'],
  ['znodes and watches', 'NIO', 'standalone'],
];

describe.runIf(hasExtension)('a heap that is 70% full', () => {
  it.each(isLongTestRun ? CASES : CASES.slice(0, 1))(
    'of %s survives greedy %s clients of a %s',
    async (filler, transport, role) => {
      const servers = await startGreedyServers(transport, role, {
        variables: { JVMFLAGS: '-XX:+UseG1GC -XX:TieredStopAtLevel=1' },
      });
      onTestFinished(() => servers.close());
      const clients: PipeliningClient[] = [];
      onTestFinished(() => {
        for (const client of clients) client.close();
      });
      while (clients.length < 50)
        clients.push(
          await PipeliningClient.open(servers.endpoint, { localAddress: getClientAddress(clients.length) }),
        );
      const [loader, ...greedy] = clients as [PipeliningClient, ...PipeliningClient[]];
      await loader.send(request.create('/filler'));
      await Promise.all(FILLERS[filler]().map((operation) => loader.send(operation)));
      expect((await loader.send(request.exists('/filler/86'))).error).toBe(0);

      await servers.besidePoliteClient(async () => {
        for (const { connection } of greedy) connection.socket.pause();
        const loads = [largeRead, listing, largeWrite];
        const replies = greedy.map((client, index) =>
          client.sendMany(10, loads[index % loads.length] as Operation),
        );
        await sleep(3_000);
        for (const { connection } of greedy) connection.socket.resume();
        expect(countFailures((await Promise.all(replies)).flat())).toBe(0);
      });

      if (filler !== 'large znodes') return;
      for (let index = 0; index < 10; index += 1)
        await loader.send(request.create(`/more-${index}`, 'x'.repeat(600_000)));
      await expect
        .poll(async () => (await servers.member.run(['status'])).stdout)
        .toContain('leaves almost no room');
    },
  );
});
