/**
 * The one switch for the long tests, which CI leaves out. It adds every directory named `long`, and makes a test that
 * otherwise takes a sample run all of its cases. The flag `--long` of `scripts/test` sets it.
 */
export const isLongTestRun = process.env['ZK_ENTRYPOINT_TEST_LONG'] === '1';
