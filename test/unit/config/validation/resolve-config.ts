import type { Machine } from '../../../../src/config/machine.ts';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import type { Variables } from '../../../../src/util/input.ts';
import { createFakeMachine, type MachineDescription } from '../../../support/fake-machine.ts';

/** Builds and validates the configuration on a fake machine. The default is three members on ZooKeeper 3.9.6. */
export function resolveWith(
  variables: Variables,
  description: MachineDescription = {},
  machineOverrides: Partial<Machine> = {},
) {
  const environment = { ZK_REPLICAS: '3', ...variables };
  const machine = createFakeMachine({ release: '3.9.6', ...description, variables: environment });
  return resolveConfig({ ...machine, ...machineOverrides }, { versionAssumption: { kind: 'nothing' } });
}

/**
 * The codes of warnings that depend on the ZooKeeper version and not on the settings under test. listFindings
 * omits them.
 */
const OLD_VERSION_CODES = ['ZK-DISTRIBUTION-007'];

/**
 * Returns the errors, warnings and notes for a configuration, each formatted like `warning ZK-TIMING-001
 * ZK_SYNC_LIMIT`.
 */
export async function listFindings(...args: Parameters<typeof resolveWith>): Promise<string[]> {
  const { findings } = await resolveWith(...args);
  return findings
    .filter(({ code }) => !OLD_VERSION_CODES.includes(code))
    .map(({ severity, code, subject }) => `${severity} ${code} ${subject}`);
}
