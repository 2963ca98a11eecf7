/** The ensembles that the benchmarks `typical` and `greedy` put under load. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startEnsemble } from '../support/local-ensemble/ensemble.ts';
import { reservePortBlock } from '../support/local-ensemble/ports.ts';
import type { Endpoint } from '../support/pipelining-client.ts';
import { createClientContext } from '../support/session-swarm.ts';
import type { Contender } from './reconnect-servers.ts';
import { createTlsSetup, type TlsSetup } from './tls.ts';

export type ClientEnsemble = Awaited<ReturnType<typeof startClientEnsemble>>;

/** Starts three members. Each ensemble gets a TLS port of its own, so that several can run side by side. */
export async function startClientEnsemble(select: (tls: TlsSetup) => Contender) {
  const directory = mkdtempSync(join(tmpdir(), 'zk-bench-'));
  const { ports, release } = await reservePortBlock(1);
  const { launch, client } = select(createTlsSetup(directory, ports[0] as number, 'ec'));
  const ensemble = await startEnsemble({ size: 3, launch });
  const close = async () => {
    await ensemble.close();
    release();
    rmSync(directory, { recursive: true, force: true });
  };
  const roles = await ensemble.waitUntilServing({ timeoutMs: 120_000 }).catch(async (error) => {
    await close();
    throw error;
  });
  const tls = createClientContext(client?.credentials.tls);
  /** The leader comes last. */
  const endpoints = ensemble.members
    .toSorted((a, b) => Number(roles.get(a) === 'leader') - Number(roles.get(b) === 'leader'))
    .map(({ host, port }): Endpoint => ({ host, port: client?.port ?? port, tls }));
  return { endpoints, close };
}
