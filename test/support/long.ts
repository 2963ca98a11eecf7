/**
 * Whether tests run all of their cases, and not only the sample that CI runs. `scripts/test --long` enables
 * this mode.
 */
export const isLongTestRun = process.env['ZK_ENTRYPOINT_TEST_LONG'] === '1';
