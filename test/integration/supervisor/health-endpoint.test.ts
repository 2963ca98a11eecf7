import { describe, expect, it } from 'vitest';
import { formatFindingLine } from '../../../src/findings/finding.ts';
import { createPortFinding, updateNoQuorumSince } from '../../../src/supervisor/health-endpoint.ts';
import type { SrvrResult } from '../../../src/zookeeper/four-letter/responses.ts';

const leader: SrvrResult = { serving: true, mode: 'leader' };
const readOnly: SrvrResult = { serving: true, mode: 'read-only' };
const noQuorum: SrvrResult = { serving: false, cause: 'no-quorum', message: '' };
const noResponse: SrvrResult = { serving: false, cause: 'no-answer', message: '' };

describe('tracking since when a member has had no quorum', () => {
  it.each([
    ['is set when the loss is first seen', undefined, noQuorum, 70],
    ['stays unchanged while there is no quorum', 50, noQuorum, 50],
    ['is cleared when ZooKeeper serves again', 50, leader, undefined],
    ['is kept in read-only mode', 50, readOnly, 50],
    ['is kept while the server does not respond', 50, noResponse, 50],
    ['is not set merely because the server does not respond', undefined, noResponse, undefined],
  ])(
    'the timestamp is set when ZooKeeper first reports no quorum, and cleared only when quorum returns (case: the timestamp %s)',
    (_what, since, srvr, expected) => {
      expect(updateNoQuorumSince(since, srvr, 70)).toBe(expected);
    },
  );
});

describe('the error message for a health or metrics port that cannot be opened', () => {
  const health = { port: 8080, variable: 'ZK_HEALTH_PORT' } as const;
  const metrics = { port: 80, variable: 'ZK_METRICS_PORTS' } as const;

  it.each([
    [
      'EADDRINUSE',
      health,
      'port 8080 is in use by another process; set another port, or 0 to disable the health endpoint',
    ],
    [
      'EADDRNOTAVAIL',
      health,
      '8080 cannot be opened on ZK_HEALTH_ADDRESS 192.0.2.1, because this host has no such address; correct ZK_HEALTH_ADDRESS, or unset it to listen on all addresses',
    ],
    [
      'EACCES',
      metrics,
      'this user is not permitted to open port 80; set a port of 1024 or higher, or remove this port from the list',
    ],
    ['EMFILE', metrics, '80 cannot be opened (EMFILE); set another port, or remove this port from the list'],
  ])('the message names the cause and a fix (error: %s)', (code, port, message) => {
    expect(formatFindingLine(createPortFinding(code, port, '192.0.2.1'))).toContain(message);
  });
});
