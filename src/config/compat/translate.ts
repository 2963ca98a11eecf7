import { parseMyid } from '../ensemble/myid-file.ts';
import { DEFAULT_DIRECTORIES } from '../settings/data-directories.ts';
import {
  IMAGE_DATA_DIRS,
  isKafkaVariable,
  isUnsetOrDefault,
  isVariableSet,
  OTHER_IMAGE_DATA_DIRS,
  readDirectoryVariable,
  usesKafkaScripts,
} from './detect.ts';
import { resolveDataDirs, resolveWritableDirs } from './directories.ts';
import {
  type CompatFinding,
  createTranslatedValue,
  type ImageProfile,
  type TranslatedImage,
  type TranslatedValues,
  type TranslationInput,
} from './image-profile.ts';
import { findIgnoredServerList, readMountedConfig } from './mounted-zoo-cfg.ts';
import {
  classifyForeignVariable,
  detectImageProfile,
  detectImageProfileWithServerList,
  type ForeignVariable,
  type ImageDetectionResult,
  imageProfiles,
  isOfficialServerList,
} from './select-profile.ts';
import { countListedMembers } from './server-lists.ts';
import { listStartScripts } from './start-scripts.ts';
import { translateVariables } from './translate-variables.ts';

interface TranslationResult {
  /** The translated values. If the user also sets the corresponding ZK_* variable, that variable takes precedence. */
  readonly values: TranslatedValues;
  readonly findings: readonly CompatFinding[];
  readonly image?: TranslatedImage | undefined;
}

/**
 * Detects which ZooKeeper image the deployment was written for, and translates the variables, files and paths of that
 * image to zk-entrypoint settings. It also reports everything that is ignored or behaves differently.
 */
export function translateImageConfig(input: TranslationInput): TranslationResult {
  const { from, variables } = input;
  const usesZkReplicas = isVariableSet('ZK_REPLICAS', variables) && !isVariableSet('ZK_ENSEMBLE', variables);
  const hasReplicasOrEnsemble = usesZkReplicas || isVariableSet('ZK_ENSEMBLE', variables);
  const foreignVariables = input.foreignVariables.map(([name, value]) =>
    classifyForeignVariable(name, value),
  );
  const mountedConfig = readMountedConfig(input, hasReplicasOrEnsemble);
  const detection = hasReplicasOrEnsemble
    ? detectImageProfile(foreignVariables)
    : detectImage(foreignVariables, input, mountedConfig !== undefined);
  const hasMixedImages = from === undefined && detection.conflictingVariables.length > 1;
  const areLeftovers = hasReplicasOrEnsemble && !reliesOnForeignAccessRule(input);
  const findings = hasMixedImages
    ? [createMixedImagesFinding(detection.conflictingVariables, areLeftovers)]
    : [];
  if (hasMixedImages && !areLeftovers) return { values: new Map(), findings };
  if (mountedConfig !== undefined && 'code' in mountedConfig)
    return { values: new Map(), findings: [mountedConfig] };

  const findProfile = (id: ImageProfile['id'] | undefined) =>
    imageProfiles.find((candidate) => candidate.id === id);
  const defaultProfile = findProfile(usesKafkaScripts(variables) ? 'confluent' : mountedConfig?.id);
  const profile = findProfile(from) ?? detection.profile ?? defaultProfile;
  // Only Kafka's scripts read the KAFKA_* variables.
  const readsKafkaVariables = [profile?.id, defaultProfile?.id].includes('confluent');
  const imageVariables = readImageVariables(
    foreignVariables.filter(({ name }) => (isKafkaVariable(name) ? readsKafkaVariables : !hasMixedImages)),
    { profile, hasReplicasOrEnsemble },
    input,
  );
  const translated =
    profile &&
    translateVariables(imageVariables.values, { ...input, profile, config: mountedConfig, usesZkReplicas });
  const values: TranslatedValues = translated?.values ?? new Map();
  findings.push(
    ...[...imageVariables.findings, ...(translated?.findings ?? [])].filter(
      ({ code, subject }) => code !== 'ZK-DIALECT-005' || !mountedConfig?.usedVariables?.includes(subject),
    ),
    ...resolveDataDirs(values, profile, input),
  );
  if (!hasReplicasOrEnsemble) findings.push(...preferMyidFile(values, input));
  resolveWritableDirs(
    values,
    { profile, userPaths: [mountedConfig?.path ?? [], listStartScripts(input)].flat() },
    input,
  );

  if (!hasReplicasOrEnsemble && !values.has('ZK_ENSEMBLE')) {
    const ignoredServerListFinding = findIgnoredServerList(input);
    // Even if no variable identifies the previous ZooKeeper image, the path of the data volume can identify it.
    const dataDir = values.get('dataDir')?.text;
    const isSupportedImage =
      profile !== undefined || imageProfiles.some(({ id }) => IMAGE_DATA_DIRS[id].data === dataDir);
    const looksLikeOtherImage = OTHER_IMAGE_DATA_DIRS.includes(dataDir ?? '') || reliesOnImageDefaults(input);
    if (ignoredServerListFinding !== undefined) findings.push(ignoredServerListFinding);
    // The other ZooKeeper images run a standalone server if no server list is set, so zk-entrypoint does the same.
    else if (isSupportedImage || (looksLikeOtherImage && !suggestsEnsemble(variables))) {
      const standaloneEntry = `server.${/^\d{1,3}$/.exec(values.get('ZK_MYID')?.text ?? '')?.[0] ?? 1}=0.0.0.0`;
      values.set('ZK_ENSEMBLE', createTranslatedValue(standaloneEntry, 'no server list, so standalone'));
    }
  }
  return { values, findings, image: profile && { id: profile.id, variables: imageVariables.values } };
}

