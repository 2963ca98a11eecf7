import { bitnami } from './bitnami.ts';
import { confluent } from './confluent.ts';
import { type DirectoryInspector, IMAGE_DATA_DIRS, isKafkaVariable } from './detect.ts';
import type { ImageProfile } from './image-profile.ts';
import { officialImage } from './official-image.ts';

/** The descriptions of all ZooKeeper images from which users can migrate without changing their variables. */
export const imageProfiles: readonly ImageProfile[] = [bitnami, officialImage, confluent];

/** A variable of another image that is set in the environment. */
export interface ForeignVariable {
  /** The variable name as it appears in the environment, which may end in `_FILE`. */
  readonly fullName: string;
  readonly value: string;
  /** The base name of the variable. For `ZOO_SERVERS_FILE`, which names a file with the value, it is `ZOO_SERVERS`. */
  readonly name: string;
  /** The ZooKeeper images (Bitnami's, Confluent's or the official one) that read this variable. */
  readonly profiles: readonly ImageProfile[];
}

/**
 * Determines which ZooKeeper images read a variable. The lookup tries the exact name, then the name without `_FILE`,
 * and then the prefix with which an image accepts any zoo.cfg key (ZOO_CFG_).
 */
export function classifyForeignVariable(fullName: string, value: string): ForeignVariable {
  for (const name of [fullName, fullName.replace(/_FILE$/, '')]) {
    const profiles = imageProfiles.filter(
      (profile) => name in profile.rules || name in profile.ignoredVariables,
    );
    if (profiles.length > 0) return { fullName, value, name, profiles };
  }
  const profiles = imageProfiles.filter(
    ({ prefix }) => prefix !== undefined && prefix !== fullName && fullName.startsWith(prefix),
  );
  return { fullName, value, name: fullName, profiles };
}

export interface ImageDetectionResult {
  readonly profile?: ImageProfile | undefined;
  /**
   * Empty unless the variables belong to several images and no image could be chosen. It then has one variable per
   * image, as an example for the error message.
   */
  readonly conflictingVariables: readonly ForeignVariable[];
}

/**
 * Detects which ZooKeeper image the variables were written for. A variable that only one image supports identifies that
 * image. If there is no such variable, the format of the server list decides. Variables that several images support
 * have the same meaning in each of them.
 */
export function detectImageProfile(
  variables: readonly ForeignVariable[],
  inspector: DirectoryInspector = {},
): ImageDetectionResult {
  // KAFKA_* variables do not identify Confluent's image, because many unrelated pods have them too.
  const recognizedVariables = variables.filter(
    (variable) => variable.profiles.length > 0 && !isKafkaVariable(variable.fullName),
  );
  if (recognizedVariables.length === 0) return { conflictingVariables: [] };
  let identifyingVariables = findIdentifyingVariables(recognizedVariables);
  // If several images match, try again without the ALLOW_* variables. Bitnami's ALLOW_ANONYMOUS_LOGIN configures
  // nothing, and users often copy it into deployments of other images.
  if (identifyingVariables.length > 1)
    identifyingVariables = findIdentifyingVariables(
      recognizedVariables.filter((variable) => !variable.fullName.startsWith('ALLOW_')),
    );
  if (identifyingVariables.length === 0)
    return { conflictingVariables: [], profile: detectByServerList(recognizedVariables)[0] ?? officialImage };
  const candidates = identifyingVariables.flatMap((variable) => variable.profiles);
  const profile =
    candidates.length === 1
      ? candidates[0]
      : resolveMixedVariables(candidates, recognizedVariables, inspector);
  return { conflictingVariables: profile === undefined ? identifyingVariables : [], profile };
}

/**
 * Detects the image again, with the format of ZOO_SERVERS as evidence. Two images read that variable, so on its own it
 * identifies neither, and a single variable of Confluent's image would outweigh it. `list` is its value.
 */
export function detectImageProfileWithServerList(
  variables: readonly ForeignVariable[],
  list: string,
  inspector: DirectoryInspector,
): ImageDetectionResult {
  const identifyImage = (variable: ForeignVariable): ForeignVariable => {
    const withList = { ...variable, value: list };
    return { ...withList, profiles: detectByServerList([withList]) };
  };
  return detectImageProfile(
    variables.map((variable) => (variable.name === 'ZOO_SERVERS' ? identifyImage(variable) : variable)),
    inspector,
  );
}

/** For each ZooKeeper image, returns the first of the given variables that only this image reads, if there is one. */
function findIdentifyingVariables(variables: readonly ForeignVariable[]): ForeignVariable[] {
  return imageProfiles.flatMap(
    (profile) =>
      variables.find((variable) => variable.profiles.length === 1 && variable.profiles[0] === profile) ?? [],
  );
}

export const isOfficialServerList = (list: string): boolean => /(^|\s)server\.\d+=/.test(list);

/**
 * Returns the images that the server list variables belong to. Both Bitnami's image and the official image read
 * ZOO_SERVERS, so the format of its value decides between them.
 */
function detectByServerList(variables: readonly ForeignVariable[]): ImageProfile[] {
  return variables.flatMap(({ name, value }) => {
    if (name === 'ZOOKEEPER_SERVERS') return confluent;
    if (name !== 'ZOO_SERVERS') return [];
    return isOfficialServerList(value) ? officialImage : bitnami;
  });
}

/**
 * Matches a `NAME=value` pair that sets a variable to its default for a standalone server. Ignoring such a variable
 * changes nothing.
 */
const DEFAULT_ASSIGNMENT_PATTERN =
  /^(ZOO(KEEPER)?_(MY|SERVER)_ID=1|(ZOOKEEPER_CLIENT_PORT|ZOO_PORT_NUMBER)=2181|ZOOKEEPER_TICK_TIME=2000|ALLOW_\w+=.*)$/;

/**
 * Chooses one image when variables of several images are set, which happens when users copy from different examples.
 *
 * The mount path of the data volume and the format of the server list are considered first. If they point to different
 * images, the result is undefined. If neither points to an image, the result is the image that supports every variable
 * with a non-default value.
 */
function resolveMixedVariables(
  candidates: readonly ImageProfile[],
  variables: readonly ForeignVariable[],
  { isMounted }: DirectoryInspector,
): ImageProfile | undefined {
  const profilesWithMountedVolume = candidates.filter(({ id }) => isMounted?.(IMAGE_DATA_DIRS[id].data));
  const indicatedProfiles = [...new Set([...profilesWithMountedVolume, ...detectByServerList(variables)])];
  if (indicatedProfiles.length > 0) return indicatedProfiles.length === 1 ? indicatedProfiles[0] : undefined;
  const nonDefaultVariables = variables.filter(
    (variable) => !DEFAULT_ASSIGNMENT_PATTERN.test(`${variable.fullName}=${variable.value}`),
  );
  return candidates.find((profile) =>
    nonDefaultVariables.every((variable) => variable.profiles.includes(profile)),
  );
}
