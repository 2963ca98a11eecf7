import { describe, expect, it } from 'vitest';
import {
  type CommittedConfiguration,
  formatServerLines,
} from '../../../../src/config/ensemble/dynamic-config.ts';
import type { Peer } from '../../../../src/quorum/peer.ts';
import { describeMemberInMode, type MemberDescription } from '../../../../src/supervisor/observation.ts';
import { checkMembership } from '../../../../src/supervisor/startup/checks.ts';
import {
  createStartModeGate,
  isMembershipConfirmed,
} from '../../../../src/supervisor/startup/gates/membership.ts';
import { getStartModeFromVolume } from '../../../../src/supervisor/startup/initial-observation.ts';
import {
  adoptCommittedConfiguration,
  areAllPeersStatic,
} from '../../../../src/supervisor/startup/static-list.ts';
import { createPeer } from '../../quorum/peer.ts';
import { createConfiguration } from '../../quorum/reconfig/model.ts';
import { createMember, createObservation, createVolume } from './member.ts';

const createMemberWith = (membership: 'static' | 'dynamic') => createMember({ ZK_MEMBERSHIP: membership });

/**
 * The dynamic configuration that each peer reports. An entry is null if the peer has no dynamic
 * configuration, and undefined if the peer is unreachable.
 */
type PeerConfigurations = readonly (CommittedConfiguration | null | undefined)[];

/** Creates the responses of peers 2 and 3. */
function createResponses(
  { ensembleName, voters }: MemberDescription,
  configurations: PeerConfigurations,
): Peer[] {
  const status = {
    ensemble: ensembleName.name,
    domain: ensembleName.domain,
    servers: [],
    voters,
    volume: 'data',
    known: [1, 2, 3],
  } as const;
  return configurations.map((committed, index) => {
    if (committed === undefined) return createPeer(index + 2);
    const serialized = committed && {
      version: committed.version.toString(16),
      servers: formatServerLines(committed),
    };
    return createPeer(
      index + 2,
      { ...status, committed: serialized },
      { mode: 'follower', committed: committed ?? undefined },
    );
  });
}

function observe(
  member: MemberDescription,
  committed: CommittedConfiguration | undefined,
  peers: PeerConfigurations,
) {
  return createObservation(member, createVolume(member, { committed }), createResponses(member, peers));
}

const three = createConfiguration([1, 2, 3], 16n);

it('while there is no quorum, a member without data uses its configured server list if its peers report the same members', async () => {
  const member = await createMemberWith('dynamic');
  const logLines: string[] = [];
  const services = {
    waiting: { info: (line: string) => logLines.push(line) },
    queryServiceEndpoints: async () => [],
  };
  const peers = createResponses(member, [three, three]).map((response) => ({ ...response, mode: undefined }));
  const observation = createObservation(member, createVolume(member, { fileNames: [] }), peers);
  const gate = createStartModeGate(() => member, services as never);
  const result = await gate({ ...observation, desiredEnsemble: member.config.ensemble }, 0);
  expect(result).toMatchObject({ kind: 'pass', observed: { desiredEnsemble: undefined } });
  expect(logLines).toEqual([expect.stringContaining('no conflicting committed configuration')]);
});

it('the ensemble name comes from the settings, even if a cloned volume has the addresses of another ensemble', async () => {
  const member = await createMemberWith('dynamic');
  const config = member.config;
  const startMode = { kind: 'resume', configuration: three } as const;
  expect(describeMemberInMode(config, 'local-instance', startMode, config.ensemble).ensembleName).toEqual(
    member.ensembleName,
  );
});

it('a removed member that resumes gets a server list that includes it', async () => {
  const { config } = await createMemberWith('dynamic');
  const configuration = { ...createConfiguration([2, 3], 18n), isOnVolume: true };
  const member = describeMemberInMode(
    config,
    'local-instance',
    { kind: 'resume', configuration },
    config.ensemble,
  );
  const { files } = member.config.plan;
  const [, listPath] = /^dynamicConfigFile=(.*)$/m.exec(files.map(({ content }) => content).join('')) ?? [];
  expect(files.find(({ path }) => path === listPath)?.content).toMatch(/^server\.1=.*:observer$/m);
});

