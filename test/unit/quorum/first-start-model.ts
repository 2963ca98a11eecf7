/**
 * Simulates the first start of an ensemble outside Kubernetes, where any port of a host may be closed. The members run
 * the real vote gate. A member can be asked on its health port, or on its client port until its JVM starts.
 */
import { fail } from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import * as fc from 'fast-check';
import { FindingStore } from '../../../src/findings/store.ts';
import type { Peer } from '../../../src/quorum/peer.ts';
import { type ConsentState, deriveConsent } from '../../../src/storage/consent-token.ts';
import type { StateFileData } from '../../../src/storage/state-file.ts';
import {
  getLastServedVoters,
  hasNoEnsembleData,
  type MemberDescription,
  type Observation,
  type VolumeState,
} from '../../../src/supervisor/observation.ts';
import { createVoteGate } from '../../../src/supervisor/startup/gates/vote.ts';
import type { Gate, GateResult } from '../../../src/supervisor/startup/run-gates.ts';
import type { StartupServices } from '../../../src/supervisor/startup/services.ts';
import type { StartupWait } from '../../../src/supervisor/startup/waiting.ts';
import { createMember, createObservation, createVolume, DATA_FILES } from '../supervisor/startup/member.ts';
import { createPeer } from './peer.ts';

/** Repeating a type makes the generator pick it more often. */
const EVENT_TYPES = [
  ...Array<'round'>(6).fill('round'),
  ...Array<'step'>(6).fill('step'),
  ...Array<'start'>(3).fill('start'),
  'query',
  'crash',
  'restart',
  'replace-volume',
  'copy-volume',
  'restore-copy',
  'toggle-health',
  'toggle-client',
  'toggle-quorum',
  'elect',
  'begin-epoch',
  'write',
] as const;

interface Step {
  readonly type: (typeof EVENT_TYPES)[number];
  readonly id: number;
}

export interface History {
  readonly size: number;
  readonly version: string;
  /** The ids of the hosts whose port is closed at first. */
  readonly closed: Readonly<Record<'health' | 'quorum', readonly number[]>>;
  readonly steps: readonly Step[];
}

const ids = fc.integer({ min: 1, max: 5 });
const ALL_IDS = [1, 2, 3, 4, 5];

/** Generates histories. Members of ZooKeeper 3.5 vote even with an empty data directory. */
export const histories: fc.Arbitrary<History> = fc.record({
  size: fc.constantFrom(2, 3, 3, 4, 5),
  version: fc.constantFrom('3.9.6', '3.9.6', '3.5.10'),
  closed: fc.record({
    health: fc.oneof(fc.constant(ALL_IDS), fc.subarray(ALL_IDS)),
    quorum: fc.subarray(ALL_IDS),
  }),
  steps: fc.array(fc.record({ type: fc.constantFrom(...EVENT_TYPES), id: ids }), {
    maxLength: 120,
    size: 'max',
  }),
});

/** Deliberate faults, which show that the simulation notices them. */
export interface Faults {
  /** A restart forgets the decision to bootstrap. */
  readonly forgetsDecision?: boolean;
  /** A new volume has the decision to bootstrap. */
  readonly assumesDecision?: boolean;
  /** A copy of a volume cannot be told from the original. */
  readonly copiesMarker?: boolean;
}

interface Volume {
  /** The number of writes. It is -1 without a database. */
  writes: number;
  epoch: number;
  record: Partial<StateFileData> | undefined;
  /** The identity of the bootstrap's marker file. */
  marker?: string | undefined;
}

class Host {
  readonly member: MemberDescription;
  readonly isOpen = { health: true, client: true, quorum: true };
  volume: Volume = { writes: -1, epoch: 0, record: undefined };
  /** A copy from before the member has served. */
  copy: Volume | undefined;
  /** While the JVM is `launching`, nothing listens on the client port. */
  phase: 'down' | 'checking' | 'launching' | 'electing' | 'serving' = 'down';
  responses: readonly Peer[] = [];
  emptyVote: Observation['emptyVote'];
  wait: StartupWait | undefined;
  hasConsent = false;
  gate: Gate | undefined;

