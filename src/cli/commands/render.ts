import { join, resolve } from 'node:path';
import { applyPlan } from '../../config/io/write-files.ts';
import {
  buildMaskedPlan,
  explainSettings,
  formatPlan,
  type SettingExplanation,
} from '../../config/render/masked-plan.ts';
import type { Plan } from '../../config/render/plan.ts';
import type { ResolvedConfig } from '../../config/resolve.ts';
import { findRejectedFlags } from '../../config/validation/jvm/rejected-flags.ts';
import { formatFindingLine } from '../../findings/finding.ts';
import type { FindingStore } from '../../findings/store.ts';
import { getJavaVersionOutput } from '../../platform/process/probe-java.ts';
import { readVolumeContents } from '../../storage/io/check-volume.ts';
import { checkVolumeFiles } from '../../supervisor/startup/checks.ts';
import { CHOWN_AND_DROP_PRIVILEGES } from '../../supervisor/startup/drop-privileges.ts';
import { getRefusalExitCode } from '../../supervisor/startup/refusal.ts';
import { escapeControlChars, formatColumns } from '../../util/escape.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import type { FlagsOf } from '../definitions.ts';
import { previewExamplePod } from '../example-pod.ts';
import { loadLocalConfig } from '../load-config.ts';
import { print, printJson, printLines, printToStderr, printWrappedLines } from '../output.ts';

/**
 * Runs `zk-entrypoint render`, which prints or writes the files and the java command that the `start` command
 * would use. Exits with code 73 if a write fails, and with code 78 if the configuration is invalid.
 */
export async function render(flags: FlagsOf<'render'>): Promise<number> {
  // With --write, switch from root to ZooKeeper's user as the `start` command does, so that the files get the
  // same owner.
  const localConfig = await loadLocalConfig(flags, flags.write ? CHOWN_AND_DROP_PRIVILEGES : {});
  const mayUseExamplePod = !flags.write && flags.out === undefined && localConfig.startedAs === undefined;
  const resolution =
    (mayUseExamplePod && (await previewExamplePod(localConfig.resolution, flags))) || localConfig.resolution;
  const { findingStore, validationInput } = resolution;
  const java = resolution.config?.input.java;
  if (java !== undefined && validationInput.machine !== undefined && localConfig.startedAs === undefined)
    findingStore.report(await findRejectedFlags(validationInput, (args) => getJavaVersionOutput(java, args)));
  const config = findingStore.refusesStartup ? undefined : resolution.config;
  findingStore.subscribe((finding) => printToStderr(formatFindingLine(finding)));
  if (flags.explain) {
    const settings = explainSettings(resolution);
    if (flags.output === 'json') printJson(settings);
    else printExplanations(settings);
  }
  if (config === undefined) return getRefusalExitCode(findingStore.findings);
  if (flags.explain) return 0;
  if (flags.out !== undefined) return writeFiles(relocateFiles(config.plan, flags.out));
  if (flags.write) return writeInPlace(config, findingStore);
  const plan = buildMaskedPlan(config.input);
  if (flags.output === 'json') printJson(plan);
  else print(formatPlan(plan));
  return 0;
}

/** Prints a table, or a short paragraph for each setting if the table is wider than the terminal. */
function printExplanations(settings: readonly SettingExplanation[]): void {
  const rows = settings.map((line) => Object.values(line).map((cell) => escapeControlChars(cell)));
  const table = formatColumns([['SETTING', 'VALUE', 'FROM', 'GOES TO'], ...rows], 60);
  const { isTTY, columns } = process.stdout;
  if (!isTTY || table.every((line) => line.length <= columns)) printLines(table);
  else
    printWrappedLines(
      settings.flatMap(({ setting, value, from, goesTo }) => [
        `${setting} = ${value}`,
        `    from: ${from}`,
        `    goes to: ${goesTo}`,
      ]),
    );
}

/**
 * Writes the files to their real paths. It first runs the volume checks of the `start` command, so that it
 * does not overwrite a myid file that contains another server id.
 */
function writeInPlace(config: ResolvedConfig, findings: FindingStore): number {
  const { plan, settings, distribution } = config;
  findings.report(checkVolumeFiles(config, readVolumeContents(settings, distribution.version)).findings);
  return findings.refusesStartup ? getRefusalExitCode(findings.findings) : writeFiles(plan);
}

function writeFiles(plan: Pick<Plan, 'directories' | 'files'>): number {
  for (const { file, written } of applyPlan(plan)) printToStderr(`${written} ${file.path}`);
  return 0;
}

/**
 * Prefixes the paths of the generated files with `outputDir`, for `render --out`. Unlike on a data volume, an
 * existing myid file is overwritten there.
 */
function relocateFiles({ files }: Plan, outputDir: string): Pick<Plan, 'directories' | 'files'> {
  if (resolve(outputDir) === '/')
    throw new CliError(
      ExitCode.wrongFlags,
      '--out / would overwrite the real files; use --write, which protects an existing myid file',
    );
  const relocatedFiles = files.map((file) => ({
    ...file,
    path: join(outputDir, file.path),
    onlyIfAbsent: false,
  }));
  return {
    directories: [...new Set(relocatedFiles.map(({ path }) => join(path, '..')))],
    files: relocatedFiles,
  };
}
