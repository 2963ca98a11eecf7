import { describe, expect, it } from 'vitest';
import { createFinding, type Finding } from '../../../../../src/findings/finding.ts';
import { FindingStore } from '../../../../../src/findings/store.ts';
import type { LocalNameLookup } from '../../../../../src/platform/network/hostname.ts';
import { NAME_DOES_NOT_RESOLVE, type Peer } from '../../../../../src/quorum/peer.ts';
import { type ConsentState, deriveConsent } from '../../../../../src/storage/consent-token.ts';
import type { StateFileData } from '../../../../../src/storage/state-file.ts';
import { MemberState } from '../../../../../src/supervisor/member-state.ts';
import type { MemberDescription, VolumeState } from '../../../../../src/supervisor/observation.ts';
import { createLostVolumesGate } from '../../../../../src/supervisor/startup/gates/lost-volumes.ts';
import { createHostnameGate } from '../../../../../src/supervisor/startup/gates/own-hostname.ts';
import { createVoteGate } from '../../../../../src/supervisor/startup/gates/vote.ts';
import { refreshObservation } from '../../../../../src/supervisor/startup/observe-peers.ts';
import { runGates } from '../../../../../src/supervisor/startup/run-gates.ts';
import type { StartupServices } from '../../../../../src/supervisor/startup/services.ts';
import type { StartupWait } from '../../../../../src/supervisor/startup/waiting.ts';
import { createPeer } from '../../../quorum/peer.ts';
import { createMember, createObservation, createVolume, DATA_FILES } from '../member.ts';

type PeerState =
  | 'unresolved'
  | 'unreachable'
  | 'no status'
  | 'empty'
  | 'decided'
  | 'electing without status'
  | 'empty on client port'
  | 'data'
  | 'serving';

/** Creates the response of the peer with the given id. */
function createResponse({ ensembleName, voters }: MemberDescription, id: number, peerState: PeerState): Peer {
  if (peerState === 'unresolved') {
    const peer = createPeer(id);
    const host = `zk-${id - 1}.zk-hs.default.svc.cluster.local`;
    return { ...peer, member: { ...peer.member, host }, noStatusReason: NAME_DOES_NOT_RESOLVE };
  }
  if (peerState === 'unreachable' || peerState === 'no status') return createPeer(id);
  const status = { ensemble: ensembleName.name, domain: ensembleName.domain, servers: [], voters };
  if (peerState === 'empty') return createPeer(id, status);
  if (peerState === 'decided') return createPeer(id, { ...status, emptyVote: 'yes' });
  if (peerState === 'electing without status') return createPeer(id, undefined, { isElecting: true });
  if (peerState === 'empty on client port') return createPeer(id, status, { isOnClientPort: true });
  const mode = peerState === 'serving' ? 'leader' : undefined;
  return createPeer(id, { ...status, volume: 'data', known: [1, 2, 3] }, { mode });
}

/**
 * Describes what a member sees during a simulated startup. Each list supplies one item per call, and repeats
 * its last item when it runs out.
 */
interface Scenario {
  /** The state of the volume at the first read, at the second read, and so on. */
  readonly volumes: readonly VolumeState[];
  /** The states that peers 2 and 3 report at the first query, at the second query, and so on. */
  readonly peerStates: readonly (readonly [PeerState, PeerState])[];
  /** The result of each lookup of the member's hostname. */
  readonly addresses?: readonly LocalNameLookup[];
  /**
   * The member's hostname according to its settings. Set it only if it differs from the hostname in the
   * dynamic configuration on the volume.
   */
  readonly configuredHost?: string;
  /**
   * Returns the ZK_CONSENT token with which the user confirms a risk of data loss. The simulated user
   * provides the token only after the startup has begun to wait.
   */
  readonly consentToken?: (state: ConsentState) => string | undefined;
  /** The test cancels the startup after the member has paused this many times between retries. */
  readonly maxPauses?: number;
  /**
   * A problem, such as an expired certificate, that a background task reports while the startup is waiting.
   */
  readonly backgroundFinding?: Finding;
  /** True if the controller has seen the ensemble serve. */
  readonly hasServed?: boolean;
}

