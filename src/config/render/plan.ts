import { quoteShellArgument } from '../../util/escape.ts';
import type { RenderedFile } from '../../util/rendered-file.ts';
import { formatBytes } from '../settings/types/numbers.ts';
import { renderJaasFile } from './jaas.ts';
import { buildJavaCommand, type JavaCommand } from './java-command.ts';
import { renderLoggingConfig } from './logging.ts';
import { createTextFile, type PlanInput } from './plan-input.ts';
import { getDynamicConfigDir, renderDynamicConfigFiles, renderZooCfgFile } from './zoo-cfg.ts';

/**
 * The directories, files and Java command that are needed to run the server. The `render` command only prints them. The
 * `start` command creates the directories and files, and runs the Java command.
 */
export interface Plan {
  /** Directories that must exist and be writable. */
  readonly directories: readonly string[];
  readonly files: readonly RenderedFile[];
  readonly java: JavaCommand;
}

/** Builds the directories, files and Java command for running the server. The function does no I/O. */
export function makePlan(input: PlanInput): Plan {
  const { confDir, dataDir, dataLogDir, logDir, membership, tlsWorkDir } = input.settings;
  const loggingFile = renderLoggingConfig(input);
  const javaSecurityFile = renderJavaSecurity(input);
  const jaasFile = renderJaasFile(input);
  const argumentFiles = input.flagReplacements?.files ?? [];
  const directories = [
    confDir,
    dataDir,
    dataLogDir,
    logDir,
    ...(membership === 'dynamic' || input.membership?.startMode.kind === 'resume'
      ? [getDynamicConfigDir(dataDir)]
      : []),
    ...(jaasFile === undefined && argumentFiles.length === 0 ? [] : [tlsWorkDir]),
  ];
  const regeneratedFiles = [
    renderZooCfgFile(input),
    loggingFile,
    renderJavaEnv(input),
    javaSecurityFile,
    jaasFile,
    ...argumentFiles,
  ].filter((file) => file !== undefined);
  // The myid file must contain only the id, because QuorumPeerConfig does not trim whitespace from the line.
  const myidFile = {
    ...createTextFile(`${dataDir}/myid`, [String(input.ensemble.myid)]),
    onlyIfAbsent: true,
  };
  return {
    directories: [...new Set(directories)],
    files: [
      ...regeneratedFiles.map((file) => ({ ...file, remade: true })),
      ...renderDynamicConfigFiles(input),
      myidFile,
    ],
    java: buildJavaCommand(input, { logging: loggingFile.path, security: javaSecurityFile?.path }),
  };
}

/** Recognizes a java.env that this or an earlier version has generated. */
export const GENERATED_JAVA_ENV_PATTERN =
  /^ZOO_LOG_DIR=.*\nJVMFLAGS="-Xmx\d+[kmgG]? -Xms\d+[kmgG]? \$JVMFLAGS"\n?$/;

/**
 * Renders java.env, which ZooKeeper's shell scripts load (bin/zkEnv.sh). The scripts then use the same heap size and
 * log directory as the server.
 */
function renderJavaEnv({ settings, heapBytes }: PlanInput): RenderedFile {
  const heap = formatBytes(heapBytes);
  return createTextFile(`${settings.confDir}/java.env`, [
    `ZOO_LOG_DIR=${quoteShellArgument(settings.logDir)}`,
    `JVMFLAGS="-Xmx${heap} -Xms${heap} $JVMFLAGS"`,
  ]);
}

/**
 * Renders a java.security file that stops the JVM from caching failed DNS lookups. A restarting peer behind a headless
 * Service has no DNS record until it is ready. By default, Java would remember that failure for ten seconds.
 *
 * The flag -Dsun.net.inetaddr.negative.ttl cannot be used, because Java's own java.security file overrides it
 * (sun.net.InetAddressCachePolicy). A standalone server with static membership never looks up peers and needs no file.
 */
function renderJavaSecurity({ settings, ensemble }: PlanInput): RenderedFile | undefined {
  if (ensemble.members.length < 2 && settings.membership === 'static') return undefined;
  return createTextFile(`${settings.confDir}/java.security`, ['networkaddress.cache.negative.ttl=0']);
}
