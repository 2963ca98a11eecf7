import { describe, expect, it } from 'vitest';
import { collectEnsembleStatus } from '../../../../src/health/ensemble/ensemble-status.ts';
import type { MemberTarget } from '../../../../src/health/ensemble/member-summary.ts';
import { formatCompactStatus } from '../../../../src/health/ensemble/status-text.ts';
import { buildStatusView } from '../../../../src/health/ensemble/status-view.ts';
import { renderStatusPage } from '../../../../src/health/ensemble/web-page.ts';
import { parseStatus } from '../../../../src/quorum/status-schema.ts';

const MEMBERS = [1, 2, 3].map(
  (id): MemberTarget => ({ name: `zk-${id - 1}`, id, host: 'zk', port: 2181, votes: true, healthPort: 8090 }),
);

/** Queries supervisors that report no sample. Each round gives the znode count of zk-2; the others have 9 znodes. */
async function collectRounds(...rounds: readonly (number | undefined)[]) {
  let queryCount = 0;
  const query = async ({ id }: MemberTarget) => {
    const nodeCount = id === 3 ? rounds[Math.min(queryCount++, rounds.length - 1)] : 9;
    const zookeeper = { mode: id === 1 ? 'leader' : 'follower', zxid: '0x100000005', nodeCount };
    return {
      address: '10.0.0.1',
      report: parseStatus(JSON.stringify({ entrypoint: { myid: id }, zookeeper })),
    };
  };
  const status = await collectEnsembleStatus({ members: MEMBERS }, query, async () => {});
  const view = buildStatusView(status, 0);
  const page = renderStatusPage({
    view,
    reportedBy: 'zk-0',
    nowMs: 0,
    refreshSeconds: 5,
    entrypointVersion: '1',
  });
  return { status, queryCount, page, text: formatCompactStatus(view, (text) => text, 200) };
}

describe('the comparison of the data in the status', () => {
  it('queries members with the same data only once', async () => {
    const { status, queryCount, text } = await collectRounds(9);
    expect([status.data, queryCount]).toEqual([{ result: 'same', odd: [] }, 1]);
    expect(text.match(/in sync/g)).toHaveLength(2);
  });

  it('names the odd member and the way out', async () => {
    const { status, text } = await collectRounds(5);
    expect(status.data).toEqual({ result: 'different', odd: ['zk-2'] });
    expect(text).toMatch(/^Degraded: the members hold different data; 3 of 3 voters are serving/);
    expect(text).toMatch(
      /zk-2\n.*differs from the majority's \(5 znodes against 9 at zxid 0x100000005\)\n.*replace-volume/,
    );
  });

  it('is healthy if a second look does not confirm a difference', async () => {
    expect((await collectRounds(8, 9)).text).toMatch(/^Healthy/);
  });

  it('confirms a difference across a round without a result', async () => {
    expect((await collectRounds(8, undefined, 8)).status.data?.odd).toEqual(['zk-2']);
  });

  it('stays healthy if the data cannot be compared, and says so', async () => {
    const { status, text, page } = await collectRounds(undefined);
    expect(status.data?.result).toBe('unknown');
    expect(text).toMatch(/^Healthy.*zk-2 [^\n]* not compared/s);
    for (const output of [text, page]) expect(output).toContain('The data of zk-2 was not compared: no zxid');
  });
});
