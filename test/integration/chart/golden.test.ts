import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseChartValues } from '../../../scripts/generate/chart-reference.ts';
import { stringAt, valueAt, type YamlValue } from '../../../src/manifest/objects/yaml-value.ts';
import { listTreeDifferences } from '../../support/differences.ts';
import {
  CHART_PATH,
  CHART_VALUE_SETS,
  fetchToolOrSkip,
  HELM_PATH,
  hasValueAtPath,
  renderChartTemplates,
  type Values,
} from '../../support/helm.ts';
import {
  findDuplicateMergeKeys,
  findPodSecurityViolations,
  listPodSpecs,
  validateAgainstSchema,
} from '../../support/kubernetes-schemas.ts';
import { checkManifestDocuments, parseYamlDocuments } from '../../unit/manifest/manifests.ts';
import { describeChanges } from './changes.ts';

/** The chart values that no golden-file test can set, and where they are tested instead. */
const TESTED_ELSEWHERE = {
  enabled: 'package.test.ts tests it with a parent chart, and refused.test.ts without one',
  allowSecurityDowngrade: 'downgrade.test.ts tests it with a running release',
  'safetyCheck.enabled': 'managed.test.ts tests it with the other Jobs',
  'persistence.enabled': 'false causes a finding, which a test below expects',
  'auth.quorum.generatePassword': 'quorum-password.test.ts tests it with the safety check',
};

it('every chart value is set in at least one golden-file test', () => {
  const paths = parseChartValues(readFileSync(join(CHART_PATH, 'values.yaml'), 'utf8')).map(
    ({ path }) => path,
  );
  const missing = paths.filter(
    (path) => !CHART_VALUE_SETS.some(({ values }) => hasValueAtPath(values, path)),
  );
  expect(missing).toEqual(Object.keys(TESTED_ELSEWHERE));
});

const JOB_SCRIPT = /job\.sh: \|\n( {4}.*\n|\n)+/;

const DASHBOARD = /zk-entrypoint\.json: .*/;

/** Renders the chart, and replaces the job script and the dashboard with stable placeholders. */
async function renderObjects(values: Values) {
  const text = await renderChartTemplates(values);
  return parseYamlDocuments(
    text
      .replace(JOB_SCRIPT, 'job.sh: as in files/job.sh\n')
      .replace(DASHBOARD, 'zk-entrypoint.json: as in files/dashboard.json'),
  );
}

/** Parses the declaration, so that a diff shows its keys, and leaves out the checksum, which follows every change. */
async function renderForDiff(values: Values): Promise<YamlValue[]> {
  const text = JSON.stringify(await renderObjects(values));
  const checksum = /"zk-entrypoint\/checksum":"(\w+)"/.exec(text)?.[1] ?? 'CHECKSUM';
  return JSON.parse(text.replaceAll(checksum, 'CHECKSUM'), (_, value) =>
    value?.name === 'UPGRADE_DECLARATION' ? { ...value, value: JSON.parse(value.value) } : value,
  );
}

describe.skipIf(HELM_PATH === '').each(CHART_VALUE_SETS)(
  'the chart with the values of $name',
  ({ name, directory, values }) => {
    it('matches the golden file', async () => {
      // The golden file lists only the differences from a baseline rendering. For a set of values such as
      // "backup-s3", the baseline is the set named by its prefix, "backup". Without such a set, the baseline is the
      // default values.
      const { values: before } = CHART_VALUE_SETS.find((each) => name.startsWith(`${each.name}-`)) ?? {
        values: {},
      };
      const [text, file] =
        name === 'default'
          ? [(await renderChartTemplates(values)).replaceAll(/\n+(?=\n---\n|\n$)/g, ''), 'objects.yaml']
          : [describeChanges(await renderForDiff(before), await renderForDiff(values)), 'changes.txt'];
      await expect(text).toMatchFileSnapshot(join(directory, file));
    });

    it('the rendered pods pass the manifest check without an error or a warning', async () => {
      const results = await checkManifestDocuments(await renderObjects(values));
      expect(results.flatMap(({ pods }) => pods).length).toBeGreaterThan(0);
      // The values for OpenShift leave fsGroup to the cluster, which causes a note.
      const findings = results.flatMap((result) => result.findings);
      expect(findings.filter(({ code }) => code !== 'ZK-MANIFEST-047')).toEqual([]);
    });

    it('the rendered objects match the Kubernetes API schemas and the restricted Pod Security Standard', async () => {
      const objects = await renderObjects(values);
      for (const object of objects) await validateAgainstSchema(object);
      expect(objects.flatMap(findDuplicateMergeKeys)).toEqual([]);
      expect(listPodSpecs(objects).flatMap(findPodSecurityViolations)).toEqual([]);
    });
  },
);

