import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { isLongTestRun } from './test/support/long.ts';

type Settings = NonNullable<TestProjectInlineConfiguration['test']>;

/** Projects with different worker counts must run in separate groups. The fast projects run first, in group 0. */
const PROCESSES = 1;
const SERVERS = 2;
const EXCLUSIVE = 3;

/** By default vitest leaves one core unused, which is half of a small machine. */
const FAST = { maxWorkers: '100%', setupFiles: 'test/support/seed.ts' } as const;

/** Integration tests that run the built program, a script or Helm. */
const PROCESS_TESTS = 'test/integration/{process,scripts,chart}/**/*.test.ts';
const SMOKE_TEST = 'test/e2e/smoke.test.ts';
/** These drain or turn off nodes, which would disturb any other test, or need all the cores. */
const EXCLUSIVE_TESTS = 'test/e2e/**/exclusive/**/*.test.ts';

/** The timeouts only catch hangs. They are long, so that a busy machine does not fail a test. */
const TIMEOUTS = { testTimeout: 1_200_000, hookTimeout: 600_000, expect: { poll: { timeout: 120_000 } } };

function defineProject({ exclude = [], ...settings }: Settings): TestProjectInlineConfiguration {
  return {
    test: { ...TIMEOUTS, ...settings, exclude: [...exclude, ...(isLongTestRun ? [] : ['**/long/**'])] },
  };
}

/** A project exists only for tests that need settings of their own. Select a suite by its directory. */
export default defineConfig({
  test: {
    reporters: ['default'],
    projects: [
      // Unit tests share no mutable state, and loading the modules once per worker halves their run time.
      // A test that calls vi.mock belongs in test/integration, because another file may have loaded the real module.
      defineProject({ name: 'unit', include: ['test/unit/**/*.test.ts'], ...FAST, isolate: false }),
      defineProject({
        name: 'quick',
        include: ['test/integration/**/*.test.ts', SMOKE_TEST],
        exclude: [PROCESS_TESTS],
        ...FAST,
      }),
      defineProject({
        name: 'process',
        include: [PROCESS_TESTS],
        maxWorkers: 2,
        sequence: { groupOrder: PROCESSES },
      }),
      // Real servers mostly wait for each other, so three test files can run in parallel.
      defineProject({
        name: 'e2e',
        include: ['test/e2e/**/*.test.ts'],
        exclude: [SMOKE_TEST, EXCLUSIVE_TESTS],
        maxWorkers: 3,
        setupFiles: 'test/support/report-counts.ts',
        sequence: { groupOrder: SERVERS },
      }),
      defineProject({
        name: 'exclusive',
        include: [EXCLUSIVE_TESTS],
        maxWorkers: 1,
        sequence: { groupOrder: EXCLUSIVE },
      }),
    ],
  },
});
