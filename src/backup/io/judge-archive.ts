import { computeShortDigest } from '../../platform/crypto.ts';
import type { Manifest } from '../archive.ts';
import type { Catalog, StoredArchive } from '../job/catalog.ts';
import { findDiscontinuityOnMember, isRestoredSince, provesLoss } from '../job/lineage.ts';
import { traceCurrentArchives } from '../job/retention.ts';
import { type BackupSourceOptions, findZxidAt } from './backup-source.ts';
import { hasRecordedLoss, isConfirmed, requestConfirmation } from './confirmation.ts';

type Verdict =
  | { readonly refusal: string[] }
  | {
      readonly isConfirmed: boolean;
      /** True if this member's logs are purged or have a gap, so that they would not reveal a rollback. */
      readonly isUnproven?: boolean;
      /** The archives that the new one continues, which may expire. */
      readonly line: readonly StoredArchive[];
      /** The archives that it does not continue, which must stay. */
      readonly kept: readonly StoredArchive[];
    };

export async function judgeArchive(
  catalog: Catalog,
  manifest: Manifest,
  dataDir: string,
  describeVolume: () => BackupSourceOptions,
): Promise<Verdict> {
  const { line, strays, hasEnded } = traceCurrentArchives(catalog, manifest);
  const previous = line.at(-1);
  const accepted = { isConfirmed: false, line, kept: strays };
  if (previous === undefined) return accepted;
  // The token changes with the next stored archive, so a confirmation does not cover a later loss.
  const token = computeShortDigest(`${previous.name} ${previous.manifest.takenAt}`);
  // A loss stays known after the zxid has caught up and the logs that showed it have been purged.
  const isLossKnown =
    (hasEnded || hasRecordedLoss(dataDir, token)) && !isRestoredSince(previous.manifest, manifest);
  let isUnproven = false;
  const discontinuity =
    (await findDiscontinuityOnMember(previous.manifest, manifest, async (timeMs, beforeZxid) => {
      const zxid = await findZxidAt(describeVolume(), timeMs, beforeZxid);
      isUnproven = zxid === undefined;
      return zxid;
    })) ??
    (isLossKnown
      ? { mayBeLagging: false, reason: 'an earlier run found that the ensemble had lost data since then' }
      : undefined);
  if (discontinuity === undefined) return { ...accepted, isUnproven };
  if (isConfirmed(dataDir, token)) return { isConfirmed: true, line: [], kept: [...line, ...strays] };
  requestConfirmation(dataDir, token, isLossKnown || provesLoss(previous.manifest, manifest, discontinuity));
  return {
    refusal: [
      `refuse the data does not continue the history in ${previous.name}: ${discontinuity.reason}`,
      `token ${token}`,
      ...(discontinuity.mayBeLagging ? ['retry on another member'] : []),
    ],
  };
}