/**
 * Runs two startup checks on a fake clock: whether the member's hostname resolves, and whether the member may
 * vote. The member has a static server list.
 */
async function runScenario(member: MemberDescription, scenario: Scenario) {
  const counts = { volumeReads: 0, peerQueries: 0, lookups: 0, pauses: 0 };
  const logLines: string[] = [];
  const recordedAfterQueries: number[] = [];
  const waits: StartupWait[] = [];
  const consentAnswers: (string | undefined)[] = [];
  let nowMs = 0;
  const abortController = new AbortController();
  const itemOrLast = <T>(list: readonly T[], index: number) => list[Math.min(index, list.length - 1)] as T;
  const getResponses = (index: number) => {
    const [second, third] = itemOrLast(scenario.peerStates, index);
    return [createResponse(member, 2, second), createResponse(member, 3, third)];
  };
  const getConsentState = (volume: VolumeState): ConsentState => ({
    pod: 'zk-0',
    id: 1,
    ensemble: 'zk',
    stateFileText: volume.stateFileText,
    volumeId: 'v',
    digest: (text) => text.length.toString(16).padStart(8, '0'),
  });
  let latestVolume = itemOrLast(scenario.volumes, 0);
  const findingStore = new FindingStore({ ignoredFindings: [], strict: false });
  const services: StartupServices = {
    findingStore,
    readVolume: () => {
      counts.volumeReads += 1;
      latestVolume = itemOrLast(scenario.volumes, counts.volumeReads);
      return latestVolume;
    },
    getConsentState,
    consents: {
      takeToken: () =>
        counts.pauses === 0 ? undefined : scenario.consentToken?.(getConsentState(latestVolume)),
      answer: (remedy) => void consentAnswers.push(remedy),
    },
    queryPeers: async () => {
      counts.peerQueries += 1;
      return getResponses(counts.peerQueries);
    },
    queryServiceEndpoints: async () => [],
    resolveOwnHostname: async () => itemOrLast(scenario.addresses ?? [{ kind: 'local' }], counts.lookups++),
    nowMs: () => nowMs,
    waiting: {
      signal: abortController.signal,
      report: (wait) => void waits.push(wait),
      waitForVolumes: async () => false,
      pause: async (ms) => {
        if (scenario.backgroundFinding !== undefined) findingStore.report([scenario.backgroundFinding]);
        counts.pauses += 1;
        nowMs += ms;
        if (counts.pauses > (scenario.maxPauses ?? 5)) abortController.abort();
      },
      info: (message) => void logLines.push(message),
      warn: () => undefined,
      clear: () => undefined,
    },
  };
  const state = new MemberState(createObservation(member, latestVolume, getResponses(0)));
  const gates = [
    createHostnameGate(member, scenario.configuredHost ?? member.self.host, services),
    ...(scenario.hasServed ? [createLostVolumesGate(services)] : []),
    createVoteGate(services, () => recordedAfterQueries.push(counts.peerQueries)),
  ];
  const mayStart = await runGates(gates, state, services, () => refreshObservation(state, services));
  const outcome = mayStart
    ? { isBootstrapping: state.decision.isBootstrapping, usedConsents: state.observation.usedConsents }
    : undefined;
  const codes = findingStore.findings.map(({ code }) => code);
  return { outcome, counts, logLines, waits, consentAnswers, codes, recordedAfterQueries };
}

const NO_FILES: readonly string[] = [];
const SERVED_WITH_THREE = { members: [1, 2, 3] };

interface StartOptions {
  readonly record?: Partial<StateFileData>;
  readonly variables?: Record<string, string>;
  readonly bootstrapMarker?: string | undefined;
}

/**
 * Simulates the startup of member 1 in a three-member ensemble. `fileNamesPerRead` lists the data files that
 * the member finds each time it reads its volume.
 */
async function start(
  fileNamesPerRead: readonly (readonly string[])[],
  scenario: Partial<Scenario>,
  { record, variables, bootstrapMarker }: StartOptions = {},
) {
  const member = await createMember(variables);
  const volumes = fileNamesPerRead.map((fileNames) => ({
    ...createVolume(member, {
      fileNames,
      record: record ?? (fileNames === DATA_FILES ? SERVED_WITH_THREE : undefined),
    }),
    bootstrapMarker,
  }));
  return runScenario(member, { peerStates: [['unreachable', 'unreachable']], volumes, ...scenario });
}

