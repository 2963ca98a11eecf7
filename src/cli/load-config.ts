import { isOtherImageSecret } from '../config/compat/detect.ts';
import type { Machine } from '../config/machine.ts';
import {
  type ConfigResolution,
  loadSettings,
  type ResolvedConfig,
  resolveConfig,
} from '../config/resolve.ts';
import { type EnvFile, mergeEnvFiles, readEnvFile } from '../config/settings/env-file.ts';
import { listSecretVariables, type Settings } from '../config/settings/table.ts';
import type { ResolveOptions, WaitForVolumes } from '../config/sources.ts';
import { type Finding, formatFindingLine, hasErrors } from '../findings/finding.ts';
import type { ProcessUser } from '../platform/process/accounts.ts';
import { getRefusalExitCode } from '../supervisor/startup/refusal.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';
import type { FlagsOf } from './definitions.ts';
import { createLocalMachine } from './machine.ts';
import { printToStderr } from './output.ts';
import { readFlagFile } from './read-flag-file.ts';
import {
  findContainerSupervisor,
  findSupervisorUser,
  findUserSupervisor,
  type SupervisorProcess,
} from './supervisor-process.ts';

/** The flags that affect how the configuration is resolved. */
export type ConfigFlags = Partial<
  Pick<FlagsOf<'render'>, 'envFile' | 'hostname' | 'zookeeperVersion' | 'from'>
> & {
  /** Replaces the limits of this container. */
  readonly memory?: Machine['memory'] | undefined;
};

/** What a command does to its own process after it has read the settings. */
interface ProcessSteps {
  readonly waitForVolumes?: WaitForVolumes;
  /** Switches from root to ZooKeeper's user. Returns the errors if that is not possible. */
  dropPrivileges?(
    settings: Settings,
    areSettingsValid: boolean,
    findRunningUser: () => ProcessUser | undefined,
  ): readonly Finding[];
}

/** Resolves the configuration, and drops root privileges before anything except the settings is read or run. */
export async function resolveInProcess(
  machine: Machine,
  options: ResolveOptions,
  { waitForVolumes, dropPrivileges }: ProcessSteps,
): Promise<ConfigResolution> {
  const loaded = await loadSettings(machine, options, waitForVolumes);
  const { settings } = loaded.parsed;
  await waitForVolumes?.([settings.dataDir, settings.dataLogDir, settings.logDir]);
  const privilegeFindings =
    dropPrivileges?.(settings, loaded.isParsed, () => findSupervisorUser(settings.confDir)) ?? [];
  return resolveConfig(machine, options, { ...loaded, privilegeFindings });
}

/** Converts flags to options for resolving the configuration. An unreadable --env-file exits with code 64. */
export async function buildResolveOptions(
  flags: ConfigFlags,
  envFilePaths: readonly string[] = flags.envFile ?? [],
): Promise<ResolveOptions> {
  const { hostname, zookeeperVersion, from } = flags;
  const envFiles: EnvFile[] = [];
  for (const path of envFilePaths) {
    const text = await readFlagFile(`--env-file ${path}`, path, 'a file with NAME=value lines');
    envFiles.push(readEnvFile(path, text));
  }
  return {
    versionAssumption:
      zookeeperVersion === undefined ? { kind: 'newest' } : { kind: 'version', version: zookeeperVersion },
    from,
    hostName: hostname,
    envFile: envFiles.length === 0 ? undefined : envFiles.reduce(mergeEnvFiles),
  };
}

/**
 * Resolves the configuration of the member in this container.
 *
 * If a supervisor is running, its environment variables are used, and its pid is returned as `startedAs`. The
 * container's command may have set variables that a process started by `kubectl exec` does not inherit. This
 * command's own environment is used if there is no supervisor, or if --env-file or --hostname is given.
 *
 * @param privileges How to drop root privileges, for commands that access the volume.
 */
export async function loadLocalConfig(flags: ConfigFlags = {}, privileges: ProcessSteps = {}) {
  const overridesSettings = flags.envFile !== undefined || flags.hostname !== undefined;
  return resolveWithSupervisor(overridesSettings ? undefined : findContainerSupervisor(), flags, privileges);
}

