import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/**
 * A garbage collection is forced after this many HTTP responses. It takes about 4 ms, which is little
 * compared with the cost of serving those responses.
 */
const RESPONSES_PER_GC = 250;

let collectGarbage: (() => void) | undefined;
let responseCount = 0;

/**
 * Configures V8 to favor low memory use over speed once startup is complete. The young generation stops
 * growing, and the optimizing compilers are turned off. The supervisor handles too few requests to benefit
 * from either, but would keep their memory for as long as it runs. Passing these flags on Node's command line
 * instead would cost memory and slow down startup.
 */
export function tuneV8ForLowMemory(): void {
  // Tell bin/compiled.js to save the V8 code cache now, before the V8 flags change. The next startup would
  // reject a cache that was saved with different flags.
  process.emit('zk-entrypoint:started');
  const memoryFlags = ['--semi-space-growth-factor=1', '--no-opt', '--no-maglev', '--no-sparkplug'];
  for (const flag of [...memoryFlags, '--expose-gc']) setFlagsFromString(flag);
  collectGarbage = runInNewContext('gc') as () => void;
}

/**
 * Counts a response of the health server and periodically forces a garbage collection. Short connections
 * leave garbage in the old generation. V8 would let that garbage grow to many times the size of the live
 * objects, and would never return the memory to the system.
 */
export function collectGarbagePeriodically(): void {
  responseCount += 1;
  if (collectGarbage !== undefined && responseCount % RESPONSES_PER_GC === 0)
    setImmediate(() => collectGarbage?.());
}
