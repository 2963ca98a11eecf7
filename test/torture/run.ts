import { join } from 'node:path';
import { MIB } from '../../src/util/units.ts';
import { QUORUM_PASSWORD } from '../support/local-ensemble/launch.ts';
import { createElasticCluster, ElasticRun } from './elastic/elastic-run.ts';
import { findUnsupportedFaults, randomFaults, singleServerFaults } from './faults/all.ts';
import { readInstallation } from './installation.ts';
import { findMissingCapabilities } from './machine/capabilities.ts';
import { createLoopbackNetwork, createNamespaceNetwork } from './machine/network.ts';
import { type ReportOptions, type Workspace, withWorkspace } from './machine/workspace.ts';
import { type FaultRound, planRandomFaults } from './plan/plan.ts';
import type { TortureResult } from './report/outcome.ts';
import { TestCluster } from './runner/cluster.ts';
import type { RunEnvironment } from './runner/cluster-member.ts';
import { FaultRun } from './runner/fault-run.ts';
import { generatePreloadedData } from './runner/preloaded-data.ts';
import { issueCertificate } from './runner/tls.ts';
import { APPLICATION_CONFIG } from './workload/application.ts';
import { WriteHistory } from './workload/history.ts';
import { Workload } from './workload/workload.ts';

/** The options that all kinds of run share. */
interface RunOptions extends ReportOptions {
  readonly seed: number;
  /** The program under test: `bin/zk-entrypoint`, or a deliberately broken wrapper from `broken/`. */
  readonly program: string;
  /** True if the members with an even id run without the Java extension. */
  readonly isMixed?: boolean;
  readonly hasLowLimits?: boolean;
  /** True if the data fills 60% of each member's heap. */
  readonly hasFullHeap?: boolean;
  /** True if no member runs with the Java extension. */
  readonly isPlain?: boolean;
  /** True if the members and the clients use TLS. */
  readonly hasTls?: boolean;
  /** True if the members log in to each other. */
  readonly hasPassword?: boolean;
  readonly hasFrequentPurges?: boolean;
}

/** A run whose faults are drawn from the seed. */
export interface RandomRun {
  /** The number of faults, or `each kind` to inject every kind of fault once. */
  readonly faults: number | 'each kind';
  readonly members: number;
  /** The kinds of fault to draw from. An empty list means all kinds. */
  readonly only: readonly string[];
  /** The number of generated znodes that every volume has at the beginning. */
  readonly znodes?: number;
}

/** A run with a fixed sequence of faults. */
export interface ScriptedRun {
  readonly rounds: readonly FaultRound[];
  /** The maximum number of members. `present` is the number that run at the beginning. */
  readonly members: number;
  readonly present?: number;
  /** True if the plan contains only normal operations, so that no startup may be refused. */
  readonly isHealthy?: boolean;
}

const CLIENT_COUNT = 4;
const HEAP_MIB = 160;
const FULL_HEAP_SHARE = 0.6;

/** Expired containers and TTL znodes are deleted every second instead of every minute. */
const APPLICATION_ENV = {
  ZK_EXTRA_CONFIG: `preAllocSize=64\n${APPLICATION_CONFIG}`,
  SERVER_JVMFLAGS: '-Dznode.container.checkIntervalMs=1000',
};

/**
 * The variables of a healthy run. With the default readiness, a member is ready while it waits for quorum, so a
 * rolling update can proceed. The low snapCount makes each member write snapshots, as a long-running server does.
 */
const HEALTHY_RUN_ENV = {
  ZK_READINESS: '',
  ZK_EXTRA_CONFIG: `${APPLICATION_ENV.ZK_EXTRA_CONFIG}\nsnapCount=50`,
};

/** The commit log holds about ten transactions, and a due snapshot is put off several times. */
const LOW_LIMITS_ENV = {
  SERVER_JVMFLAGS: [
    '-Dzookeeper.snapCount=200',
    APPLICATION_ENV.SERVER_JVMFLAGS,
    '-Dzkentrypoint.shortLogCount=0',
    '-Dzkentrypoint.commitLogBytes=6000',
    '-Dzkentrypoint.pacedLogBytes=1500000',
    '-Dzkentrypoint.snapshotPauseFactor=5000',
  ].join(' '),
};

/** Each member writes a snapshot every 50 to 100 transactions, and never puts one off. */
const FREQUENT_PURGES_ENV = {
  ZK_PURGE_INTERVAL: '5s',
  SERVER_JVMFLAGS: `-Dzookeeper.snapCount=100 -Dzkentrypoint.snapshotPauseFactor=0 ${APPLICATION_ENV.SERVER_JVMFLAGS}`,
};