const withEmptyVolumeConsent = {
  consentToken: (state: ConsentState) => deriveConsent('empty-volume', state).token,
};

describe('the startup check that decides whether a member may vote', () => {
  it('a member with data starts without reading the volume or querying the peers a second time', async () => {
    const { outcome, counts, codes } = await start([DATA_FILES], {});
    expect(outcome).toMatchObject({ isBootstrapping: false, usedConsents: [] });
    expect(counts).toEqual({ volumeReads: 0, peerQueries: 0, lookups: 1, pauses: 0 });
    expect(codes).toEqual([]);
  });

  it('a member without data creates a new ensemble only if a second query confirms that its peers have no data either', async () => {
    const { outcome, counts, logLines, recordedAfterQueries } = await start([NO_FILES], {
      peerStates: [['decided', 'empty']],
    });
    expect(outcome).toMatchObject({ isBootstrapping: true });
    // The log says that no quorum has data. It must not say that no peer has data, because a single peer may
    // have data after a backup was restored.
    expect(logLines).toEqual([expect.stringContaining('no quorum has any')]);
    expect(counts).toMatchObject({ peerQueries: 1, pauses: 0 });
    expect(recordedAfterQueries).toEqual([1]);
    const later = await start([NO_FILES], {
      peerStates: [
        ['empty', 'empty'],
        ['empty', 'data'],
      ],
    });
    expect(later.outcome).toBeUndefined();
    expect(later.recordedAfterQueries).toEqual([]);
    expect(later.waits.at(-1)).toMatchObject({ isReady: true });
  });

  it('a member without data does not create a new ensemble if one of its peers does not report whether it has data', async () => {
    const { outcome, waits } = await start([NO_FILES], { peerStates: [['no status', 'empty']] });
    expect(outcome).toBeUndefined();
    expect(waits[0]?.message).toContain('zk-1');
  });

  it.each([
    ['the same voters', [1, 2, 3], 'original', true],
    ['other voters', [1, 2, 3, 4, 5], 'original', false],
    ['a copy of the volume', [1, 2, 3], 'copy', false],
    ['a copy of the state file', [1, 2, 3], undefined, false],
  ])(
    'a restarted member resumes a bootstrap only if it recorded that on this volume, for its voters (case: %s)',
    async (_case, voters, bootstrapMarker, mayStart) => {
      const record = { begun: { voters, epoch: 0, isBootstrap: true, bootstrapMarker: 'original' } };
      const peerStates = [['electing without status', 'empty']] as const;
      const { outcome } = await start([NO_FILES], { peerStates }, { record, bootstrapMarker });
      expect(outcome?.isBootstrapping ?? false).toBe(mayStart);
    },
  );

  it.each([
    [[1, 2, 3], 0],
    [[1, 2, 3, 4, 5], 1],
  ])('a decision to bootstrap with the voters %j is recorded again %i times', async (voters, count) => {
    const record = { begun: { voters, epoch: 0, isBootstrap: true, bootstrapMarker: 'original' } };
    const peerStates = [['decided', 'empty']] as const;
    const result = await start([NO_FILES], { peerStates }, { record, bootstrapMarker: 'original' });
    expect([result.outcome?.isBootstrapping, result.recordedAfterQueries.length]).toEqual([true, count]);
  });

  it.each([
    [{}, 'the ensemble is new, restart zk-1, or open port 8090 there'],
    [{ ZK_HEALTH_ADDRESS: '10.0.0.1' }, "can reach each other's health port"],
    [{ ZK_HEALTH_PORT: '0' }, "can reach each other's health port"],
    [{ ZK_PEER_KEY: '0123456789abcdef'.repeat(4) }, "can reach each other's health port"],
    [{ ZK_CLIENT_ADDRESS: '127.0.0.1' }, "can reach each other's health port"],
  ])(
    'a new member that cannot query a running peer names the fix for the settings %o, and not the override',
    async (variables, fix) => {
      const peerStates = [['electing without status', 'empty']] as const;
      const { waits } = await start([NO_FILES], { peerStates }, { variables });
      expect(waits[0]?.remedy).toContain(fix);
      expect(waits[0]?.remedy).not.toContain('empty-majority');
    },
  );

  it('a member without data may join a quorum that is already serving', async () => {
    const { outcome, codes } = await start([NO_FILES], { peerStates: [['serving', 'serving']] });
    expect([outcome?.isBootstrapping, codes]).toEqual([false, []]);
  });

  it('a waiting member does not create a new ensemble if data appears on its volume, even if the user has confirmed an empty start', async () => {
    for (const consent of [{}, withEmptyVolumeConsent]) {
      const { outcome } = await start([NO_FILES, NO_FILES, DATA_FILES], {
        peerStates: [['unreachable', 'empty']],
        ...consent,
      });
      expect(outcome).toMatchObject({ isBootstrapping: false });
    }
  });

  it.each<[string, Scenario['peerStates'], string[]]>([
    ['as long as no quorum is serving', [['unreachable', 'data']], ['ZK-VOLUME-028']],
    [
      'only until a quorum is serving again',
      [
        ['unreachable', 'data'],
        ['unreachable', 'data'],
        ['serving', 'serving'],
      ],
      [],
    ],
  ])(
    'a member that has lost its data reports the loss while it waits for a quorum (case: the loss is reported %s)',
    async (_until, peerStates, expected) => {
      const { codes, waits } = await start([NO_FILES], { peerStates }, { record: SERVED_WITH_THREE });
      expect(waits[0]?.message).toContain('has lost its data');
      expect(codes).toEqual(expected);
    },
  );

  it('the finding about lost data and a refused consent name a missing headless Service before the consent token', async () => {
    const peerStates = [['unresolved', 'unresolved']] as const;
    const { waits, consentAnswers } = await start([NO_FILES], { peerStates }, { record: SERVED_WITH_THREE });
    const advice = /^check that the headless Service zk-hs exists/;
    expect(waits[0]?.findings?.[0]?.remedy).toMatch(advice);
    expect(consentAnswers[0]).toMatch(advice);
  });

  it('a member without data may create a new ensemble while its peers are unreachable if the user confirms the risk with ZK_CONSENT', async () => {
    const { outcome, codes } = await start([NO_FILES], withEmptyVolumeConsent);
    expect(outcome).toMatchObject({ isBootstrapping: true, usedConsents: [{ kind: 'empty-volume' }] });
    expect(codes).toContain('ZK-VOLUME-029');
  });

  it.each([
    ['the health port counts as down', 'empty', true],
    ['the client port may be starting ZooKeeper without data', 'empty on client port', false],
  ] as const)(
    'after consent to vote without data, a silent peer that last answered on %s',
    async (_case, lastState, mayStart) => {
      const peerStates = [
        [lastState, 'unreachable'],
        ['unreachable', 'unreachable'],
      ] as const;
      const { outcome, waits } = await start([NO_FILES], { ...withEmptyVolumeConsent, peerStates });
      expect(outcome !== undefined).toBe(mayStart);
      expect(waits.some(({ remedy }) => remedy.includes('if it is stopped, restart this member'))).toBe(
        !mayStart,
      );
    },
  );

  it('a member waits and reports that it is not ready if its changed server list could lead to two separate quorums', async () => {
    const voters = [1, 4, 5, 6, 7];
    const record = { members: voters, begun: { voters, epoch: 0 } };
    const { outcome, waits } = await start([DATA_FILES], { maxPauses: 1 }, { record });
    expect(outcome).toBeUndefined();
    expect(waits[0]).toMatchObject({ isReady: false });
  });
});

