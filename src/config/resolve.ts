import { createFinding, type Finding, hasErrors } from '../findings/finding.ts';
import { FindingStore } from '../findings/store.ts';
import type { CertificateExpiry } from '../util/certificate.ts';
import type { Variables } from '../util/input.ts';
import type { Platform } from '../util/mounts.ts';
import { checkUnusedServerLists } from './compat/server-lists.ts';
import { applyScriptChanges, listStartScripts, SCRIPT_SETTINGS } from './compat/start-scripts.ts';
import { resolveIdentity } from './ensemble/resolve-identity.ts';
import { chooseExtension, createExtensionFinding } from './extension.ts';
import { resolveHeapSize } from './heap-size.ts';
import { shouldRequestHugePages } from './huge-pages.ts';
import { hasSeveralOwnAddresses } from './listen-addresses.ts';
import type { Machine } from './machine.ts';
import { listCertificateExpiries, parseJavaVersion, readPodFiles } from './pod-files.ts';
import { dropRemovedJvmFlags } from './removed-jvm-flags.ts';
import { buildDefaultJvmFlags } from './render/java-command.ts';
import { makePlan, type Plan } from './render/plan.ts';
import type { PlanInput } from './render/plan-input.ts';
import { buildZooCfgEntries } from './render/zoo-cfg-entries.ts';
import { listSecretFiles, type ParsedSettings, readSettings } from './settings/read.ts';
import type { SettingSources } from './settings/read-setting.ts';
import type { SettingDefinition } from './settings/setting.ts';
import { settingEntries } from './settings/table.ts';
import {
  chooseDistribution,
  collectSettingSources,
  findAotCache,
  type ResolveOptions,
  type WaitForVolumes,
} from './sources.ts';
import { readGivenFlags } from './start-zookeeper-flags.ts';
import { listFipsConflicts } from './validation/auth/sasl.ts';
import type { ValidationInput } from './validation/input.ts';
import { areValuesKnown, type UnknownSettings } from './validation/unknown-values.ts';
import { validateSettings } from './validation/validate.ts';

/** The result of resolving and validating the configuration. */
export interface ConfigResolution extends Omit<ParsedSettings, 'invalidKeys'> {
  /** Holds the errors, warnings and notes found so far. Later startup checks add theirs. */
  readonly findingStore: FindingStore;
  /** When the certificates in each key store and trust store expire. */
  readonly certificates: readonly CertificateExpiry[];
  readonly validationInput: ValidationInput;
  /** The user's start scripts that were not run, because the member runs elsewhere. */
  readonly skippedScripts: readonly string[];
  /**
   * The configuration, whether or not it passed validation. Undefined if a value could not be parsed. Use it only for
   * further checks, never to start a server.
   */
  readonly unvalidatedConfig: ResolvedConfig | undefined;
  /** The configuration that passed validation. Undefined if any check reported an error. */
  readonly config: ResolvedConfig | undefined;
}

export interface ResolvedConfig
  extends Pick<PlanInput, 'settings' | 'ensemble' | 'distribution' | 'heapBytes'> {
  readonly platform?: Platform | undefined;
  readonly input: PlanInput;
  readonly plan: Plan;
}

/** The parsed settings, with what they were read from. */
interface LoadedSettings {
  readonly sources: SettingSources;
  /** The variables of the process and of the env file. */
  readonly variables: Variables;
  readonly parsed: ParsedSettings;
  /** The problems with the variables and files of another ZooKeeper image. */
  readonly translationFindings: readonly Finding[];
  readonly image: ValidationInput['image'];
  readonly isParsed: boolean;
  /** The errors of a caller that has tried to switch to ZK_USER. */
  readonly privilegeFindings?: readonly Finding[];
  /** The variables that the user's start scripts pass to the JVM. */
  readonly scriptVariables?: Variables;
  readonly skippedScripts?: readonly string[];
}

