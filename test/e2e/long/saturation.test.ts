import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { PRODUCTION_SETTINGS } from '../../benchmark/measure.ts';
import {
  expectNoElection,
  hasDeadNodeWatch,
  lacksPacketFilter,
  startNetworkedMembers,
} from '../../support/dead-nodes.ts';
import { createEntrypointLaunch } from '../../support/real-members.ts';

const SECONDS = Number(process.env['ZK_ENTRYPOINT_TEST_SATURATION_SECONDS'] ?? 60);
/** Keeps the list of the written znodes below jute.maxbuffer in a run of 20 minutes. */
const WRITE_PAUSE_MS = 20;

it.skipIf(!hasDeadNodeWatch || lacksPacketFilter)(
  'saturated cores cause no election and no report of a stall',
  { timeout: (SECONDS + 600) * 1_000 },
  async () => {
    const launch = createEntrypointLaunch({ ...PRODUCTION_SETTINGS, ZK_HEAP_SIZE: '1g', JVMFLAGS: '' });
    const ensemble = await startNetworkedMembers(3, launch);
    onTestFinished(ensemble.close);
    await expectNoElection(
      ensemble,
      () => {
        const spinners = Array.from({ length: availableParallelism() }, () =>
          spawn('timeout', [String(SECONDS), 'sh', '-c', 'while :; do :; done']),
        );
        return Promise.all(spinners.map((spinner) => once(spinner, 'exit')));
      },
      WRITE_PAUSE_MS,
    );
    for (const member of ensemble.members)
      expect(member.readLog()).not.toMatch(/the volume is stalled|none has committed/);
  },
);
