import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { CHART_PATH, type Values } from './helm.ts';
import { createTempDirectory } from './run-program.ts';

/** A chart that has the shape of Bitnami's. */
export const PREVIOUS_DEPENDENCY_PATH = join(import.meta.dirname, '../fixtures/chart/previous-dependency');

/** Creates a parent chart that has a ZooKeeper chart in its charts/ directory, as after `helm dependency build`. */
export function createParentChart(values: Values, dependencyPath = CHART_PATH, name = 'zookeeper'): string {
  const directory = createTempDirectory();
  mkdirSync(join(directory, 'templates'));
  cpSync(dependencyPath, join(directory, 'charts', name), { recursive: true });
  const dependencies = [{ name, version: '>=0.0.0-0', condition: `${name}.enabled` }];
  writeFileSync(
    join(directory, 'Chart.yaml'),
    stringify({ apiVersion: 'v2', name: 'search', version: '1.0.0', dependencies }),
  );
  writeFileSync(join(directory, 'values.yaml'), stringify(values));
  return directory;
}

/** Returns the values that the chart prints when it refuses the switch from Bitnami's chart. */
export function readSwitchValues(stderr: string): Values {
  return parse(/the running members need:\n(.*?)\n +2\. /s.exec(stderr)?.[1] ?? '{}') as Values;
}