/** Reads and parses the settings. This is all that has to happen before the process can drop root privileges. */
export async function loadSettings(
  localMachine: Machine,
  options: ResolveOptions,
  waitForVolumes?: WaitForVolumes,
): Promise<LoadedSettings> {
  const machine = selectMachine(localMachine, options);
  const { sources, variables, findings, image } = await collectSettingSources(
    machine,
    options,
    waitForVolumes,
  );
  const parsed = readSettings(sources);
  const isParsed = !hasErrors([...findings, ...parsed.findings]);
  return { sources, variables, parsed, translationFindings: findings, image, isParsed };
}

/** Runs the user's zookeeper-env.sh and java.env, and reads the settings again with what they have changed. */
async function runStartScripts(
  machine: Machine,
  loaded: LoadedSettings,
  variables: Variables,
): Promise<LoadedSettings> {
  const paths = listStartScripts({ variables: loaded.variables, readText: machine.readText });
  if (paths.length === 0) return loaded;
  const result = await machine.sourceScripts?.({ paths, variables, user: loaded.parsed.settings.user });
  if (result === undefined) return { ...loaded, skippedScripts: paths };
  if ('problem' in result) {
    const finding = createFinding('ZK-DIALECT-010', {
      subject: paths.join(', '),
      problem: `the script cannot be applied: ${result.problem}`,
      remedy: "correct it, or give the server's user the commands and files that it needs",
    });
    return { ...loaded, isParsed: false, translationFindings: [...loaded.translationFindings, finding] };
  }
  const { sources, environment, findings } = applyScriptChanges(loaded.sources, result.changes, paths);
  const parsed = readSettings(sources);
  return {
    ...loaded,
    sources,
    parsed,
    scriptVariables: environment,
    translationFindings: [
      ...loaded.translationFindings,
      ...findings.map(({ code, ...text }) => createFinding(code, text)),
    ],
    isParsed: loaded.isParsed && !hasErrors(parsed.findings),
  };
}

/**
 * Resolves the configuration for the `render`, `check` and `start` commands. It identifies this member and the
 * ZooKeeper installation, validates everything, so that all problems are reported at once, and builds the plan: the
 * files to write and the Java command to run. It changes nothing, and learns about the world only through `Machine`.
 */
