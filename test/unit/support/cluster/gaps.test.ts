import { expect, it } from 'vitest';
import { measureGaps } from '../../../support/cluster-ensemble/gaps.ts';

/** Builds a list of acknowledged writes, sorted by time, from the times at which each client got an acknowledgement. */
function writesAt(timesByClient: Record<string, number[]>) {
  return Object.entries(timesByClient)
    .flatMap(([client, times]) => times.map((time) => ({ client, time, path: '' })))
    .toSorted((a, b) => a.time - b.time);
}

it.each([
  ['one client is stuck', { 'service-0': [10, 90], 'service-1': [10, 30, 50, 70, 90] }, 20, 80],
  ['only a direct client can write', { 'service-0': [10, 90], 'zk-0': [40, 60] }, 30, 80],
  ['the outage lasts to the end', { 'service-0': [10, 20, 500] }, 80, 80],
  ['nothing is acknowledged', { 'service-0': [-50] }, 100, 100],
])(
  'measureGaps returns the longest write outage for all clients together, and the longest for any single client (case: %s)',
  (_when, times, quorumMs, clientMs) => {
    expect(measureGaps(writesAt(times), 0, 100)).toEqual({ quorumMs, clientMs });
  },
);
