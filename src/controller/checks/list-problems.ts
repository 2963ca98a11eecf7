/** Compares the running ensemble with what the chart wants. Each check is a pure function that returns the reasons to refuse. */
import { checkAuthorities } from './authorities.ts';
import type { ChartDeclaration } from './declaration.ts';
import { checkImmutableFields } from './immutable-fields.ts';
import { checkForeignServices, checkRename } from './names.ts';
import { checkClosedPorts } from './network.ts';
import { checkPassword } from './password.ts';
import { checkProtections } from './protections.ts';
import { checkHandover, checkScaledReplicas } from './replacement.ts';
import type { Observed } from './running.ts';
import { checkVolumeSizes } from './volumes.ts';

const CHECKS: readonly ((wanted: ChartDeclaration, observed: Observed) => string[])[] = [
  checkRename,
  checkForeignServices,
  checkProtections,
  checkClosedPorts,
  checkPassword,
  checkImmutableFields,
  checkVolumeSizes,
  checkHandover,
  checkScaledReplicas,
  checkAuthorities,
];

export function listProblems(wanted: ChartDeclaration, observed: Observed): string[] {
  return CHECKS.flatMap((check) => check(wanted, observed));
}
