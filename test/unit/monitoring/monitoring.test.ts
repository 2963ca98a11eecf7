import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { generateRuleCopies } from '../../../scripts/generate/alert-rules.ts';
import { validateAgainstSchema } from '../../support/kubernetes-schemas.ts';
import { createTempDirectory } from '../../support/run-program.ts';
import { listSeriesNames, renderFullScrape } from './full-scrape.ts';

const root = join(import.meta.dirname, '../../..');
const readRepoFile = (path: string) => readFileSync(join(root, path), 'utf8');

interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly annotations: Readonly<Record<'runbook_url' | 'action' | 'description', string>>;
}
const rulesFile = readRepoFile('image/monitoring/zookeeper-rules.yaml');
const rules = (parse(rulesFile) as { groups: [{ rules: readonly Rule[] }] }).groups[0].rules;
const panelQueries = [
  ...readRepoFile('image/monitoring/zookeeper-dashboard.json').matchAll(/"expr": (".*")/g),
].map(([, expr = '']) => JSON.parse(expr) as string);

/** Returns the metric names in a PromQL expression. A name that has a label selector is returned with `{}` appended. */
function extractMetrics(expr: string): string[] {
  const stripped = expr
    .replaceAll(/"[^"]*"/g, '')
    .replaceAll(/\{[^}]*\}/g, '{}')
    .replaceAll(/\b(by|without|on|ignoring|group_left|group_right) *\([^)]*\)/g, '')
    .replaceAll(/\[[^\]]*\]|\$\w+|\b[a-z_]\w* *\(|\b(and|or|unless|bool|offset)\b/g, ' ');
  return stripped.match(/[a-zA-Z_]\w*(\{\})?/g) ?? [];
}

describe('the alert rules and the dashboard', () => {
  const exported = listSeriesNames(renderFullScrape());
  // `up` and `ALERTS` count as exported although /metrics lacks them, because Prometheus generates them itself.
  const isExported = (metric: string) =>
    /^(up|ALERTS)\{/.test(metric) || exported.has(metric.replace('{}', ''));

  it.each([...rules.map(({ expr }) => expr), ...panelQueries])(
    'the alert rules and dashboard panels query only metrics that /metrics exports (query: %s)',
    (expr) => {
      // These come from kube-state-metrics, and have the labels of that job.
      const metrics = extractMetrics(expr).filter(
        (metric) =>
          !/^kube_(statefulset_status_(replicas(_updated|_ready)?|(current|update)_revision)|pod_deletion_timestamp)$/.test(
            metric,
          ),
      );
      expect(metrics).not.toEqual([]);
      expect(metrics.filter((metric) => !isExported(metric))).toEqual([]);
      // Every metric needs a `{}` selector, because the Helm chart and the dashboard insert their label matchers there.
      expect(metrics.filter((metric) => !metric.endsWith('{}'))).toEqual([]);
    },
  );

  it('the alert ZooKeeperMembersNotAsWished keeps its name, because existing alert routes refer to it', () => {
    expect(rules.map(({ alert }) => alert)).toContain('ZooKeeperMembersNotAsWished');
  });

  it('the runbook has a heading for each alert, in the order of the rules, and each alert links to its heading', () => {
    const headings = [...readRepoFile('docs/runbook.md').matchAll(/^## (.+)$/gm)].map(
      ([, heading]) => heading,
    );
    expect(headings).toEqual(rules.map(({ alert }) => alert));
    for (const { alert, annotations } of rules)
      expect(annotations.runbook_url).toBe(`docs/runbook.md#${alert.toLowerCase()}`);
  });

  it('the description of each alert, which Alertmanager displays, includes the recommended action', () => {
    for (const { annotations } of rules) expect(annotations.description).toContain(annotations.action);
  });

  it.each(Object.entries(generateRuleCopies(rulesFile)))(
    'each generated copy of the alert rules is up to date (file: %s)',
    (path, text) => {
      expect(readRepoFile(path)).toBe(text);
    },
  );

  it.each(['pod-monitor', 'prometheus-rule'])(
    'the manifests for the Prometheus Operator are valid against its schema (file: %s.yaml)',
    async (name) => {
      const object = parse(readRepoFile(`image/monitoring/${name}.yaml`));
      await validateAgainstSchema(object);
      await expect(validateAgainstSchema({ ...object, spec: 1 })).rejects.toThrow();
    },
  );
});

const hasPromtool = spawnSync('promtool', ['--version']).status === 0;
if (!hasPromtool) process.stderr.write('SKIPPED: promtool is not on PATH (scripts/fetch-tool promtool)\n');

describe.skipIf(!hasPromtool)('validation with promtool', () => {
  const runPromtool = (args: readonly string[], input?: string) => {
    const cwd = join(root, 'image/monitoring');
    const { status, stdout, stderr } = spawnSync('promtool', args, { cwd, input, encoding: 'utf8' });
    return { status, output: stdout + stderr };
  };
  const checkRules = (text: string) => {
    const path = join(createTempDirectory(), 'rules.yaml');
    writeFileSync(path, text);
    return runPromtool(['check', 'rules', '--lint-fatal', path]);
  };

  it.each([
    ['for a plain Prometheus', rulesFile],
    [
      'of the Helm chart',
      `groups:\n- name: zoo\n  rules:\n${readRepoFile('chart/files/alerts.yaml')
        .replaceAll('MEMBERS', 'namespace="shop",job="zoo"')
        .replaceAll(/^/gm, '  ')}`,
    ],
  ])('promtool accepts the alert rules (case: the rules %s)', (_, text) => {
    const result = checkRules(text);
    expect(result.status, result.output).toBe(0);
    expect(result.output).toContain(`${rules.length} rules found`);
    expect(checkRules(text.replace('> 60', '> > 60')).status).not.toBe(0);
  });

  it('the promtool unit tests pass, and test every alert both when it should fire and when it should not', () => {
    const files = ['zookeeper-rules.test.yaml', 'zookeeper-rules-days.test.yaml'];
    const { status, output } = runPromtool(['test', 'rules', ...files]);
    expect(status, output).toBe(0);
    const { tests } = parse(readRepoFile('image/monitoring/zookeeper-rules.test.yaml')) as {
      tests: { alert_rule_test: { alertname: string; exp_alerts: unknown[] }[] }[];
    };
    const covered = tests
      .flatMap((test) => test.alert_rule_test)
      .map(({ alertname, exp_alerts }) => `${alertname} ${exp_alerts.length > 0 ? 'fires' : 'is quiet'}`);
    const required = rules.flatMap(({ alert }) => [`${alert} fires`, `${alert} is quiet`]);
    expect(required.filter((each) => !covered.includes(each))).toEqual([]);
  });

  it('promtool accepts the names and types of the exported metrics', () => {
    // ZooKeeper's own metric names do not follow the Prometheus conventions, so they are excluded.
    const conventional = /^(?:# (?:HELP|TYPE) )?(?:zk_entrypoint_|zookeeper_|jvm_(?!pause_time_ms)|process_)/;
    const lines = renderFullScrape(['prometheus'])
      .split('\n')
      .filter((line) => conventional.test(line));
    expect(runPromtool(['check', 'metrics'], `${lines.join('\n')}\n`)).toEqual({ status: 0, output: '' });
  });
});
