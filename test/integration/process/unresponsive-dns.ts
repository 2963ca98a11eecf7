import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { onTestFinished } from 'vitest';
import { createTempDirectory } from '../../support/run-program.ts';

/** Whether tests may create a mount namespace, which they need to replace /etc/resolv.conf. */
export const canMount = execaSync('unshare', ['--mount', 'true'], { reject: false }).exitCode === 0;
if (!canMount)
  process.stderr.write('SKIPPED: unshare --mount is not permitted, so hanging DNS lookups are not tested\n');

/** A DNS server that receives queries and never responds. */
export interface UnresponsiveDns {
  /** A command prefix. A program that is run with this prefix sends its DNS queries to the unresponsive server. */
  readonly wrapper: readonly string[];
  /** Returns the number of queries that have arrived. */
  countQueries(): number;
}

/** Starts the DNS server, which is closed when the test finishes. */
export async function startUnresponsiveDns(): Promise<UnresponsiveDns> {
  const socket = createSocket('udp4');
  // The loopback address is derived from the process id, so that test processes running in parallel can each bind
  // port 53.
  socket.bind(53, `127.${100 + (process.pid % 100)}.53.1`);
  await once(socket, 'listening');
  onTestFinished(() => void socket.close());
  let queryCount = 0;
  socket.on('message', () => {
    queryCount += 1;
  });
  const conf = join(createTempDirectory(), 'resolv.conf');
  // The timeout and the number of attempts are the highest that resolv.conf(5) allows. Code that waits for a lookup
  // therefore hangs long enough to fail the test.
  const options = 'options timeout:30 attempts:5';
  writeFileSync(conf, `nameserver ${socket.address().address}\nsearch a.test b.test\n${options}\n`);
  const script = `mount --bind '${conf}' /etc/resolv.conf && exec "$@"`;
  return {
    wrapper: ['unshare', '--mount', 'bash', '--norc', '-c', script, 'bash'],
    countQueries: () => queryCount,
  };
}