describe.skipIf(HELM_PATH === '')('with deliberately broken chart output', () => {
  const findCodes = async (text: string) =>
    (await checkManifestDocuments(parseYamlDocuments(text))).flatMap(({ findings }) =>
      findings.map(({ code }) => code),
    );

  it('`check --manifest` reports a risk of data loss if the chart is rendered with persistence disabled', async () => {
    expect(await findCodes(await renderChartTemplates({ persistence: { enabled: false } }))).toContain(
      'ZK-MANIFEST-014',
    );
  });

  it('the validators that these tests rely on detect a missing security context and a string in a numeric field', async () => {
    const open = parseYamlDocuments(
      await renderChartTemplates({ containerSecurityContext: { enabled: false } }),
    );
    expect(listPodSpecs(open).flatMap(findPodSecurityViolations)).toContain('capabilities');
    const wrong = parseYamlDocuments(
      (await renderChartTemplates({})).replace('replicas: 3', 'replicas: three'),
    );
    await expect(Promise.all(wrong.map(validateAgainstSchema))).rejects.toThrow('replicas');
  });
});

// This test adds variables and a volume under names that the chart already uses. The chart must not render both
// entries, because the API server rejects duplicate names.
it.skipIf(HELM_PATH === '')(
  'an environment variable or volume that the user adds replaces the chart’s own entry of the same name',
  async () => {
    const names = ['POD_NAME', 'POD_UID', 'SECRET_CONFIG', 'ZK_EXTRA_CONFIG', 'A', 'A'];
    const tmpVolume = { name: 'tmp', emptyDir: { medium: 'Memory' } };
    const objects = await renderObjects({
      existingSecret: 'a',
      extraEnvVars: names.map((name) => ({ name, value: 'b' })),
      extraVolumes: [tmpVolume],
      extraVolumeMounts: [{ name: 'tmp', mountPath: '/tmp', readOnly: true }],
      global: { imagePullSecrets: ['pull'] },
      image: { pullSecrets: [{ name: 'pull' }] },
    });
    expect(objects.flatMap(findDuplicateMergeKeys)).toEqual([]);
    expect(listPodSpecs(objects).map((spec) => valueAt(spec, 'volumes'))).toContainEqual(
      expect.arrayContaining([tmpVolume]),
    );
  },
);

const kubectl = fetchToolOrSkip('kubectl');

/**
 * Passes objects through kubectl and returns what kubectl prints, which omits the fields that it does not
 * recognize. kubectl runs locally and contacts no server.
 */
function roundTripThroughKubectl(items: readonly YamlValue[]): YamlValue[] {
  const args = ['set', 'env', '--local', '--dry-run=client', '-f', '-', 'READ=1', '-o', 'json'];
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  const { stdout, stderr } = spawnSync(kubectl, args, { input, encoding: 'utf8', maxBuffer: 2 ** 26 });
  if (stdout === '') throw new Error(stderr);
  const texts = stdout.split(/\n(?=\{)/).filter(Boolean);
  return texts.map((text) => JSON.parse(text) as YamlValue);
}

/**
 * Returns the fields of the objects that kubectl does not recognize. Fields whose value is an empty string are
 * skipped, because kubectl omits them even when it recognizes them.
 */
function findDroppedFields(objects: readonly YamlValue[]): string[] {
  const withoutEmptyStrings = JSON.parse(
    JSON.stringify(objects, (_, value) => (value === '' ? undefined : value)),
  ) as YamlValue[];
  return listTreeDifferences(withoutEmptyStrings, roundTripThroughKubectl(objects)).filter((line) =>
    line.startsWith('-'),
  );
}

it.skipIf(HELM_PATH === '' || kubectl === '')(
  'kubectl recognizes every field of the StatefulSets and pods that the chart renders',
  async () => {
    const texts = await Promise.all(CHART_VALUE_SETS.map(({ values }) => renderChartTemplates(values)));
    const withPods = texts
      .flatMap(parseYamlDocuments)
      .filter((each) => /^(StatefulSet|Pod)$/.test(stringAt(each, 'kind') ?? ''));
    expect(findDroppedFields(withPods)).toEqual([]);
    const wrong = parseYamlDocuments(
      (await renderChartTemplates({})).replace('restartPolicy: Never', 'restartpolicy: Never'),
    );
    expect(findDroppedFields(wrong.filter((each) => stringAt(each, 'kind') === 'Pod'))).toEqual([
      expect.stringContaining('restartpolicy'),
    ]);
  },
);
