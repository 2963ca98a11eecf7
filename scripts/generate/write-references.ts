import { readFileSync, writeFileSync } from 'node:fs';
import { renderSettingsPage } from '../../src/config/settings/reference.ts';
import { generateRuleCopies } from './alert-rules.ts';
import {
  generateChartDashboard,
  generateChartDefaults,
  generateChartKeys,
  generateChartSchema,
  parseChartValues,
  parseOtherChartValues,
  updateChartReadme,
} from './chart-reference.ts';
import { renderErrorsPage } from './errors-page.ts';

const resolveInRepository = (name: string) => new URL(`../../${name}`, import.meta.url);
const valuesYaml = readFileSync(resolveInRepository('chart/values.yaml'), 'utf8');
const chartValues = parseChartValues(valuesYaml);
const otherChartValues = parseOtherChartValues(
  readFileSync(resolveInRepository('chart/files/other-names.yaml'), 'utf8'),
);

/** The generated files, by path. Tests fail if a committed file differs from its generated content. */
const generatedFiles = {
  'docs/settings.md': renderSettingsPage(),
  'docs/errors.md': renderErrorsPage(),
  'chart/values.schema.json': generateChartSchema(chartValues, otherChartValues),
  'chart/files/defaults.json': generateChartDefaults(valuesYaml),
  'chart/files/keys.json': generateChartKeys(chartValues, otherChartValues),
  'chart/files/dashboard.json': generateChartDashboard(
    readFileSync(resolveInRepository('image/monitoring/zookeeper-dashboard.json'), 'utf8'),
  ),
  'chart/README.md': updateChartReadme(
    readFileSync(resolveInRepository('chart/README.md'), 'utf8'),
    chartValues,
    otherChartValues,
  ),
  'chart/files/job.sh': readFileSync(
    resolveInRepository('image/kubernetes/components/backup-pvc/job.sh'),
    'utf8',
  ),
  ...generateRuleCopies(readFileSync(resolveInRepository('image/monitoring/zookeeper-rules.yaml'), 'utf8')),
};

for (const [name, text] of Object.entries(generatedFiles)) {
  writeFileSync(resolveInRepository(name), text);
  console.log(`wrote ${name}`);
}
