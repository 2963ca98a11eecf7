import { createFinding, type Finding } from '../../findings/finding.ts';
import type { Platform } from '../../util/mounts.ts';
import { selectPlatformAdvice } from '../../util/platform-advice.ts';
import { findKubernetesObject } from '../objects/objects.ts';
import { entriesAt, hasValueAt, listAt, stringAt, valueAt, type YamlValue } from '../objects/yaml-value.ts';
import { type ContainerContext, resolveDownwardApi } from './downward-api.ts';
import { findShellAssignments } from './shell-line.ts';

export interface ContainerVariable {
  readonly text: string;
  /** Describes the object that the value comes from, such as `ConfigMap/zk-config data.tick`. Empty for a literal value. */
  readonly origin: string;
  /** True if the value is secret and must be masked in messages. */
  readonly secret: boolean;
}

export interface ContainerEnvironment {
  readonly variables: ReadonlyMap<string, ContainerVariable>;
  /**
   * The names of the variables that are set in the pod, but whose values cannot be determined from the checked files.
   */
  readonly unknown: readonly string[];
  /**
   * True if the checked files lack a source that could set any variable, such as the ConfigMap of an `envFrom` entry.
   */
  readonly hasMissingSource: boolean;
  readonly findings: readonly Finding[];
}

/**
 * Matches the names of the variables that zk-entrypoint reads, including those of other ZooKeeper images. The manifest
 * check reports nothing about any other variable.
 */
export const SETTING_NAME_PATTERN =
  /^(ZK|ZOO|ZOOKEEPER|KAFKA|ALLOW)_|JVMFLAGS$|^JMX|^(POD_NAME|JAVA_HOME|EXTRA_ARGS|(JAVA_TOOL|JDK_JAVA|_JAVA)_OPTIONS)$/;

/** Matches the variables that Kubernetes injects for Services (service links). */
const SERVICE_LINK_NAME_PATTERN = /_SERVICE_(HOST|PORT\w*)$|_PORT(_\d+_\w+)?$/;

/**
 * Resolves the environment of a container as the kubelet does. The `envFrom` entries are applied first and then the
 * `env` entries, each in order (Kubernetes docs, "Define dependent environment variables").
 */
