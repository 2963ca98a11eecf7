import { setTimeout as sleep } from 'node:timers/promises';
import { sampleClients } from '../../health/io/sample-clients.ts';
import { buildLoadReport, describeMissingMember } from '../../health/top/load-report.ts';
import { formatLoad } from '../../health/top/load-text.ts';
import { compareSamples } from '../../health/top/sample.ts';
import { WriteCounter } from '../../health/top/write-counter.ts';
import { monotonicMs } from '../../platform/clock.ts';
import { LogTail } from '../../storage/io/log-tail.ts';
import { DROP_PRIVILEGES } from '../../supervisor/startup/drop-privileges.ts';
import { escapeAndJoinLines } from '../../util/escape.ts';
import { ExitCode } from '../../util/exit-codes.ts';
import type { FlagsOf } from '../definitions.ts';
import { loadLocalConfig, requireValidConfig } from '../load-config.ts';
import { createMemoryGuard } from '../memory-guard.ts';
import { print, printJson } from '../output.ts';
import { redrawScreen, startWatching } from '../watch.ts';

/** The agent counts new sessions only while it runs, and it ends 15 s after the last sample. */
const KEEP_ALIVE_MS = 10_000;

/** Runs `zk-entrypoint top`. Returns exit code 1 if only the writes are known, and 69 if ZooKeeper is not serving. */
export async function top({
  interval,
  limit,
  output,
  watch,
  ...configFlags
}: FlagsOf<'top'>): Promise<number> {
  const config = requireValidConfig(
    (await loadLocalConfig(configFlags, DROP_PRIVILEGES)).resolution,
    'parsed',
  );
  const { name, members } = config.ensemble;
  const guardMemory = createMemoryGuard('run it in another member, or raise the memory limit');
  guardMemory();
  const isWatching = watch ? startWatching() : () => false;
  let before = await sampleClients(config);
  const tail = new LogTail(config.settings.dataLogDir, guardMemory);
  for (let startMs = monotonicMs(); ;) {
    let after = before;
    for (let leftMs = Math.max(1, interval); leftMs > 0; leftMs -= KEEP_ALIVE_MS) {
      await sleep(Math.min(leftMs, KEEP_ALIVE_MS));
      after = await sampleClients(config);
    }
    const counter = new WriteCounter();
    tail.readNew((transaction) => counter.add(transaction));
    const intervalMs = Math.round(monotonicMs() - startMs);
    startMs += intervalMs;
    const member =
      typeof after === 'string' || typeof before === 'string'
        ? describeMissingMember(name, String(typeof after === 'string' ? after : before))
        : compareSamples(name, before, after);
    before = after;
    const report = buildLoadReport({
      time: new Date().toISOString(),
      intervalMs,
      members: [member],
      writes: counter.summarize(intervalMs),
    });
    const text = escapeAndJoinLines(formatLoad(report, limit, members.length > 1));
    if (output === 'json') printJson(report, watch ? 0 : 2);
    else if (watch && process.stdout.isTTY) redrawScreen(text);
    else print(watch ? `${text}\n` : text);
    if (isWatching()) continue;
    if (watch || member.problem === null) return 0;
    return /^ZooKeeper is not/.test(member.problem) ? ExitCode.noAnswer : 1;
  }
}
