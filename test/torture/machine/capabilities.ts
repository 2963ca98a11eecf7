import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { buildHangingVolumeLibrary } from '../../support/local-ensemble/hanging-volume.ts';
import { tryRunSystemCommand } from './command.ts';
import { createNamespaceNetwork, removeNetwork } from './network.ts';
import { Volume } from './volume.ts';

/** Something that the test machine must support or have installed before certain faults can be injected. */
export type Capability =
  | 'network'
  | 'slow network'
  | 'volume'
  | 'frozen volume'
  | 'power loss'
  | 'hanging volume'
  | 'other release'
  | 'earlier build';

/** The capabilities that the test machine lacks, each with the reason. */
export type MissingCapabilities = Map<Capability, string>;

/**
 * Detects which faults this machine cannot inject, by trying network namespaces, loop mounts and the C
 * compiler. Everything is cleaned up afterwards, except the compiled library that simulates a hung volume.
 */
export function findMissingCapabilities({
  directory,
  runId,
}: {
  directory: string;
  runId: number;
}): MissingCapabilities {
  const missingCapabilities: MissingCapabilities = new Map();
  const tryCapabilities = (capabilities: readonly Capability[], useCapabilities: () => void) => {
    try {
      useCapabilities();
    } catch (error) {
      for (const capability of capabilities) missingCapabilities.set(capability, (error as Error).message);
    }
  };
  tryCapabilities(['network', 'slow network'], () => {
    const network = createNamespaceNetwork(runId, 1);
    network.disrupt(1, 'both');
    tryCapabilities(['slow network'], () => network.disrupt(1, 'slow'));
    network.heal(1);
  });
  removeNetwork(runId);
  const trialVolumeName = 'trial';
  tryCapabilities(['volume', 'frozen volume', 'power loss'], () => {
    const volume = new Volume({ directory, name: trialVolumeName, isMounted: true });
    tryCapabilities(['frozen volume'], () => {
      volume.freeze();
      volume.thaw();
    });
    volume.makeReadOnly();
    volume.repair();
    tryCapabilities(['power loss'], () => volume.cutPower());
  });
  tryRunSystemCommand('umount', '-l', join(directory, trialVolumeName, 'volume'));
  for (const entry of [trialVolumeName, `${trialVolumeName}.ext4`])
    rmSync(join(directory, entry), { recursive: true, force: true });
  const hangingVolumeLibrary = buildHangingVolumeLibrary(directory);
  if ('problem' in hangingVolumeLibrary)
    missingCapabilities.set('hanging volume', hangingVolumeLibrary.problem);
  return missingCapabilities;
}
