/** Measures a client with a round trip of 80 ms, and prints the rows as JSON. It needs a network namespace of its own. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { type Programs, type Servers, TRANSPORTS, withBothSides } from '../comparison/servers.ts';
import { countFailures, PipeliningClient } from '../support/pipelining-client.ts';
import { request } from '../support/raw-client.ts';
import { createClientContext } from '../support/session-swarm.ts';
import type { Operation } from '../support/transactions.ts';
import { measureSamples } from './measure.ts';
import { compareSamples, type Row, ratioAtLeast } from './report.ts';

const [NEAR, FAR] = ['192.0.2.1', '192.0.2.2'];
const ROUND_TRIP_MS = 80;
const REQUESTS = 400;
const DATA = 'x'.repeat(100_000);
const LOADS = { reads: request.getData('/data'), writes: request.setData('/data', DATA) };

async function measureMegabytesPerSecond(servers: Servers, operation: Operation): Promise<number> {
  const keys = servers.tlsDirectory && readFileSync(join(servers.tlsDirectory, 'keys.pem'), 'utf8');
  const tls = createClientContext(keys ? { key: keys, cert: keys } : undefined);
  const { port } = servers.getEndpoint(await servers.findMember('leader'));
  const client = await PipeliningClient.open({ host: FAR, port, tls });
  try {
    await client.send(request.create('/data', DATA));
    const startMs = performance.now();
    const failures = countFailures(await client.sendMany(REQUESTS, operation));
    if (failures > 0) throw new Error(`${failures} requests have failed on the side "${servers.side}"`);
    return (REQUESTS * DATA.length) / 1_000 / (performance.now() - startMs);
  } finally {
    client.close();
  }
}

const { programs, rounds }: { programs: Programs; rounds: number } = JSON.parse(process.argv[2] ?? '');
const link = execa('python3', [
  join(import.meta.dirname, 'distant-link.py'),
  NEAR,
  FAR,
  String(ROUND_TRIP_MS),
]);
const rows: Row[] = [];
try {
  await Promise.race([once(link.stdout, 'data'), link]);
  for (const transport of TRANSPORTS)
    await withBothSides(programs, transport, { size: 1, host: NEAR }, async ([ours, plain]) => {
      for (const [name, operation] of Object.entries(LOADS)) {
        const samples = await measureSamples(rounds, {
          ours: () => measureMegabytesPerSecond(ours, operation),
          plain: () => measureMegabytesPerSecond(plain, operation),
        });
        rows.push({
          what: `40 MB of ${name} with a round trip of ${ROUND_TRIP_MS} ms, ${transport}`,
          unit: 'MB/s',
          ...compareSamples(samples.ours, samples.plain),
          target: ratioAtLeast(0.9),
        });
      }
    });
} finally {
  link.stdin.end();
  await link;
}
console.log(JSON.stringify(rows));
