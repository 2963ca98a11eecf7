// Prepares a release. It writes the name of the released image and the public URL of the runbook into the
// chart and the alert rules. It edits the files in the current directory in place, so run it before packing
// the chart and the npm package.
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { generateRuleCopies } from './alert-rules.ts';
import {
  generateChartDefaults,
  generateChartSchema,
  parseChartValues,
  parseOtherChartValues,
  updateChartReadme,
} from './chart-reference.ts';

const USAGE =
  'Usage: node scripts/generate/prepare-release.ts --image REGISTRY/NAME:TAG --runbook-url https://HOST/docs/runbook.md';
const ALERT_RULES_PATH = 'image/monitoring/zookeeper-rules.yaml';

const readText = (path: string) => readFileSync(path, 'utf8');

/**
 * Replaces text, and throws if the text is not found. Otherwise, renaming a chart value would silently
 * publish that value with its default.
 */
function replaceRequiredText(text: string, searchText: string, replacement: string): string {
  if (!text.includes(searchText))
    throw new Error(`cannot find "${searchText.trim()}"; run this once, in a clean checkout`);
  return text.replaceAll(searchText, () => replacement);
}

const { values: flags } = parseArgs({
  options: { image: { type: 'string' }, 'runbook-url': { type: 'string' } },
});
const [, registry, repository, tag] =
  /^([a-z0-9.-]+(?::\d+)?)\/([a-z0-9][a-z0-9._/-]*):(\w[\w.-]*)$/.exec(flags.image ?? '') ?? [];
const runbookUrl = flags['runbook-url'] ?? '';
if (tag === undefined || !/^https?:\/\/[^\s#{}"]+$/.test(runbookUrl)) {
  console.error(USAGE);
  process.exit(64);
}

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
  'chart/README.md': updateChartReadme(readText('chart/README.md'), ...chartReferenceInputs),
  [ALERT_RULES_PATH]: rulesYaml,
  'image/monitoring/prometheus-rule.yaml': generateRuleCopies(rulesYaml)[
    'image/monitoring/prometheus-rule.yaml'
  ] as string,
};
for (const [path, text] of Object.entries(contentByPath)) writeFileSync(path, text);
