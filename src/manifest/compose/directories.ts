import { IMAGE_VOLUME } from '../../config/settings/data-directories.ts';
import { createFinding, type Finding, type ProblemAndRemedy } from '../../findings/finding.ts';
import { suggestDockerOwnershipRemedy, suggestWriteRemedy } from '../../storage/write-errors.ts';
import type { UserIds } from '../../util/user-ids.ts';
import { listRequiredDirectories, WRITABLE_IMAGE_DIRECTORIES } from '../image-directories.ts';
import { stringAt, valueAt } from '../objects/yaml-value.ts';
import { isWithin } from '../pods/volumes.ts';
import { interpolate } from './interpolate.ts';
import type { ComposeContext, ComposeService, Ownership } from './service.ts';

/** Reports data directories that are not on a named volume or bind mount, for example because of a mistyped mount path. */
export function checkUnmountedData({ title, pod, mounts }: ComposeService): Finding[] {
  const { dataDir, dataLogDir } = pod.resolution.settings;
  const unmountedDirectories = [...new Set([dataDir, dataLogDir])].filter((directory) => {
    const mount = mounts.find(({ target }) => isWithin(directory, target));
    // The zk-entrypoint image declares /var/lib/zookeeper as a VOLUME, so Docker creates an anonymous volume there. If
    // the user mounts a volume at a parent directory, the anonymous volume hides it and receives the data instead.
    return (
      mount === undefined ||
      mount.isAnonymous ||
      (isWithin(directory, IMAGE_VOLUME) && !isWithin(mount.target, IMAGE_VOLUME))
    );
  });
  if (!pod.hasKnownDataDirs || unmountedDirectories.length === 0) return [];
  return [
    createFinding('ZK-MANIFEST-014', {
      subject: `${title} volumes`,
      problem: `no named volume or bind mount holds ${unmountedDirectories.join(' and ')}, so the data is lost when the container is removed`,
      remedy: 'mount a volume there, or correct the path of the mount',
    }),
  ];
}

const WRITE_AND_EXECUTE_BITS = 0o3;
const IMAGE_DIRECTORY_OWNERSHIP: Ownership = { uid: 1_000, gid: 0, mode: 0o775 };
/**
 * The lowest host uid to which rootless Docker and Podman map the users of a container (subuid(5)). A host directory
 * whose owner has this uid or a higher one may belong to the container's user, so it is not reported as unwritable.
 */
const FIRST_SUBORDINATE_UID = 100_000;

/**
 * Reports directories that the container's user could not write to on this host. Nothing is reported for a container
 * that starts as root, because zk-entrypoint then chowns the directories.
 */
export function* checkDirectoryPermissions(
  service: ComposeService,
  context: ComposeContext,
): Generator<Finding> {
  const { title, tree, container, pod } = service;
  const imageUser = /-root(@|$)/.test(stringAt(container, 'image') ?? '') ? 'root' : '';
  const user = parseUser(interpolate(stringAt(tree, 'user') ?? imageUser, context.dotenv).value);
  if (user === undefined || user.uid === 0 || !pod.hasKnownDataDirs) return;
  const isMounted = (directory: string) => service.mounts.some(({ target }) => isWithin(directory, target));
  const problems = listRequiredDirectories(pod.resolution, isMounted).flatMap(
    (directory) => explainUnwritable(directory, user, service, context) ?? [],
  );
  for (const problemAndRemedy of new Map(problems.map((entry) => [entry.problem, entry])).values())
    yield createFinding('ZK-MANIFEST-044', { subject: `${title} volumes`, ...problemAndRemedy });
}

/**
 * Parses the `user` key of a Compose service into a uid and a gid. The result is undefined for an unknown user or group
 * name. If no group is given, a uid that is not in the image's /etc/passwd gets group 0.
 */
function parseUser(text: string): UserIds | undefined {
  const [name = '', group] = text.split(':');
  const parseId = (part: string) =>
    /^(zookeeper)?$/.test(part) ? 1_000 : part === 'root' ? 0 : Number(part);
  const uid = parseId(name);
  const gid = group === undefined ? (uid === 1_000 ? uid : 0) : parseId(group);
  return Number.isInteger(uid) && Number.isInteger(gid) ? { uid, gid } : undefined;
}

function canWrite(user: UserIds, { uid, gid, mode }: Ownership): boolean {
  const permissionBitShift = user.uid === uid ? 6 : user.gid === gid ? 3 : 0;
  return ((mode >> permissionBitShift) & WRITE_AND_EXECUTE_BITS) === WRITE_AND_EXECUTE_BITS;
}

function explainUnwritable(
  directory: string,
  user: UserIds,
  { tree, mounts }: ComposeService,
  context: ComposeContext,
): ProblemAndRemedy | undefined {
  const tmpfsPaths = [valueAt(tree, 'tmpfs'), '/dev/shm']
    .flat()
    .flatMap((entry) => stringAt(entry)?.split(':', 1) ?? []);
  if (tmpfsPaths.some((path) => isWithin(directory, path))) return undefined;
  const mount = mounts.find(({ target }) => isWithin(directory, target));
  if (mount?.source !== undefined) {
    const { source, target } = mount;
    if (/^~|\$/.test(source)) return undefined;
    const directoryOwner = context.readOwnership?.(`${source}${directory.slice(target.length)}`) ?? 'unknown';
    const owner =
      directoryOwner === 'missing' ? (context.readOwnership?.(source) ?? 'unknown') : directoryOwner;
    if (owner === 'missing')
      return {
        problem: `${source} does not exist on this host, and Docker would create it with root as the owner, so uid ${user.uid} cannot write to it`,
        remedy: suggestDockerOwnershipRemedy(user.uid, 0),
      };
    if (owner === 'unknown' || owner.uid >= FIRST_SUBORDINATE_UID || canWrite(user, owner)) return undefined;
    return {
      problem: `${source} belongs to uid ${owner.uid} on this host, so uid ${user.uid} cannot write to it`,
      remedy: suggestDockerOwnershipRemedy(user.uid, owner.uid),
    };
  }
  if (mount === undefined && valueAt(tree, 'read_only') === true && !isWithin(directory, IMAGE_VOLUME))
    return {
      problem: `${directory} is read-only because the service sets read_only`,
      remedy: 'add the directory to the tmpfs list of the service, or mount a volume there',
    };
  // A new volume inherits the content and the owner of its mount point in the image.
  const existsInImage = WRITABLE_IMAGE_DIRECTORIES.some(
    (path) => isWithin(directory, path) && (mount === undefined || isWithin(path, mount.target)),
  );
  if (
    existsInImage
      ? canWrite(user, IMAGE_DIRECTORY_OWNERSHIP)
      : mount === undefined && /^(\/var)?\/tmp\//.test(directory)
  )
    return undefined;
  if (existsInImage)
    return {
      problem: `${mount?.target ?? directory} belongs to uid 1000 and group 0, so uid ${user.uid} cannot write to it`,
      remedy: suggestWriteRemedy({ errorCode: 'EACCES', ...user, isInImage: true }, 'container'),
    };
  const problem =
    mount === undefined
      ? `${directory} is not in the image, so uid ${user.uid} cannot write to it`
      : `a new volume at ${mount.target} belongs to root, so uid ${user.uid} cannot write to it`;
  return { problem, remedy: suggestDockerOwnershipRemedy(user.uid, 0, true) };
}
