import { setFlagsFromString } from 'node:v8';

let isTuned = false;

/**
 * Configures V8 to favor low memory use over speed once startup is complete. The young generation stops
 * growing, and the optimizing compilers are turned off. The supervisor handles too few requests to benefit
 * from either, but would keep their memory for as long as it runs. Closed sockets are freed only by a full
 * collection, which --optimize-for-size makes more frequent. Passing these flags on Node's command line
 * instead would cost memory and slow down startup.
 */
export function tuneV8ForLowMemory(): void {
  // Tell bin/compiled.js to save the V8 code cache now. The next startup would reject one saved with other flags.
  process.emit('zk-entrypoint:started');
  for (const flag of [
    '--semi-space-growth-factor=1',
    '--no-opt',
    '--no-maglev',
    '--no-sparkplug',
    '--optimize-for-size',
  ])
    setFlagsFromString(flag);
  isTuned = true;
}

/** Runs a computation that would take many times as long without the optimizing compiler. */
export async function runOptimized<Result>(compute: () => Promise<Result>): Promise<Result> {
  if (isTuned) setFlagsFromString('--opt');
  try {
    return await compute();
  } finally {
    if (isTuned) setFlagsFromString('--no-opt');
  }
}
