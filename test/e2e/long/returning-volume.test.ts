import { cpSync, readFileSync, rmSync, truncateSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { launchPlainServer } from '../../benchmark/plain-server.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { listMemberSnapshots, read, stop, writeToLog } from '../../support/local-ensemble/member-actions.ts';
import {
  createEntrypointLaunch,
  getTestJavaHome,
  getTestZooKeeperHome,
  IMAGE_DEFAULTS,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';

const DATA_DIRECTORIES = ['data', 'datalog'];

describe('a volume that returns from plain ZooKeeper', () => {
  let ensemble: Awaited<ReturnType<typeof startMembers<3>>>;
  let member: LocalMember;
  /** The log in which plain ZooKeeper finished the epoch that the state file last recorded. */
  let log: string;

  beforeAll(async () => {
    ensemble = await startMembers({ size: 3, launch: createEntrypointLaunch(IMAGE_DEFAULTS) });
    const { members } = ensemble;
    // The lowest id loses the first election, so this member can restart without ending the epoch.
    [member] = members;
    const others = members.slice(1);
    const launch = launchPlainServer({ zkHome: getTestZooKeeperHome(), javaHome: getTestJavaHome() }, 128);
    await writeToLog(member, '/before');
    await stop(member);
    const ownSnapshots = listMemberSnapshots(member);
    member.start({ launch });
    await waitForServingMembers(member);
    log = await writeToLog(member, '/during');
    for (const path of ['/next-epoch', '/last-epoch']) {
      await stop(member);
      await stop(...others);
      for (const other of others) other.start();
      await waitForServingMembers(...others);
      member.start({ launch });
      await waitForServingMembers(member);
      await writeToLog(member, path);
    }
    await stop(member);
    // A later snapshot would make the log unnecessary.
    for (const path of listMemberSnapshots(member)) if (!ownSnapshots.includes(path)) rmSync(path);
    for (const name of DATA_DIRECTORIES)
      cpSync(join(member.directory, name), join(member.directory, 'saved', name), { recursive: true });
  });
  afterAll(() => ensemble?.close());

  beforeEach(async () => {
    await stop(member);
    for (const name of DATA_DIRECTORIES) {
      rmSync(join(member.directory, name), { recursive: true });
      cpSync(join(member.directory, 'saved', name), join(member.directory, name), { recursive: true });
    }
  });

  async function expectRefusal(message: RegExp, env = {}) {
    const logOffset = member.readLog().length;
    member.start({ env });
    await expect.poll(() => member.readLog().slice(logOffset)).toMatch(message);
    expect((await member.waitForExit()).status).toBe(78);
  }

  it('starts with all its data', async () => {
    member.start();
    await waitForServingMembers(member);
    expect(await read(member, '/during')).toBe('kept');
  });

  it('is refused if the last log of an epoch is truncated, even without digests', async () => {
    truncateSync(log, readFileSync(log).indexOf('/during'));
    await expectRefusal(/is truncated or corrupt after zxid/, { ZK_EXTRA_CONFIG: 'digest.enabled=false' });
  });

  it('is refused at every start if that log is gone', async () => {
    rmSync(log);
    await expectRefusal(/ZK-VOLUME-072/);
    // The kubelet touches the files when it applies fsGroup, which makes the member try again.
    utimesSync(join(member.directory, 'data/version-2'), new Date(), new Date());
    await expectRefusal(/ZK-VOLUME-072/);
  });
});
