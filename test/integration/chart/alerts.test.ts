/** Evaluates the alerts whose limits follow the values. */
import { execFileSync, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { HELM_PATH, renderChartTemplates, type Values } from '../../support/helm.ts';
import { createTempDirectory } from '../../support/run-program.ts';

const HOUR = 3600;
const hasPromtool = spawnSync('promtool', ['--version']).status === 0;

/** Asserts that the condition of an alert begins to hold at the given hour, while the metrics stay constant. */
async function expectOnset(alert: string, values: Values, metrics: Record<string, number>, hour: number) {
  const monitored = {
    ...values,
    metrics: { podMonitor: { enabled: true }, prometheusRule: { enabled: true } },
  };
  const text = await renderChartTemplates(monitored, ['--show-only=templates/monitoring.yaml']);
  const rules: { alert: string; expr: string }[] = parse(text.split(/^---$/m).at(-1) ?? '').spec.groups[0]
    .rules;
  const expr = `count(${rules.find((rule) => rule.alert === alert)?.expr})`;
  const test = {
    interval: '1h',
    input_series: Object.entries(metrics).map(([name, value]) => ({
      series: `zk_entrypoint_${name}{namespace="default",job="zoo-zookeeper"}`,
      values: `${value}x${hour + 1}`,
    })),
    promql_expr_test: [
      { expr, eval_time: `${hour - 1}h`, exp_samples: [] },
      { expr, eval_time: `${hour}h1m`, exp_samples: [{ labels: '{}', value: 1 }] },
    ],
  };
  const file = join(createTempDirectory(), 'test.yaml');
  writeFileSync(file, stringify({ evaluation_interval: '1h', tests: [test] }));
  expect(execFileSync('promtool', ['test', 'rules', file], { encoding: 'utf8' })).toContain('SUCCESS');
}

describe.skipIf(HELM_PATH === '' || !hasPromtool)("the chart's alerts", () => {
  it.each([
    ['17 3 * * *', 48],
    ['*/15 * * * *', 2],
    ['0 */6 * * ?', 12],
    ['0 09-17 * * *', 32],
    ['0 3 * * 0', 8 * 24],
    ['0 3 * * MON-FRI', 4 * 24],
    ['0 3 15,1 * *', 18 * 24],
    ['0 3 1 */3 *', 94 * 24],
    ['@weekly', 8 * 24],
    ['@every 2h30m', 6],
  ])('report a missing backup of the schedule "%s" after %i hours', async (schedule, hours) => {
    await expectOnset(
      'ZooKeeperBackupOld',
      { backup: { enabled: true, schedule } },
      { backup_timestamp_seconds: 0 },
      hours,
    );
  });

  it.each([
    [24, '', 6],
    [2160, '', 14 * 24],
    [2160, '48h', 36],
  ])(
    'report a certificate of %i hours with renewBefore "%s" when %i hours remain',
    async (hours, renewBefore, remaining) => {
      const tls = {
        client: { enabled: true },
        certManager: { enabled: true, createIssuers: true, renewBefore },
      };
      const metrics = {
        certificate_expiry_timestamp_seconds: hours * HOUR,
        certificate_lifetime_seconds: hours * HOUR,
      };
      await expectOnset('ZooKeeperCertificateEnds', { tls }, metrics, hours - remaining);
    },
  );
});
