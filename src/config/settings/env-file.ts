import { parse } from 'dotenv';
import { createFinding } from '../../findings/finding.ts';
import type { SettingSources } from './read-setting.ts';

/** A parsed `--env-file`: its path, its variables, and an error for each invalid line. */
export type EnvFile = Required<NonNullable<SettingSources['envFile']>>;

/** Matches a quoted value, which may span several lines and may be followed only by a comment. */
const QUOTED_VALUE_PATTERN =
  /(?=["'`])(?<=[=:][^\S\n]*)(["'`])(?:\\\1|(?!\1)[\s\S])*\1(?=[^\S\n]*(?:#.*)?$)/gm;
/** Blank lines outside quotes are removed before dotenv sees them, because it takes quadratic time for a run of them. */
const QUOTED_VALUE_OR_BLANK_LINES_PATTERN = new RegExp(`${QUOTED_VALUE_PATTERN.source}|\\n\\s+`, 'gm');
/**
 * Matches a valid line of an env file, after quoted values have been removed. An unquoted value must not contain #,
 * because dotenv would cut the value off there.
 */
const VALID_LINE_PATTERN = /^\s*(#.*|(export\s+)?[\w.-]+(\s*=|:\s)(?!\s*["'`])(?!.*\S#).*)?$/;

/** A log or another file that is passed by mistake has an error in every line. */
const MAX_REPORTED_LINES = 5;

/**
 * Parses an `--env-file` with dotenv. dotenv silently skips or truncates a line that it does not understand, so such lines are
 * reported as errors. An error gives only the line number, because the line may be part of a secret.
 */
export function readEnvFile(path: string, text: string): EnvFile {
  const normalizedText = text.replaceAll(/\r\n?/g, '\n');
  const textWithoutQuotedValues = normalizedText.replaceAll(QUOTED_VALUE_PATTERN, (value) =>
    value.replaceAll(/[^\n]/g, ''),
  );
  const invalidLineNumbers = textWithoutQuotedValues
    .split('\n')
    .flatMap((line, index) => (VALID_LINE_PATTERN.test(line) ? [] : index + 1));
  const problems = invalidLineNumbers
    .slice(0, MAX_REPORTED_LINES)
    .map((number) => `line ${number} is not NAME=value`);
  const remainingCount = invalidLineNumbers.length - problems.length;
  if (remainingCount > 0)
    problems.push(`${remainingCount} more ${remainingCount === 1 ? 'line is' : 'lines are'} not NAME=value`);
  const findings = problems.map((problem) =>
    createFinding('ZK-SETTING-001', {
      subject: `--env-file ${path}`,
      problem,
      remedy: 'write NAME=value, quote values that contain # or a quote character, and start comments with #',
    }),
  );
  const compactText = normalizedText.replaceAll(QUOTED_VALUE_OR_BLANK_LINES_PATTERN, (match, quote) =>
    quote ? match : '\n',
  );
  return { path, variables: parse(compactText), findings };
}

/** Merges two env files. As with `docker run`, the later file takes precedence. */
export function mergeEnvFiles(earlier: EnvFile, later: EnvFile): EnvFile {
  return {
    path: `${earlier.path} or ${later.path}`,
    variables: { ...earlier.variables, ...later.variables },
    findings: [...earlier.findings, ...later.findings],
  };
}
