/** Compares `zk-entrypoint restore --members` with the plugin, on one ensemble with a million znodes. */
import { mkdirSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { formatSize } from '../../src/util/units.ts';
import { createLocalEnsemble } from '../support/local-ensemble/ensemble.ts';
import { createKubectlZk } from '../support/local-ensemble/kubectl.ts';
import { createEntrypointLauncher } from '../support/local-ensemble/launch.ts';
import { copyDataSet, generateDataSet } from './large-data.ts';
import { measureMedians, PRODUCTION_SETTINGS, type Setup } from './measure.ts';
import { type Row, ratioAtMost, valueAtMost } from './report.ts';
import { measurePeakRss } from './restore.ts';
import { median } from './statistics.ts';

const ZNODES = 1_000_000;
const ROUNDS = 3;
const TIMEOUT_MS = 1_200_000;

export async function measureRestoreOverExec(setup: Setup): Promise<Row[]> {
  const rounds = setup.scaleRounds(ROUNDS);
  const launch = createEntrypointLauncher(setup, PRODUCTION_SETTINGS);
  const ensemble = await createLocalEnsemble({ size: 3, launch });
  const { members, directory, memberAddresses } = ensemble;
  const archive = join(directory, 'zk.tar');
  const kubectlZk = createKubectlZk(ensemble, launch);
  const runPlugin = async (...args: string[]) => {
    const { exitCode, output } = await kubectlZk(['restore', ...args]);
    if (exitCode !== 0) throw new Error(output.replaceAll('\n', '; '));
  };
  const time = async (restore: () => Promise<unknown>) => {
    const startMs = performance.now();
    await restore();
    const tookMs = performance.now() - startMs;
    await ensemble.waitUntilServing({ timeoutMs: TIMEOUT_MS });
    await runPlugin('--delete-quarantine');
    return tookMs;
  };
  try {
    // Both commands enter a member through the script that the stand-in for kubectl has written.
    for (const { name } of members) {
      mkdirSync(join(directory, `bin-${name}`));
      symlinkSync(join(directory, `exec-${name}`), join(directory, `bin-${name}/zk-entrypoint`));
    }
    const flags = [`--members=${members.map(({ name }) => name)}`, `--exec=PATH="${directory}/bin-{}:$PATH"`];
    await generateDataSet(setup, directory, { znodes: ZNODES });
    copyDataSet(directory, members);
    for (const member of members) member.start();
    await ensemble.waitUntilServing({ timeoutMs: TIMEOUT_MS });
    const command = launch({ id: 1, directory: members[0].directory, memberAddresses });
    await measurePeakRss(command, ['backup', '--to', archive]);
    const peaks: number[] = [];
    const duration = await measureMedians(rounds, {
      plugin: () => time(() => runPlugin(archive)),
      exec: () => time(async () => peaks.push(await measurePeakRss(command, ['restore', archive, ...flags]))),
    });
    return [
      {
        what: 'restore --members, 1 million znodes',
        unit: 'ms',
        value: duration.exec,
        reference: { what: 'kubectl zk restore', value: duration.plugin },
        target: ratioAtMost(1.2),
        runs: rounds,
      },
      {
        what: `peak RSS of restore --members, archive of ${formatSize(statSync(archive).size)}`,
        unit: 'MiB',
        value: median(peaks),
        target: valueAtMost(150),
        runs: rounds,
      },
    ];
  } finally {
    await ensemble.close();
  }
}
