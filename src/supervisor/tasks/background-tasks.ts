import type { ConfigResolution } from '../../config/resolve.ts';
import { checkChangedPasswords } from '../../config/validation/auth/changed-passwords.ts';
import { getEffectiveValue } from '../../config/validation/effective-values.ts';
import type { Finding } from '../../findings/finding.ts';
import { STALL_CHECK_INTERVAL_MS } from '../../health/stall-detector.ts';
import type { ResourceUsageReport } from '../../health/supervisor-state.ts';
import type { SyncActivity } from '../../health/sync-progress.ts';
import { readTextWithReason } from '../../platform/fs/read.ts';
import { sleepUnlessAborted } from '../../platform/poll.ts';
import { deleteBootstrapMarker } from '../../storage/io/bootstrap-marker.ts';
import { enqueueVolumeTask, waitUntilVolumeResponds } from '../../storage/io/volume-queue.ts';
import type { CertificateExpiry } from '../../util/certificate.ts';
import type { MemberContext } from '../context.ts';
import type { SupervisorScope } from '../scope.ts';
import { describeLocalMember, joinRestoredEnsemble } from '../startup/gates/restore.ts';
import type { WaitReporter } from '../startup/waiting.ts';
import { CertificateMonitor } from './certificate-expiry.ts';
import { DiskMonitor } from './disk-space.ts';
import { JOIN_CHECK_INTERVAL_MS, JoinMonitor } from './join-monitor.ts';
import { createMarkedLeaderCheck, MARKED_LEADER_CHECK_INTERVAL_MS } from './marked-leader.ts';
import { recheckFindings } from './recheck-findings.ts';
import {
  recordServedRestore,
  recordServedVoters,
  trackFirstWrite,
  waitUntilServing,
} from './record-progress.ts';
import { REACH_POLL_INTERVAL_MS } from './record-reach.ts';
import { ReplicaMonitor } from './replica-monitor.ts';
import { SLOWING_SAMPLE_INTERVAL_MS, sampleSlowing } from './sample-slowing.ts';
import { StallMonitor } from './stall-monitor.ts';
import { SyncMonitor } from './sync-monitor.ts';
import { TaskRunner } from './task-runner.ts';
import type { TlsStoreWriter } from './tls-reload.ts';
import { type HistoryServices, trackHistory } from './track-history.ts';

const CERTIFICATE_CHECK_INTERVAL_MS = 10_000;
/**
 * How often the TLS files are checked for changes. They are polled, because some network file systems have no change
 * events. A shorter interval would gain little, because the kubelet takes a minute to update a mounted Secret.
 */
const TLS_RELOAD_INTERVAL_MS = 10_000;
const PASSWORD_CHECK_INTERVAL_MS = 10_000;
const CONFIG_SAVE_INTERVAL_MS = 30_000;
const SCALE_DOWN_CHECK_INTERVAL_MS = 30_000;
const INVITATION_CHECK_INTERVAL_MS = 3_000;
const REMOVED_POD_CHECK_INTERVAL_MS = 5_000;

/**
 * Starts the background tasks of the supervisor, and exposes what the disk, certificate and sync monitors have
 * measured. The tasks appear below in the order in which they start.
 */
export class BackgroundTasks {
  readonly replicaMonitor = new ReplicaMonitor();
  readonly #resolution: ConfigResolution;
  readonly #scope: SupervisorScope;
  readonly #runner: TaskRunner;
  #isCertificateCheckStarted = false;
  #certificateMonitor: CertificateMonitor | undefined;
  #certificates: readonly CertificateExpiry[] | undefined;
  #diskMonitor: DiskMonitor | undefined;
  #syncMonitor: SyncMonitor | undefined;

  constructor(resolution: ConfigResolution, scope: SupervisorScope) {
    this.#resolution = resolution;
    this.#scope = scope;
    this.#runner = new TaskRunner(scope);
  }

  /** The expiry dates of the certificates that ZooKeeper was using at the latest check. */
  get certificates(): readonly CertificateExpiry[] | undefined {
    return this.#certificates;
  }

  get unusableStore(): string | undefined {
    return this.#certificateMonitor?.unusableStore;
  }

  getResourceUsage(): ResourceUsageReport | undefined {
    return this.#diskMonitor?.getResourceUsage();
  }

  /** What the server is doing while it loads or syncs its data. */
  get syncActivity(): SyncActivity | undefined {
    return this.#syncMonitor?.activity;
  }

