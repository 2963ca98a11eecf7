import { expect, it } from 'vitest';
import { applyChanges, CONTAINER, listFindings, loadBaseManifest, POD } from '../manifests.ts';

const findWith = (location: string, value: unknown) =>
  listFindings(applyChanges(loadBaseManifest(), [location, value]));

it.each<[string, string | number, string | number | undefined, boolean]>([
  ['memory', '2Gi', '1Gi', true],
  ['memory', '1Gi', '1G', true],
  ['memory', '1024Mi', '1Gi', false],
  ['memory', '2Gi', undefined, false],
  ['cpu', 4, '2', true],
  ['cpu', '600m', '.5', true],
  ['cpu', '700m', 0.7, false],
  ['ephemeral-storage', '2Gi', '1Gi', true],
])('a request for %s of %s with the limit %s is an error: %s', async (name, request, limit, isError) => {
  const resources = { requests: { [name]: request }, limits: { memory: '4Gi', [name]: limit } };
  const findings = await findWith(`${CONTAINER}.resources`, resources);
  expect(findings.filter((line) => line.startsWith('error'))).toEqual(
    isError ? [`error ZK-MANIFEST-051 StatefulSet/zk resources.requests.${name}`] : [],
  );
});

it('the requests of an init container and of the pod are checked too', async () => {
  const resources = { requests: { cpu: 8 }, limits: { cpu: 4 } };
  const expected = ['error ZK-MANIFEST-051 StatefulSet/zk resources.requests.cpu'];
  expect(await findWith(`${POD}.initContainers`, [{ name: 'wait', resources }])).toEqual(expected);
  expect(await findWith(`${POD}.resources`, resources)).toEqual(expected);
});

it.each([
  ['signoz/zookeeper:3.7.1', true],
  ['docker.io/bitnamilegacy/zookeeper:3.9', true],
  ['docker.io/library/zookeeper:3.9', true],
  ['zookeeper:3.9', false],
  ['registry.example/library/zookeeper:3.9', false],
  ['pravega/zookeeper:0.2.15', true],
  ['registry.example/team/zookeeper:3.9', false],
])('running zk-entrypoint in the image %s is an error: %s', async (image, isError) => {
  const findings = await findWith(`${CONTAINER}.image`, image);
  expect(findings.filter((finding) => !finding.startsWith('note'))).toEqual(
    isError ? ['error ZK-MANIFEST-052 StatefulSet/zk image'] : [],
  );
});
