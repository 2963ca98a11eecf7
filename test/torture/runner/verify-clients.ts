import type { InjectedFault } from '../checker/check-exits.ts';
import { startClients } from '../clients/clients.ts';
import { findKnownWindow } from '../clients/known-windows.ts';
import type { TestCluster } from './cluster.ts';
import { buildClientTlsFlags } from './tls.ts';

export type FinishClients = (faults: readonly InjectedFault[]) => Promise<void>;

/** Starts clients with locks and watches on every member. Returns a function that stops them and records the violations. */
export async function watchClients(
  cluster: TestCluster,
  print: (line: string) => void,
): Promise<FinishClients> {
  const { environment, members, violations } = cluster;
  const { certificateDirectory } = environment;
  const jvmFlags = certificateDirectory === undefined ? [] : buildClientTlsFlags(certificateDirectory);
  const clients = await startClients({ ...environment, addresses: cluster.addresses, jvmFlags });
  return async (faults) => {
    if (violations.length > 0) return clients.stop();
    const anomalies = await clients.finish().catch((error: Error) => {
      violations.push({ guarantee: 'no progress', text: error.message });
      return [];
    });
    const plainMembers = members.filter(({ lacksExtension }) => lacksExtension).map(({ name }) => name);
    print(
      `         checked ${clients.history.length.toLocaleString('en')} events of clients with locks and watches`,
    );
    for (const anomaly of anomalies) {
      const window = findKnownWindow(anomaly, { faults, plainMembers });
      const text = `${anomaly.text}, at ${new Date(anomaly.fromMs).toISOString()}`;
      if (window === undefined) violations.push({ guarantee: anomaly.guarantee, text });
      else print(`         as in plain ZooKeeper, ${window}: ${text}`);
    }
  };
}
