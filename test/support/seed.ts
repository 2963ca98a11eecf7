import * as fc from 'fast-check';

/** Property tests use a fixed seed, so that only a code change can make them fail. `npm run fuzz` uses a new seed. */
export const seed = process.env['ZK_ENTRYPOINT_FUZZ_RUNS'] === undefined ? 1 : Date.now();

fc.configureGlobal({ seed });
