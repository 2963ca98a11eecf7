import type { PlanInput } from '../render/plan-input.ts';
import { isQuorumOfOne } from '../render/zoo-cfg-entries.ts';
import type { Settings } from '../settings/table.ts';
import type { Ensemble } from './member.ts';

export interface ServerSetup {
  readonly settings: Settings;
  readonly ensemble: Ensemble;
}

/**
 * Turns a restored standalone server into a quorum of one, so that its leader election starts a new epoch. It would
 * otherwise continue from the last zxid of the backup, although clients have already seen later zxids.
 *
 * The quorum ports are bound to loopback. Nobody needs them, and an observer would get all data there without the
 * clients' login.
 */
export function toQuorumOfOne(input: Pick<PlanInput, 'settings' | 'ensemble' | 'distribution'>): ServerSetup {
  const { settings, ensemble } = input;
  if (isQuorumOfOne(input)) return { settings, ensemble };
  const otherEntries = settings.extraConfig.filter(
    ([key]) => key !== 'standaloneEnabled' && key !== 'quorumListenOnAllIPs',
  );
  const self = { ...ensemble.self, wildcard: '127.0.0.1' };
  return {
    settings: {
      ...settings,
      quorumListenOnAllIps: false,
      extraConfig: [...otherEntries, ['standaloneEnabled', 'false']],
    },
    ensemble: { ...ensemble, self, members: [self] },
  };
}
