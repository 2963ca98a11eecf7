/** Compares the CPU time of TLS connections with zkServer.sh. */
import { BATCH_SIZE, type ConnectionCost, measureConnectionCost } from './connection-cost.ts';
import type { Setup } from './measure.ts';
import { alternate, listContenders } from './reconnect-servers.ts';
import { compareSamples, type Row, ratioAtMost } from './report.ts';
import type { TlsSetup } from './tls.ts';

export interface CostOptions {
  readonly rounds: number;
  readonly variables: Readonly<Record<string, string>>;
}

export async function compareConnectionCosts(
  setup: Setup,
  tls: TlsSetup,
  options: CostOptions,
): Promise<Row[]> {
  // With dynamic membership, a single server would be a quorum of one, whereas that of zkServer.sh is standalone.
  const contenders = listContenders(setup, tls, { ZK_MEMBERSHIP: 'static', ...options.variables });
  const [ours = [], plain = []] = await alternate(
    options.rounds,
    [contenders.ours, contenders.plain],
    measureConnectionCost,
  );
  const compare = (batch: string, key: keyof ConnectionCost): Row => ({
    what: `CPU time for a connection, ${batch}`,
    unit: 'ms',
    ...compareSamples(
      ours.map((cost) => cost[key]),
      plain.map((cost) => cost[key]),
    ),
    target: ratioAtMost(0.5),
  });
  return [
    compare(`the first ${BATCH_SIZE} after a start`, 'firstBatchMs'),
    compare(`the second ${BATCH_SIZE}`, 'secondBatchMs'),
    compare(`the third ${BATCH_SIZE}`, 'thirdBatchMs'),
  ];
}
