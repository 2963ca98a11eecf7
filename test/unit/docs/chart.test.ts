import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import {
  generateChartDashboard,
  generateChartDefaults,
  generateChartKeys,
  generateChartSchema,
  parseChartValues,
  parseOtherChartValues,
  updateChartReadme,
} from '../../../scripts/generate/chart-reference.ts';

const root = join(import.meta.dirname, '../../..');
const readRepoFile = (path: string) => readFileSync(join(root, path), 'utf8');
const valuesText = readRepoFile('chart/values.yaml');
const values = parseChartValues(valuesText);
const aliases = parseOtherChartValues(readRepoFile('chart/files/other-names.yaml'));

describe('the documentation of the Helm chart values', () => {
  it('values.schema.json and the chart README are up to date with values.yaml (run npm run docs)', () => {
    expect(readRepoFile('chart/values.schema.json')).toBe(generateChartSchema(values, aliases));
    const readme = readRepoFile('chart/README.md');
    expect(readme).toBe(updateChartReadme(readme, values, aliases));
  });

  it('the copies of the defaults, the keys and the dashboard are up to date (run npm run docs)', () => {
    expect(readRepoFile('chart/files/keys.json')).toBe(generateChartKeys(values, aliases));
    expect(readRepoFile('chart/files/defaults.json')).toBe(generateChartDefaults(valuesText));
    expect(readRepoFile('chart/files/dashboard.json')).toBe(
      generateChartDashboard(readRepoFile('image/monitoring/zookeeper-dashboard.json')),
    );
  });

  it('every key in values.yaml is documented with a description', () => {
    const known = new Set(values.map(({ path }) => path));
    const listLeafPaths = (tree: unknown, path: string): string[] =>
      known.has(path) || typeof tree !== 'object' || tree === null
        ? [path]
        : Object.entries(tree).flatMap(([key, value]) =>
            listLeafPaths(value, path === '' ? key : `${path}.${key}`),
          );
    expect(listLeafPaths(parse(valuesText), '')).toEqual([...known]);
    expect(values.length).toBeGreaterThan(60);
    for (const { description } of values) expect(description).toMatch(/[.`]$/);
  });

  it('the documentation generator rejects a chart value that has no description', () => {
    expect(() => parseChartValues('a: 1\n')).toThrow('a has no description');
  });
});

describe('the Helm chart', () => {
  it('the chart has the same version as package.json', () => {
    const { version } = JSON.parse(readRepoFile('package.json')) as { version: string };
    expect(parse(readRepoFile('chart/Chart.yaml'))).toMatchObject({ version });
  });
});
