import { createFinding, type Finding } from '../../../findings/finding.ts';
import type { FileText } from '../../../util/input.ts';
import type { ParsedSettings } from '../../settings/read.ts';
import { readSingleSetting } from '../../settings/read-setting.ts';
import { settingDefinitions } from '../../settings/table.ts';

const RESTART_REMEDY = 'restart the members one at a time to apply the change';
const REMEDIES = [
  [
    'quorumPassword',
    'unless this is a step of the rotation in docs/authentication.md, put the previous password back, because the other members would reject this member after a restart',
  ],
  ['quorumUsers', RESTART_REMEDY],
  ['clientUsers', RESTART_REMEDY],
] as const;

/** Warns about each SASL password file that no longer has the value with which the server was started. */
export function checkChangedPasswords(
  { settings, origins }: Pick<ParsedSettings, 'settings' | 'origins'>,
  readText: (path: string) => FileText,
): Finding[] {
  return REMEDIES.flatMap(([key, remedy]) => {
    const definition = settingDefinitions[key];
    const subject = `${definition.variable}_FILE`;
    const origin = origins.get(key);
    if (origin?.kind !== 'file') return [];
    const path = origin.label.slice(subject.length + 1);
    const sources = { variables: { [subject]: path }, files: new Map([[path, readText(path)]]) };
    const { configured, finding } = readSingleSetting(definition, sources);
    // The file may have been readable only before privileges were dropped.
    if (finding !== undefined || JSON.stringify(configured?.value) === JSON.stringify(settings[key]))
      return [];
    const problem = `${path} has changed since the start, and the server still uses the previous content`;
    return [createFinding('ZK-LOGIN-009', { subject, problem, remedy })];
  });
}