describe('the startup check of the member’s hostname', () => {
  const remote = { kind: 'remote', addresses: ['192.0.2.1'] } as const;
  const unresolved: LocalNameLookup = { kind: 'unresolved', problem: 'ENOTFOUND' };

  it('the member waits until its hostname resolves, and then reads its volume again', async () => {
    const addresses = [unresolved, unresolved, { kind: 'local' }] as const;
    const { outcome, counts, codes } = await start([DATA_FILES], { addresses });
    expect([outcome?.isBootstrapping, counts.lookups, counts.pauses, codes]).toEqual([false, 3, 2, []]);
    const restored = await start([NO_FILES, DATA_FILES], {
      addresses: [unresolved, { kind: 'local' }],
      ...withEmptyVolumeConsent,
    });
    expect(restored.outcome).toMatchObject({ isBootstrapping: false });
  });

  it.each<[string, LocalNameLookup, string | undefined, string]>([
    ['comes from a cloned volume', { kind: 'local' }, 'zk-0.zk.stage', 'ZK-VOLUME-021'],
    [
      'comes from a cloned volume before the configured name is published',
      unresolved,
      'zk-0.zk.stage',
      'ZK-VOLUME-021',
    ],
    ['is in the settings too, as with one Service per member', remote, 'zk-0.com', 'ZK-PEER-005'],
    ['is only in the settings', remote, undefined, 'ZK-PEER-005'],
  ])(
    'if the hostname resolves to another machine, startup is refused only when the name was inherited from a cloned volume (case: the hostname %s)',
    async (_case, configuredAddress, configuredHost, code) => {
      const { outcome, codes } = await start([DATA_FILES], {
        addresses: [remote, configuredAddress],
        ...(configuredHost && { configuredHost }),
      });
      expect([outcome === undefined, codes]).toEqual([code === 'ZK-VOLUME-021', [code]]);
    },
  );

  it('the member starts with a warning if its hostname still does not resolve after ZK_DNS_TIMEOUT', async () => {
    const variables = { ZK_DNS_TIMEOUT: '1s' };
    const { outcome, codes } = await start([DATA_FILES], { addresses: [unresolved] }, { variables });
    expect([outcome?.isBootstrapping, codes]).toEqual([false, ['ZK-PEER-005']]);
  });

  it('the member aborts its startup if a background task finds an error, such as an expired certificate, during the wait for DNS', async () => {
    const backgroundFinding = createFinding('ZK-TLS-003', {
      subject: 'tls.crt',
      problem: 'has expired',
      remedy: 'renew it',
    });
    const { outcome, counts } = await start([DATA_FILES], { addresses: [unresolved], backgroundFinding });
    expect(outcome).toBeUndefined();
    expect(counts).toMatchObject({ lookups: 1, pauses: 1 });
  });
});