const four = createConfiguration([1, 2, 3, 4], 17n);
const getZooCfg = (member: MemberDescription) =>
  member.config.plan.files.find(({ path }) => path.endsWith('/zoo.cfg'))?.content ?? '';
const getMemberIds = (member: MemberDescription) => member.config.ensemble.members.map(({ id }) => id);
const getFindingCodes = (
  member: MemberDescription,
  committed: CommittedConfiguration | undefined,
  peers: PeerConfigurations,
) => [...checkMembership(observe(member, committed, peers), member.config.ensemble)].map(({ code }) => code);

describe('a member that switches from dynamic membership back to a static server list', () => {
  const adopt = async (onVolume: CommittedConfiguration | undefined, peers: PeerConfigurations) =>
    adoptCommittedConfiguration(observe(await createMemberWith('static'), onVolume, peers));

  it.each<[string, CommittedConfiguration | undefined, PeerConfigurations, string, readonly number[]]>([
    ['a peer uses that configuration', undefined, [three, null], '10', [1, 2, 3]],
    [
      'its volume has that configuration and a peer is unreachable',
      three,
      [undefined, null],
      '10',
      [1, 2, 3],
    ],
    [
      'the ensemble was scaled while it had dynamic membership',
      four,
      [undefined, undefined],
      '11',
      [1, 2, 3, 4],
    ],
    ['the ensemble was scaled and all peers are static again', four, [null, null], '11', [1, 2, 3]],
  ])(
    'the member copies the version number of the last dynamic configuration into its zoo.cfg (case: %s)',
    async (_, onVolume, peers, version, ids) => {
      const member = await adopt(onVolume, peers);
      expect(getZooCfg(member)).toMatch(new RegExp(`^version=${version}$`, 'm'));
      expect(getZooCfg(member)).toMatch(/^server\.1=.*:2888:3888$/m);
      expect(getMemberIds(member)).toEqual(ids);
      expect(member.committed).toBeUndefined();
    },
  );

  it('the member uses the server list from its settings, without a version number, unless a peer reports a matching dynamic configuration', async () => {
    for (const peers of [
      [undefined, undefined],
      [null, null],
      [four, undefined],
    ]) {
      const zooCfg = getZooCfg(await adopt(undefined, peers));
      expect(zooCfg).toMatch(/^server\.1=[^;]*:2888:3888$/m);
      expect(zooCfg).not.toMatch(/^version=/m);
    }
    const member = await createMemberWith('static');
    expect(areAllPeersStatic(createResponses(member, [null, null]))).toBe(true);
    expect(areAllPeersStatic(createResponses(member, [null, undefined]))).toBe(false);
  });

  it('the member refuses to start only if the ensemble may still use a dynamic configuration that does not list it', async () => {
    const member = await createMemberWith('static');
    const without = createConfiguration([2, 3, 4], 17n);
    expect(getFindingCodes(member, without, [undefined, undefined])).toEqual(['ZK-MEMBERSHIP-004']);
    expect(getFindingCodes(member, undefined, [without, without])).toEqual(['ZK-MEMBERSHIP-004']);
    expect(getFindingCodes(member, four, [undefined, undefined])).toEqual([]);
    // Once all peers use a static server list, the member ignores the dynamic configuration on its volume,
    // even if that configuration does not list the member.
    expect(getFindingCodes(member, without, [null, null])).toEqual([]);
  });
});

