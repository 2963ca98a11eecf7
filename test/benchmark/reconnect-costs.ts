/** Compares the CPU time of TLS connections with zkServer.sh, and that of their requests with an earlier release. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import {
  BATCH_SIZE,
  type ConnectionCost,
  measureConnectionCost,
  measureRequestCosts,
  REQUEST_BATCH_SIZE,
  type RequestCost,
} from './connection-cost.ts';
import type { Setup } from './measure.ts';
import { alternate, type Contender, listContenders } from './reconnect-servers.ts';
import { compareSamples, type Row, ratioAtMost } from './report.ts';
import type { TlsSetup } from './tls.ts';

/** The last release that left TLS connections to ZooKeeper. Making them cheap must not slow down their requests. */
const EARLIER_RELEASE = 'dbce96a9';

export interface CostOptions {
  readonly rounds: number;
  readonly variables: Readonly<Record<string, string>>;
}

export async function compareConnectionCosts(
  setup: Setup,
  tls: TlsSetup,
  options: CostOptions,
): Promise<Row[]> {
  const contenders = listStandaloneContenders(setup, tls, options.variables);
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
    compare(`the third ${BATCH_SIZE}`, 'thirdBatchMs'),
  ];
}

export async function compareRequestCosts(
  setup: Setup,
  [tls, earlierTls]: readonly [TlsSetup, TlsSetup],
  options: CostOptions,
): Promise<Row[]> {
  const contenders: Contender[] = [
    listStandaloneContenders(setup, tls, options.variables).ours,
    listStandaloneContenders(buildEarlierRelease(setup), earlierTls, {}).ours,
  ];
  const rounds: RequestCost[][] = [];
  while (rounds.length < options.rounds) rounds.push(await measureRequestCosts(contenders));
  const select = (index: number, key: keyof RequestCost) =>
    rounds.flatMap((costs) => costs[index]?.[key] ?? []);
  const compare = (what: string, key: keyof RequestCost): Row => ({
    what: `CPU time for ${what}, the first ${REQUEST_BATCH_SIZE.toLocaleString('en-US')}`,
    unit: 'ms',
    ...compareSamples(select(0, key), select(1, key), EARLIER_RELEASE),
    target: ratioAtMost(1),
  });
  return [compare('a read', 'readMs'), compare('a write', 'writeMs')];
}

/** With dynamic membership, a single server would be a quorum of one, whereas that of zkServer.sh is standalone. */
function listStandaloneContenders(setup: Setup, tls: TlsSetup, variables: CostOptions['variables']) {
  return listContenders(setup, tls, { ZK_MEMBERSHIP: 'static', ...variables });
}

function buildEarlierRelease(setup: Setup): Setup {
  const script = join(import.meta.dirname, '../../scripts/earlier-build');
  const build = (...flags: string[]) =>
    execFileSync(script, [...flags, EARLIER_RELEASE], { encoding: 'utf8' }).trim();
  return { ...setup, program: build(), zkHome: build('--home', setup.zkHome) };
}