/** Runs one torture test, from the first startup to the final checks. Its directory is kept only after a violation. */
export function torture(options: RunOptions & (RandomRun | ScriptedRun)): Promise<TortureResult> {
  return withWorkspace(options, async (workspace) => {
    const { seed, members, print } = options;
    const { environment, unsupported } = setUp(workspace, options);
    for (const [kind, reason] of unsupported) print(`SKIPPED on this machine: ${kind}: ${reason}`);
    const { present: initialPodCount = members, isHealthy = false } = 'rounds' in options ? options : {};
    const znodes = 'faults' in options ? options.znodes : undefined;
    const preloadedData = znodes ? await generatePreloadedData(environment, znodes) : undefined;
    const extraEnv = {
      ...APPLICATION_ENV,
      ...(options.hasPassword && QUORUM_PASSWORD),
      ...(isHealthy && HEALTHY_RUN_ENV),
      ...(options.hasLowLimits && LOW_LIMITS_ENV),
      ...(options.hasFrequentPurges && FREQUENT_PURGES_ENV),
      ...(options.hasFullHeap && { ZK_HEAP_SIZE: `${HEAP_MIB}m` }),
      ...(options.isPlain && { ZK_EXTENSION: 'false' }),
    };
    // `--each-kind` runs in the test suite, possibly on a busy machine, and large data slows every restart.
    const needsMoreTime =
      preloadedData !== undefined ||
      options.hasFullHeap ||
      ('faults' in options && options.faults === 'each kind');
    const timeoutFactor = needsMoreTime ? 4 : 1;
    const cluster = new TestCluster(
      { ...environment, preloadedData },
      { seed, initialPodCount, extraEnv, timeoutFactor },
    );
    const rounds = 'rounds' in options ? options.rounds : makeRandomPlan(options, unsupported);
    const plan = rounds.filter((round) => round.every(({ kind }) => !unsupported.has(kind)));
    const history = new WriteHistory(join(workspace.directory, 'history.jsonl'));
    const workload = new Workload({
      addresses: cluster.addresses,
      clientCount: CLIENT_COUNT,
      history,
      seed,
      // ZooKeeper 3.4 has no container or TTL znodes.
      hasApplication: ![environment.zkHome, environment.otherZkHome].some((home) => home?.includes('-3.4.')),
      hasPlainMembers: options.isMixed === true || options.isPlain === true || members === 1,
      ballastBytes: options.hasFullHeap ? FULL_HEAP_SHARE * HEAP_MIB * MIB : 0,
    });
    return new FaultRun({ cluster, history, workload, plan, print, workspace, seed, isHealthy }).execute();
  });
}

function makeRandomPlan(
  { seed, faults, members: memberCount, only }: RunOptions & RandomRun,
  unsupported: ReadonlyMap<string, string>,
): FaultRound[] {
  const isWanted = (name: string) => only.length === 0 || only.includes(name);
  const kinds = (memberCount === 1 ? singleServerFaults : randomFaults).filter(
    ({ name }) => isWanted(name) && !unsupported.has(name),
  );
  return planRandomFaults({
    seed,
    faultCount: faults === 'each kind' ? kinds.length : faults,
    memberCount,
    kinds,
  });
}

/** Runs a torture test that scales the ensemble by dynamic reconfiguration and injects faults during every change. */
export function elasticTorture(
  options: RunOptions & { readonly faults: number; readonly convergeTimeoutMs?: number },
) {
  return withWorkspace(options, async (workspace) => {
    const { environment, unsupported } = setUp(workspace, { ...options, members: 5 });
    const cluster = createElasticCluster(environment, {
      ...APPLICATION_ENV,
      ...(options.hasPassword && QUORUM_PASSWORD),
    });
    const history = new WriteHistory(join(workspace.directory, 'history.jsonl'));
    const workload = new Workload({
      addresses: cluster.addresses,
      clientCount: CLIENT_COUNT,
      history,
      seed: options.seed,
      hasApplication: true,
    });
    return new ElasticRun({ ...options, cluster, workload, history, unsupported }).execute();
  });
}

/** Detects which faults this machine supports, and creates the network for the members. */
function setUp(
  workspace: Workspace,
  { members, program, isMixed = false, hasTls }: RunOptions & { members: number },
) {
  const { directory, runId } = workspace;
  const installation = readInstallation();
  const missing = findMissingCapabilities(workspace);
  if (installation.otherZkHome === undefined)
    missing.set('other release', 'no second ZooKeeper version is available');
  if (installation.previousProgram === undefined)
    missing.set('earlier build', 'the previous zk-entrypoint version could not be built from this clone');
  const network = missing.has('network')
    ? createLoopbackNetwork(runId)
    : createNamespaceNetwork(runId, members);
  const environment: Omit<RunEnvironment, 'onExit'> = {
    ...installation,
    directory,
    network,
    members,
    hasMountedVolumes: !missing.has('volume'),
    program,
    isMixed,
    certificateDirectory: hasTls ? issueCertificate(directory, network, members) : undefined,
  };
  return { environment, unsupported: findUnsupportedFaults(missing) };
}