describe('confirming that a restarting member still belongs to the ensemble', () => {
  const resumeMode = { kind: 'resume', configuration: three } as const;
  it.each<[string, PeerConfigurations, boolean]>([
    [
      'succeeds if one peer has the same configuration and the other is unreachable',
      [three, undefined],
      true,
    ],
    ['succeeds if all peers have the same configuration', [three, three], true],
    // A newer configuration means that members were added or removed while the restarting member was down.
    ['fails if a peer has a newer configuration', [three, four], false],
    [
      'fails if the only responding peer has an older configuration',
      [createConfiguration([1, 2], 15n), undefined],
      false,
    ],
    ['fails if no peer responds', [undefined, undefined], false],
  ])(
    'membership is confirmed only if a peer has the same configuration version and no peer has a newer one (case: the confirmation %s)',
    async (_, peers, expected) => {
      expect(
        isMembershipConfirmed(resumeMode, createResponses(await createMemberWith('dynamic'), peers)),
      ).toBe(expected);
    },
  );

  it('membership is never confirmed for a member that is still joining the ensemble or creating a new one', async () => {
    const peers = createResponses(await createMemberWith('dynamic'), [three, three]);
    expect(isMembershipConfirmed({ kind: 'join', configuration: three }, peers)).toBe(false);
    expect(isMembershipConfirmed({ kind: 'bootstrap' }, peers)).toBe(false);
  });
});

describe('a member with dynamic membership', () => {
  it('the configuration on the volume determines whether the member bootstraps a new ensemble, resumes as a member, or joins', async () => {
    const member = await createMemberWith('dynamic');
    expect(getStartModeFromVolume(createVolume(member), 1)).toEqual({ kind: 'bootstrap' });
    expect(getStartModeFromVolume(createVolume(member, { committed: three }), 1)).toMatchObject({
      kind: 'resume',
    });
    expect(getStartModeFromVolume(createVolume(member, { committed: three }), 9)).toMatchObject({
      kind: 'join',
    });
  });

  it('the startup check tells the user when the member is waiting for unreachable peers, and when its address differs from the stored one', async () => {
    const member = await createMemberWith('dynamic');
    const desiredEnsemble = member.config.ensemble;
    const unreachable = [undefined, undefined];
    const without = createConfiguration([2, 3], 18n);
    const [waitFinding] = checkMembership(observe(member, without, unreachable), desiredEnsemble);
    expect(waitFinding).toMatchObject({
      code: 'ZK-MEMBERSHIP-007',
      problem: expect.stringContaining('is unreachable'),
    });
    const [addressFinding] = checkMembership(observe(member, three, unreachable), desiredEnsemble);
    expect(addressFinding).toMatchObject({
      code: 'ZK-MEMBERSHIP-005',
      problem: expect.stringContaining('zk-1:2888:3888'),
    });
  });

  it('an invalid dynamic configuration file causes an error that names the file', async () => {
    const member = await createMemberWith('dynamic');
    const invalidVolume = {
      ...createVolume(member),
      membership: { kind: 'invalid', path: '/data/conf/x', problem: 'is odd' } as const,
    };
    expect([
      ...checkMembership(createObservation(member, invalidVolume), member.config.ensemble),
    ]).toMatchObject([{ code: 'ZK-MEMBERSHIP-006', severity: 'error', subject: '/data/conf/x' }]);
  });
});

it.each([
  ['observer', false, true],
  ['participant', true, true],
  ['participant', false, false],
] as const)(
  'whether an observer of this pod counts as having joined if its role is now %s (removed: %s)',
  async (targetRole, isRemoved, wasMember) => {
    const base = await createMember({ ZK_MEMBERSHIP: 'dynamic', POD_UID: 'pod' });
    const member = { ...base, config: { ...base.config, ensemble: { ...base.config.ensemble, targetRole } } };
    const members = three.members.map((entry) =>
      entry.id === 1 ? { ...entry, role: 'observer' as const } : entry,
    );
    const committed = { ...three, members };
    const reported = isRemoved ? { ...three, members: members.slice(1) } : committed;
    const observation = observe(member, committed, [reported, reported]);
    const volume = {
      ...observation.volume,
      stateData: { ...observation.volume.stateData, memberIn: 'pod' } as never,
    };
    const gate = createStartModeGate(() => member, { waiting: { info: () => {} } } as never);
    const result = await gate({ ...observation, volume, desiredEnsemble: member.config.ensemble }, 0);
    expect(result).toMatchObject({ kind: 'pass', decided: { wasMember } });
  },
);
