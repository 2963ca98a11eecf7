import { lstatSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { buildTxns, encodeSnapshot } from '../../support/data-files.ts';
import { LAUNCHER_PATH } from '../../support/run-program.ts';
import { startContainer } from '../../support/supervised-process.ts';

const SERVER_UID = 4_244;

async function startMember(user: string) {
  const member = startContainer({ mode: 'standalone' }, { ZK_USER: user }, { uid: SERVER_UID });
  await member.waitUntilResponding();
  return member;
}

describe.skipIf(process.getuid?.() !== 0)('a member that does not run as ZK_USER', () => {
  it.each(['4242:4343', 'no-such-account', 'root'])(
    "is held and restored by root with the server's own uid (ZK_USER=%s)",
    async (user) => {
      const member = await startMember(user);
      const snapshot = join(member.directory, 'snapshot.100000003');
      writeFileSync(snapshot, encodeSnapshot(buildTxns(1, 1, 3)));
      expect(await member.run('hold')).toMatchObject({ exitCode: 0 });
      await member.waitUntilBlockedOn(/held/);
      const { exitCode, stderr } = await member.run('restore', snapshot);
      expect(exitCode, stderr).toBe(0);
      const dataDir = join(member.directory, 'data');
      const names = readdirSync(dataDir, { recursive: true, encoding: 'utf8' });
      expect(names).toContain('version-2/snapshot.100000003');
      expect(names.filter((name) => lstatSync(join(dataDir, name)).uid !== SERVER_UID)).toEqual([]);
    },
  );

  it('refuses the first step of a restore by a third user, and names its uid', async () => {
    const { variables } = await startMember('4242');
    const options = { env: variables, extendEnv: false, uid: 4_242, gid: 4_242, reject: false };
    expect(
      await execa(process.execPath, ['--', LAUNCHER_PATH, 'restore-step', 'report'], options),
    ).toMatchObject({
      exitCode: 69,
      stderr: expect.stringContaining(`runs as uid ${SERVER_UID}`),
    });
  });
});