  /** Starts watching for the reasons why the server cannot join its peers. Call it just before the JVM is launched. */
  startJoinMonitor(member: MemberContext): void {
    let monitor: JoinMonitor | undefined;
    void this.#runner.runPeriodically('join check', JOIN_CHECK_INTERVAL_MS, () => {
      monitor ??= new JoinMonitor(member, this.#resolution.findingStore);
      return monitor.check();
    });
  }

  /** Starts watching how a JVM that was just launched loads and syncs its data. */
  startSyncMonitor(member: MemberContext, pid: number): void {
    void this.#runner.run('mark of the data', () => this.replicaMonitor.loadMark(member));
    void this.#runner.run('sync monitor', () => {
      this.#syncMonitor ??= new SyncMonitor(member, pid, this.#resolution.findingStore);
      return this.#syncMonitor.watch();
    });
  }

  /**
   * Starts watching the sync progress again after the server has lost its quorum, because it will have to sync with the
   * next leader.
   */
  resumeSyncMonitor(): void {
    void this.#runner.run('sync monitor', () => this.#syncMonitor?.watch());
  }

  /** Starts monitoring the certificates, if TLS is configured. Further calls do nothing. */
  startCertificateCheck(): void {
    const validationInput = this.#resolution.validationInput;
    const { podFiles } = validationInput;
    if (this.#isCertificateCheckStarted || podFiles === undefined || podFiles.stores.size === 0) return;
    this.#isCertificateCheckStarted = true;
    void this.#runner.runPeriodically('certificate check', CERTIFICATE_CHECK_INTERVAL_MS, async () => {
      this.#certificateMonitor ??= new CertificateMonitor(
        validationInput,
        podFiles,
        this.#resolution.findingStore,
      );
      this.#certificates = await this.#certificateMonitor.check();
    });
  }

  startFindingRechecks(waiting: WaitReporter, isStarting: () => boolean): void {
    const { dataDir, dataLogDir } = this.#resolution.settings;
    const waitForVolumes = () => waitUntilVolumeResponds(dataDir, dataLogDir);
    void this.#runner.run('recheck of findings', () =>
      recheckFindings(this.#resolution.findingStore, waiting, { isStarting, waitForVolumes }),
    );
  }

  /**
   * Starts checking the mounted certificates for changes. The first check is delayed by one interval, because the key
   * stores and trust stores have just been written.
   */
  startTlsReload(writer: TlsStoreWriter): void {
    void sleepUnlessAborted(TLS_RELOAD_INTERVAL_MS, this.#scope.signal).then(() =>
      this.#runner.runPeriodically('certificate reload', TLS_RELOAD_INTERVAL_MS, () => writer.reload()),
    );
  }

  /** Runs the tasks that need a running server. Call it once the server responds to `ruok`. */
  async runServerTasks(
    member: MemberContext,
    { reachRecorder, joinGuard }: Omit<HistoryServices, 'leave'>,
    restart: (cause: 'members' | 'history' | 'restore') => void,
  ): Promise<void> {
    const runner = this.#runner;
    const { state, stateFile } = member;
    const { settings, input } = state.member.config;
    // The disk is monitored from the beginning, because a full volume may be the reason why the server never serves.
    this.#monitorDisk(member);
    this.#watchPasswordFiles();
    const stallMonitor = new StallMonitor(member);
    void runner.runPeriodically('stall check', STALL_CHECK_INTERVAL_MS, () => stallMonitor.check());
    // This starts before the server serves, because the followers may all refuse a marked leader.
    const checkMarkedLeader = createMarkedLeaderCheck(member, joinGuard, this.replicaMonitor);
    void runner.runPeriodically('marked leader check', MARKED_LEADER_CHECK_INTERVAL_MS, checkMarkedLeader);
    if (settings.markDeadPods) void runner.run('dead pod check', () => this.#monitorPods(member, joinGuard));
    const leave = async (decision: 'stop' | 'resync') =>
      restart(decision === 'resync' && (await this.#discardDataAtRestart(member)) ? 'restore' : 'history');
    void runner.run('history', () => trackHistory(member, { reachRecorder, joinGuard, leave }));
    await runner.run('wait for quorum', () => waitUntilServing(member));
    if (member.signal.aborted) return;
    state.finishResync();
    if (state.member.peers.length > 0)
      member.log.write(
        'info',
        "this member is in a quorum; ZooKeeper's warnings above about elections and connections between members are normal during a start",
      );

    void runner.runPeriodically('record of the last zxid', REACH_POLL_INTERVAL_MS, () =>
      reachRecorder.poll(),
    );
    if (input.extension?.jar !== undefined)
      void runner.runPeriodically('record of slowed clients', SLOWING_SAMPLE_INTERVAL_MS, () =>
        sampleSlowing(member),
      );
    if (state.volume.bootstrapMarker !== undefined)
      void runner.run('end of the bootstrap', () =>
        enqueueVolumeTask('write', () => deleteBootstrapMarker(settings.dataDir)),
      );
    void runner.run('restore record', () => recordServedRestore(member));
    void runner.run('first write detection', () => trackFirstWrite(member));
    if (member.state.member.peers.length > 0 || settings.membership === 'dynamic')
      void runner.runPeriodically(
        'comparison of the data',
        () => this.replicaMonitor.getDelayMs(),
        () => this.replicaMonitor.compare(member),
      );
    void runner.run('state file update', () => {
      // The server has loaded its data. Remove any record in the state file that an earlier start failed to load it.
      if (state.volume.stateData?.refused !== undefined) void stateFile.update({ refused: undefined });
      return recordServedVoters(member);
    });
    if (input.membership?.startMode.kind === 'static-list') {
      void runner.run('switch to dynamic configuration', async () => {
        const { leaveStaticListOnRequest } = await import('./reconfig/leave-static-list.ts');
        await leaveStaticListOnRequest(member, () => restart('members'));
      });
    } else if (settings.membership === 'dynamic') {
      void runner.run('dynamic membership', () => this.#startReconfigTasks(member));
    }
  }

  /** Returns false if that fails, as on a full volume. The startup then reports the problem. */
  #discardDataAtRestart({ state }: MemberContext): Promise<boolean> {
    const localMember = describeLocalMember(state.observation, state.member.config, this.#resolution);
    return joinRestoredEnsemble(localMember).then(
      () => true,
      () => false,
    );
  }

  async #monitorPods(member: MemberContext, election: HistoryServices['joinGuard']): Promise<void> {
    const { DeadPodMonitor } = await import('./dead-pod-monitor.ts');
    const observerMasterPort = getEffectiveValue(this.#resolution.validationInput, 'observerMasterPort');
    const hasObserverMasters = Number(observerMasterPort?.value) > 0;
    const monitor = new DeadPodMonitor(member, { election, hasObserverMasters });
    await this.#runner.runPeriodically(
      'dead pod check',
      () => monitor.delayMs,
      () => monitor.check(),
    );
  }

  #watchPasswordFiles(): void {
    let previous: readonly Finding[] = [];
    void this.#runner.runPeriodically('password file check', PASSWORD_CHECK_INTERVAL_MS, () => {
      const findings = checkChangedPasswords(this.#resolution, readTextWithReason);
      this.#resolution.findingStore.replace(previous, findings);
      previous = findings;
    });
  }

  #monitorDisk({ state, log, lockedVolume, signal }: MemberContext): void {
    const config = state.member.config;
    const getIntervalMs = () => this.#diskMonitor?.getCheckIntervalMs() ?? 500;
    void this.#runner.runPeriodically('disk space check', getIntervalMs, async () => {
      this.#diskMonitor ??= await DiskMonitor.create(config, {
        findingStore: this.#resolution.findingStore,
        log,
        lockedVolume,
        signal,
      });
      await this.#diskMonitor.check();
    });
    void this.#runner.runPeriodically('purge', getIntervalMs, () => this.#diskMonitor?.verifyAndPurge());
  }

  async #startReconfigTasks(member: MemberContext): Promise<void> {
    const [{ serveScaleRequests }, { watchCommittedConfig }, { createConfigSaver }, { joinEnsemble }] =
      await Promise.all([
        import('./reconfig/scale-requests.ts'),
        import('./reconfig/watch-config.ts'),
        import('./reconfig/save-config.ts'),
        import('./reconfig/join-ensemble.ts'),
      ]);
    const runner = this.#runner;
    const saveConfig = createConfigSaver(member.state.member.config.settings, member);
    void runner.run('control socket', () => serveScaleRequests(member));
    void runner.run('dynamic configuration watch', () => watchCommittedConfig(member, runner));
    void runner.runPeriodically('dynamic configuration save', CONFIG_SAVE_INTERVAL_MS, saveConfig);
    void runner.run('ensemble join', () => joinEnsemble(member, this.#resolution.findingStore));
    const { createInvitationCheck } = await import('./reconfig/invite-members.ts');
    const invite = createInvitationCheck(member, this.#resolution.config?.ensemble.members ?? []);
    void runner.runPeriodically('invitation of new members', INVITATION_CHECK_INTERVAL_MS, invite);
    const { hasServiceAccountToken } = await import('../../platform/network/kubernetes-api.ts');
    if (!hasServiceAccountToken(process.env)) return;
    const { isRemovedPodKept, removeScaledAwayMembers } = await import('./reconfig/remove-scaled-away.ts');
    void runner.runPeriodically('scale-down check', SCALE_DOWN_CHECK_INTERVAL_MS, () =>
      removeScaledAwayMembers(member),
    );
    if (member.state.member.config.settings.readiness === 'ruok')
      void runner.runPeriodically('removed member check', REMOVED_POD_CHECK_INTERVAL_MS, async () => {
        member.membership.isPodKept = await isRemovedPodKept(member);
      });
  }
}
