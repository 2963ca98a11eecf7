import { createFinding, type Finding } from '../../findings/finding.ts';
import { entriesAt, listAt, parseMemoryQuantity, stringAt } from '../objects/yaml-value.ts';
import type { ResolvedWorkload } from '../pods/pods.ts';

/** Reports each request that is above its limit, in any container or in the pod itself. */
export function* checkResources({ pod, title }: ResolvedWorkload): Iterable<Finding> {
  for (const owner of [pod, ...listAt(pod, 'initContainers'), ...listAt(pod, 'containers')])
    for (const [resource] of entriesAt(owner, 'resources', 'requests')) {
      const request = stringAt(owner, 'resources', 'requests', resource);
      const limit = stringAt(owner, 'resources', 'limits', resource);
      // The margin absorbs rounding errors, as between 0.7 and 700m.
      if ((parseMemoryQuantity(request) ?? 0) <= (parseMemoryQuantity(limit) ?? Infinity) * (1 + 1e-12))
        continue;
      const ownerName = owner === pod ? 'the pod' : `the container ${stringAt(owner, 'name')}`;
      yield createFinding('ZK-MANIFEST-051', {
        subject: `${title} resources.requests.${resource}`,
        problem: `${ownerName} requests ${request}, but its limit is ${limit}, so Kubernetes rejects the pod`,
        remedy: `lower the request, or raise resources.limits.${resource}`,
      });
    }
}
