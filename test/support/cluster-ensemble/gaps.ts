import type { AcknowledgedWrite } from './writer-protocol.ts';

export interface WriteGaps {
  /** The longest time in which no member acknowledged any write. */
  readonly quorumMs: number;
  /**
   * The longest time that a single client waited for an acknowledgement, among the clients that connect
   * through the Service.
   */
  readonly clientMs: number;
}

/**
 * Measures the longest periods without an acknowledged write between `fromMs` and `toMs` (milliseconds since
 * the epoch). The periods before the first write and after the last write also count.
 */
export function measureGaps(writes: readonly AcknowledgedWrite[], fromMs: number, toMs: number): WriteGaps {
  const findLongestGapMs = (selectedWrites: readonly AcknowledgedWrite[]) => {
    const times = selectedWrites.map(({ time }) => time).filter((time) => time > fromMs && time < toMs);
    const boundaryTimesMs = [fromMs, ...times, toMs];
    return boundaryTimesMs.reduce(
      (longest, time, index) => Math.max(longest, time - (boundaryTimesMs[index - 1] ?? time)),
      0,
    );
  };
  const serviceWrites = writes.filter(({ client }) => client.startsWith('service-'));
  const writesByClient = [...Map.groupBy(serviceWrites, ({ client }) => client).values()];
  return { quorumMs: findLongestGapMs(writes), clientMs: Math.max(...writesByClient.map(findLongestGapMs)) };
}
