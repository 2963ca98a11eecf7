import { resolve } from 'node:path';
import { type Flags, readFlags, USAGE } from './flags.ts';
import { ENTRYPOINT_PATH } from './installation.ts';
import { runOperator } from './operator/run.ts';
import { healthyPlans } from './plan/healthy.ts';
import {
  describeSecurity,
  printHarnessError,
  printOutcome,
  printViolations,
  writeReportFiles,
} from './report/print.ts';
import { formatSyncCounts } from './report/syncs.ts';
import { elasticTorture, torture } from './run.ts';
import { runSelfTest } from './self-test.ts';

/**
 * When interrupted, exit with code 130 (128 + SIGINT), as a shell does. The watchdog process cleans up after
 * the run.
 */
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => process.exit(130));

const print = (line: string) => console.log(line);
const flags = readFlags(process.argv.slice(2));
if (typeof flags === 'string') {
  console.error(flags);
  process.exit(flags === USAGE ? 0 : 64);
}
// After an error, the clients may still be writing, which would keep the process alive.
process.exitCode = await run(flags).catch((error: unknown) =>
  process.exit(printHarnessError(error, { ...flags, print })),
);

async function run(options: Flags): Promise<number> {
  const common = {
    seed: options.seed,
    program: ENTRYPOINT_PATH,
    print,
    isMixed: options.isMixed,
    hasLowLimits: options.hasLowLimits,
  };
  if (options.mode === 'self-test') return runSelfTest(common);
  if (options.operator !== undefined) {
    const program = resolve(options.operator.build ?? ENTRYPOINT_PATH);
    return runOperator({ ...common, ...options.operator, only: options.only, program });
  }
  if (options.mode === 'elastic') return runElastic(options);
  if (options.mode === 'random') {
    const outcome = await torture({ ...options, ...common });
    const exitCode = printOutcome(outcome, { ...options, print });
    writeReportFiles(outcome, { ...options, print });
    return exitCode;
  }
  const { hasTls, hasPassword } = options;
  for (const plan of healthyPlans) {
    const exitCode = printOutcome(await torture({ ...plan, ...common, hasTls, hasPassword }), {
      ...options,
      print,
    });
    if (exitCode !== 0) return exitCode;
  }
  return 0;
}

async function runElastic(options: Flags): Promise<number> {
  const { faults, seed } = options;
  const outcome = await elasticTorture({
    ...options,
    faults: Number(faults),
    program: ENTRYPOINT_PATH,
    print,
  });
  const { changes, acknowledged, violations } = outcome;
  print(
    `seed ${seed}${describeSecurity(options)}: ${outcome.faults} faults in ${changes} membership changes, ${acknowledged} acknowledged writes, ${violations.length} violations`,
  );
  print(formatSyncCounts(outcome.syncs));
  return violations.length === 0 ? 0 : printViolations(outcome, print);
}