export function resolveContainerEnvironment(
  containerContext: ContainerContext,
  commandLine = '',
): ContainerEnvironment {
  const { object, container } = containerContext;
  const title = `${object.kind}/${object.name}`;
  const variables = new Map<string, ContainerVariable>();
  const unknownVariables = new Set<string>();
  const findings: Finding[] = [];
  let areAllEnvFromSourcesKnown = true;
  let hasMissingSource = false;
  const markUnknown = (name: string, reason: string) => {
    variables.delete(name);
    unknownVariables.add(name);
    if (SETTING_NAME_PATTERN.test(name)) findings.push(createUnknownValueFinding(`${title} ${name}`, reason));
  };
  for (const entry of listAt(container, 'envFrom')) {
    const { name, data, secret, isOptional } = resolveReference(entry, 'Ref', containerContext);
    if (data === undefined) areAllEnvFromSourcesKnown = false;
    if (data === undefined && !isOptional) {
      hasMissingSource = true;
      findings.push(createUnknownValueFinding(`${title} envFrom`, `${name} is not in the input`));
    }
    for (const [key, text] of data ?? [])
      variables.set(`${stringAt(entry, 'prefix') ?? ''}${key}`, {
        text,
        origin: `${name} data.${key}`,
        secret,
      });
  }
  for (const entry of listAt(container, 'env')) {
    const name = stringAt(entry, 'name') ?? '';
    const source = valueAt(entry, 'valueFrom');
    if (hasValueAt(source, 'configMapKeyRef') || hasValueAt(source, 'secretKeyRef')) {
      const {
        name: sourceName,
        data,
        secret,
        isOptional,
        key,
      } = resolveReference(source, 'KeyRef', containerContext);
      const text = data?.get(key);
      if (text !== undefined) variables.set(name, { text, origin: `${sourceName} data.${key}`, secret });
      else if (!isOptional)
        markUnknown(name, data ? `${sourceName} has no key ${key}` : `${sourceName} is not in the input`);
      // A member cannot start without a server list, so its source is left out of the input rather than absent.
      else if (data === undefined && name === 'ZK_REPLICAS')
        markUnknown(name, `${sourceName} is not in the input`);
      continue;
    }
    if (hasValueAt(source)) {
      const text = resolveDownwardApi(source, containerContext);
      if (text === undefined) markUnknown(name, 'the value is available only when the pod runs');
      else variables.set(name, { text, origin: '', secret: false });
      continue;
    }
    // `$(NAME)` expands to an earlier variable and `$$` to a dollar sign. An unresolved reference stays as it is.
    const rawValue = stringAt(entry, 'value') ?? '';
    const references = [...rawValue.matchAll(/\$\$|\$\(([\w.-]+)\)/g)].flatMap(
      ([, reference]) => reference ?? [],
    );
    const unresolvedReferences = references.filter((reference) => !variables.has(reference));
    const text = rawValue.replaceAll(/\$\$|\$\(([\w.-]+)\)/g, (match, reference) =>
      reference === undefined ? '$' : (variables.get(reference)?.text ?? match),
    );
    // The value is unknown if it refers to a variable that may still be set at runtime. Such a variable can come from a
    // service link, or from a ConfigMap or Secret that is not in the checked files.
    if (
      unresolvedReferences.some(
        (reference) =>
          !areAllEnvFromSourcesKnown ||
          unknownVariables.has(reference) ||
          SERVICE_LINK_NAME_PATTERN.test(reference),
      )
    )
      markUnknown(name, `the value refers to ${[...new Set(unresolvedReferences)].join(', ')}`);
    else
      variables.set(name, {
        text,
        origin: '',
        secret: references.some((reference) => variables.get(reference)?.secret),
      });
  }
  // The value of a variable that the container's shell command assigns is unknown. An assignment matters only if the
  // server inherits the variable: the shell exports it, or it is already in the environment.
  for (const [name, isExported] of findShellAssignments(commandLine))
    if (isExported || variables.has(name)) markUnknown(name, 'the shell command sets the variable');
  return {
    variables,
    unknown: [...unknownVariables].filter((name) => SETTING_NAME_PATTERN.test(name)),
    hasMissingSource,
    findings,
  };
}

/** Looks up the ConfigMap or Secret that an env or envFrom entry refers to. `data` is undefined if the object is not in the input. */
function resolveReference(
  entry: YamlValue,
  suffix: 'Ref' | 'KeyRef',
  { objects, object: { namespace } }: ContainerContext,
) {
  const isSecret = hasValueAt(entry, `secret${suffix}`);
  const reference = valueAt(entry, `${isSecret ? 'secret' : 'configMap'}${suffix}`);
  const kind = isSecret ? 'Secret' : 'ConfigMap';
  const name = stringAt(reference, 'name') ?? '';
  const referencedObject = findKubernetesObject(objects, { kind, name, namespace });
  return {
    name: `${kind}/${name}`,
    secret: isSecret,
    data: referencedObject && readDataEntries(referencedObject.tree),
    isOptional: valueAt(reference, 'optional') === true,
    key: stringAt(reference, 'key') ?? '',
  };
}

/** Returns the entries of a ConfigMap or Secret, with the base64 values of a Secret decoded. */
export function readDataEntries(object: YamlValue): Map<string, string> {
  const isSecret = stringAt(object, 'kind') === 'Secret';
  const readField = (field: string, decode: (text: string) => string) =>
    entriesAt(object, field).map(([key, value]) => [key, decode(stringAt(value) ?? '')] as const);
  return new Map([
    ...readField('data', (text) => (isSecret ? Buffer.from(text, 'base64').toString() : text)),
    ...readField('stringData', (text) => text),
  ]);
}

/** Creates the note that tells the user that a value cannot be determined from the checked files. */
export function createUnknownValueFinding(
  subject: string,
  reason: string,
  platform: Platform = 'kubernetes',
): Finding {
  return createFinding('ZK-MANIFEST-018', {
    subject,
    problem: `${reason}, so the value is unknown and is checked as if it were not set`,
    remedy: selectPlatformAdvice(platform, {
      kubernetes:
        'pass the missing object with another --manifest, or check the running pod: kubectl exec zk-0 -- zk-entrypoint check',
      docker: 'check the container: docker compose run --rm SERVICE zk-entrypoint check',
    }),
  });
}
