import { configurationCodes } from './codes/configuration.ts';
import type { CodeDefinition } from './codes/definition.ts';
import { ensembleCodes } from './codes/ensemble.ts';
import { jvmCodes } from './codes/jvm.ts';
import { manifestCodes } from './codes/manifest.ts';
import { migrationCodes } from './codes/migration.ts';
import { networkCodes } from './codes/network.ts';
import { securityCodes } from './codes/security.ts';
import { storageCodes } from './codes/storage.ts';

export type { Severity } from './codes/definition.ts';

const definitions = {
  ...configurationCodes,
  ...ensembleCodes,
  ...jvmCodes,
  ...manifestCodes,
  ...migrationCodes,
  ...networkCodes,
  ...securityCodes,
  ...storageCodes,
};

export type FindingCode = keyof typeof definitions;

/**
 * The documentation of every error, warning and note that zk-entrypoint can report, indexed by its code. Users write
 * alerts for these codes, so a code never changes its meaning.
 */
export const findingCatalog: Readonly<Record<FindingCode, CodeDefinition>> = definitions;
