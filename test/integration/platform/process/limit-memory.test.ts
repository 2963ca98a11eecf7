import { execaSync } from 'execa';
import { expect, it } from 'vitest';
import {
  collectGarbagePeriodically,
  tuneV8ForLowMemory,
} from '../../../../src/platform/process/limit-memory.ts';

const module = new URL('../../../../src/platform/process/limit-memory.ts', import.meta.url).href;

/**
 * Simulates the given number of health check responses, and returns how many full garbage collections they caused. The
 * simulation runs in a child process, because it changes V8 flags for the whole process.
 */
function countFullCollections(responses: number): number {
  const script = `
    import { PerformanceObserver, constants } from 'node:perf_hooks';
    import { setImmediate as turn } from 'node:timers/promises';
    import { ${tuneV8ForLowMemory.name}, ${collectGarbagePeriodically.name} } from '${module}';
    let full = 0;
    const isFull = ({ detail }) => detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR;
    new PerformanceObserver((list) => { full += list.getEntries().filter(isFull).length; }).observe({ type: 'gc' });
    ${tuneV8ForLowMemory.name}();
    for (let count = 0; count < ${responses}; count += 1) { ${collectGarbagePeriodically.name}(); await turn(); }
    for (let count = 0; count < 20; count += 1) await turn();
    console.log(full);`;
  const { stdout } = execaSync(process.execPath, ['--input-type=module', '-e', script]);
  return Number(stdout);
}

it.each([
  [249, 0],
  [250, 1],
  [749, 2],
])(
  'the supervisor runs a full garbage collection after every 250 health check responses (%i responses, %i collections)',
  (responses, full) => {
    expect(countFullCollections(responses)).toBe(full);
  },
);
