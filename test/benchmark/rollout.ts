import { loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { formatMarkdownTable } from '../../scripts/lib/markdown-table.ts';
import { Ensemble } from '../support/cluster-ensemble/ensemble.ts';
import { measureGaps, type WriteGaps } from '../support/cluster-ensemble/gaps.ts';
import { Namespace } from '../support/cluster-ensemble/namespace.ts';
import { Writer } from '../support/cluster-ensemble/writer.ts';
import { median } from './statistics.ts';

/** Measures the first install and rolling restarts on the selected cluster. `scripts/bench rollout` runs it. */
const { values: flags } = parseArgs({
  options: {
    restarts: { type: 'string', default: '20' },
    set: { type: 'string', multiple: true, default: [] },
  },
});
const restarts = Number(flags.restarts);
const settings = Object.fromEntries(flags.set.map((setting) => setting.split(/=(.*)/s, 2)));

interface Rollout extends WriteGaps {
  readonly durationMs: number;
  readonly load: number;
}

const seconds = (ms: number) => `${(ms / 1_000).toFixed(1)} s`;

async function measureInstall(ensemble: Ensemble): Promise<number> {
  const start = Date.now();
  await ensemble.namespace.kubectl('apply', '-k', ensemble.namespace.writeOverlay({ settings }));
  await ensemble.waitUntilReady();
  return Date.now() - start;
}

async function measureRollout(ensemble: Ensemble, writer: Writer, afterStatus: boolean): Promise<Rollout> {
  // The status command resolves the name of every member. Running it first tests the case in which DNS has
  // cached the old pod addresses when the restart changes them.
  if (afterStatus) await ensemble.status();
  const start = Date.now();
  await ensemble.rollingRestart();
  const durationMs = Date.now() - start;
  await writer.waitForWrites();
  const rollout = { ...measureGaps(writer.writes, start, Date.now()), durationMs, load: loadavg()[0] ?? 0 };
  const timeouts = writer.errors.filter(
    ({ client, time, error }) =>
      client.startsWith('service-') && time > start && /within|EHOSTUNREACH/.test(error),
  );
  console.error(
    `bench: rollout${afterStatus ? ' after status' : ''} took ${seconds(durationMs)}, quorum gap ${seconds(rollout.quorumMs)},`,
    `client gap ${seconds(rollout.clientMs)}, load ${rollout.load.toFixed(1)}`,
    ...new Set(timeouts.map(({ error }) => `[${error}]`)),
  );
  return rollout;
}

function printSummary(installMs: number, rollouts: readonly Rollout[], writes: number): void {
  const row = (what: string, key: keyof Rollout, format = seconds) => {
    const values = rollouts.map((rollout) => rollout[key]);
    return [what, format(median(values)), format(Math.max(...values))];
  };
  console.log(
    formatMarkdownTable([
      [`${rollouts.length} rolling restarts`, 'median', 'maximum'],
      row('without a quorum', 'quorumMs'),
      row('longest wait of a client of the Service', 'clientMs'),
      row('duration', 'durationMs'),
      row('load average', 'load', (load) => load.toFixed(1)),
    ]),
  );
  console.log(`First install: ${seconds(installMs)}. Every member has all ${writes} acknowledged writes.\n`);
}

const namespace = await Namespace.create('bench');
let writer: Writer | undefined;
try {
  const ensemble = new Ensemble(namespace);
  const installMs = await measureInstall(ensemble);
  writer = await Writer.start(ensemble, { measureQuorum: true });
  const rollouts: Rollout[] = [];
  for (let index = 0; index < restarts; index += 1)
    rollouts.push(await measureRollout(ensemble, writer, index % 2 === 0));
  await writer.verifyNoWriteLost();
  printSummary(installMs, rollouts, writer.writes.length);
} finally {
  writer?.close();
  await namespace.delete();
}
