import { chmodSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runImageScript } from '../../support/run-program.ts';
import { createStoppedMember } from '../../support/stopped-member.ts';
import { FAKE_JVM_STARTED, startContainer } from '../../support/supervised-process.ts';
import {
  buildMemberEnv,
  buildStateFile,
  createEmptyVolume,
  createEnsemble,
  createVolumeWithData,
  extractConsent,
  extractFindingCodes,
  startFakePeer,
} from './members.ts';

const HELD = /held/;

describe('a member on hold (kept stopped for maintenance by the hold command)', () => {
  it('the supervisor stops ZooKeeper without exiting, and even after a container restart it does not start ZooKeeper until the `release` command is run', async () => {
    const volume = createEmptyVolume();
    const first = startContainer({ mode: 'standalone' }, volume);
    await first.waitUntilResponding();
    expect(await first.run('hold', '--reason', 'new disk')).toMatchObject({ exitCode: 0, stderr: '' });
    await first.waitUntilBlockedOn(/new disk/);
    // A kill, such as by the OOM killer, must not be reported with the reason for the restart in place.
    expect(await first.stop('SIGKILL')).toMatchObject({ signal: 'SIGKILL', reason: '' });

    const second = startContainer({ mode: 'standalone' }, volume);
    await second.waitUntilBlockedOn(/new disk/);
    expect(extractFindingCodes(second.output(), 'VOLUME')).toContain('warning ZK-VOLUME-050');
    const statuses = ['/livez', '/startupz', '/readyz'].map(async (path) => (await second.get(path)).status);
    expect(await Promise.all(statuses)).toEqual([200, 200, 503]);
    expect((await second.get('/metrics')).body).toMatch(/^zk_entrypoint_held 1$/m);
    expect((await runImageScript(['zkOk.sh'], second.variables)).exitCode).toBe(0);
    expect((await second.run('status', '--timeout', '1s')).stdout).toMatch(/new\s+disk/);
    expect((await second.run('hold')).exitCode).toBe(0);
    expect(second.output()).not.toMatch(FAKE_JVM_STARTED);

    // The state file records that this member has served before, but the fake JVM wrote no data. Delete the file,
    // or the supervisor would report data loss and refuse to start.
    rmSync(join(volume.ZK_DATA_DIR, 'zk-entrypoint.json'));
    expect((await second.run('release')).exitCode).toBe(0);
    await second.waitUntilResponding();
    expect((await second.get('/metrics')).body).toMatch(/^zk_entrypoint_held 0$/m);
  });

  it('the command warns if it finds neither data nor a supervisor, as on a new anonymous volume', async () => {
    const empty = await createStoppedMember({});
    expect(await empty.run('hold')).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining('has no data'),
    });
    const corrupt = await createStoppedMember({ 'log.1': 'corrupt' });
    expect(await corrupt.run('hold')).toMatchObject({ exitCode: 0, stderr: '' });
  });

  it('the supervisor reports an invalid myid file only after the `release` command ends the maintenance', async () => {
    const volume = createEmptyVolume();
    mkdirSync(volume.ZK_DATA_DIR);
    writeFileSync(join(volume.ZK_DATA_DIR, 'myid'), 'not an id\n');
    const hold = join(volume.ZK_DATA_DIR, 'zk-entrypoint.hold');
    writeFileSync(hold, '\n');
    chmodSync(hold, 0o000);
    const stopped = startContainer({}, volume);
    await stopped.waitUntilBlockedOn(HELD);
    expect(await stopped.stop()).toMatchObject({ exitCode: 0 });
    expect(existsSync(hold)).toBe(true);
    const released = startContainer({}, volume);
    await released.waitUntilBlockedOn(HELD);
    const other = startContainer({}, volume);
    await other.waitUntilBlockedOn(new RegExp(`process ${released.pid}`));
    await other.stop();
    expect((await released.run('release')).exitCode).toBe(0);
    expect(await released.waitForExit()).toMatchObject({
      exitCode: 78,
      reason: expect.stringContaining('ZK-VOLUME-001'),
    });
  });

  it('when the other members have no quorum, stopping a serving member requires --without-quorum, but stopping a member that has not started does not', async () => {
    const ensemble = await createEnsemble();
    const waitingMember = startContainer({}, buildMemberEnv(ensemble));
    await waitingMember.waitUntilBlockedOn(/empty-volume:/);
    expect((await waitingMember.run('hold')).exitCode).toBe(0);
    await waitingMember.waitUntilBlockedOn(HELD);
    expect((await waitingMember.stop()).exitCode).toBe(0);

    const servingMember = startContainer({ mode: 'follower' }, buildMemberEnv(ensemble));
    const { token } = extractConsent(await servingMember.waitUntilBlockedOn(/ZK_CONSENT/));
    await servingMember.run('consent', token);
    await servingMember.waitUntilResponding();
    expect(await servingMember.run('hold')).toMatchObject({
      exitCode: 69,
      stderr: expect.stringContaining('--without-quorum'),
    });
    expect((await servingMember.run('hold', '--dry-run')).exitCode).toBe(69);
    expect((await servingMember.run('hold', '--dry-run', '--without-quorum')).exitCode).toBe(0);
    expect((await servingMember.run('release')).stdout).toContain('not on hold');
    expect((await servingMember.run('hold', '--without-quorum')).exitCode).toBe(0);
    await servingMember.waitUntilBlockedOn(HELD);
  });
});

describe('the hold command, which stops a member for maintenance', () => {
  it.each([
    ['belongs to the ensemble other', { ensemble: 'other' }],
    ['answers as member 2', { id: 2 }],
  ])(
    'when the command checks that the other members have quorum, it ignores a server with the wrong identity (case: the server %s)',
    async (reason, report) => {
      const ensemble = await createEnsemble();
      await startFakePeer(ensemble, 2, { mode: 'leader' });
      const member = startContainer(
        { mode: 'follower' },
        { ...buildMemberEnv(ensemble, { ZK_CLUSTER_NAME: 'zk' }), ...createVolumeWithData(buildStateFile()) },
      );
      await member.waitUntilResponding();
      await startFakePeer(ensemble, 3, { mode: 'follower', ...report });
      expect(await member.run('hold')).toMatchObject({
        exitCode: 69,
        stderr: expect.stringContaining(reason),
      });
      await expect
        .poll(async () => JSON.parse((await member.get('/status')).body).entrypoint.pendingStop)
        .toBeNull();
    },
  );

  it('the command checks that the other members have quorum even if the health port is disabled', async () => {
    const variables = buildMemberEnv(await createEnsemble(), { ZK_HEALTH_PORT: '0' });
    const member = startContainer(
      { mode: 'follower' },
      { ...variables, ...createVolumeWithData(buildStateFile()) },
    );
    await expect.poll(() => member.output()).toMatch(FAKE_JVM_STARTED);
    expect((await member.run('hold')).exitCode).toBe(69);
  });
});
