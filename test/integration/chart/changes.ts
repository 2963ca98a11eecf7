import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { parse } from 'yaml';
import { listAt, stringAt, valueAt, type YamlValue } from '../../../src/manifest/objects/yaml-value.ts';
import { listTreeDifferences } from '../../support/differences.ts';
import { CHART_PATH } from '../../support/helm.ts';

/** Returns the kind and name of an object, such as `StatefulSet/zoo-zookeeper`. */
export const nameOf = (object: YamlValue) =>
  `${stringAt(object, 'kind')}/${stringAt(object, 'metadata', 'name')}`;

/**
 * Describes how the rendered Kubernetes `objects` differ from the `baseline` objects. If the objects were renamed,
 * the new name is reported once at the top instead of once per object.
 */
export function describeChanges(baseline: readonly YamlValue[], objects: readonly YamlValue[]): string {
  const [before, after] = [baseline, objects].map(readReleaseNames) as [Names, Names];
  const renamed = JSON.stringify(baseline)
    .replaceAll(before.set, after.set)
    .replaceAll(`"${LABEL}":"${before.label}`, `"${LABEL}":"${after.label}`);
  const expected = addTestPodMounts(JSON.parse(renamed), objects);
  const isRenamed = !isDeepStrictEqual(before, after);
  const names = objects.map(nameOf);
  const removed = expected.map(nameOf).filter((name) => !names.includes(name));
  const blocks = objects.map((object) => {
    const same = expected.find((each) => nameOf(each) === nameOf(object));
    const reference = same ?? findReference(object, expected);
    const lines = listTreeDifferences(reference, object).map((line) => `  ${line}`);
    const title =
      same || !valueAt(reference, 'kind')
        ? nameOf(object)
        : `${nameOf(object)}, compared with ${nameOf(reference)}`;
    return lines.length === 0 ? [] : [title, ...lines];
  });
  const renameNote = isRenamed
    ? [`${before.set} is renamed to ${after.set}, with the name label ${after.label}`]
    : [];
  return [...renameNote, ...removed.map((name) => `-${name}`), ...blocks.flat(), ''].join('\n');
}

const LABEL = 'app.kubernetes.io/name';
type Names = ReturnType<typeof readReleaseNames>;

function readReleaseNames(objects: readonly YamlValue[]) {
  const metadata = valueAt(findByKind(objects, 'StatefulSet'), 'metadata');
  return { set: stringAt(metadata, 'name') ?? '', label: stringAt(metadata, 'labels', LABEL) ?? '' };
}

const findByKind = (objects: readonly YamlValue[], kind: string) =>
  objects.find((object) => stringAt(object, 'kind') === kind);

/**
 * Copies the StatefulSet's TLS and authentication volume mounts to the expected `helm test` pod. The test pod must
 * have the same mounts as the StatefulSet, so the golden file lists its mounts only if they differ.
 */
function addTestPodMounts(
  expected: readonly YamlValue[],
  objects: readonly YamlValue[],
): readonly YamlValue[] {
  const keepSecretMounts = (list: readonly YamlValue[]) =>
    list.filter((each) => /^(tls|auth)-/.test(stringAt(each, 'name') ?? ''));
  const members = valueAt(findByKind(objects, 'StatefulSet'), 'spec', 'template', 'spec');
  const pod = valueAt(findByKind(expected, 'Pod'), 'spec') as {
    volumes?: readonly YamlValue[];
    containers: [object];
  };
  const volumes = keepSecretMounts(listAt(members, 'volumes'));
  if (volumes.length === 0) return expected;
  pod.volumes = volumes;
  Object.assign(pod.containers[0], {
    volumeMounts: keepSecretMounts(listAt(members, 'containers', 0, 'volumeMounts')),
  });
  return expected;
}

/**
 * Chooses the object to compare with when the baseline has no object of the same name. It picks an object of the
 * same kind if there is one, and otherwise an object with only the common metadata.
 */
function findReference(object: YamlValue, expected: readonly YamlValue[]): YamlValue {
  const kind = stringAt(object, 'kind');
  const reference = [readShippedAlerts(), ...expected].findLast((each) => stringAt(each, 'kind') === kind);
  return reference ?? { metadata: valueAt(expected[0], 'metadata') };
}

function readShippedAlerts(): YamlValue {
  const text = readFileSync(join(CHART_PATH, 'files/alerts.yaml'), 'utf8');
  const rules = parse(text.replaceAll('MEMBERS', 'namespace="default",job="zoo-zookeeper"')) as YamlValue;
  const groups = [{ name: 'zoo-zookeeper', rules }];
  return { kind: 'PrometheusRule', metadata: { name: 'of files/alerts.yaml' }, spec: { groups } };
}
