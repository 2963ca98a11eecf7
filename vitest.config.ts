import { defineConfig } from 'vitest/config';
import { isLongTestRun } from './test/support/long.ts';

/** Projects with different worker counts must run in separate groups. The fast projects run first, in group 0. */
const PROCESSES = 1;
const SERVERS = 2;
const EXCLUSIVE = 3;
const TORTURE = 4;

/** By default vitest leaves one core unused, which is half of a small machine. */
const ALL_CORES = { maxWorkers: '100%' } as const;

const SEEDED = { setupFiles: 'test/support/seed.ts' } as const;

/** Integration tests that run the built program, a script or Helm. */
const PROCESS_TESTS = ['process', 'scripts', 'chart'].map((name) => `test/integration/${name}/**/*.test.ts`);

/** These timeouts only catch hangs. They are long, so that a busy machine does not fail a test. */
const LONG_TIMEOUTS = {
  testTimeout: 600_000,
  hookTimeout: 600_000,
  expect: { poll: { timeout: 120_000 } },
} as const;

/** The slowest unit test takes about 3 s on an idle machine. */
const UNIT_TEST_TIMEOUT_MS = 30_000;

/** A cluster test has several rolling updates, and each waits for the DNS cache once per pod. */
const CLUSTER_TEST_TIMEOUT_MS = 1_200_000;

/** Unit tests are pure, `host` tests use files and sockets, and the other projects start real processes. */
export default defineConfig({
  test: {
    reporters: ['default'],
    projects: [
      {
        test: {
          name: 'unit',
          testTimeout: UNIT_TEST_TIMEOUT_MS,
          ...ALL_CORES,
          ...SEEDED,
          // Unit tests share no mutable state, and loading the modules once per worker halves their run time.
          isolate: false,
          include: ['test/unit/**/*.test.ts'],
        },
      },
      {
        test: {
          name: 'host',
          ...LONG_TIMEOUTS,
          ...ALL_CORES,
          ...SEEDED,
          include: ['test/integration/**/*.test.ts'],
          exclude: ['test/integration/fuzz/**', ...PROCESS_TESTS],
        },
      },
      {
        test: {
          name: 'fuzz',
          ...LONG_TIMEOUTS,
          ...ALL_CORES,
          ...SEEDED,
          include: ['test/integration/fuzz/**/*.test.ts'],
          // A run with a million inputs is slow. The fuzz harness has its own timeout for a parser that hangs.
          testTimeout: 3_600_000,
        },
      },
      { test: { name: 'smoke', include: ['test/e2e/smoke.test.ts'], ...LONG_TIMEOUTS, ...ALL_CORES } },
      {
        test: {
          name: 'process',
          include: PROCESS_TESTS,
          ...LONG_TIMEOUTS,
          maxWorkers: 2,
          sequence: { groupOrder: PROCESSES },
        },
      },
      // Real servers mostly wait for each other, so three test files can run in parallel.
      {
        test: {
          name: 'zookeeper',
          include: ['test/e2e/zookeeper/**/*.test.ts'],
          ...LONG_TIMEOUTS,
          maxWorkers: 3,
          sequence: { groupOrder: SERVERS },
        },
      },
      {
        test: {
          name: 'container',
          include: ['test/e2e/container/**/*.test.ts'],
          ...LONG_TIMEOUTS,
          maxWorkers: 3,
          sequence: { groupOrder: SERVERS },
        },
      },
      // Both cluster projects need `scripts/test --cluster`. Each test has its own Kubernetes namespace.
      {
        test: {
          name: 'cluster',
          include: [
            'test/e2e/cluster/*.test.ts',
            ...(isLongTestRun ? ['test/e2e/cluster/nightly/*.test.ts'] : []),
          ],
          ...LONG_TIMEOUTS,
          testTimeout: CLUSTER_TEST_TIMEOUT_MS,
          maxWorkers: 3,
          sequence: { groupOrder: SERVERS },
        },
      },
      // These tests drain or turn off nodes, which would disturb any other test, so they run last and one at a time.
      {
        test: {
          name: 'cluster-exclusive',
          include: [
            'test/e2e/cluster/exclusive/*.test.ts',
            ...(isLongTestRun ? ['test/e2e/cluster/exclusive/nightly/*.test.ts'] : []),
          ],
          ...LONG_TIMEOUTS,
          testTimeout: CLUSTER_TEST_TIMEOUT_MS,
          maxWorkers: 1,
          sequence: { groupOrder: EXCLUSIVE },
        },
      },
      {
        test: {
          name: 'torture',
          include: ['test/e2e/torture/*.test.ts'],
          testTimeout: 3_700_000,
          maxWorkers: 2,
          sequence: { groupOrder: TORTURE },
        },
      },
      // Only a new ZooKeeper version can break these tests, so they run nightly against every version.
      {
        test: {
          name: 'facts',
          include: ['test/e2e/nightly/zookeeper-facts/**/*.test.ts'],
          ...LONG_TIMEOUTS,
          maxWorkers: 3,
          sequence: { groupOrder: SERVERS },
        },
      },
      {
        test: {
          name: 'nightly',
          include: ['test/e2e/nightly/*.test.ts'],
          ...LONG_TIMEOUTS,
          maxWorkers: 3,
          sequence: { groupOrder: SERVERS },
        },
      },
    ],
  },
});
