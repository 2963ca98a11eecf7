import { buildZooCfgEntries } from '../../config/render/zoo-cfg-entries.ts';
import { createFinding, type Finding } from '../../findings/finding.ts';
import { labelsAt } from '../objects/objects.ts';
import { listAt, stringAt } from '../objects/yaml-value.ts';
import type { ResolvedWorkload } from '../pods/pods.ts';

const DEFAULT_MAX_CLIENT_CNXNS = 60;

const MESHES = [
  {
    name: 'Istio',
    inject: ['sidecar.istio.io/inject', 'true'],
    proxy: 'istio-proxy',
    excludedPorts: 'traffic.sidecar.istio.io/excludeInboundPorts',
  },
  {
    name: 'Linkerd',
    inject: ['linkerd.io/inject', 'enabled'],
    proxy: 'linkerd-proxy',
    excludedPorts: 'config.linkerd.io/skip-inbound-ports',
  },
] as const;

/** Reports the limit of connections per address if a sidecar gives all clients one address. */
export function* checkServiceMesh(workload: ResolvedWorkload): Iterable<Finding> {
  const { object, pod, labels, title, pods } = workload;
  const config = pods[0]?.resolution.unvalidatedConfig;
  if (config === undefined) return;
  const limit = Number(
    buildZooCfgEntries(config.input).findLast(({ key }) => key === 'maxClientCnxns')?.value,
  );
  if (!(limit > 0 && limit <= DEFAULT_MAX_CLIENT_CNXNS)) return;
  const template = object.kind === 'Pod' ? [] : ['spec', 'template'];
  const annotations = labelsAt(object.tree, ...template, 'metadata', 'annotations');
  const containers = [...listAt(pod, 'containers'), ...listAt(pod, 'initContainers')];
  const mesh = MESHES.find(
    ({ inject: [key, value], proxy, excludedPorts }) =>
      ((labels.get(key) ?? annotations.get(key)) === value ||
        containers.some((container) => stringAt(container, 'name') === proxy)) &&
      !includesPort(annotations.get(excludedPorts) ?? '', config.settings.clientPort),
  );
  if (mesh !== undefined)
    yield createFinding('ZK-MANIFEST-050', {
      subject: `${title} ZK_MAX_CLIENT_CNXNS`,
      problem: `all clients have the address of the ${mesh.name} sidecar, so a member accepts only ${limit} connections in total`,
      remedy: 'set ZK_MAX_CLIENT_CNXNS above the number of all clients, or to 0 for no limit',
    });
}

/** `list` has ports and ranges, such as `2181,2888-3888`. */
function includesPort(list: string, port: number): boolean {
  return list.split(',').some((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return first <= port && port <= last;
  });
}
