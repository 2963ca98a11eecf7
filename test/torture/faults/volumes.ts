import { readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { QUARANTINE_DIR } from '../../../src/storage/io/quarantine.ts';
import { pickRandom, type RandomGenerator } from '../plan/random.ts';
import type { ClusterMember } from '../runner/cluster-member.ts';
import type { Fault } from './fault.ts';

const SCRAPE_INTERVAL_MS = 500;

const VOLUME_FAULT_DEFAULTS = { mayExit: true, scope: 'one', canOverlap: true } as const;

/** Faults that affect the persistent volume of a member. */
export const volumeFaults: readonly Fault[] = [
  {
    ...VOLUME_FAULT_DEFAULTS,
    name: 'volume full',
    mayDamageVolume: true,
    requiredCapabilities: ['volume'],
    durationsMs: [3_000, 8_000],
    inject: (_, [target]) => {
      target?.volume.fill();
      return () => target?.volume.freeSpace();
    },
  },
  {
    ...VOLUME_FAULT_DEFAULTS,
    name: 'volume read-only',
    mayDamageVolume: true,
    requiredCapabilities: ['volume'],
    durationsMs: [3_000, 8_000],
    inject: (_, [target]) => {
      target?.volume.makeReadOnly();
      return () => withPodsDeleted([target], () => target?.volume.repair());
    },
  },
  {
    ...VOLUME_FAULT_DEFAULTS,
    name: 'disk hung',
    requiredCapabilities: ['frozen volume'],
    durationsMs: [1_500, 4_000],
    inject: (_, [target]) => {
      target?.volume.freeze();
      return () => target?.volume.thaw();
    },
  },
  {
    name: "leader's disk hung",
    requiredCapabilities: ['frozen volume'],
    mayExit: false,
    scope: 'one',
    canOverlap: false,
    // This is long enough for `status` to be checked, and for the leader to give way.
    durationsMs: [26_000],
    extraTimeMs: 30_000,
    chooseTargets: async (cluster) => [await cluster.leader()],
    inject: (_, [target]) => {
      target?.volume.freeze();
      return () => target?.volume.thaw();
    },
  },
  {
    name: 'volume hung while scraped',
    requiredCapabilities: ['hanging volume'],
    mayExit: true,
    scope: 'one',
    canOverlap: true,
    // The supervisor checks free disk space periodically. The 12 s hang is longer than that period, so one of
    // the checks hits the hung volume.
    durationsMs: [3_000, 12_000],
    inject: (cluster, [target]) => {
      if (target === undefined) return () => {};
      const unblockVolume = target.hangVolume();
      const scrapeController = new AbortController();
      const scrapeLoop = (async () => {
        while (!scrapeController.signal.aborted) {
          await cluster.expectHealthResponses(target, ['/metrics', '/livez', '/status']);
          await sleep(SCRAPE_INTERVAL_MS);
        }
      })();
      return async () => {
        scrapeController.abort();
        await scrapeLoop;
        unblockVolume();
      };
    },
  },
  {
    ...VOLUME_FAULT_DEFAULTS,
    name: 'volume lost',
    requiredCapabilities: [],
    // Do not inject another fault at the same time. Two faults could destroy the data of two of the three
    // members, and then losing writes would be unavoidable.
    canOverlap: false,
    durationsMs: [200],
    inject: async (_, [target]) => {
      await withPodsDeleted([target], () => target?.volume.wipe());
      return () => {};
    },
  },
  {
    ...VOLUME_FAULT_DEFAULTS,
    name: 'data damaged',
    mayDamageVolume: true,
    requiredCapabilities: [],
    // Do not inject another fault at the same time. The damaged member resynchronizes from the other members,
    // so those members must keep their quorum.
    canOverlap: false,
    durationsMs: [200],
    inject: async (cluster, [target]) => {
      if (target === undefined) return () => {};
      await withPodsDeleted([target], () => {
        corruptRandomFile(clearQuarantine(target), cluster.random);
      });
      return () => {};
    },
  },
  createRemovalFault('log'),
  createRemovalFault('snapshot'),
  {
    ...VOLUME_FAULT_DEFAULTS,
    name: 'second server on the volume',
    // The running member must not exit when a second server tries to use its volume.
    mayExit: false,
    canOverlap: false,
    requiredCapabilities: [],
    durationsMs: [200],
    inject: async (cluster, [target]) => {
      if (target !== undefined) await cluster.expectVolumeLocked(target);
      return () => {};
    },
  },
  {
    ...VOLUME_FAULT_DEFAULTS,
    name: 'volumes swapped',
    scope: 'two',
    canOverlap: false,
    requiredCapabilities: ['volume'],
    durationsMs: [200],
    inject: async (cluster, targets) => {
      await swapVolumes(targets);
      for (const member of targets) await cluster.expectRefusal(member, 'another member’s volume');
      return () => swapVolumes(targets);
    },
  },
];

/** Creates the fault that removes any one log or snapshot of a member, before or after its pod is deleted. */
function createRemovalFault(kind: 'log' | 'snapshot'): Fault {
  return {
    ...VOLUME_FAULT_DEFAULTS,
    name: `${kind} removed`,
    mayDamageVolume: true,
    requiredCapabilities: [],
    // The member may have to resynchronize, so the other members must keep their quorum.
    canOverlap: false,
    durationsMs: [200],
    inject: async ({ random }, [target]) => {
      if (target === undefined) return () => {};
      const removeFile = () => {
        const paths = listDataFiles(clearQuarantine(target)).filter((path) =>
          basename(path).startsWith(`${kind}.`),
        );
        if (paths.length > 0) rmSync(pickRandom(random, paths), { force: true });
      };
      const isWhileRunning = random() < 0.5;
      if (isWhileRunning) removeFile();
      await withPodsDeleted([target], isWhileRunning ? () => {} : removeFile);
      return () => {};
    },
  };
}

/**
 * Deletes the files that an earlier automatic repair has quarantined, as an administrator would, and returns the member's
 * data directories. While those files exist, zk-entrypoint refuses another repair for an hour.
 */
function clearQuarantine({ volume }: ClusterMember): string[] {
  const directories = ['data', 'log'].map((name) => join(volume.path, name));
  for (const directory of directories)
    rmSync(join(directory, QUARANTINE_DIR), { recursive: true, force: true });
  return directories;
}

function listDataFiles(directories: readonly string[]): string[] {
  return directories.flatMap((directory) => {
    const versionDir = join(directory, 'version-2');
    return readdirSync(versionDir).map((name) => join(versionDir, name));
  });
}

function swapVolumes([target, other]: readonly ClusterMember[]): Promise<void> {
  return withPodsDeleted([target, other], () => {
    if (target !== undefined && other !== undefined) target.volume.swapWith(other.volume);
  });
}

/** Deletes the pods, performs an operation on their volumes, and recreates the pods. */
async function withPodsDeleted(
  members: readonly (ClusterMember | undefined)[],
  operation: () => void,
): Promise<void> {
  await Promise.all(members.map((member) => member?.pod.delete()));
  operation();
  for (const member of members) member?.pod.create();
}

/** Truncates a random data file, or flips one bit in it. */
function corruptRandomFile(directories: readonly string[], random: RandomGenerator): void {
  // Never corrupt the acceptedEpoch file. A flipped bit could produce a higher epoch number, which looks
  // exactly like an epoch that the member really accepted.
  const files = listDataFiles(directories).filter((path) => basename(path) !== 'acceptedEpoch');
  const file = pickRandom(random, files);
  const content = readFileSync(file);
  // Transaction logs are preallocated with zeros, so corrupt only the part that has been written.
  const writtenBytes = content.findLastIndex((byte) => byte !== 0) + 1;
  const corruptionOffset = Math.floor(random() * writtenBytes);
  if (random() < 0.5) return truncateSync(file, corruptionOffset);
  content[corruptionOffset] = (content[corruptionOffset] ?? 0) ^ (1 << Math.floor(random() * 8));
  writeFileSync(file, content);
}
