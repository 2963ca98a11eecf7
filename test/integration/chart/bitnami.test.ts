import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { parseChartValues, parseOtherChartValues } from '../../../scripts/generate/chart-reference.ts';
import {
  buildValuesFromPaths,
  CHART_PATH,
  HELM_PATH,
  renderChartTemplates,
  tryRenderChart,
  type Values,
  withValue,
} from '../../support/helm.ts';
import { runEntrypoint } from '../../support/run-program.ts';

const rows = parseOtherChartValues(readFileSync(join(CHART_PATH, 'files/other-names.yaml'), 'utf8'));
const paths = parseChartValues(readFileSync(join(CHART_PATH, 'values.yaml'), 'utf8')).map(({ path }) => path);
const bitnamiDefaults = buildValuesFromPaths(
  parse(readFileSync(join(import.meta.dirname, '../../fixtures/chart/bitnami-13.8.8.yaml'), 'utf8')),
);

it('every value that the chart suggests as the replacement for a Bitnami value exists in values.yaml', () => {
  const replacements = rows.flatMap(({ is, use = '' }) =>
    is === undefined ? [...use.matchAll(/`([a-z]\w*(?:\.\w+)+)`/g)].map(([, name = '']) => name) : [is],
  );
  expect(replacements.length).toBeGreaterThan(40);
  expect(
    replacements.filter(
      (name) => !paths.some((path) => path.startsWith(name) || name.startsWith(`${path}.`)),
    ),
  ).toEqual([]);
});

describe.skipIf(HELM_PATH === '')('the chart with Bitnami values', () => {
  it('the chart accepts Bitnami’s complete default values file and renders pods that would start', async () => {
    const { exitCode, stdout } = await runEntrypoint(
      ['check', '--manifest', '-'],
      {},
      { input: await renderChartTemplates(bitnamiDefaults) },
    );
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining('1 pod would start (0 errors')]);
  });

  it('the chart accepts the values of older Bitnami chart versions', async () => {
    const older = { containerPort: 2181, followerContainerPort: 2888, topologySpreadConstraints: {} };
    const { exitCode, stderr } = await tryRenderChart({ ...bitnamiDefaults, ...older });
    expect(exitCode, stderr).toBe(0);
  });

  it('the chart rejects a values file that still selects the Bitnami image, and the image is the only problem that it reports', async () => {
    const image = { registry: 'docker.io', repository: 'bitnami/zookeeper', tag: '3.9.3', debug: false };
    const { exitCode, stderr } = await tryRenderChart({ ...bitnamiDefaults, image });
    expect([exitCode, stderr.match(/^- .*/gm)]).toEqual([
      1,
      [expect.stringContaining('image.repository is bitnami')],
    ]);
  });

  it('the chart rejects all unsupported Bitnami values in one error that names their replacements', async () => {
    const unsupported = rows.filter(({ use, was }) => use !== undefined && was !== 'any');
    const pathOf = ({ path, key }: (typeof rows)[number]) => (key === undefined ? path : `${path}.${key}`);
    const all = buildValuesFromPaths(Object.fromEntries(unsupported.map((row) => [pathOf(row), 'other'])));
    const { exitCode, stderr } = await tryRenderChart(all);
    expect(exitCode).toBe(1);
    for (const row of unsupported)
      expect(stderr).toContain(
        `- ${pathOf(row)} is a Bitnami value that this chart does not support. Replacement: ${row.use?.replaceAll('`', '')}`,
      );
  });

  const renamed = rows.flatMap(({ path, is }) => (is === undefined ? [] : [{ path, is }]));
  const [booleans, numbers] = [/\.enabled$/, /(?<!\.enabled)$/].map((end) =>
    renamed.filter(({ path }) => end.test(path)),
  );

  it.each([
    // Each value gets a different number, so that the test fails if the chart maps a Bitnami name to the wrong
    // value.
    ['ports and ids', numbers ?? [], (index: number) => 30_000 + index],
    ['booleans', booleans ?? [], () => false],
  ] as const)(
    'the chart renders the same objects whether a value is set under its Bitnami name or under this chart’s name (case: %s)',
    async (_, pairs, value) => {
      const baseValues = {
        service: { type: 'NodePort' },
        tls: { client: { enabled: true, existingSecret: 'a' } },
      };
      const renderWith = (name: 'path' | 'is') =>
        renderChartTemplates(
          pairs.reduce<Values>((all, pair, index) => withValue(all, pair[name], value(index)), baseValues),
        );
      expect(await renderWith('path')).toBe(await renderWith('is'));
      expect(await renderWith('path')).not.toBe(await renderChartTemplates(baseValues));
    },
  );
});