describe('a member of an ensemble that has served', () => {
  const hasServed = true;

  it('waits if every volume is empty, and names the ways out', async () => {
    const { outcome, waits, recordedAfterQueries } = await start([NO_FILES], {
      hasServed,
      peerStates: [['empty', 'empty']],
    });
    expect([outcome, recordedAfterQueries]).toEqual([undefined, []]);
    expect(waits.at(-1)).toMatchObject({
      kind: 'lost',
      remedy: expect.stringMatching(
        /retained volumes.*kubectl zk restore.*on purpose, this time only, set .*zk-entrypoint consent \w+/,
      ),
    });
  });

  it('decides to start empty once it has consent', async () => {
    const scenario = { hasServed, peerStates: [['empty', 'empty']], ...withEmptyVolumeConsent } as const;
    const { waits, recordedAfterQueries } = await start([NO_FILES], scenario);
    expect(waits.filter(({ kind }) => kind === 'lost')).toHaveLength(1);
    expect(recordedAfterQueries).not.toEqual([]);
  });

  it.each<[string, Partial<Scenario>, boolean]>([
    ['once another member has decided to', { peerStates: [['decided', 'empty']] }, true],
    ['beside a quorum', { peerStates: [['serving', 'serving']] }, false],
  ])('starts without data %s', async (_, scenario, isBootstrapping) => {
    expect((await start([NO_FILES], { hasServed, ...scenario })).outcome).toMatchObject({ isBootstrapping });
  });

  it.each<PeerState>(['data', 'unreachable'])(
    'does not report the loss of all volumes while a peer is "%s"',
    async (peer) => {
      const { outcome, waits } = await start([NO_FILES], { hasServed, peerStates: [['empty', peer]] });
      expect([outcome, waits.at(-1)?.reason]).toEqual([undefined, 'data']);
    },
  );
});
