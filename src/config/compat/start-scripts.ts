/** Applies zookeeper-env.sh and java.env, which ZooKeeper's own scripts source before they start a server (bin/zkEnv.sh). */
import type { Variables } from '../../util/input.ts';
import { GENERATED_JAVA_ENV_PATTERN } from '../render/plan.ts';
import type { SettingSources } from '../settings/read-setting.ts';
import { type CompatFinding, createTranslatedValue, type TranslationInput } from './image-profile.ts';
import { joinValues } from './map-to-settings.ts';
import { listConfigDirs } from './mounted-zoo-cfg.ts';

/** The variables with which such a script configures the JVM. It need not export them. */
export const SCRIPT_SETTINGS = [
  ...['JVMFLAGS', 'SERVER_JVMFLAGS'],
  ...['DISABLE', 'PORT', 'LOCALONLY', 'AUTH', 'SSL', 'LOG4J', 'HOSTNAME'].map((name) => `JMX${name}`),
];
/** These name the files of the old image. */
export const IGNORED_SCRIPT_VARIABLES = ['JAVA_HOME', 'CLASSPATH', 'ZOOCFG', 'ZOOCFGDIR', 'ZOO_LOG_DIR'];

/** Returns the user's scripts in the first configuration directory that has any, in the order in which they run. */
export function listStartScripts(input: Pick<TranslationInput, 'variables' | 'readText'>): string[] {
  const isUserScript = (path: string) => {
    const file = input.readText(path);
    return file.ok
      ? /^\s*[^\s#]/m.test(file.text) && !GENERATED_JAVA_ENV_PATTERN.test(file.text)
      : file.exists;
  };
  const listScripts = (directory: string) =>
    [`${directory}/zookeeper-env.sh`, `${directory}/java.env`].filter(isUserScript);
  return (
    listConfigDirs(input)
      .map(listScripts)
      .find((paths) => paths.length > 0) ?? []
  );
}

/**
 * Adds the variables that the scripts have changed to the sources of the settings, and to the JVM's environment. A
 * script overrides the container's variables, but the JVM flags in those are kept, before the script's own.
 */
export function applyScriptChanges(sources: SettingSources, changes: Variables, paths: readonly string[]) {
  const label = paths.join(', ');
  const isIgnored = (name: string) =>
    IGNORED_SCRIPT_VARIABLES.includes(name) || /^ZK_(?!(SERVER|CLIENT)_HEAP$)/.test(name);
  const environment = Object.fromEntries(Object.entries(changes).filter(([name]) => !isIgnored(name)));
  const variables = { ...sources.variables, ...environment };
  const envFileVariables = { ...sources.envFile?.variables };
  const foreign = new Map(sources.foreign);
  for (const name of SCRIPT_SETTINGS.filter((candidate) => candidate in changes)) {
    const words = (changes[name] ?? '').split(/\s+/);
    const isFlags = name.endsWith('FLAGS');
    const ownFlags = (isFlags && (sources.variables[name] || envFileVariables[name])?.split(/\s+/)) || [];
    const text = [...ownFlags.filter((flag) => !words.includes(flag)), ...words].join(' ').trim();
    const values = [(isFlags && foreign.get(name)) || [], createTranslatedValue(text, label)].flat();
    if (text !== '') foreign.set(name, joinValues(values, ' '));
    delete variables[name];
    delete envFileVariables[name];
  }
  const ignoredNames = Object.keys(changes).filter(isIgnored);
  const finding: CompatFinding = {
    code: 'ZK-DIALECT-011',
    subject: label,
    problem: `these variables have no effect in a script: ${ignoredNames.join(', ')}`,
    remedy: 'remove them, or set them in the environment of the container',
  };
  const envFile = sources.envFile && { envFile: { ...sources.envFile, variables: envFileVariables } };
  return {
    sources: { ...sources, ...envFile, variables, foreign },
    environment,
    findings: ignoredNames.length > 0 ? [finding] : [],
  };
}
