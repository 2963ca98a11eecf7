import { findKubernetesObject } from '../objects/objects.ts';
import { entriesAt, listAt, stringAt, valueAt, type YamlValue } from '../objects/yaml-value.ts';
import { readDataEntries } from './environment.ts';
import type { PodDescription } from './resolve-pod.ts';
import type { Workload } from './workload.ts';

/**
 * Finds the volume that contains a path in the container. If several mounts contain the path, the deepest one applies.
 */
export function findVolume({ object, pod, container }: Workload, path: string) {
  const [mount] = listAt(container, 'volumeMounts')
    .map((tree) => ({
      tree,
      // The kubelet makes a relative mountPath absolute (MakeAbsolutePath).
      mountedAt: `/${stringAt(tree, 'mountPath') ?? ''}`.replace(/^\/+/, '/').replace(/\/+$/, ''),
    }))
    .filter(({ mountedAt }) => isWithin(path, mountedAt))
    .toSorted((a, b) => b.mountedAt.length - a.mountedAt.length);
  if (mount === undefined) return undefined;
  const { tree, mountedAt } = mount;
  const name = stringAt(tree, 'name') ?? '';
  const claimTemplates = listAt(object.tree, 'spec', 'volumeClaimTemplates');
  const claimTemplate = claimTemplates.find((candidate) => stringAt(candidate, 'metadata', 'name') === name);
  const volume = listAt(pod, 'volumes').find((candidate) => stringAt(candidate, 'name') === name);
  if (claimTemplate === undefined && volume === undefined) return undefined;
  const relativePathParts = [stringAt(tree, 'subPath') ?? '', path.slice(mountedAt.length + 1)];
  return {
    name,
    ...(claimTemplate === undefined
      ? getVolumeSource(volume)
      : { type: 'claim', source: valueAt(claimTemplate, 'spec') }),
    mountedAt,
    isReadOnly:
      valueAt(tree, 'readOnly') === true || valueAt(volume, 'persistentVolumeClaim', 'readOnly') === true,
    relativePath: relativePathParts.filter((part) => part !== '').join('/'),
  };
}

/** Checks whether `path` equals `directory` or lies inside it. */
export function isWithin(path: string, directory: string): boolean {
  return path === directory || path.startsWith(`${directory}/`);
}

/**
 * Returns the type of a volume, such as `configMap`, and the fields of that type. Kubernetes treats a volume without a
 * type as an emptyDir (SetDefaults_Volume).
 */
function getVolumeSource(volume: YamlValue): { readonly type: string; readonly source: YamlValue } {
  const [type, source] = entriesAt(volume).find(([key]) => key !== 'name') ?? ['emptyDir', undefined];
  return { type, source };
}

/**
 * Reads a file that is mounted from a ConfigMap or Secret. The result is `unavailable` if the file may exist, but its
 * content is not in the checked files.
 */
export function readMountedFile(
  workload: Workload,
  path: string,
): ReturnType<PodDescription['readMountedFile']> {
  const volume = findVolume(workload, path);
  if (volume === undefined) return undefined;
  const { type, source, mountedAt, relativePath } = volume;
  const isSecret = type === 'secret';
  if (type === 'projected') return 'unavailable';
  // The content of any other volume type, such as a PVC, is unknown. The file is assumed to possibly exist only if the
  // volume is mounted at the file itself or at its directory. An emptyDir must also be filled first.
  if (!isSecret && type !== 'configMap') {
    const isEmpty = type === 'emptyDir' && !canInitContainerWrite(workload, volume);
    return isEmpty || path.slice(mountedAt.length + 1).includes('/') ? undefined : 'unavailable';
  }
  const name = stringAt(source, 'secretName') ?? stringAt(source, 'name') ?? '';
  const { namespace } = workload.object;
  const sourceObject = findKubernetesObject(workload.objects, {
    kind: isSecret ? 'Secret' : 'ConfigMap',
    name,
    namespace,
  });
  if (sourceObject === undefined) return 'unavailable';
  // If the volume has an `items` list, only the keys in that list are mounted, each under its own `path`.
  const items = listAt(source, 'items');
  const item = items.find((candidate) => stringAt(candidate, 'path') === relativePath);
  const text = readDataEntries(sourceObject.tree).get(
    items.length === 0 ? relativePath : (stringAt(item, 'key') ?? ''),
  );
  return text === undefined ? undefined : { text, secret: isSecret };
}

function canInitContainerWrite(
  { pod }: Workload,
  { name, relativePath }: { readonly name: string; readonly relativePath: string },
): boolean {
  return listAt(pod, 'initContainers')
    .flatMap((container) => listAt(container, 'volumeMounts'))
    .filter((mount) => stringAt(mount, 'name') === name && valueAt(mount, 'readOnly') !== true)
    .map((mount) => stringAt(mount, 'subPath'))
    .some((subPath) => !subPath || isWithin(relativePath, subPath));
}

/**
 * Returns a command line followed by the content of each mounted script that it refers to. Scripts whose content is not
 * in the checked files are left out.
 */
export function appendMountedScripts(workload: Workload, commandLine: string): string {
  const files = (commandLine.match(/\/[\w./-]+/g) ?? []).map((path) => readMountedFile(workload, path));
  return [commandLine, ...files.flatMap((file) => (typeof file === 'object' ? file.text : []))].join('\n');
}
