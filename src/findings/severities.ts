// The build evaluates this module and replaces it with the resulting constants (tsup.config.ts). That keeps the long
// texts of the error catalog out of the bundles for the `start` command and the probes.
import { findingCatalog, type Severity } from './catalog.ts';
import type { CodeDefinition } from './codes/definition.ts';

const listCodes = (wanted: Severity) =>
  Object.entries(findingCatalog).flatMap(([code, { severity }]) => (severity === wanted ? [code] : []));

/** Every code, by severity. */
export const codesBySeverity: Readonly<Record<Severity, readonly string[]>> = {
  error: listCodes('error'),
  warning: listCodes('warning'),
  note: listCodes('note'),
};

/** The `strict` field of the warnings that have one. */
export const strictnessByCode: Readonly<Record<string, CodeDefinition['strict']>> = Object.fromEntries(
  Object.entries(findingCatalog).flatMap(([code, { strict }]) => (strict ? [[code, strict]] : [])),
);
