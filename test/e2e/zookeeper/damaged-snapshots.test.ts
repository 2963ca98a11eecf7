import { randomBytes } from 'node:crypto';
import { cpSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { hasFeature } from '../../../src/zookeeper/features.ts';
import { fetchToolOrSkip } from '../../support/helm.ts';
import type { Launcher } from '../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import {
  cutPower,
  listMemberSnapshots,
  read,
  stop,
  wipeMemberVolume,
  write,
} from '../../support/local-ensemble/member-actions.ts';
import { isLongTestRun } from '../../support/long.ts';
import { runMemberCommand } from '../../support/member-commands.ts';
import {
  createEntrypointLaunch,
  getTestZooKeeperVersion,
  restartMemberAndWait,
  STATIC_MEMBERSHIP,
  startMembers,
  waitForServingMembers,
  waitForTimeline,
} from '../../support/real-members.ts';

/** Random, so that it fills the middle of a compressed snapshot too. */
const VALUE = randomBytes(4_000).toString('hex');

const DAMAGES: Record<string, (bytes: Buffer) => Uint8Array> = {
  truncated: (bytes) => bytes.subarray(0, bytes.length >> 1),
  'flipped bit': (bytes) => bytes.map((byte, index) => (index === bytes.length >> 1 ? byte ^ 1 : byte)),
};

interface Scene {
  /** The member whose newest snapshot has /early. */
  readonly member: LocalMember;
  /** The members without which it cannot serve. */
  readonly current: readonly LocalMember[];
  /** The members that have /early too, but lose an election to it. */
  readonly outdated: readonly LocalMember[];
}

async function startSingleServer(launch: Launcher): Promise<LocalMember> {
  const ensemble = await startMembers({ size: 1, launch });
  onTestFinished(() => ensemble.close());
  const [member] = ensemble.members;
  await write(member, '/early', VALUE);
  await restartMemberAndWait(member);
  return member;
}

const ORIGINS = {
  async 'a sync'(launch: Launcher): Promise<Scene> {
    const ensemble = await startMembers({ size: 3, launch });
    onTestFinished(() => ensemble.close());
    const [first, second, third] = ensemble.members;
    await write(third, '/first', '');
    await stop(third);
    await waitForServingMembers(first, second);
    await write(second, '/early', VALUE);
    await stop(second);
    third.start();
    await waitForServingMembers(first, third);
    await waitForTimeline(third);
    return { member: third, current: [first], outdated: [second] };
  },
  async 'a restore'(launch: Launcher): Promise<Scene> {
    const member = await startSingleServer(launch);
    const archive = join(member.directory, 'zk.tar');
    await runMemberCommand(member, 'backup', '--to', archive);
    await stop(member);
    wipeMemberVolume(member);
    member.start({ env: { ZK_RESTORE_FROM: archive } });
    await waitForServingMembers(member);
    // Leave only the restored snapshot.
    for (const path of listNewestFirst(member).slice(0, -1)) rmSync(path);
    return { member, current: [], outdated: [] };
  },
  async 'the server itself'(launch: Launcher): Promise<Scene> {
    return { member: await startSingleServer(launch), current: [], outdated: [] };
  },
};

function listNewestFirst(member: LocalMember): string[] {
  const parseZxid = (path: string) => Number.parseInt(basename(path).slice('snapshot.'.length), 16);
  return listMemberSnapshots(member).toSorted((one, other) => parseZxid(other) - parseZxid(one));
}

function copyVolume({ directory }: LocalMember, from: string, to: string): void {
  for (const name of ['data', 'datalog']) {
    const target = join(directory, to, name);
    rmSync(target, { recursive: true, force: true });
    cpSync(join(directory, from, name), target, { recursive: true, preserveTimestamps: true });
  }
}

