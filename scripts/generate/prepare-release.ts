// Prepares a release. It writes the names of the released image and chart, and the project's public URL, into the
// chart, the READMEs and the alert rules. It edits the files in the current directory in place, so run it before packing
// the chart and the npm package.
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { parseDocument, stringify } from 'yaml';
import { generateRuleCopies } from './alert-rules.ts';
import {
  generateChartDefaults,
  generateChartSchema,
  parseChartValues,
  parseOtherChartValues,
  updateChartReadme,
} from './chart-reference.ts';
import { replaceRequiredText, rewriteChartReadme, rewriteProjectReadme } from './release-readme.ts';

const USAGE =
  'Usage: node scripts/generate/prepare-release.ts --image REGISTRY/NAME:VERSION --chart-repository oci://REGISTRY/PATH --url https://HOST/OWNER/REPOSITORY';
const ALERT_RULES_PATH = 'image/monitoring/zookeeper-rules.yaml';

const readText = (path: string) => readFileSync(path, 'utf8');

const { values: flags } = parseArgs({
  options: { image: { type: 'string' }, 'chart-repository': { type: 'string' }, url: { type: 'string' } },
});
const { image = '', 'chart-repository': chartRepository = '', url = '' } = flags;
const [, registry, repository, tag] =
  /^([a-z0-9.-]+(?::\d+)?)\/([a-z0-9][a-z0-9._/-]*):(\w[\w.-]*)$/.exec(image) ?? [];
if (tag === undefined || !chartRepository.startsWith('oci://') || !/^https?:\/\/[^\s#{}"]+$/.test(url)) {
  console.error(USAGE);
  process.exit(64);
}
const release = { image, chartRepository, version: tag, filesUrl: `${url}/blob/v${tag}` };
const runbookUrl = `${release.filesUrl}/docs/runbook.md`;

const chart = parseDocument(readText('chart/Chart.yaml'));
const ownerUrl = url.slice(0, url.lastIndexOf('/'));
chart.set('home', url);
chart.addIn(['sources'], url);
chart.set('maintainers', [{ name: ownerUrl.split('/').at(-1), url: ownerUrl }]);
const links = [
  { name: 'Documentation', url: `${release.filesUrl}/README.md` },
  { name: 'support', url: `${url}/issues` },
];
chart.setIn(['annotations', 'artifacthub.io/links'], stringify(links));

let valuesYaml = readText('chart/values.yaml');
valuesYaml = replaceRequiredText(valuesYaml, '\n  registry: ""\n', `\n  registry: "${registry}"\n`);
valuesYaml = replaceRequiredText(
  valuesYaml,
  '\n  repository: zk-entrypoint\n',
  `\n  repository: "${repository}"\n`,
);
valuesYaml = replaceRequiredText(valuesYaml, '\n  tag: ""\n', `\n  tag: "${tag}"\n`);
valuesYaml = replaceRequiredText(
  valuesYaml,
  ' runbookUrl: docs/runbook.md\n',
  ` runbookUrl: "${runbookUrl}"\n`,
);
const rulesYaml = replaceRequiredText(
  readText(ALERT_RULES_PATH),
  'runbook_url: docs/runbook.md#',
  `runbook_url: ${runbookUrl}#`,
);
const chartReferenceInputs = [
  parseChartValues(valuesYaml),
  parseOtherChartValues(readText('chart/files/other-names.yaml')),
] as const;

// Do not regenerate chart/files/alerts.yaml. It keeps the relative runbook URL, which the chart's template
// replaces with the `runbookUrl` value.
const contentByPath = {
  'chart/values.yaml': valuesYaml,
  'chart/values.schema.json': generateChartSchema(...chartReferenceInputs),
  'chart/files/defaults.json': generateChartDefaults(valuesYaml),
  'chart/README.md': rewriteChartReadme(
    updateChartReadme(readText('chart/README.md'), ...chartReferenceInputs),
    readText('docs/install.md'),
    release,
  ),
  'chart/Chart.yaml': chart.toString(),
  'README.md': rewriteProjectReadme(readText('README.md'), release),
  [ALERT_RULES_PATH]: rulesYaml,
  'image/monitoring/prometheus-rule.yaml': generateRuleCopies(rulesYaml)[
    'image/monitoring/prometheus-rule.yaml'
  ] as string,
};
for (const [path, text] of Object.entries(contentByPath)) writeFileSync(path, text);
