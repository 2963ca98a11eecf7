import { parse } from 'dotenv';
import { IMAGE_VOLUME } from '../../config/settings/data-directories.ts';
import type { VersionAssumption } from '../../config/sources.ts';
import { createFinding, type Finding } from '../../findings/finding.ts';
import { checkDataLeftInOldContainer } from '../checks/volumes.ts';
import {
  countAt,
  entriesAt,
  hasValueAt,
  listAt,
  stringAt,
  valueAt,
  type YamlValue,
} from '../objects/yaml-value.ts';
import {
  detectOtherImage,
  getCommandLine,
  looksLikeZooKeeper,
  resolveImage,
  splitShellWords,
  startsZooKeeperServer,
} from '../pods/command.ts';
import {
  type ContainerEnvironment,
  type ContainerVariable,
  createUnknownValueFinding,
  SETTING_NAME_PATTERN,
} from '../pods/environment.ts';
import { resolvePod } from '../pods/resolve-pod.ts';
import { findShellAssignments } from '../pods/shell-line.ts';
import { isWithin } from '../pods/volumes.ts';
import { buildCheckResult, buildSkippedResult, type CheckResult } from '../result.ts';
import { checkDirectoryPermissions, checkUnmountedData } from './directories.ts';
import { checkStopGracePeriod } from './grace-period.ts';
import { checkHealthcheck } from './healthcheck.ts';
import { interpolate } from './interpolate.ts';
import { listMounts } from './mounts.ts';
import { checkMissingServerList, checkPeerConnectivity, findPeers } from './peers.ts';
import { describeComposeReach } from './ports.ts';
import type { ComposeContext, ComposeFile, ComposeService } from './service.ts';

/** A placeholder for the container id, which Docker uses as the default host name. */
const PLACEHOLDER_CONTAINER_ID = '0123456789ab';

/** Checks every service of a Compose file that runs ZooKeeper, in the order of the file. */
export async function checkComposeFile(
  file: ComposeFile,
  versionAssumption: VersionAssumption,
): Promise<CheckResult[]> {
  const dotenvFile = file.read('.env');
  const context = {
    ...file,
    dotenv: { ...(dotenvFile.ok && parse(dotenvFile.text)), ...file.shellVariables },
  };
  const entries: (ComposeService | CheckResult)[] = [];
  for (const [name, service] of entriesAt(file.document, 'services')) {
    const container = toContainer(service, context);
    if (startsZooKeeperServer(container))
      entries.push(await resolveService({ name, service, container }, context, versionAssumption));
    else if (looksLikeZooKeeper(container, name))
      entries.push(buildSkippedResult(`service/${name}`, container));
  }
  const services = entries.filter((entry) => 'pod' in entry);
  return entries.map((entry) => ('pod' in entry ? checkService(entry, services, context) : entry));
}

async function resolveService(
  {
    name,
    service,
    container,
  }: { readonly name: string; readonly service: YamlValue; readonly container: YamlValue },
  context: ComposeContext,
  versionAssumption: VersionAssumption,
): Promise<ComposeService> {
  const title = `service/${name}`;
  const imageProfile = detectOtherImage(container);
  const mounts = listMounts(service, context);
  // Docker creates an anonymous volume for the VOLUME that the image declares. That volume does not count as a mount
  // here, because the `start` command does not count it either.
  const isMounted = (directory: string) =>
    mounts.some(
      ({ target, isAnonymous }) => isWithin(directory, target) && !(isAnonymous && target === IMAGE_VOLUME),
    );
  const hostName = interpolate(stringAt(service, 'hostname') ?? PLACEHOLDER_CONTAINER_ID, context.dotenv);
  const environment = resolveServiceEnvironment(title, service, getCommandLine(container), context);
  const memoryLimitText =
    stringAt(service, 'mem_limit') ?? stringAt(service, 'deploy', 'resources', 'limits', 'memory');
  const pod = await resolvePod(
    {
      ...environment,
      unknown: [...environment.unknown, ...(hostName.missing.length > 0 ? ['POD_NAME'] : [])],
      title,
      name,
      imageProfile,
      line: getCommandLine(container),
      hostName: hostName.value,
      memoryLimit: memoryLimitText?.toUpperCase().replace(/([KMG])B?$/, '$1i'),
      isMounted,
      compose: {
        mountPoints: mounts.map(({ target }) => target),
        isPlainImage: /-plain(@|$)/.test(stringAt(container, 'image') ?? ''),
      },
      // Reads configs, secrets and bind-mounted files from the host.
      readMountedFile(path) {
        const {
          source,
          target,
          file: configFile,
        } = mounts.find((mount) => isWithin(path, mount.target)) ?? {};
        if (configFile !== undefined) return configFile;
        if (source === undefined || target === undefined) return undefined;
        const relativePath = path.slice(target.length);
        const file = context.read(`${source}${relativePath}`);
        if (file.ok) return { text: String(file.bytes ?? file.text), secret: false };
        const mountSource = context.read(source);
        // The file could not be read. If the source of the bind mount is missing too, the file's content is unknown.
        // The exception is a path in a subdirectory of the mount. That mount is usually a data directory that the first
        // run will create, so it has no files yet.
        return mountSource.ok || mountSource.exists || /\/.*\//.test(relativePath)
          ? undefined
          : 'unavailable';
      },
    },
    versionAssumption,
  );
  return { name, title, tree: service, container, imageProfile, mounts, pod };
}

