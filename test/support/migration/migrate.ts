import { readdirSync, readFileSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { checkWrites } from '../../torture/checker/check-writes.ts';
import { readTree } from '../../torture/checker/read-tree.ts';
import type { ZnodeTree } from '../../torture/checker/tree.ts';
import { COUNTER_PATH } from '../../torture/workload/client.ts';
import { WriteHistory } from '../../torture/workload/history.ts';
import { Workload } from '../../torture/workload/workload.ts';
import { createLocalEnsemble } from '../local-ensemble/ensemble.ts';
import type { Launcher } from '../local-ensemble/launch.ts';
import type { LocalMember } from '../local-ensemble/member.ts';
import { stop } from '../local-ensemble/member-actions.ts';
import { poll } from '../poll.ts';
import {
  type Installations,
  launchInNewStatefulSet,
  launchInPlace,
  launchSourceImage,
  VOLUME_DIRECTORIES,
} from './launchers.ts';
import type { SourceImage } from './source-images.ts';

/**
 * How the ensemble is migrated. Either zk-entrypoint replaces the image in the old StatefulSet, or it runs in
 * a new StatefulSet that takes over the PVCs.
 */
export type MigrationMethod = 'in place' | 'in place and back' | 'to a new StatefulSet';

export interface MigrationResult {
  readonly acknowledged: number;
  /**
   * A description of each problem found, such as a lost write or a replaced data file. It is empty if the
   * migration was correct.
   */
  readonly problems: readonly string[];
}

const SERVING_TIMEOUT = { timeoutMs: 300_000 };
const CLIENTS = 4;
const SEED = 16;
/** The number of writes to wait for before each step. */
const WRITES_PER_STEP = 50;

/**
 * Migrates an ensemble from another image, one member at a time, while clients write. With a new StatefulSet,
 * old and new members run at the same time. If both StatefulSets ever had a quorum at once, the final check
 * would find that an acknowledged write is missing.
 */
export async function migrate(
  source: SourceImage,
  installations: Installations,
  method: MigrationMethod,
): Promise<MigrationResult> {
  const oldEnsemble = await createLocalEnsemble({
    size: 3,
    launch: launchSourceImage(source, installations),
  });
  const isNewStatefulSet = method === 'to a new StatefulSet';
  const newEnsemble = isNewStatefulSet
    ? await createLocalEnsemble({ size: 3, launch: launchInNewStatefulSet(source, installations) })
    : oldEnsemble;
  try {
    for (const member of oldEnsemble.members) member.start();
    await oldEnsemble.waitUntilServing(SERVING_TIMEOUT);
    const history = new WriteHistory(join(oldEnsemble.directory, 'history'));
    const addresses = [...new Set([...oldEnsemble.members, ...newEnsemble.members])];
    const workload = new Workload({ addresses, clientCount: CLIENTS, history, seed: SEED });
    await workload.startPhase();
    const problems: string[] = [];
    const replaceMember = async (id: number, launch?: Launcher) => {
      await waitForWrites(history);
      const [oldMember, newMember] = [getMember(oldEnsemble, id), getMember(newEnsemble, id)];
      await stop(oldMember);
      const previousFiles = identifyDataFiles(oldMember);
      if (isNewStatefulSet)
        for (const name of VOLUME_DIRECTORIES)
          renameSync(join(oldMember.directory, name), join(newMember.directory, name));
      newMember.start(launch && { launch });
      // Member 3 is moved first. Until the second member is moved, the old StatefulSet still has the quorum.
      const ensembleWithQuorum = isNewStatefulSet && id === 3 ? oldEnsemble : newEnsemble;
      const members = ensembleWithQuorum.members.filter((member) => member.pid !== undefined);
      await ensembleWithQuorum.waitUntilServing({ ...SERVING_TIMEOUT, members });
      problems.push(...describeChangedFiles(newMember, previousFiles));
    };
    const inPlaceLaunch = isNewStatefulSet ? undefined : launchInPlace(source, installations);
    for (const id of [3, 2, 1]) await replaceMember(id, inPlaceLaunch);
    if (method === 'in place and back')
      for (const id of [3, 2, 1]) await replaceMember(id, launchSourceImage(source, installations));
    await waitForWrites(history);
    const writes = await workload.finishPhase();
    const trees = new Map<string, ZnodeTree>();
    for (const member of newEnsemble.members)
      trees.set(member.name, await readTree(member, [workload.phasePath, COUNTER_PATH]));
    const violations = checkWrites({ writes, trees, counterPath: COUNTER_PATH });
    problems.push(...violations.map(({ guarantee, text }) => `${guarantee}: ${text}`));
    return { acknowledged: history.acknowledgedCount, problems };
  } finally {
    await Promise.all([oldEnsemble.close(), newEnsemble.close()]);
  }
}

async function waitForWrites(history: WriteHistory): Promise<void> {
  const target = history.acknowledgedCount + WRITES_PER_STEP;
  await poll(() => history.acknowledgedCount >= target, {
    ...SERVING_TIMEOUT,
    describe: () => 'acknowledged writes',
  });
}

function getMember({ members }: { readonly members: readonly LocalMember[] }, id: number): LocalMember {
  const member = members.find((candidate) => candidate.id === id);
  if (member === undefined) throw new RangeError(`there is no member ${id}`);
  return member;
}

/**
 * Returns a fingerprint of each snapshot, transaction log and myid file, keyed by path. The fingerprint is
 * the inode number, which changes if the file is replaced by a copy. For myid, it also includes the server
 * id.
 */
function identifyDataFiles({ directory }: LocalMember): Map<string, string> {
  const paths = VOLUME_DIRECTORIES.flatMap((name) =>
    readdirSync(join(directory, name), { recursive: true, encoding: 'utf8' }).map((path) => join(name, path)),
  );
  const dataFiles = paths.filter((path) => /\/(snapshot\.|log\.|myid$)/.test(path));
  return new Map(
    dataFiles.map((path) => {
      const file = join(directory, path);
      const id = path.endsWith('/myid') ? readFileSync(file, 'utf8').trim() : '';
      return [path, `file ${statSync(file).ino} ${id}`];
    }),
  );
}

/** Describes each data file that has been deleted or replaced since `previousFiles` was recorded. */
function describeChangedFiles(member: LocalMember, previousFiles: ReadonlyMap<string, string>): string[] {
  const currentFiles = identifyDataFiles(member);
  return [...previousFiles]
    .filter(([path, file]) => currentFiles.get(path) !== file)
    .map(([path, file]) => `${member.name}: ${path} was ${file} and is ${currentFiles.get(path)}`);
}
