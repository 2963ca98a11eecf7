import type { CommittedConfiguration } from '../../../../src/config/ensemble/dynamic-config.ts';
import { type ResolvedConfig, resolveConfig } from '../../../../src/config/resolve.ts';
import type { Peer } from '../../../../src/quorum/peer.ts';
import { parseDataDirListing } from '../../../../src/storage/data-files.ts';
import type { StateFileData } from '../../../../src/storage/state-file.ts';
import {
  buildVolumeState,
  describeConfiguredMember,
  type MemberDescription,
  type Observation,
  type VolumeState,
} from '../../../../src/supervisor/observation.ts';
import type { Variables } from '../../../../src/util/input.ts';
import { createFakeMachine } from '../../../support/fake-machine.ts';

/** Creates member 1 of a three-member ensemble. `variables` override the default settings. */
export async function createMember(variables: Variables = {}, version = '3.9.6'): Promise<MemberDescription> {
  const machine = createFakeMachine({ release: version, variables: { ZK_REPLICAS: '3', ...variables } });
  const prepared = await resolveConfig(machine, { versionAssumption: { kind: 'nothing' } });
  return describeConfiguredMember(prepared.config as ResolvedConfig, 'local-instance');
}

/** The files in ZooKeeper's `version-2` data directory after a member has served clients. */
export const DATA_FILES = ['snapshot.100000001', 'log.100000002'];

interface VolumeOptions {
  readonly fileNames?: readonly string[];
  readonly epochFiles?: { readonly acceptedEpoch: string; readonly currentEpoch: string };
  readonly record?: Partial<StateFileData> | undefined;
  readonly committed?: CommittedConfiguration | undefined;
}

/** Creates the state of a volume that has its snapshots and transaction logs in one directory. */
export function createVolume(
  member: MemberDescription,
  { fileNames = DATA_FILES, epochFiles, record, committed }: VolumeOptions = {},
): VolumeState {
  const directory = parseDataDirListing('/data/version-2', fileNames);
  const epochs = {
    acceptedEpoch: undefined,
    currentEpoch: undefined,
    currentEpochTmp: undefined,
    ...epochFiles,
  };
  const contents = {
    listing: { data: directory, log: directory },
    accessError: undefined,
    epochs,
    hasSnapshot: true,
    gap: undefined,
    unusableSnapshots: [],
  };
  const completeRecord = record && ({ consents: [], members: [], ...record } as unknown as StateFileData);
  return buildVolumeState(member, contents, {
    stateFileResult: completeRecord ? { kind: 'valid', stateData: completeRecord } : { kind: 'absent' },
    text: JSON.stringify(record) ?? '',
    membership: committed ? { kind: 'committed', configuration: committed } : { kind: 'none' },
  });
}

export function createObservation(
  member: MemberDescription,
  volume: VolumeState,
  responses: readonly Peer[] = [],
): Observation {
  return { member, volume, responses, usedConsents: [] };
}
