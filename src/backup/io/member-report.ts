/** Reads what a restore needs to know about the local member. */

import { statfsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { formatServerLines } from '../../config/ensemble/dynamic-config.ts';
import { deriveEnsembleName } from '../../config/ensemble/ensemble-name.ts';
import { getMaxRecordBytes } from '../../config/max-record-size.ts';
import type { ResolvedConfig } from '../../config/resolve.ts';
import { isKeyEnabled } from '../../config/validation/effective-values.ts';
import type { ValidationInput } from '../../config/validation/input.ts';
import { computeShortDigest } from '../../platform/crypto.ts';
import { tryOrUndefined } from '../../platform/errors.ts';
import { nearestExistingPath, toFileSystemSpace } from '../../platform/fs/paths.ts';
import { listDirectory, tryReadText } from '../../platform/fs/read.ts';
import { findHighestEpoch, parseCurrentEpoch } from '../../storage/epochs.ts';
import { listVolume } from '../../storage/io/list-data-files.ts';
import { readHoldFile, readVolumeId, UNFINISHED_RESTORE_FILE } from '../../storage/io/marker-files.ts';
import { readEpochs } from '../../storage/io/read-data-files.ts';
import { getRestoreRecord, StoredRestoreSchema } from '../../storage/restore-record.ts';
import { parseJson } from '../../util/json.ts';
import { lenient } from '../../util/schema.ts';
import { formatZooKeeperVersion } from '../../zookeeper/version.ts';
import type { LocalMember } from '../local-member.ts';
import type { MemberReport } from '../restore-protocol.ts';
import type { MemberCapacity, VolumeSpace } from '../restore-requirements.ts';
import { listQuarantines } from './quarantine.ts';
import { getStagingPath } from './replace-data.ts';

const LegacyPlanSchema = lenient(v.pick(StoredRestoreSchema, ['epoch', 'source']));

export function identifyMember({
  config,
}: LocalMember): Pick<MemberReport, 'id' | 'ensemble' | 'fingerprint'> {
  const { settings, ensemble } = config;
  // A clone of a volume can have the same id, but it is not mounted in the same pod.
  const volumeId = readVolumeId(nearestExistingPath(settings.dataDir));
  return {
    id: ensemble.myid,
    ensemble: deriveEnsembleName(settings, ensemble),
    fingerprint: computeShortDigest(`${volumeId} ${settings.podUid}`, 16),
  };
}

export function readMemberReport(localMember: LocalMember): MemberReport {
  const { config, members, committed } = localMember;
  const { settings } = config;
  const legacyPlan = v.parse(
    LegacyPlanSchema,
    parseJson(tryReadText(join(settings.dataDir, UNFINISHED_RESTORE_FILE)) ?? ''),
  );
  const listing = listVolume(settings, config.distribution.version);
  const epochFiles = readEpochs(listing.data.path);
  return {
    ...readCapacity(config, localMember.validationInput),
    ...identifyMember(localMember),
    members,
    configuration: committed && {
      version: committed.version.toString(16),
      servers: formatServerLines(committed),
    },
    hasData: localMember.hasData,
    epoch: findHighestEpoch(epochFiles, listing),
    isOnHold: readHoldFile(settings.dataDir) !== undefined,
    hasHealthPort: settings.healthPort !== 0,
    restore: getRestoreRecord(localMember.stateData, parseCurrentEpoch(epochFiles), legacyPlan),
    quarantines: listQuarantines(settings, members.length === 1),
  };
}

function readCapacity(
  { settings, ensemble, distribution, heapBytes, input }: ResolvedConfig,
  validationInput: ValidationInput,
): MemberCapacity {
  const { version } = distribution;
  const { dataDir, dataLogDir } = settings;
  const { data } = listVolume(settings, version);
  const areDirsOnSameVolume =
    statSync(nearestExistingPath(dataDir)).dev === statSync(nearestExistingPath(dataLogDir)).dev;
  return {
    pod: ensemble.name,
    zookeeper: formatZooKeeperVersion(version),
    heapBytes,
    maxRecordBytes: getMaxRecordBytes(input),
    hasExtendedTypes: isKeyEnabled(validationInput, 'extendedTypesEnabled'),
    dataVolume: readVolumeSpace(areDirsOnSameVolume ? [dataDir, dataLogDir] : [dataDir]),
    logVolume: areDirsOnSameVolume ? undefined : readVolumeSpace([dataLogDir]),
    snapshotBytes: Math.max(
      0,
      ...data.snapshots.slice(0, 2).map(({ name }) => readFileSizeBytes(join(data.path, name))),
    ),
  };
}

/**
 * Reads the free space of a volume. Data that an earlier restore attempt left in the staging directory counts
 * as free, because the next restore deletes it first.
 */
function readVolumeSpace(directories: readonly string[]): VolumeSpace {
  const { freeBytes, sizeBytes } = toFileSystemSpace(
    statfsSync(nearestExistingPath(directories[0] as string)),
  );
  const stagedFiles = [...new Set(directories)]
    .map(getStagingPath)
    .flatMap((path) => listDirectory(path).map(({ name }) => join(path, name)));
  return {
    freeBytes: stagedFiles.reduce((sum, path) => sum + readFileSizeBytes(path), freeBytes),
    sizeBytes,
  };
}

function readFileSizeBytes(path: string): number {
  return tryOrUndefined(() => statSync(path).size) ?? 0;
}