function checkService(
  service: ComposeService,
  services: readonly ComposeService[],
  context: ComposeContext,
): CheckResult {
  const { title, tree, container, imageProfile, mounts, pod } = service;
  const mountInfo = { mounts: mounts.map(({ target }) => target), platform: 'compose' } as const;
  const findings = [...checkDataLeftInOldContainer({ title, imageProfile }, pod, mountInfo)];
  if (findings.length === 0 && !hasValueAt(tree, 'volumes_from'))
    findings.push(...checkUnmountedData(service));
  const replicas = countAt(tree, countAt(tree, 1, 'deploy', 'replicas'), 'scale');
  if (replicas > 1 && pod.ensemble?.members.length === 1)
    findings.push(
      createFinding('ZK-MANIFEST-015', {
        subject: `${title} replicas`,
        problem: `there are ${replicas} replicas, but the settings list only 1 member, so each container would be a separate ensemble`,
        remedy: 'set the number of replicas to 1, or define one service per member',
      }),
    );
  const peers = findPeers(service, services);
  findings.push(
    ...checkDirectoryPermissions(service, context),
    ...checkHealthcheck(service, peers),
    ...checkStopGracePeriod(service),
    ...checkPeerConnectivity(service, peers, context),
    ...checkMissingServerList(service, services),
  );
  return buildCheckResult({
    title,
    isComposeService: true,
    container,
    imageProfile,
    pods: [pod],
    findings,
    access: describeComposeReach(service, context),
  });
}

/**
 * Converts a Compose service to a Kubernetes container. Compose's `entrypoint` becomes the container's `command`, and
 * Compose's `command` becomes its `args`.
 */
function toContainer(service: YamlValue, { dotenv, images }: ComposeContext): YamlValue {
  const readArgs = (name: string) => {
    const rawValue = valueAt(service, name);
    return typeof rawValue === 'string' ? splitShellWords(rawValue) : rawValue;
  };
  const image = interpolate(stringAt(service, 'image') ?? '', dotenv).value;
  return { image: resolveImage(image, images), command: readArgs('entrypoint'), args: readArgs('command') };
}

function resolveServiceEnvironment(
  title: string,
  service: YamlValue,
  commandLine: string,
  { name: composeFileName, document, dotenv, read }: ComposeContext,
): ContainerEnvironment {
  const variables = new Map<string, ContainerVariable>();
  const unknownVariables: string[] = [];
  const findings: Finding[] = [];
  const overrideFileName = composeFileName.replace(/\.ya?ml$/, '.override$&');
  const unreadSources = [
    ...(overrideFileName !== composeFileName && read(overrideFileName).ok ? ['an override file'] : []),
    ...(hasValueAt(service, 'extends') ? ['the service that it extends'] : []),
    ...(hasValueAt(document, 'include') ? ['an included file'] : []),
  ];
  let hasMissingSource = unreadSources.length > 0;
  if (hasMissingSource)
    findings.push(
      createFinding('ZK-MANIFEST-018', {
        subject: title,
        problem: `${unreadSources.join(' or ')} may change the service, and is not checked`,
        remedy: 'check the merged file: docker compose config | zk-entrypoint check --manifest -',
      }),
    );
  // env_file is a path, a list of paths, or a list of `{ path, required }`.
  const envFileEntries = [valueAt(service, 'env_file')].flat().flatMap((entry) => {
    const path = stringAt(entry, 'path') ?? stringAt(entry);
    const file = path === undefined ? undefined : read(interpolate(path, dotenv).value);
    if (file?.ok) return Object.entries(parse(file.text));
    if (file !== undefined && stringAt(entry, 'required') !== 'false') {
      hasMissingSource = true;
      findings.push(createUnknownValueFinding(`${title} env_file`, `${path} ${file.problem}`, 'container'));
    }
    return [];
  });
  // As in Compose, later entries win: `environment` overrides `env_file`, and a later env file overrides an earlier
  // one.
  for (const [key, rawValue] of [...envFileEntries, ...listEnvironmentEntries(service)]) {
    // A variable without a value inherits it from .env or from the shell.
    const { value, missing } = interpolate(rawValue ?? `\${${key}}`, dotenv);
    variables.delete(key);
    if (missing.length === 0) variables.set(key, { text: value, origin: '', secret: /PASSWORD/.test(key) });
    else {
      findings.push(
        createUnknownValueFinding(
          `${title} environment.${key}`,
          `the value refers to ${missing.join(', ')}`,
          'container',
        ),
      );
      unknownVariables.push(key);
    }
  }
  for (const [key, isExported] of findShellAssignments(commandLine))
    if (SETTING_NAME_PATTERN.test(key) && (variables.delete(key) || isExported)) {
      findings.push(
        createUnknownValueFinding(`${title} ${key}`, 'the shell command sets the variable', 'container'),
      );
      unknownVariables.push(key);
    }
  return { variables, unknown: unknownVariables, hasMissingSource, findings };
}

/**
 * Lists the entries of a service's `environment`, which is either a list of `NAME=value` or a mapping. The value is
 * null for a variable that is listed without one, and so inherits its value from the shell.
 */
function listEnvironmentEntries(service: YamlValue): (readonly [name: string, text: string | null])[] {
  const listFormEntries = listAt(service, 'environment').map((item) => {
    const [, name = '', text = null] = /^([^=]*)(?:=(.*))?$/s.exec(stringAt(item) ?? '') ?? [];
    return [name, text] as const;
  });
  const mappingFormEntries = entriesAt(service, 'environment').map(
    ([name, text]) => [name, stringAt(text) ?? null] as const,
  );
  return [...listFormEntries, ...mappingFormEntries];
}
