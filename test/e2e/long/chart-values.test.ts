import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseChartValues } from '../../../scripts/generate/chart-reference.ts';
import {
  CHART_PATH,
  CHART_VALUE_SETS,
  HELM_PATH,
  hasValueAtPath,
  renderChartTemplates,
  withoutValue,
} from '../../support/helm.ts';

// listObjects has an effect only with a cluster, and parentKeys only in a parent chart.
const paths = parseChartValues(readFileSync(join(CHART_PATH, 'values.yaml'), 'utf8'))
  .map(({ path }) => path)
  .filter((path) => path !== 'listObjects' && path !== 'parentKeys');

const cases = CHART_VALUE_SETS.flatMap(({ name, values }) =>
  paths.filter((path) => hasValueAtPath(values, path)).map((path) => ({ name, path, values })),
);

// This renders the chart about 200 times, so it is a long test. Pull requests rely on the golden files of test/integration/chart.
it.skipIf(HELM_PATH === '').each(cases)(
  'every Helm value that a test fixture sets has an effect on the rendered chart (value: $path, fixture: $name)',
  async ({ path, values }) => {
    // Render the chart without this value. A rendering error also counts as proof that the value has an effect.
    const renderedWithout = await renderChartTemplates(withoutValue(values, path)).catch(() => 'refused');
    expect(renderedWithout).not.toBe(await renderChartTemplates(values));
  },
);