  constructor(member: MemberDescription) {
    this.member = member;
  }

  get id(): number {
    return this.member.self.id;
  }

  get isRunning(): boolean {
    return this.phase === 'electing' || this.phase === 'serving';
  }

  readVolume(): VolumeState {
    const { writes, epoch, record } = this.volume;
    const fileNames = writes > 0 ? DATA_FILES : writes === 0 ? ['snapshot.0'] : [];
    const epochFiles = { acceptedEpoch: String(epoch), currentEpoch: String(epoch) };
    return {
      ...createVolume(this.member, { fileNames, epochFiles, record }),
      bootstrapMarker: this.volume.marker,
    };
  }

  observe(): Observation {
    return {
      ...createObservation(this.member, this.readVolume(), this.responses),
      emptyVote: this.emptyVote,
    };
  }

  recordStart(isBootstrap: boolean): void {
    const { epoch, record, marker: bootstrapMarker } = this.volume;
    this.volume.record = {
      ...record,
      begun: { voters: this.member.voters, epoch, isBootstrap, bootstrapMarker },
    };
  }

  recordBootstrap(): void {
    this.volume.marker = randomUUID();
    this.recordStart(true);
  }

  /** Returns what another member learns by querying this one. */
  respond(): Peer {
    const { isOpen, phase, member } = this;
    const isReachable = isOpen.health || isOpen.client;
    const server = {
      ...(isReachable && phase === 'electing' && { isElecting: true }),
      ...(isReachable && phase === 'serving' && { mode: 'follower' }),
    };
    const address = { member: member.self };
    const isOnClientPort = !isOpen.health && isOpen.client && phase === 'checking';
    if (phase === 'down' || !(isOpen.health || isOnClientPort))
      return createPeer(this.id, undefined, { ...address, ...server });
    const observation = this.observe();
    const isEmpty = hasNoEnsembleData(observation.volume);
    const status = {
      ensemble: member.ensembleName.name,
      domain: member.ensembleName.domain,
      voters: member.voters,
      volume: isEmpty ? 'empty' : 'data',
      known: getLastServedVoters(observation),
      waiting: phase === 'checking',
      ...(isEmpty && this.emptyVote && { emptyVote: this.emptyVote }),
    } as const;
    return createPeer(this.id, status, { ...address, ...server, isOnClientPort });
  }
}

const CONSENT_STATE: ConsentState = {
  pod: 'zk',
  id: 1,
  ensemble: 'zk',
  stateFileText: '',
  volumeId: 'v',
  digest: (text) => text.length.toString(16).padStart(8, '0'),
};

/** Enough rounds for the members to start one after the other. */
const SETTLING_ROUNDS = 30;

class Model {
  readonly #hosts: readonly Host[];
  readonly #faults: Faults;
  readonly #hasAutocreate: boolean;
  #acknowledged = 0;
  #epoch = 0;
  /** False once a volume was replaced, or a leader failed before a follower had synced. */
  #mustFormUnaided = true;

  constructor(members: readonly MemberDescription[], { closed, version }: History, faults: Faults) {
    this.#hosts = members.map((member) => new Host(member));
    this.#faults = faults;
    this.#hasAutocreate = !version.startsWith('3.5');
    for (const { id, isOpen } of this.#hosts) {
      isOpen.health = !closed.health.includes(id);
      isOpen.quorum = !closed.quorum.includes(id);
    }
  }

