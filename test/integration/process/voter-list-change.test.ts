import { describe, expect, it } from 'vitest';
import { startContainer } from '../../support/supervised-process.ts';
import {
  buildMemberEnv,
  buildStateFile,
  createEnsemble,
  createVolumeWithData,
  extractConsent,
  extractFindingCodes,
  readStateFile,
  startFakePeer,
} from './members.ts';

const FIVE_VOTERS = [1, 2, 3, 4, 5];

/**
 * The rules for each kind of change to the server list are tested in
 * test/unit/quorum/startup/static-list-change.test.ts. The tests in test/e2e/zookeeper cover such changes with real
 * servers.
 */
describe('a member that restarts with a changed list of voting members', () => {
  it('if the new list could cause a split brain, the member waits without starting ZooKeeper and records the new list in its state file', async () => {
    const ensemble = await createEnsemble();
    await startFakePeer(ensemble, 2, { voters: FIVE_VOTERS });
    const volume = createVolumeWithData(
      buildStateFile({ members: FIVE_VOTERS, begun: { voters: FIVE_VOTERS, epoch: 1 } }),
    );
    const container = startContainer({}, { ...buildMemberEnv(ensemble), ...volume });
    const message = await container.waitUntilBlockedOn(/other-list:/);
    for (const expectedText of [ensemble.hosts[1], ensemble.hosts[2], 'the voters 1, 2, 3, 4'])
      expect(message).toContain(expectedText);
    const responses = ['/livez', '/startupz', '/readyz', '/ruok'].map(async (path) => container.get(path));
    expect((await Promise.all(responses)).map(({ status }) => status)).toEqual([200, 200, 503, 503]);
    const { member, findings } = JSON.parse((await container.get('/status')).body);
    expect(member).toMatchObject({ voters: [1, 2, 3], waiting: true });
    expect(findings).toContainEqual(expect.objectContaining({ code: 'ZK-PEER-009', severity: 'note' }));
    expect(readStateFile(volume)).toMatchObject({ begun: { voters: FIVE_VOTERS }, promised: [[1, 2, 3]] });
    expect(await container.stop()).toMatchObject({ exitCode: 0 });
  });

  it('after a rollback to the old list, the member waits for its peers if it had already announced the new list to them', async () => {
    const stateFile = buildStateFile({ begun: { voters: [1, 2, 3], epoch: 1 }, promised: [FIVE_VOTERS] });
    const container = startContainer(
      {},
      { ...buildMemberEnv(await createEnsemble()), ...createVolumeWithData(stateFile) },
    );
    await container.waitUntilBlockedOn(/other-list:/);
  });

  it('the member refuses to start while removed members are still serving, even if the operator confirms the change with ZK_CONSENT', async () => {
    const sevenVoters = [...FIVE_VOTERS, 6, 7];
    const servingReport = { voters: sevenVoters, mode: 'follower' };
    const ensemble = await createEnsemble();
    for (const id of [2, 3, 4, 5]) await startFakePeer(ensemble, id, servingReport);
    const hosts = { 4: `${ensemble.net}.4`, 5: `${ensemble.net}.5` };
    const volume = createVolumeWithData(
      buildStateFile({ members: sevenVoters, begun: { voters: sevenVoters, epoch: 1, hosts } }),
    );
    const variables = { ...buildMemberEnv(ensemble), ...volume };
    const { consent } = extractConsent((await startContainer({}, variables).waitForExit()).output);
    expect(consent).toMatch(/^shrink:/);
    const second = await startContainer({}, { ...variables, ZK_CONSENT: consent }).waitForExit();
    expect(second.exitCode).toBe(78);
    expect(extractFindingCodes(second.output)).toEqual(
      expect.arrayContaining(['error ZK-PEER-008', 'note ZK-VOLUME-029']),
    );
  });
});
