import { describe, expect, it } from 'vitest';
import { createFinding, type Finding } from '../../../../../src/findings/finding.ts';
import { FindingStore } from '../../../../../src/findings/store.ts';
import type { LocalNameLookup } from '../../../../../src/platform/network/hostname.ts';
import type { Peer } from '../../../../../src/quorum/peer.ts';
import { type ConsentState, deriveConsent } from '../../../../../src/storage/consent-token.ts';
import type { StateFileData } from '../../../../../src/storage/state-file.ts';
import { MemberState } from '../../../../../src/supervisor/member-state.ts';
import { createHostnameGate } from '../../../../../src/supervisor/startup/gates/own-hostname.ts';
import { createVoteGate } from '../../../../../src/supervisor/startup/gates/vote.ts';
import type { MemberDescription, VolumeState } from '../../../../../src/supervisor/startup/observation.ts';
import { refreshObservation } from '../../../../../src/supervisor/startup/observe-peers.ts';
import { runGates } from '../../../../../src/supervisor/startup/run-gates.ts';
import type { StartupServices } from '../../../../../src/supervisor/startup/services.ts';
import type { StartupWait } from '../../../../../src/supervisor/startup/waiting.ts';
import { createPeer } from '../../../quorum/peer.ts';
import { createMember, createObservation, createVolume, DATA_FILES } from '../member.ts';

type PeerState = 'unreachable' | 'older version' | 'empty' | 'data' | 'serving';

/** Creates the response of the peer with the given id. */
function createResponse({ ensembleName, voters }: MemberDescription, id: number, peerState: PeerState): Peer {
  // An older version of zk-entrypoint does not report the state of its volume.
  if (peerState === 'unreachable' || peerState === 'older version') return createPeer(id);
  const status = { ensemble: ensembleName.name, domain: ensembleName.domain, servers: [], voters };
  if (peerState === 'empty') return createPeer(id, status);
  const mode = peerState === 'serving' ? 'leader' : undefined;
  return createPeer(id, { ...status, volume: 'data', known: [1, 2, 3] }, { mode });
}

/** The environment of a simulated startup. In each list, the last item is repeated. */
interface Scenario {
  /** The result of each read of the volume. */
  readonly volumes: readonly VolumeState[];
  /** The states of peers 2 and 3 at each query. */
  readonly peerStates: readonly (readonly [PeerState, PeerState])[];
  /** The result of each lookup of the member's hostname. */
  readonly addresses?: readonly LocalNameLookup[];
  /** The hostname in the settings, if it differs from the one in the committed configuration. */
  readonly configuredHost?: string;
  /** Returns the token that the user provides once the startup has begun to wait. */
  readonly consentToken?: (state: ConsentState) => string | undefined;
  /** The startup is canceled after this many pauses. */
  readonly maxPauses?: number;
  /** A finding that a background task reports while the startup waits. */
  readonly backgroundFinding?: Finding;
}

/** Runs the startup checks for the hostname and for voting on a simulated clock, with a static server list. */
async function runScenario(member: MemberDescription, scenario: Scenario) {
  const counts = { volumeReads: 0, peerQueries: 0, lookups: 0, pauses: 0 };
  const logLines: string[] = [];
  const waits: StartupWait[] = [];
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
    consumeConsentToken: () =>
      counts.pauses === 0 ? undefined : scenario.consentToken?.(getConsentState(latestVolume)),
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
    createVoteGate(services),
  ];
  const mayStart = await runGates(gates, state, services, () => refreshObservation(state, services));
  const outcome = mayStart
    ? { isBootstrapping: state.decision.isBootstrapping, usedConsents: state.observation.usedConsents }
    : undefined;
  return { outcome, counts, logLines, waits, codes: findingStore.findings.map(({ code }) => code) };
}

const NO_FILES: readonly string[] = [];
const SERVED_WITH_THREE = { members: [1, 2, 3] };

/** Starts member 1 of three. `fileNamesPerRead` lists the data files at each read of the volume. */
async function start(
  fileNamesPerRead: readonly (readonly string[])[],
  scenario: Partial<Scenario>,
  { record, variables }: { record?: Partial<StateFileData>; variables?: Record<string, string> } = {},
) {
  const member = await createMember(variables);
  const volumes = fileNamesPerRead.map((fileNames) =>
    createVolume(member, {
      fileNames,
      record: record ?? (fileNames === DATA_FILES ? SERVED_WITH_THREE : undefined),
    }),
  );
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

  it('an empty member bootstraps a new ensemble only if a second query confirms that its peers have no data', async () => {
    const { outcome, counts, logLines } = await start([NO_FILES], { peerStates: [['empty', 'empty']] });
    expect(outcome).toMatchObject({ isBootstrapping: true });
    // The log message must not claim that all peers are empty, because one peer may have data after a restore.
    expect(logLines).toEqual([expect.stringContaining('no quorum has any')]);
    expect(counts).toMatchObject({ volumeReads: 1, peerQueries: 1, pauses: 0 });
    const later = await start([NO_FILES], {
      peerStates: [
        ['empty', 'empty'],
        ['empty', 'data'],
      ],
    });
    expect(later.outcome).toBeUndefined();
    expect(later.waits.at(-1)).toMatchObject({ isReady: true });
  });

  it('an empty member does not bootstrap a new ensemble while a peer does not report whether it has data', async () => {
    const { outcome, waits } = await start([NO_FILES], { peerStates: [['older version', 'empty']] });
    expect(outcome).toBeUndefined();
    expect(waits[0]?.message).toContain('zk-1');
  });

  it('an empty member may join a quorum that is already serving', async () => {
    const { outcome, codes } = await start([NO_FILES], { peerStates: [['serving', 'serving']] });
    expect([outcome?.isBootstrapping, codes]).toEqual([false, []]);
  });

  it('a waiting member does not bootstrap a new ensemble if data is copied onto its volume in the meantime, even with a ZK_CONSENT token', async () => {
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
    'a member that has lost its data reports the loss while it waits for a quorum (case: it reports the loss %s)',
    async (_until, peerStates, expected) => {
      const { codes, waits } = await start([NO_FILES], { peerStates }, { record: SERVED_WITH_THREE });
      expect(waits[0]?.message).toContain('has lost its data');
      expect(codes).toEqual(expected);
    },
  );

  it('an empty member may bootstrap a new ensemble despite unreachable peers once the user provides the ZK_CONSENT token', async () => {
    const { outcome, codes } = await start([NO_FILES], withEmptyVolumeConsent);
    expect(outcome).toMatchObject({ isBootstrapping: true, usedConsents: [{ kind: 'empty-volume' }] });
    expect(codes).toContain('ZK-VOLUME-029');
  });

  it('a member waits and is not ready if its server list could form a second quorum', async () => {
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
    'a hostname that resolves to another machine stops the startup only if it comes from a cloned volume (case: the hostname %s)',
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

  it('the member stops waiting for DNS and does not start when a background task reports an error, such as an expired certificate', async () => {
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
