import { extractObjects, type KubernetesObject } from '../../../src/manifest/objects/objects.ts';
import { type Network, plainImage } from '../../support/container-engine.ts';
import { renderChartTemplates, type Values } from '../../support/helm.ts';
import { parseYamlDocuments } from '../../unit/manifest/manifests.ts';
import { type Pod, startPodContainer, waitForServingPod } from './pod.ts';
import { buildPodContainerSpec, listStatefulSetPods } from './rendered-pod.ts';

/** Renders the chart with these values, starts a container for each pod, and waits until all of them are serving. */
export async function startChart(network: Network, values: Values = {}) {
  const [, repository = '', tag = ''] = /^(.*):([^:/]+)$/.exec(plainImage) ?? [];
  // Keep the resource limits low, so that three members can run on a small machine alongside other tests.
  const resources = { limits: { cpu: '2', memory: '512Mi' } };
  const yaml = await renderChartTemplates({ image: { repository, tag }, resources, ...values });
  const objects: readonly KubernetesObject[] = extractObjects(parseYamlDocuments(yaml));
  const rendered = objects
    .filter(({ kind }) => kind === 'StatefulSet')
    .flatMap((set) => listStatefulSetPods(objects, set));
  const pods: Pod[] = [];
  for (const pod of rendered)
    pods.push(await startPodContainer(network, await buildPodContainerSpec(pod, network)));
  await Promise.all(pods.map((pod) => waitForServingPod(pod)));
  return { objects, rendered, pods };
}
