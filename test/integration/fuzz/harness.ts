import { setFlagsFromString } from 'node:v8';
import { createContext, Script } from 'node:vm';
import * as fc from 'fast-check';
import { seed as defaultSeed } from '../../support/seed.ts';

/** The number of random inputs that each parser is tested with. `npm run fuzz` sets it to a million. */
export const RUNS = Number(process.env['ZK_ENTRYPOINT_FUZZ_RUNS'] ?? 10_000);

const BATCH_SIZE = 1_000;

/**
 * A batch of inputs normally takes about 20 ms. If a batch uses this much CPU time, the parser is considered to hang.
 */
const HANG_TIMEOUT_MS = 20_000;

/**
 * If the heap grows by more than this during a fuzz test, the parser is considered to leak memory. The limit leaves
 * room for the code that V8 compiles during the test.
 */
const MAX_HEAP_GROWTH_BYTES = 1_500_000;

/** A parser under test and the generator of its inputs. */
export interface FuzzOptions<T> {
  readonly inputs: fc.Arbitrary<T>;
  /** Parses one input, and throws if the result is wrong. */
  read(input: T): unknown;
  readonly runs?: number;
  readonly seed?: number;
  readonly hangMs?: number;
}

/**
 * Runs a parser on random inputs. If the parser throws, hangs or leaks memory, throws an error that includes the
 * random seed, so that the failure can be reproduced.
 */
export async function fuzz<T>({
  inputs,
  read,
  runs = RUNS,
  seed = defaultSeed,
  hangMs = HANG_TIMEOUT_MS,
}: FuzzOptions<T>): Promise<void> {
  const batches = Math.ceil(runs / BATCH_SIZE);
  let baselineBytes = 0;
  for (let batch = 0; batch < batches; batch += 1) {
    const samples = await fc.sample(inputs, {
      numRuns: Math.min(BATCH_SIZE, runs - batch * BATCH_SIZE),
      seed: seed + batch,
    });
    runBatch({ samples, read, seed: seed + batch, hangMs });
    // The first batch triggers one-time allocations, so the heap size to compare with is measured after it.
    if (batch === 0) baselineBytes = measureHeapBytes();
  }
  const growth = measureHeapBytes() - baselineBytes;
  if (growth > MAX_HEAP_GROWTH_BYTES)
    throw new Error(`after ${runs} inputs (seed ${seed}) the heap has grown by ${growth} bytes`);
}

const context = createContext({ work: undefined });
const script = new Script('work()');

/**
 * Runs the parser on one batch of inputs. The timeout comes from `node:vm`, because that timeout can interrupt even
 * an endless loop or a backtracking regular expression.
 */
function runBatch<T>({
  samples,
  read,
  seed,
  hangMs,
}: { samples: T[]; seed: number; hangMs: number } & Pick<FuzzOptions<T>, 'read'>): void {
  let index = 0;
  context['work'] = () => {
    for (; index < samples.length; index += 1) read(samples[index] as T);
  };
  const startUsage = process.cpuUsage();
  try {
    while (index < samples.length)
      try {
        script.runInContext(context, { timeout: hangMs });
      } catch (error) {
        // The timeout counts wall-clock time, so a busy machine can trigger it too.
        const { user, system } = process.cpuUsage(startUsage);
        const isTimeout = (error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT';
        if (!isTimeout || (user + system) / 1_000 >= hangMs) throw error;
      }
  } catch (error) {
    const inputText = JSON.stringify(samples[index])?.slice(0, 2_000);
    throw new Error(
      `input ${index + 1} of seed ${seed}: ${inputText}: ${error instanceof Error ? error.message : error}`,
      { cause: error },
    );
  } finally {
    context['work'] = undefined;
  }
}

/** Returns the heap size in bytes after a full garbage collection. */
export function measureHeapBytes(): number {
  setFlagsFromString('--expose-gc');
  const collect = new Script('gc').runInNewContext() as () => void;
  collect();
  collect();
  return process.memoryUsage().heapUsed;
}

/**
 * Throws an error if the condition is false. Fuzz tests use this function instead of `expect`, which is too slow
 * for a million inputs.
 */
export function assertInvariant(condition: boolean, ...details: readonly unknown[]): void {
  if (!condition)
    throw new Error(`invariant violated: ${details.map((value) => JSON.stringify(value)).join(', ')}`);
}