export async function resolveConfig(
  localMachine: Machine,
  options: ResolveOptions,
  loadedSettings?: LoadedSettings,
): Promise<ConfigResolution> {
  const machine = selectMachine(localMachine, options);
  const { platform } = machine;
  const ownVariables = { ...options.envFile?.variables, ...machine.variables };
  const loaded = await runStartScripts(
    machine,
    loadedSettings ?? (await loadSettings(localMachine, options)),
    ownVariables,
  );
  const { sources, parsed, translationFindings, privilegeFindings = [], skippedScripts = [] } = loaded;

  // Complete the JVM settings.
  const javaPath = machine.findJava(parsed.settings.javaHome);
  const variables = { ...ownVariables, ...loaded.scriptVariables };
  const jvm = { variables, java: parseJavaVersion(machine.readJavaRelease?.(javaPath)) };
  const jvmInput = { jvm, podFiles: { readText: machine.readText, stores: new Map() } };
  const parsedWithHeap = resolveHeapSize(parsed, { ...jvmInput, sources, machine });
  const { origins, memory, heapBytes } = parsedWithHeap;
  const unknownVariables = [
    ...(options.unknown ?? []),
    ...(skippedScripts.length > 0 ? SCRIPT_SETTINGS : []),
  ];
  const unknownSettings = findUnknownSettings(parsedWithHeap, unknownVariables, translationFindings);

  // Identify this member and the ZooKeeper installation.
  const {
    settings: memberSettings,
    ensemble,
    ...identity
  } = await resolveIdentity(parsedWithHeap.settings, {
    machine,
    origins,
    unknown: unknownSettings,
  });
  const needsAllAddresses =
    origins.get('quorumListenOnAllIps')?.kind === 'default' &&
    ensemble !== undefined &&
    hasSeveralOwnAddresses(machine, ensemble.self.host);
  const { dataDir, dataLogDir } = memberSettings;
  const settings = {
    ...memberSettings,
    ...(needsAllAddresses && { quorumListenOnAllIps: true }),
    // Under two names, ZooKeeper would refuse the snapshots in its log directory (FileTxnSnapLog.checkLogDir).
    ...(machine.isSameDirectory?.(dataDir, dataLogDir) && { dataLogDir: dataDir }),
  };
  const serverListFindings = areValuesKnown({ unknown: unknownSettings }, 'replicas', 'ensemble')
    ? checkUnusedServerLists(settings, { variables: loaded.variables, readText: machine.readText })
    : [];
  const { distribution, ...distributionChoice } = chooseDistribution(
    machine,
    parsedWithHeap,
    options.versionAssumption,
  );

  // Build the zoo.cfg entries.
  const isInitLimitSet = (origins.get('initLimitTicks')?.kind ?? 'default') !== 'default';
  const { findings: flagFindings, ...remaining } = dropRemovedJvmFlags({
    ...jvmInput,
    settings,
    distribution,
  });
  const { flags } = remaining;
  const extensionChoice = chooseExtension(machine, { settings, ensemble, distribution, flags }, jvm.java);
  const { extension } = extensionChoice;
  const baseInput = {
    ...extensionChoice,
    ...remaining,
    ensemble,
    distribution,
    java: javaPath,
    heapBytes,
    memoryLimitBytes: memory.memorySource === 'limit' ? memory.memoryBytes : undefined,
    requestsHugePages: shouldRequestHugePages(machine, heapBytes, flags),
    logVolumeBytes: machine.readVolumeBytes?.(settings.dataLogDir),
    snapshotBytes: isInitLimitSet ? undefined : machine.estimateSnapshotBytes?.(settings.dataDir),
    aotCache: findAotCache(machine, distribution, {
      flags: [...buildDefaultJvmFlags(settings), ...flags],
      java: jvm.java,
    }),
  };
  // The entries can rename the sections of the JAAS file, and those sections decide about one more entry.
  const jaasInput = { settings, jvm, ensemble, distribution, readText: machine.readText };
  const renderInput = {
    ...baseInput,
    hasPasswordLogins: listFipsConflicts({ ...jaasInput, entries: buildZooCfgEntries(baseInput) }).length > 0,
  };
  const zooCfgEntries = buildZooCfgEntries(renderInput);

  // Validate the configuration.
  const validationInput: ValidationInput = {
    settings,
    platform,
    image: loaded.image,
    unknown: unknownSettings,
    entries: zooCfgEntries,
    ensemble,
    distribution,
    jvm,
    memory,
    heapBytes,
    podFiles: await readPodFiles(machine, { settings, entries: zooCfgEntries, distribution, jvm }),
    readText: machine.readText,
    machine: describeLocalMachine(machine, { settings, distribution, sources }),
  };
  const findingStore = new FindingStore(settings, platform, readGivenFlags(machine.variables));
  findingStore.report(
    addOriginalVariableNames(origins, [
      ...translationFindings,
      ...parsedWithHeap.findings,
      ...flagFindings,
      ...privilegeFindings,
      ...serverListFindings,
      ...identity.findings,
      ...distributionChoice.findings,
      ...(extension?.problem === undefined ? [] : [createExtensionFinding(extension.problem)]),
      ...validateSettings(validationInput),
    ]),
  );

  // Build the plan: the files to write and the Java command to run.
  const canBuildPlan =
    loaded.isParsed && privilegeFindings.length === 0 && ensemble !== undefined && distribution !== undefined;
  const planInput = canBuildPlan ? { ...renderInput, ensemble, distribution } : undefined;
  const unvalidatedConfig = planInput && {
    ...planInput,
    platform,
    input: planInput,
    plan: makePlan(planInput),
  };
  return {
    settings,
    origins,
    findings: findingStore.findings,
    findingStore,
    certificates:
      validationInput.podFiles === undefined
        ? []
        : listCertificateExpiries(validationInput.podFiles, validationInput),
    validationInput,
    skippedScripts,
    unvalidatedConfig,
    config: findingStore.refusesStartup ? undefined : unvalidatedConfig,
  };
}