/**
 * Replaces a server id that is not a number with the id in the myid file. The other images ignore their variable if
 * that file exists, so some charts set the variable to the pod name and write the file in an init container.
 */
function preferMyidFile(
  values: TranslatedValues,
  { variables, readText }: TranslationInput,
): CompatFinding[] {
  const id = values.get('ZK_MYID');
  if (id === undefined || /^\d+$/.test(id.text) || isVariableSet('ZK_MYID', variables)) return [];
  const ownDataDir = isUnsetOrDefault('ZK_DATA_DIR', variables)
    ? undefined
    : readDirectoryVariable(variables, 'ZK_DATA_DIR');
  const path = `${ownDataDir ?? values.get('dataDir')?.text ?? DEFAULT_DIRECTORIES.ZK_DATA_DIR}/myid`;
  const file = readText(path);
  if (!file.ok && !file.exists) return [];
  // If the file cannot be read, as in a manifest, the id is derived from the host name.
  if (file.ok)
    values.set('ZK_MYID', createTranslatedValue(String(parseMyid(file.text) ?? file.text.trim()), path));
  else values.delete('ZK_MYID');
  return [
    {
      code: 'ZK-DIALECT-002',
      subject: id.origin.label,
      problem: `the value is not a server id, so the id in ${path} is used`,
      remedy: 'remove the variable',
    },
  ];
}

/** Detects the image. If only ZOO_SERVERS lists an ensemble, the result is never an image that cannot read that list. */
function detectImage(
  foreignVariables: readonly ForeignVariable[],
  { variables, readText, inspector }: TranslationInput,
  hasMountedConfig: boolean,
): ImageDetectionResult {
  const detection = detectImageProfile(foreignVariables, inspector);
  if (hasMountedConfig || isVariableSet('ZOOKEEPER_SERVERS', variables)) return detection;
  const path = variables['ZOO_SERVERS_FILE']?.trim();
  const file = path ? readText(path) : undefined;
  const list = (file?.ok && file.text.trim()) || (variables['ZOO_SERVERS'] ?? '');
  const isListUnreadable =
    (detection.profile?.id === 'confluent' && countListedMembers(list) > 1) ||
    (detection.profile?.id === 'bitnami' && isOfficialServerList(list));
  return isListUnreadable ? detectImageProfileWithServerList(foreignVariables, list, inspector) : detection;
}

/**
 * Reads the values of the variables that the detected image supports, including those in the `NAME_FILE` form. Each
 * variable that the image does not support gets a warning.
 */
function readImageVariables(
  variables: readonly ForeignVariable[],
  { profile, hasReplicasOrEnsemble }: { profile: ImageProfile | undefined; hasReplicasOrEnsemble: boolean },
  { readText }: TranslationInput,
): { values: TranslatedValues; findings: CompatFinding[] } {
  const values: TranslatedValues = new Map();
  const findings: CompatFinding[] = [];
  for (const variable of variables) {
    const { fullName, value, name } = variable;
    const isRead = profile !== undefined && (isKafkaVariable(name) || variable.profiles.includes(profile));
    if (!isRead || name in profile.ignoredVariables) {
      findings.push(createIgnoredVariableFinding(variable, profile));
    } else if (name === fullName) {
      // As in Bitnami's scripts, NAME_FILE takes precedence over NAME.
      if (!values.has(name))
        values.set(name, createTranslatedValue(value, `${fullName} (${profile.displayName})`));
    } else {
      const file = readText(value);
      if (!file.ok)
        findings.push({
          // If ZK_REPLICAS or ZK_ENSEMBLE is set, the deployment has been migrated to zk-entrypoint. The other image's
          // variable is then probably left over, so an unreadable file is only a warning.
          code: hasReplicasOrEnsemble ? 'ZK-DIALECT-002' : 'ZK-SETTING-003',
          subject: fullName,
          problem: `${value} ${file.problem}`,
          remedy: 'mount a valid file at that path, or correct the path',
        });
      else if (file.text.trim() !== '')
        values.set(name, { text: file.text.trim(), origin: { kind: 'file', label: `${fullName} ${value}` } });
    }
  }
  return { values, findings };
}

