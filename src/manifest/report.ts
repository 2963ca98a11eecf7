import { formatAccessTable, UNKNOWN_PORT } from '../config/access/port-access.ts';
import { type Finding, formatFindingLine, hasErrors } from '../findings/finding.ts';
import { sortBySeverity } from '../findings/sort-by-severity.ts';
import { escapeControlChars, formatColumns } from '../util/escape.ts';
import { pluralize } from '../util/units.ts';
import type { CheckResult } from './result.ts';

/** Converts the check results to the report for `--output json`. The fields of that report are a public interface. */
export function toJsonReport(results: readonly CheckResult[]) {
  return {
    manifests: results.map(({ title, ours, checked, pods, findings, settings, access }) => ({
      title,
      ours,
      checked,
      pods,
      findings,
      settings,
      access,
    })),
  };
}

/** Formats the results as lines of text. Findings that apply to only some pods are grouped under the names of those pods. */
export function formatCheckResults(results: readonly CheckResult[]): string[] {
  return results.flatMap((result, index) => {
    const findingsByPodNames = Map.groupBy(sortBySeverity(result.findings), ({ pods = [] }) =>
      pods.join(', '),
    );
    const podSpecificGroups = [...findingsByPodNames].filter(([podNames]) => podNames !== '');
    return [
      ...(index === 0 ? [] : ['']),
      ...(findingsByPodNames.get('') ?? []).map(formatFindingLine),
      ...podSpecificGroups.flatMap(([podNames, findings]) => [
        `${podNames}:`,
        ...findings.map((finding) => `  ${formatFindingLine(finding)}`),
      ]),
      ...formatSettings(result),
      ...formatAccess(result),
      formatSummary(result),
    ];
  });
}

/** Formats the table of ports, followed by the ways to reach them. Ports with the same ways share an entry. */
function formatAccess({ access }: CheckResult): string[] {
  const groups = Map.groupBy(access, ({ reachedFrom }) => JSON.stringify(reachedFrom));
  const lines = [...groups.values()].flatMap((ports) => {
    const [sources, ...routes] = ports[0]?.reachedFrom ?? [];
    return [
      `  ${ports.map(({ port }) => (port === UNKNOWN_PORT ? 'an unknown port' : port)).join(', ')} from ${sources}`,
      ...routes.map((route) => `    through ${route}`),
    ];
  });
  return [...formatAccessTable(access), ...lines];
}

/** Formats the settings that the variables of another image translate to. Settings with their default value are omitted. */
function formatSettings({
  settings = [],
  defaultedSettings = [],
  pods: [firstPodName],
}: CheckResult): string[] {
  const rows = settings
    .filter(({ setting }) => !defaultedSettings.includes(setting))
    .map(({ setting, value, from }) => [setting, value, from].map((cell) => escapeControlChars(cell)));
  if (rows.length === 0) return [];
  const lines = formatColumns([['SETTING', 'VALUE', 'FROM'], ...rows], 60);
  return [`settings of ${firstPodName}:`, ...lines.map((line) => `  ${line}`)];
}

function formatSummary({
  title,
  isComposeService,
  ours: runsZooKeeper,
  checked: isFullyChecked,
  pods,
  findings,
}: CheckResult): string {
  if (!runsZooKeeper) return `${title}: not checked`;
  const formatCount = (severity: Finding['severity']) =>
    pluralize(findings.filter((finding) => finding.severity === severity).length, severity);
  const verdict = hasErrors(findings)
    ? 'would not work'
    : isFullyChecked
      ? 'would start'
      : 'not checked completely';
  const podCountText = isComposeService ? '' : `${pluralize(pods.length, 'pod')} `;
  return `${title}: ${podCountText}${verdict} (${formatCount('error')}, ${formatCount('warning')})`;
}
