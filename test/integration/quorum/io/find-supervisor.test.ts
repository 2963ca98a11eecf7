import { expect, it } from 'vitest';
import { DEFAULT_HEALTH_PORT } from '../../../../src/config/health-port.ts';
import { findSupervisor } from '../../../../src/quorum/io/find-supervisor.ts';
import { startRespondingServer, UNIQUE_LOOPBACK_ADDRESS } from '../../../support/tcp-servers.ts';
import { createPeer } from '../../../unit/quorum/peer.ts';

const { host } = UNIQUE_LOOPBACK_ADDRESS;

it.each([
  ['a single server with the expected entry', true, [`1=${host}:2888:3888`]],
  ['a member of a larger list', true, ['1=0.0.0.0:2888:3888', '2=b:2888:3888']],
  ['a single server with another election port', false, [`1=${host}:2888:3999`]],
  ['a standalone server that only has the default ports', false, ['1=laptop:2888:3888']],
])('whether %s on this host is taken for the member: %s', async (_, expected, servers) => {
  const body = JSON.stringify({
    entrypoint: { state: 'serving' },
    member: createPeer(1, { servers, voters: [1], ensemble: null, domain: null, waiting: false }).status,
  });
  const head = `HTTP/1.1 200 OK\r\nserver: zk-entrypoint\r\ncontent-length: ${body.length}\r\n\r\n`;
  await using _supervisor = await startRespondingServer(() => head + body, {
    host,
    port: DEFAULT_HEALTH_PORT,
  });
  const { report } = await findSupervisor(
    { id: 1, host, electionPort: 3888 },
    { port: DEFAULT_HEALTH_PORT, timeoutMs: 60_000 },
    { peerKey: undefined, peerAuth: undefined },
  );
  expect(report?.member?.id === 1).toBe(expected);
});
