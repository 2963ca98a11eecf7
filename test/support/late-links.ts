/** Delays the packets between a leader and its learners. Not every kernel has netem, so a proxy does it. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NetworkedEnsemble } from './local-ensemble/networked.ts';

export interface LateLinks {
  /** How long each packet takes, in each direction. */
  delayMs: number;
  close(): void;
}

/** Routes the connections to each quorum port through this process. Call it before the members start. */
export async function createLateLinks(ensemble: NetworkedEnsemble): Promise<LateLinks> {
  const forward = (from: Socket, to: Socket) => {
    let previous: Promise<unknown> = Promise.resolve();
    const later = (action: () => void) => {
      previous = Promise.all([previous, links.delayMs && sleep(links.delayMs)]).then(action);
    };
    from.setNoDelay().on('data', (chunk) => later(() => to.write(chunk)));
    from.on('error', () => {}).on('close', () => later(() => to.destroy()));
  };
  const proxies = await Promise.all(
    ensemble.memberAddresses.map(async ({ host, serverPort }) => {
      const proxy = createServer((learner) => {
        const leader = connect(serverPort, host);
        forward(learner, leader);
        forward(leader, learner);
      });
      const bridge = host.replace(/\d+$/, '1');
      await once(proxy.listen(0, bridge), 'listening');
      const target = `${bridge}:${(proxy.address() as AddressInfo).port}`;
      for (const member of ensemble.members)
        ensemble.configure(
          member,
          `iptables -w -t nat -A OUTPUT -d ${host} -p tcp --dport ${serverPort} -j DNAT --to-destination ${target}`,
        );
      return proxy;
    }),
  );
  const links = {
    delayMs: 0,
    close() {
      for (const proxy of proxies) proxy.close();
    },
  };
  return links;
}
