import { describeAccess, toUnknownAccess } from '../../config/access/describe-access.ts';
import type { PortAccess } from '../../config/access/port-access.ts';
import type { ValidationInput } from '../../config/validation/input.ts';

/** A port, with the ways to reach it. The field names are part of the JSON output. */
export interface ReachablePort extends PortAccess {
  readonly reachedFrom: readonly string[];
}

/** Matches the variables outside the settings that can change who is admitted. */
const ACCESS_VARIABLE_PATTERN =
  /^(ZOO(KEEPER)?_\w*(AUTH|CFG|ENABLE|SECURE|SSL_QUORUM$|UNIFICATION|ADDRESS)|KAFKA_OPTS|EXTRA_ARGS|\w*JAVA_\w*OPTIONS)/;

interface MissingInput {
  readonly unknownVariables: readonly string[];
  /** True if the files lack a zoo.cfg or a whole source of variables. */
  readonly lacksSettings: boolean;
}

/** Describes the ports of a pod, as far as the checked files determine them. */
export function describePodAccess(
  input: ValidationInput,
  { unknownVariables, lacksSettings }: MissingInput,
): PortAccess[] {
  const { settings } = input;
  // Users in a Secret change the default of ZK_CLIENT_LOGIN, whoever they are.
  const hasUsers = unknownVariables.some((name) => /^ZK_CLIENT_USERS(_FILE)?$/.test(name));
  const clientLogin = settings.clientLogin ?? (hasUsers ? 'require' : undefined);
  const access = describeAccess({ ...input, settings: { ...settings, clientLogin } });
  const missing = lacksSettings
    ? 'settings that are not in the input'
    : unknownVariables.find((name) => ACCESS_VARIABLE_PATTERN.test(name));
  return missing === undefined
    ? access
    : access.map((port) => toUnknownAccess(port, `it depends on ${missing}`));
}