  apply({ type, id }: Step): void {
    const host = this.#hosts[(id - 1) % this.#hosts.length] as Host;
    if (type === 'crash' || type === 'restart' || type === 'replace-volume') host.phase = 'down';
    if (type === 'replace-volume') this.#replaceVolume(host);
    if (type === 'copy-volume' && host.volume.epoch === 0) host.copy = { ...host.volume };
    if (type === 'restore-copy') this.#restoreCopy(host);
    if (type === 'start' || type === 'restart') this.#start(host);
    if (type === 'query') this.#query(host);
    if (type === 'step') this.#step(host);
    if (type === 'round') this.#runRound();
    if (type === 'toggle-health') host.isOpen.health = !host.isOpen.health;
    if (type === 'toggle-client') host.isOpen.client = !host.isOpen.client;
    if (type === 'toggle-quorum') host.isOpen.quorum = !host.isOpen.quorum;
    if (type === 'begin-epoch') this.#beginEpoch();
    if (type === 'elect' || type === 'write') this.#elect(type === 'write');
    const serving = this.#hosts.filter(({ phase, isOpen }) => phase === 'serving' && isOpen.quorum);
    for (const other of this.#hosts)
      if (other.phase === 'serving' && !(serving.includes(other) && this.#isMajority(serving)))
        other.phase = 'electing';
  }

  /** Opens ZooKeeper's three ports, starts all hosts, and follows the advice of those that still wait. */
  finish(): void {
    for (const host of this.#hosts) {
      Object.assign(host.isOpen, { client: true, quorum: true });
      this.#start(host);
    }
    if (this.#settle()) return;
    if (this.#mustFormUnaided) fail(`the ensemble hangs: ${this.#describeWaits()}`);
    // The loss of a volume that has served is not a first start any more.
    if (this.#epoch > 0 && this.#hosts.some(({ volume }) => volume.record === undefined)) return;
    for (const host of this.#hosts) {
      this.#followAdvice(host);
      if (this.#settle()) return;
    }
    fail(`the advice does not work: ${this.#describeWaits()}`);
  }

  #followAdvice(host: Host): void {
    const remedy = (host.phase === 'checking' && host.wait?.remedy) || '';
    const [, hostNames = ''] = /is new, restart ([^,]+)/.exec(remedy) ?? [];
    for (const { id, member } of this.#hosts)
      if (hostNames.includes(member.self.host)) {
        this.apply({ type: 'restart', id });
        this.#settle();
      }
    if (this.#epoch === 0 && remedy.includes('--allow-empty-majority'))
      fail(`a new ensemble is offered the override: ${remedy}`);
    if (this.#epoch > 0 && /open (its health )?port/.test(remedy))
      for (const { isOpen } of this.#hosts) isOpen.health = true;
    this.#settle();
    host.hasConsent = this.#epoch > 0 && host.wait?.remedy.includes('zk-entrypoint consent') === true;
  }

  #describeWaits(): string {
    const waiting = this.#hosts.filter(({ phase }) => phase === 'checking');
    return waiting.map(({ id, wait }) => `member ${id}: ${wait?.message}; ${wait?.remedy}`).join('\n');
  }

  #settle(): boolean {
    for (let round = 0; round < SETTLING_ROUNDS; round++) {
      this.#runRound();
      this.#elect(false);
      if (this.#hosts.every(({ phase }) => phase === 'serving')) return true;
    }
    return false;
  }

  #runRound(): void {
    for (const host of this.#hosts) this.#step(host);
  }

  #replaceVolume(host: Host): void {
    host.volume = { writes: -1, epoch: 0, record: undefined };
    if (this.#faults.assumesDecision) host.recordBootstrap();
    this.#mustFormUnaided = false;
    // An ensemble that has lost every copy of its data cannot be told from a new one.
    if (this.#hosts.every(({ volume }) => volume.writes <= 0)) this.#acknowledged = 0;
  }

  #restoreCopy(host: Host): void {
    const { copy } = host;
    if (copy === undefined) return;
    host.phase = 'down';
    this.#replaceVolume(host);
    host.volume = { ...copy, marker: this.#faults.copiesMarker ? copy.marker : randomUUID() };
  }

  #start(host: Host): void {
    if (host.phase !== 'down') return;
    const services = {
      findingStore: new FindingStore({ ignoredFindings: [], strict: false }),
      readVolume: () => host.readVolume(),
      getConsentState: () => CONSENT_STATE,
      consents: {
        takeToken: () => (host.hasConsent ? deriveConsent('empty-volume', CONSENT_STATE).token : undefined),
        answer: () => undefined,
      },
      waiting: { info: () => undefined },
    } as unknown as StartupServices;
    if (this.#faults.forgetsDecision && host.volume.record?.begun) host.recordStart(false);
    host.gate = createVoteGate(services, () => host.recordBootstrap());
    Object.assign(host, { phase: 'checking', emptyVote: undefined, wait: undefined });
    this.#query(host);
  }

  #query(host: Host): void {
    host.responses = this.#hosts.filter((other) => other !== host).map((other) => other.respond());
  }

  /** Runs the gate on the responses of the previous query, which may be outdated by now. */
  #step(host: Host): void {
    if (host.phase === 'launching') host.phase = 'electing';
    if (host.phase !== 'checking') return;
    const result = host.gate?.(host.observe(), 1) as GateResult;
    if (result.observed && 'emptyVote' in result.observed) host.emptyVote = result.observed.emptyVote;
    if (result.kind === 'wait') host.wait = result.wait;
    this.#query(host);
    if (result.kind !== 'pass') return;
    const isBootstrapping = result.decided?.isBootstrapping === true;
    host.recordStart(isBootstrapping && !host.hasConsent);
    if (isBootstrapping || !this.#hasAutocreate) host.volume.writes = Math.max(0, host.volume.writes);
    host.phase = 'launching';
  }

  #isMajority(hosts: readonly Host[]): boolean {
    return hosts.length * 2 > this.#hosts.length;
  }

  /** Returns the winner of an election. Servers without a database have no vote. */
  #findLeader(): Host | undefined {
    const voting = this.#hosts.filter(
      ({ isRunning, isOpen, volume }) => isRunning && isOpen.quorum && volume.writes >= 0,
    );
    if (!this.#isMajority(voting)) return undefined;
    const leader = voting.toSorted(
      (a, b) => b.volume.epoch - a.volume.epoch || b.volume.writes - a.volume.writes,
    )[0] as Host;
    if (leader.volume.writes < this.#acknowledged)
      fail(`member ${leader.id} leads without an acknowledged write`);
    return leader;
  }

  /** The leader stores its epoch before any follower does (Leader.lead). */
  #beginEpoch(): void {
    const leader = this.#findLeader();
    if (leader === undefined || this.#epoch > 0) return;
    leader.volume.epoch = ++this.#epoch;
    this.#mustFormUnaided = false;
  }

  #elect(isWriting: boolean): void {
    if (this.#findLeader() === undefined) return;
    this.#epoch += 1;
    this.#acknowledged += Number(isWriting);
    for (const host of this.#hosts.filter(({ isRunning, isOpen }) => isRunning && isOpen.quorum)) {
      const record = { ...host.volume.record, members: host.member.voters };
      host.volume = { writes: this.#acknowledged, epoch: this.#epoch, record };
      host.phase = 'serving';
    }
  }
}

const membersByEnsemble = new Map<string, Promise<MemberDescription[]>>();

function describeMembers({ size, version }: History): Promise<MemberDescription[]> {
  const memberIds = ALL_IDS.slice(0, size);
  const ZK_ENSEMBLE = memberIds.map((id) => `host${id}:2888:3888`).join(';');
  const key = `${size} ${version}`;
  const members =
    membersByEnsemble.get(key) ??
    Promise.all(
      memberIds.map((id) => createMember({ ZK_REPLICAS: undefined, ZK_ENSEMBLE, ZK_MYID: `${id}` }, version)),
    );
  membersByEnsemble.set(key, members);
  return members;
}

/** Throws if a write is lost, or if the ensemble neither forms by itself nor with the step that a member names. */
export async function runHistory(history: History, faults: Faults = {}): Promise<void> {
  const model = new Model(await describeMembers(history), history, faults);
  for (const step of history.steps) model.apply(step);
  model.finish();
}