/**
 * Returns the settings that are set, but whose values are invalid or not visible, as in a manifest. Checks skip these
 * settings.
 *
 * The variables of another ZooKeeper image may define the members. If those variables could not be translated,
 * ZK_REPLICAS therefore counts as unknown too.
 */
function findUnknownSettings(
  { invalidKeys }: ParsedSettings,
  unknownVariables: readonly string[],
  translationFindings: readonly Finding[],
): UnknownSettings {
  const hasUnknownValue = ({ variable }: SettingDefinition<unknown>) =>
    unknownVariables.includes(variable) || unknownVariables.includes(`${variable}_FILE`);
  const unknownKeys = settingEntries
    .filter(([, definition]) => hasUnknownValue(definition))
    .map(([key]) => key);
  return new Set([
    ...invalidKeys,
    ...unknownKeys,
    ...(hasErrors(translationFindings) ? (['replicas'] as const) : []),
  ]);
}

/**
 * Describes the memory, addresses and files of the local machine, for validation. Returns undefined if the member will
 * run elsewhere, which is the case if `--hostname` selects another pod or ZooKeeper is not installed here.
 */
function describeLocalMachine(
  machine: Machine,
  {
    settings,
    distribution,
    sources,
  }: Pick<ValidationInput, 'settings' | 'distribution'> & { readonly sources: SettingSources },
): ValidationInput['machine'] {
  if (machine.inspectTlsStore === undefined || distribution?.assumed !== false) return undefined;
  return {
    memoryBytes: machine.memory.memorySource === 'machine' ? machine.memory.memoryBytes : undefined,
    addresses: machine.listLocalAddresses?.(),
    worldReadableSecretFiles: listSecretFiles(sources).filter(({ path }) => machine.isReadableByAll?.(path)),
    committedVoterCount:
      settings.membership === 'dynamic' ? machine.countCommittedVoters?.(settings.dataDir) : undefined,
  };
}

/**
 * Updates the findings about settings that were translated from the variables of another ZooKeeper image. Each message
 * then names the original variable, such as ZOO_TICK_TIME, because the user has to change that variable.
 *
 * These findings are also exempt from ZK_STRICT=true, which turns warnings into errors. Earlier versions of
 * zk-entrypoint ignored the variables of other images, and an upgrade must not prevent startup.
 */
function addOriginalVariableNames(
  origins: ParsedSettings['origins'],
  findings: readonly Finding[],
): Finding[] {
  const translatedSettings = settingEntries.filter(([key]) => origins.get(key)?.kind === 'foreign');
  return findings.map((finding) => {
    const [key] = translatedSettings.find(([, { variable }]) => variable === finding.subject) ?? [];
    const sourceLabel = key && origins.get(key)?.label;
    if (sourceLabel === undefined) return finding;
    const problem = finding.problem.includes(sourceLabel)
      ? finding.problem
      : `${finding.problem} (from ${sourceLabel})`;
    return { ...finding, problem, exemptFromStrict: true };
  });
}

/**
 * Returns the local machine, or one that represents the pod that `--hostname` selects. The volumes, key stores and
 * addresses of that pod are not accessible from here, so the methods that inspect them are omitted.
 */
function selectMachine(machine: Machine, { hostName }: ResolveOptions): Machine {
  if (hostName === undefined) return machine;
  const { variables, memory, readText, findDistribution, findJava, findFile, readJavaRelease } = machine;
  return {
    variables,
    hostName,
    // The memory limit of this container does not apply to the other pod. Reporting it as the machine's memory skips
    // the checks against the limit.
    memory: { ...memory, memorySource: 'machine' },
    readText,
    findDomain: async () => undefined,
    findDistribution,
    findJava,
    findFile,
    ...(readJavaRelease === undefined ? {} : { readJavaRelease }),
    ...(machine.sourceScripts && { sourceScripts: machine.sourceScripts }),
    ...(machine.findExtension && { findExtension: machine.findExtension }),
  };
}