/**
 * Checks whether the container relies entirely on the defaults of the image that zk-entrypoint replaces, as `docker run
 * zookeeper` does. The user has then set no ZK_* variable, and has mounted no data volume at an unrecognized path.
 */
function reliesOnImageDefaults({ isDropIn, variables, inspector }: TranslationInput): boolean {
  if (!isDropIn) return false;
  const isSetByImage = (name: string) =>
    /^ZK_(HOME|USER|SERVER_HEAP|ZOO_CFG)$/.test(name) || isUnsetOrDefault(name, variables);
  if (Object.keys(variables).some((name) => name.startsWith('ZK_') && !isSetByImage(name))) return false;
  const looksLikeDataDir = (path: string) => /zoo|zk|data/i.test(path) && !/\.[a-z]+$/i.test(path);
  return (
    inspector.isMounted?.(IMAGE_DATA_DIRS.confluent.data) || !inspector.mountPoints?.().some(looksLikeDataDir)
  );
}

/**
 * Checks whether the environment suggests a multi-member ensemble, although the previous image was not recognized. The
 * signs are a SERVER_COUNT above 1 (Debezium's image), or any value that contains two ports, as in `host:2888:3888`.
 */
function suggestsEnsemble(variables: TranslationInput['variables']): boolean {
  return (
    Number(variables['SERVER_COUNT']) > 1 ||
    Object.values(variables).some((value) => /:\d{4,5}:\d{4,5}\b/.test(value ?? ''))
  );
}

/** Matches a `NAME=value` of another image that turns on TLS or authentication, or that can set any zoo.cfg key. */
const ACCESS_RULE_PATTERN =
  /^(ZOO_(ENABLE_(QUORUM_)?AUTH|TLS_\w+_ENABLE)|ZOOKEEPER_SSL_QUORUM)(=(1|yes|true)$|_FILE=)|^ZOOKEEPER_(SECURE_CLIENT_PORT|AUTH_PROVIDER_\w+)=|^ZOO_CFG_/i;

/** Checks whether only the variables of another image may turn on TLS or authentication. */
function reliesOnForeignAccessRule({ foreignVariables, variables }: TranslationInput): boolean {
  const isForeignRule = ([name, value]: readonly [string, string]) =>
    ACCESS_RULE_PATTERN.test(`${name}=${value}`);
  const isOwnRule = (name: string) =>
    /^ZK_\w*(TLS|USER[S_]|QUORUM_USER|LOGIN|KEYTAB)/.test(name) && variables[name];
  return foreignVariables.some(isForeignRule) && !Object.keys(variables).some(isOwnRule);
}

/**
 * Reports that variables of several different ZooKeeper images are set. This is an error, unless they are leftovers
 * from before the migration.
 */
function createMixedImagesFinding(
  variables: readonly ForeignVariable[],
  areLeftovers: boolean,
): CompatFinding {
  const variableDescriptions = variables.map(
    (variable) => `${variable.fullName} belongs to the ${variable.profiles[0]?.displayName}`,
  );
  return {
    code: areLeftovers ? 'ZK-DIALECT-002' : 'ZK-DIALECT-001',
    subject: variables.map((variable) => variable.fullName).join(', '),
    problem: `${variableDescriptions.join(' and ')}, so the source image is ambiguous and none of its variables is applied`,
    remedy: 'remove the variables that your previous image did not read',
  };
}

/** Reports a variable that the detected image does not read, because it is misspelled or belongs to another image. */
function createIgnoredVariableFinding(
  variable: ForeignVariable,
  profile: ImageProfile | undefined,
): CompatFinding {
  const authVariable = variable.name.includes('QUORUM') ? 'ZK_QUORUM_USER' : 'ZK_CLIENT_USERS_FILE';
  const isAboutLogin = /SASL|AUTH_(SCHEME|PROVIDER|ENABLE)|ENABLE_\w*AUTH/.test(variable.name);
  const replacement = profile?.ignoredVariables[variable.name] ?? (isAboutLogin && authVariable);
  return {
    code: 'ZK-DIALECT-005',
    subject: variable.fullName,
    problem: 'the variable has no effect',
    remedy: replacement
      ? `use ${replacement} instead, or remove it`
      : 'remove it, or run `zk-entrypoint settings` to find the equivalent setting',
  };
}
