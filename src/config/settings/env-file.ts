import { parse } from 'dotenv';
import { createFinding } from '../../findings/finding.ts';
import type { SettingSources } from './read-setting.ts';

/** A parsed `--env-file`: its path, its variables, and an error for each invalid line. */
export type EnvFile = Required<NonNullable<SettingSources['envFile']>>;

/** Matches a quoted value, which may span several lines and may be followed only by a comment. */
const QUOTED_VALUE_PATTERN = /(?<=[=:][^\S\n]*)(["'`])(?:\\\1|(?!\1)[\s\S])*\1(?=[^\S\n]*(?:#.*)?$)/gm;
/**
 * Matches a valid line of an env file, after quoted values have been removed. An unquoted value must not contain #,
 * because dotenv would cut the value off there.
 */
const VALID_LINE_PATTERN = /^\s*(#.*|(export\s+)?[\w.-]+(\s*=|:\s)(?!\s*["'`])(?!.*\S#).*)?$/;

/**
 * Parses an `--env-file` with dotenv. dotenv silently skips or truncates a line that it does not understand, so each such line is
 * reported as an error. The error gives only the line number, because the line may be part of a secret.
 */
export function readEnvFile(path: string, text: string): EnvFile {
  const textWithoutQuotedValues = text
    .replaceAll(/\r\n?/g, '\n')
    .replaceAll(QUOTED_VALUE_PATTERN, (value) => value.replaceAll(/[^\n]/g, ''));
  const invalidLineNumbers = textWithoutQuotedValues
    .split('\n')
    .flatMap((line, index) => (VALID_LINE_PATTERN.test(line) ? [] : index + 1));
  const findings = invalidLineNumbers.map((lineNumber) =>
    createFinding('ZK-SETTING-001', {
      subject: `--env-file ${path}`,
      problem: `line ${lineNumber} is not NAME=value`,
      remedy: 'write NAME=value, quote values that contain # or a quote character, and start comments with #',
    }),
  );
  return { path, variables: parse(text), findings };
}

/** Merges two env files. As with `docker run`, the later file takes precedence. */
export function mergeEnvFiles(earlier: EnvFile, later: EnvFile): EnvFile {
  return {
    path: `${earlier.path} or ${later.path}`,
    variables: { ...earlier.variables, ...later.variables },
    findings: [...earlier.findings, ...later.findings],
  };
}
