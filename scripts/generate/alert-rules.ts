const RULES_SOURCE_PATH = 'image/monitoring/zookeeper-rules.yaml';
const GENERATED_FILE_HEADER = `# Written by npm run docs from ${RULES_SOURCE_PATH}; docs/runbook.md says what to do.`;

/**
 * Generates the two files that are derived from the alert rules, keyed by path. One is a PrometheusRule for
 * the Prometheus operator. The other is for the Helm chart, which replaces the placeholder MEMBERS with the
 * label selector of the release.
 */
export function generateRuleCopies(rulesYaml: string): Readonly<Record<string, string>> {
  const groupsYaml = rulesYaml.slice(rulesYaml.indexOf('groups:\n'));
  const alertsYaml = groupsYaml.slice(groupsYaml.indexOf('      - alert:')).replaceAll(/^ {6}/gm, '');
  return {
    'image/monitoring/prometheus-rule.yaml': [
      GENERATED_FILE_HEADER,
      'apiVersion: monitoring.coreos.com/v1',
      'kind: PrometheusRule',
      'metadata:',
      '  name: zookeeper',
      'spec:',
      groupsYaml.replaceAll(/^(?=.)/gm, '  '),
    ].join('\n'),
    'chart/files/alerts.yaml': `${GENERATED_FILE_HEADER}\n${addMembersPlaceholder(alertsYaml)}`,
  };
}

/**
 * Adds the placeholder MEMBERS to each PromQL label selector. Every metric of the members must therefore have
 * braces, even empty ones.
 */
function addMembersPlaceholder(rulesYaml: string): string {
  return rulesYaml
    .replaceAll('{job="zookeeper"}', '{}')
    .replaceAll('"}', '",MEMBERS}')
    .replaceAll('{}', '{MEMBERS}');
}
