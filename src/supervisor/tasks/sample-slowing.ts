import { addSlowingSample } from '../../health/recent-slowing.ts';
import { queryLocalServer } from '../../quorum/io/local-server.ts';
import { parseMntr } from '../../zookeeper/four-letter/mntr.ts';
import type { MemberContext } from '../context.ts';

export const SLOWING_SAMPLE_INTERVAL_MS = 60_000;

/** Records for how long the server has held back clients so far, so that `status` can tell what is recent. */
export async function sampleSlowing({ state }: MemberContext): Promise<void> {
  const result = await queryLocalServer(state.member.config.settings, 'mntr');
  const mntr = parseMntr(result.kind === 'answer' ? result.text : '');
  state.slowingSamples = addSlowingSample(state.slowingSamples, mntr, Date.now());
}