/** Starts the members, and returns what became of the first. */
async function findOutcome(member: LocalMember, others: readonly LocalMember[], paths: readonly string[]) {
  const logOffset = member.readLog().length;
  for (const each of [member, ...others]) each.start();
  await expect.poll(async () => member.pid === undefined || (await member.querySrvr()).serving).toBe(true);
  if (member.pid === undefined)
    return /ZK-VOLUME-0(05|51|54)/.test(member.readLog().slice(logOffset)) ? 'refused' : member.readLogTail();
  for (const path of paths) {
    const value = await read(member, path);
    if (value !== VALUE) return `serves ${value.slice(0, 20)} for ${path}`;
  }
  return 'serves everything';
}

const ALL_CASES = (Object.keys(ORIGINS) as (keyof typeof ORIGINS)[]).flatMap((origin) =>
  ['plain', 'gz', 'snappy'].flatMap((format) =>
    [false, true].map((hasLaterWrite) => ({ origin, format, hasLaterWrite })),
  ),
);
const CASES = ALL_CASES.filter(
  ({ origin, format, hasLaterWrite }) =>
    isLongTestRun || (origin !== 'a restore' && format === 'gz' && !hasLaterWrite),
);

it.runIf(hasFeature(getTestZooKeeperVersion(), 'autocreate')).each(CASES)(
  'a damaged $format snapshot from $origin loses nothing (later write: $hasLaterWrite)',
  async ({ origin, format, hasLaterWrite }) => {
    const libraries = format === 'snappy' ? fetchToolOrSkip('snappy') : undefined;
    const keys = [
      'forceSnapshotSync=true',
      // The digest of a later write would reveal the loss, but digests can be turned off.
      `digest.enabled=${!hasLaterWrite}`,
      ...(format === 'plain' ? [] : [`snapshot.compression.method=${format}`]),
    ];
    const { member, current, outdated } = await ORIGINS[origin](
      createEntrypointLaunch({
        ...STATIC_MEMBERSHIP,
        ZK_EXTRA_CONFIG: keys.join('\n'),
        ...(libraries && { LD_LIBRARY_PATH: `${libraries}:${libraries}/jni` }),
      }),
    );
    if (hasLaterWrite) await write(member, '/late', VALUE);
    await stop(member, ...current);
    const paths = hasLaterWrite ? ['/early', '/late'] : ['/early'];
    const [snapshot = ''] = listNewestFirst(member);
    for (const each of [member, ...outdated]) copyVolume(each, '.', 'saved');

    for (const [name, damage] of Object.entries(DAMAGES)) {
      writeFileSync(snapshot, damage(readFileSync(snapshot)));
      if (origin === 'a sync') expect.soft((await member.run(['check'])).exitCode, name).toBe(78);
      const expected = origin === 'the server itself' ? 'serves everything' : 'refused';
      expect.soft(await findOutcome(member, outdated, paths), name).toBe(expected);
      await cutPower(member, ...outdated);
      for (const each of [member, ...outdated]) copyVolume(each, 'saved', '.');
    }
    expect(await findOutcome(member, outdated, paths), 'undamaged').toBe('serves everything');
  },
);

it.runIf(hasFeature(getTestZooKeeperVersion(), 'autocreate'))(
  'outside Kubernetes, the advice for a damaged snapshot works without kubectl',
  async () => {
    const { member, outdated } = await ORIGINS['a sync'](
      createEntrypointLaunch({ ZK_EXTRA_CONFIG: 'forceSnapshotSync=true' }),
    );
    await stop(member);
    for (const each of outdated) each.start();
    for (const snapshot of listMemberSnapshots(member)) writeFileSync(snapshot, 'damaged');
    expect(await findOutcome(member, [], [])).toBe('refused');
    expect(member.readLog()).toContain('rename version-2');
    expect(member.readLog()).not.toContain('kubectl');

    for (const name of ['data', 'datalog'])
      renameSync(join(member.directory, name, 'version-2'), join(member.directory, name, 'damaged'));
    expect(await findOutcome(member, [], ['/early'])).toBe('serves everything');
  },
);
