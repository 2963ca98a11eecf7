import { getMaxRecordBytes, mayWriteOversizedClose } from '../../config/max-record-size.ts';
import type { PlanInput } from '../../config/render/plan-input.ts';
import { getSystemProperty } from '../../config/validation/effective-values.ts';
import { type PluginContext, parsePluginContext } from '../../health/ensemble/pod-states.ts';
import { detectPlatform } from '../../platform/detect-platform.ts';
import { formatHistory } from '../../storage/contents/history-text.ts';
import { type Coverage, formatContents } from '../../storage/contents/summary-text.ts';
import type { SummaryOptions } from '../../storage/contents/tree-summary.ts';
import { locateData } from '../../storage/io/locate-data.ts';
import { type DataSource, readContents, readHistory } from '../../storage/io/read-contents.ts';
import { escapeControlChars, quoteShellArgument } from '../../util/escape.ts';
import { CliError, ExitCode, LOW_MEMORY_EXIT_CODE } from '../../util/exit-codes.ts';
import { formatMemberFlags } from '../../util/platform-advice.ts';
import type { FlagsOf } from '../definitions.ts';
import { type FoundFiles, findMemberFiles, withFilesFrom } from '../inspect-source.ts';
import { loadLocalConfig } from '../load-config.ts';
import { createMemoryGuard } from '../memory-guard.ts';
import { printJson, printLines } from '../output.ts';

type Flags = FlagsOf<'inspect'>;
type Read = <Result extends Coverage>(read: (source: DataSource) => Promise<Result>) => Promise<Result>;
type SizeLimits = Pick<SummaryOptions, 'maxBufferBytes' | 'maxRecordBytes'>;

/** The default of jute.maxbuffer (BinaryInputArchive). */
const DEFAULT_MAX_BUFFER_BYTES = 0xfffff;
const DEFAULT_LIMITS = { rankings: 5, text: 20, json: 1_000 };

/** Runs `zk-entrypoint inspect`. Returns exit code 1 if the result is partial. */
export async function inspect(path: string, flags: Flags): Promise<number> {
  if (flags.values && !flags.history) throw new CliError(ExitCode.wrongFlags, '--values needs --history');
  const plugin = parsePluginContext(process.env['KUBECTL_ZK_CONTEXT']);
  const onChunk = createMemoryGuard(
    'put this member on hold first, or take a backup and run zk-entrypoint inspect --from on another machine',
    undefined,
    plugin.volumes && LOW_MEMORY_EXIT_CODE,
  );
  const run = (findFiles: () => FoundFiles, sizeLimits: SizeLimits) => {
    // A record that a running server is writing can look corrupt, so a problem must show twice.
    const read: Read = async (readSource) => {
      const result = await readSource({ ...findFiles(), onChunk });
      return result.isPartial ? readSource({ ...findFiles(), onChunk }) : result;
    };
    return flags.history
      ? printHistory(read, path, flags, plugin)
      : printContents(read, path, sizeLimits, flags);
  };
  const { from, ...configFlags } = flags;
  if (from !== undefined)
    return withFilesFrom(from, (find) => run(find, getSizeLimits(DEFAULT_MAX_BUFFER_BYTES)));
  // Other errors in the settings are ignored, because they may be why the member is down.
  const { resolution, startedAs } = await loadLocalConfig(configFlags);
  const { settings, validationInput } = resolution;
  const directories = locateData(settings, startedAs === undefined ? plugin.volumes : []);
  const maxBufferBytes = Number(getSystemProperty(validationInput, 'jute.maxbuffer')?.value);
  return run(
    () => findMemberFiles(directories),
    getSizeLimits(
      maxBufferBytes > 0 ? maxBufferBytes : DEFAULT_MAX_BUFFER_BYTES,
      resolution.unvalidatedConfig?.input,
    ),
  );
}

/** Without the server's settings, jute.maxbuffer.extrasize is assumed to have its default, which doubles the limit. */
function getSizeLimits(maxBufferBytes: number, input?: PlanInput): SizeLimits {
  if (input === undefined) return { maxBufferBytes, maxRecordBytes: 2 * maxBufferBytes };
  return {
    maxBufferBytes,
    maxRecordBytes: mayWriteOversizedClose(input) ? getMaxRecordBytes(input) : undefined,
  };
}

async function printContents(
  read: Read,
  path: string,
  sizeLimits: SizeLimits,
  flags: Flags,
): Promise<number> {
  const { limit = DEFAULT_LIMITS.rankings, output } = flags;
  const { report, problems } = await read((source) => readContents(source, { path, limit, ...sizeLimits }));
  if (report === undefined)
    throw new CliError(
      ExitCode.noAnswer,
      problems.length > 0
        ? `${path} is not in the readable part of the data: ${problems.join('; ')}`
        : `${path} does not exist; add --history to see whether it was deleted`,
    );
  if (output === 'json') printJson(report);
  else printLines(formatContents(report));
  return report.isPartial ? 1 : 0;
}

async function printHistory(
  read: Read,
  path: string,
  { limit, output, values, from }: Flags,
  plugin: Partial<PluginContext>,
): Promise<number> {
  const options = { path, limit: limit ?? DEFAULT_LIMITS[output], includesValues: values === true };
  const report = await read((source) => readHistory(source, options));
  if (output === 'json') printJson({ ...report, series: undefined });
  else
    printLines(
      formatHistory(report, limit === undefined && !values, (time) =>
        listRestoreCommands(time, from, plugin),
      ),
    );
  return report.isPartial ? 1 : 0;
}

/** An ordinary backup starts at the newest snapshot, and so may not reach back to the time. */
function listRestoreCommands(
  time: string,
  from: string | undefined,
  { name, flags }: Partial<PluginContext>,
): string[] {
  const kubectlZk = (command: string, ...args: string[]) =>
    escapeControlChars(['kubectl zk', command, name, ...args, flags].filter(Boolean).join(' '));
  if (from !== undefined)
    return [kubectlZk(`restore ${from === '-' ? 'FILE' : quoteShellArgument(from)}`, '--at', time)];
  const platform = detectPlatform();
  if (flags === undefined && platform !== 'kubernetes')
    return [
      `zk-entrypoint backup --since ${time} --to - > zk.tar`,
      '# Then, outside the members ("Restore without kubectl" in docs/recovery.md):',
      `zk-entrypoint restore zk.tar --at ${time} ${formatMemberFlags(platform, ['NAMES'])}`,
    ];
  return [`${kubectlZk('backup', '--since', time)} > zk.tar`, kubectlZk('restore zk.tar', '--at', time)];
}
