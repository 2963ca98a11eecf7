/** A burst of large replies over a real, slow link. On loopback, the kernel would take them all at once. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { GREEDY_REQUESTS } from '../../../support/greedy-requests.ts';
import { ALL_SETUPS, type Setup, startGreedyServers } from '../../../support/greedy-servers.ts';
import {
  canFilterPackets,
  createNetworkedEnsemble,
  type NetworkedEnsemble,
} from '../../../support/local-ensemble/networked.ts';
import { isLongTestRun } from '../../../support/long.ts';
import { countFailures, PipeliningClient } from '../../../support/pipelining-client.ts';
import { request } from '../../../support/raw-client.ts';
import { hasExtension } from '../../../support/tls-server.ts';

const READERS = 500;
const SETUPS: Setup[] = isLongTestRun ? ALL_SETUPS : [['TLS', 'standalone']];

describe.runIf(hasExtension && canFilterPackets())('over a link of 100 Mbit/s', () => {
  it.each(SETUPS)(
    '500 %s clients of a %s read the same 1 MB at once, and a new one gets in',
    async (transport, role) => {
      let ensemble: NetworkedEnsemble | undefined;
      const servers = await startGreedyServers(transport, role, {
        async createEnsemble(options) {
          ensemble = await createNetworkedEnsemble(options);
          return ensemble;
        },
      });
      const clients: PipeliningClient[] = [];
      onTestFinished(() => {
        for (const client of clients) client.close();
        return servers.close();
      });
      while (clients.length < READERS) clients.push(await PipeliningClient.open(servers.endpoint));
      // Linux would abort a connection whose packets its own queue drops 15 times (tcp_probe_timer), whatever the server.
      ensemble?.configure(servers.member, 'sysctl -qw net.ipv4.tcp_retries2=250');
      ensemble?.configure(
        servers.member,
        'tc qdisc add dev eth0 root tbf rate 100mbit burst 128kb latency 50ms',
      );
      await servers.besidePoliteClient(async () => {
        const reads = clients.map((client) => client.send(GREEDY_REQUESTS.largeRead));
        await Promise.race(reads);
        const newcomer = await PipeliningClient.open(servers.endpoint);
        clients.push(newcomer);
        expect((await newcomer.send(request.getData('/small'))).error).toBe(0);
        expect(countFailures(await Promise.all(reads))).toBe(0);
      });
    },
  );
});