async function resolveWithSupervisor(
  supervisor: SupervisorProcess | undefined,
  flags: ConfigFlags,
  privileges: ProcessSteps = {},
): Promise<{ resolution: ConfigResolution; startedAs?: number }> {
  const options = await buildResolveOptions(flags, supervisor?.envFiles);
  if (supervisor?.variables === undefined) {
    if (supervisor !== undefined)
      printToStderr(
        `cannot read the environment of the running supervisor (pid ${supervisor.pid}), so this command uses its own environment; set the same variables, for example: env ZK_REPLICAS=3 zk-entrypoint status`,
      );
    const machine = { ...createLocalMachine(), ...(flags.memory && { memory: flags.memory }) };
    return { resolution: await resolveInProcess(machine, options, privileges) };
  }
  // The supervisor's variables may have been read from its JVM process, whose environment has no secrets. The secrets
  // are therefore taken from the environment of this command, which gets the same values from the pod spec.
  const secretNames = [...listSecretVariables(), ...Object.keys(process.env).filter(isOtherImageSecret)];
  const secrets = Object.fromEntries(secretNames.map((name) => [name, process.env[name]]));
  const resolution = await resolveInProcess(
    createLocalMachine({ ...secrets, ...supervisor.variables }),
    options,
    privileges,
  );
  return { resolution, startedAs: supervisor.pid };
}

/**
 * Returns the resolved configuration. If it is invalid, the command exits with the code that the `start`
 * command would use. With the level `valid`, any validation error counts as invalid. With the level `parsed`,
 * only a value that cannot be parsed does.
 */
export function requireValidConfig(resolution: ConfigResolution, level: 'parsed' | 'valid'): ResolvedConfig {
  const config = level === 'valid' ? resolution.config : resolution.unvalidatedConfig;
  if (config !== undefined) return config;
  throw new CliError(
    getRefusalExitCode(resolution.findings),
    'the configuration is invalid; run zk-entrypoint check for details',
  );
}

export async function loadBackupConfig(flags: ConfigFlags = {}): Promise<ResolvedConfig> {
  const { resolution } = await loadLocalConfig(flags);
  return requireValidConfig(resolution, allowsBackup(resolution) ? 'parsed' : 'valid');
}

/** A backup does not depend on TLS, whose certificates can expire or be replaced while the server keeps running. */
export function allowsBackup({ findings }: ConfigResolution): boolean {
  return !hasErrors(findings.filter(({ code }) => !code.startsWith('ZK-TLS-')));
}

/** Returns the configuration for a command that connects to the members. An invalid configuration exits with code 78. */
export async function loadClientConfig(flags: ConfigFlags): Promise<ResolvedConfig> {
  return requireClientConfig(await resolveConfigWithServerList(flags));
}

/** Like `loadClientConfig`, but returns the errors about TLS, because the members can be queried in spite of them. */
export async function loadStatusConfig(flags: ConfigFlags) {
  const resolution = await resolveConfigWithServerList(flags);
  const config =
    (allowsBackup(resolution) && resolution.unvalidatedConfig) || requireClientConfig(resolution);
  return { config, tlsErrors: resolution.findings.filter(({ severity }) => severity === 'error') };
}

function requireClientConfig({ config, findings }: ConfigResolution): ResolvedConfig {
  if (config !== undefined && !hasErrors(findings)) return config;
  for (const finding of findings) printToStderr(formatFindingLine(finding));
  throw new CliError(
    ExitCode.refused,
    'cannot determine the members of the ensemble; correct the settings, or specify --connect host:port,host:port',
  );
}

/**
 * Resolves the configuration for a command that needs the server list. If the settings define none, it looks
 * for a `zk-entrypoint start` process of the same user, and uses the settings of that process. This helps a
 * developer who runs the server in another terminal.
 */
async function resolveConfigWithServerList(flags: ConfigFlags): Promise<ConfigResolution> {
  const { resolution, startedAs } = await loadLocalConfig(flags);
  const hasNoServerList = resolution.findings.some(({ code }) => code === 'ZK-SETTING-006');
  const home = process.env['HOME'];
  if (!hasNoServerList || !home || startedAs !== undefined || flags.envFile !== undefined) return resolution;
  const supervisor = findUserSupervisor(home);
  if (supervisor === undefined) return resolution;
  printToStderr(
    `ZK_REPLICAS is not set, so this command uses the settings of your running zk-entrypoint start (pid ${supervisor.pid})`,
  );
  return (await resolveWithSupervisor(supervisor, flags)).resolution;
}
