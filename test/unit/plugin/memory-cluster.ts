/** A cluster and its members in memory, with a virtual clock. Any call can be made to fail. */
import { Command } from '@commander-js/extra-typings';
import { parseResources } from '../../../src/operations/cluster/resources.ts';
import { markEnd } from '../../../src/operations/end-marker.ts';
import {
  type Cluster,
  type DataFile,
  type ExecOptions,
  type ExecResult,
  ForbiddenError,
  InterruptedError,
  type Session,
} from '../../../src/operations/session.ts';
import type { CaSession } from '../../../src/plugin/ca/authority.ts';
import { createCommands } from '../../../src/plugin/definitions.ts';
import { normalizeArguments } from '../../../src/plugin/flags.ts';
import { parsePodListing } from '../../../src/quorum/restart/pod-listing.ts';
import { parseVolumeListing } from '../../../src/quorum/restart/volume-listing.ts';
import { CliError } from '../../../src/util/exit-codes.ts';

/**
 * A lost reply fails after the call has taken effect. So does a late Ctrl-C. An outage also makes every later call hang.
 * After a cut, kubectl exec exits with 0, although the command has not run, or only half of its output has arrived.
 */
export const FAULTS = [
  'error',
  'lost reply',
  'cut',
  'late cut',
  'hang',
  'outage',
  'forbidden',
  'Ctrl-C',
  'late Ctrl-C',
] as const;
export type Fault = (typeof FAULTS)[number];

const STARTUP_MS = 2_500;
const DEFAULT_TIMEOUT_MS = 60_000;
const ARCHIVE = 'archive';

interface Template {
  metadata?: object;
  spec?: object;
}

const TEMPLATE: Template = { metadata: { labels: { 'app.kubernetes.io/name': 'zookeeper' } } };

interface MemoryPod {
  uid: string;
  readyAtMs: number;
  /** Overrides the fields of the pod's status. */
  status?: object;
}

function createDataFile(text = ''): DataFile & { text: string } {
  return {
    text,
    get size() {
      return this.text.length;
    },
    async *read() {
      yield Buffer.from(this.text);
    },
    append(chunk) {
      this.text += Buffer.from(chunk).toString();
    },
    close() {},
  };
}

const setOf = (pod: string) => pod.replace(/-\d+$/, '');
const succeed = (stdout = ''): ExecResult => ({ exitCode: 0, stdout, stderr: '', isLost: false });
export const failWith = (exitCode: number, stderr: string): ExecResult => ({
  ...succeed(),
  exitCode,
  stderr,
});

export class MemoryCluster {
  nowMs = Date.parse('2026-01-31T03:00:00Z');
  isInteractive = false;
  screen: Session['screen'];
  isStatic = false;
  /** Lets a deletion succeed without an effect. */
  ignoresDeletions = false;
  readonly sets = new Map<
    string,
    { replicas: number; service: string; metadata?: object; template?: Template }
  >();
  readonly pods = new Map<string, MemoryPod>();
  readonly claims = new Map<string, { uid: string; isDeleted: boolean }>();
  readonly jobs = new Set<string>();
  readonly createdManifests: object[] = [];
  /** Further objects, such as nodes and events. */
  readonly objects: { kind: string; [field: string]: unknown }[] = [];
  readonly members = new Set<string>();
  /** The pods that still run a member that has left. */
  readonly removed = new Set<string>();
  /** Future voters that are still observers. */
  readonly invited = new Set<string>();
  readonly restore = {
    staged: new Set<string>(),
    confirmed: new Set<string>(),
    switched: new Set<string>(),
    isVerified: false,
    isFinished: false,
  };
  /** What the cluster has seen that must never happen. */
  readonly violations: string[] = [];
  calls: string[] = [];
  /** Chooses the fault of a call, given its description and its position. */
  inject: (call: string, index: number) => Fault | undefined = () => undefined;
  /** Answers a command in a pod instead of the model. */
  answer: (pod: string, command: string, options: ExecOptions) => ExecResult | undefined = () => undefined;
  #lasting: Fault | undefined;
  #uidCount = 0;

  constructor(sets: Readonly<Record<string, number>> = { zk: 3 }) {
    for (const [name, replicas] of Object.entries(sets)) {
      this.sets.set(name, { replicas: 0, service: name.includes('observer') ? 'zk' : name });
      this.#resize(name, replicas);
    }
    this.#advance(DEFAULT_TIMEOUT_MS);
  }

  /** Runs a command line. `output` has everything that the user would see. */
  async run(line: string) {
    this.calls = [];
    this.#lasting = undefined;
    const lines: string[] = [];
    const print = (text: string) => void lines.push(text);
    const startMs = this.nowMs;
    let exitCode = 0;
    let written = '';
    const session: Session = {
      cluster: this.#connect(false, print),
      container: undefined,
      targetFlags: '-n db',
      isInteractive: this.isInteractive,
      screen: this.screen,
      print,
      log: print,
      showTransient() {},
      async writeOutput(file) {
        for await (const chunk of file.read()) written += Buffer.from(chunk).toString();
      },
      createTemporaryFile: createDataFile,
      openInput: async () => createDataFile(ARCHIVE),
      now: () => this.nowMs,
      sleep: async (ms) => {
        if (this.#lasting === 'Ctrl-C' || this.inject('sleep', -1) === 'Ctrl-C') throw new InterruptedError();
        this.#advance(ms);
      },
    };
    const args = line.split(' ');
    const program = new Command();
    const run = async (action: (connect: () => Promise<CaSession>) => Promise<number>) => {
      exitCode = await action(async () => session as CaSession);
    };
    for (const command of createCommands({
      args,
      print,
      run,
      isOutputTerminal: false,
      isReadable: () => true,
    }))
      program.addCommand(command.exitOverride());
    await program.parseAsync(normalizeArguments(program, args), { from: 'user' }).catch((error) => {
      if (!(error instanceof CliError)) throw error;
      exitCode = error.exitCode;
      print(error.message);
    });
    return { exitCode, output: lines.join('\n'), written, elapsedMs: this.nowMs - startMs };
  }

  /** Removes the faults, and lets every pod start. */
  settle(): void {
    this.inject = () => undefined;
    this.#advance(DEFAULT_TIMEOUT_MS);
  }

  /** The calls that can change something. */
  get changes(): string[] {
    const pattern =
      /^(delete|scale|patch|create)(?!.*dry run)|zk-entrypoint (scale|restore |hold|restore-step (stage|switch))/;
    return this.calls.filter((call) => pattern.test(call));
  }

  #advance(ms: number): void {
    this.nowMs += ms;
    for (const pod of this.pods.keys())
      if (this.#isReady(pod) && !this.removed.has(pod) && this.sets.get(setOf(pod))?.service === 'zk')
        this.members.add(pod);
  }

  #isReady(pod: string): boolean {
    return (this.pods.get(pod)?.readyAtMs ?? Number.POSITIVE_INFINITY) <= this.nowMs;
  }

  #createPod(name: string): void {
    this.#uidCount += 1;
    this.pods.set(name, { uid: `pod-${this.#uidCount}`, readyAtMs: this.nowMs + STARTUP_MS });
    this.removed.delete(name);
    if (this.claims.get(`data-${name}`)?.isDeleted !== false)
      this.claims.set(`data-${name}`, { uid: `pvc-${this.#uidCount}`, isDeleted: false });
  }

  #resize(name: string, replicas: number): void {
    const set = this.sets.get(name) ?? { replicas: 0 };
    for (let ordinal = set.replicas; ordinal < replicas; ordinal += 1) this.#createPod(`${name}-${ordinal}`);
    for (let ordinal = replicas; ordinal < set.replicas; ordinal += 1) {
      if (this.members.has(`${name}-${ordinal}`))
        this.violations.push(`${name}-${ordinal} was scaled away as a member`);
      this.pods.delete(`${name}-${ordinal}`);
    }
    set.replicas = replicas;
  }

  #list(): { kind: string; metadata?: unknown }[] {
    const ready = (isReady: boolean) => ({
      phase: 'Running',
      conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }],
    });
    const pods = [...this.pods].map(([name, { uid, readyAtMs, status }]) => ({
      kind: 'Pod',
      metadata: {
        name,
        uid,
        creationTimestamp: new Date(readyAtMs - STARTUP_MS).toISOString(),
        ...(this.sets.get(setOf(name))?.template ?? TEMPLATE).metadata,
        ownerReferences: [{ kind: 'StatefulSet', name: setOf(name) }],
      },
      spec: {
        subdomain: this.sets.get(setOf(name))?.service,
        nodeName: `node-${name}`,
        containers: [{ name: 'zookeeper' }],
        volumes: [{ name: 'data', persistentVolumeClaim: { claimName: `data-${name}` } }],
        ...this.sets.get(setOf(name))?.template?.spec,
      },
      status: { ...ready(this.#isReady(name)), ...status },
    }));
    const container = { name: 'backup', command: ['sh', 'job.sh'], args: ['zk-0', 'zk-1'] };
    const jobTemplate = { spec: { template: { spec: { containers: [container] } } } };
    return [
      ...pods,
      ...[...this.jobs].map((job) => ({ kind: 'Pod', metadata: { name: job }, status: ready(true) })),
      ...[...this.sets].map(([name, { replicas, service, metadata, template = TEMPLATE }]) => ({
        kind: 'StatefulSet',
        metadata: { name, ...metadata },
        spec: {
          replicas,
          serviceName: service,
          template,
          volumeClaimTemplates: [{ metadata: { name: 'data' } }],
        },
      })),
      ...[...this.claims].map(([name, { uid, isDeleted }]) => ({
        kind: 'PersistentVolumeClaim',
        metadata: { name, uid, deletionTimestamp: isDeleted ? 'now' : null },
      })),
      ...[{ kind: 'CronJob', metadata: { name: 'zk-backup' }, spec: { jobTemplate } }],
      ...this.objects,
    ];
  }

  #connect(isCleanup: boolean, print: (text: string) => void): Cluster {
    const call = async <T>(
      description: string,
      timeoutMs = DEFAULT_TIMEOUT_MS,
      effect: (cut?: 'cut' | 'late cut') => T,
    ): Promise<T> => {
      if (this.#lasting === 'Ctrl-C' && !isCleanup) throw new InterruptedError();
      const fault = this.#lasting === 'outage' ? 'outage' : this.inject(description, this.calls.length);
      this.calls.push(description);
      if (fault === 'outage' || fault === 'Ctrl-C') this.#lasting = fault;
      if (fault === undefined) return effect();
      if ((fault === 'cut' || fault === 'late cut') && description.startsWith('exec')) return effect(fault);
      if (fault === 'late Ctrl-C') {
        this.#lasting = 'Ctrl-C';
        const result = effect();
        if (isCleanup) return result;
        throw new InterruptedError();
      }
      if (fault === 'Ctrl-C' && !isCleanup) throw new InterruptedError();
      if (fault === 'forbidden') throw new ForbiddenError(1, 'Error from server (Forbidden)');
      if (fault === 'lost reply') effect();
      if (fault === 'hang' || fault === 'outage') this.#advance(isCleanup ? 10_000 : timeoutMs);
      throw new CliError(1, 'connection lost');
    };
    const describe = (text: string, isDryRun: boolean | undefined) => (isDryRun ? `${text} (dry run)` : text);
    return {
      context: 'prod',
      namespace: 'db',
      get: (types, { names, selector, timeoutMs } = {}) =>
        call(`get ${types}`, timeoutMs, () => {
          const selected = names ?? (selector?.startsWith('job-name=') ? [selector.slice(9)] : undefined);
          const items = this.#list().filter(
            ({ kind, metadata }) =>
              types.some((type) => type.startsWith(kind.toLowerCase())) &&
              (selected?.includes((metadata as { name: string }).name) ?? true),
          );
          return parseResources({ items });
        }),
      exec: (pod, command, options = {}) =>
        call(`exec ${pod} ${command.join(' ')}`, options.timeoutMs, (cut) => {
          const line = command.join(' ');
          const result =
            cut === 'cut'
              ? succeed()
              : (this.answer(pod, line, options) ?? this.#execute(pod, line, options));
          const output = typeof options.output === 'object' ? options.output : createDataFile();
          const marked = markEnd(command, (chunk) => output.append(chunk));
          const stream = `${result.stdout}\x1e${marked.command[3]} ${String(result.exitCode).padStart(3, '0')}\n`;
          marked.write(Buffer.from(cut ? stream.slice(0, result.stdout.length / 2) : stream));
          if (options.output === 'terminal' && result.stdout !== '') print(result.stdout.trimEnd());
          return marked.end() === undefined
            ? { ...failWith(69, 'the connection ended'), isLost: true }
            : result;
        })
          .catch((error) => {
            if (error.message !== 'connection lost') throw error;
            return { ...failWith(1, error.message), isLost: true };
          })
          .then((result) => {
            if (result.stderr !== '') options.onMessage?.(result.stderr);
            return result;
          }),
      delete: (type, names, { isDryRun, timeoutMs } = {}) =>
        call(describe(`delete ${type} ${names.join(' ')}`, isDryRun), timeoutMs, () => {
          if (!isDryRun && !this.ignoresDeletions) for (const name of names) this.#delete(type, name);
        }),
      scale: (name, replicas, { isDryRun } = {}) =>
        call(describe(`scale ${name} ${replicas}`, isDryRun), undefined, () => {
          if (!isDryRun) this.#resize(name, replicas);
        }),
      patch: (name, jsonPatch, { isDryRun } = {}) =>
        call(describe(`patch ${name} ${JSON.stringify(jsonPatch)}`, isDryRun), undefined, () => {}),
      create: (manifest) =>
        call('create job', undefined, () => {
          this.createdManifests.push(manifest);
          this.jobs.add((manifest as { metadata: { name: string } }).metadata.name);
        }),
      forCleanup: () => this.#connect(true, print),
    };
  }

  #delete(type: string, name: string): void {
    const claim = this.claims.get(name);
    if (type === 'jobs') this.jobs.delete(name);
    else if (claim !== undefined) claim.isDeleted = true;
    else {
      if (this.members.has(name) && [...this.members].some((pod) => pod !== name && !this.#isReady(pod)))
        this.violations.push(`${name} was deleted while another member was down`);
      this.#createPod(name);
    }
  }

  #execute(pod: string, line: string, { input }: ExecOptions): ExecResult {
    const [command, ...args] = line.replace(/^.*?zk-entrypoint /, '').split(' ');
    if (line.includes('job.sh select')) return succeed('zk-1.tar\n');
    if (line.includes('job.sh fetch')) return succeed(ARCHIVE);
    if (command === 'printenv') return this.isStatic ? failWith(1, '') : succeed('dynamic\n');
    if (command === 'status')
      return succeed(args.includes('--output=json') ? this.#describeMembers() : 'Healthy\n');
    if (command === 'restore-step') return this.#runRestoreStep(pod, args[0], input);
    if (command?.startsWith('plan-')) return succeed(`step|${this.#plan(command, args, String(input))}\n`);
    if (command === 'scale') {
      const group = args[1]?.startsWith('-') === false ? args[1] : setOf(pod);
      for (const member of this.members)
        if (setOf(member) === group && Number(member.slice(group.length + 1)) >= Number(args[0])) {
          this.members.delete(member);
          this.removed.add(member);
        }
    }
    return succeed();
  }

  #describeMembers(): string {
    const names = [...new Set([...this.members, ...[...this.removed].filter((pod) => this.pods.has(pod))])];
    const members = names.map((name, id) => ({
      id,
      name: `${name}.zk.db.svc`,
      votes: this.members.has(name) && !name.includes('observer') && !this.invited.has(name),
      ...(this.invited.has(name) && { reported: { joinsAs: 'participant' } }),
      serves: this.#isReady(name),
      removed: this.removed.has(name),
    }));
    const listIds = (votes: boolean) =>
      members.filter((member) => !member.removed && member.votes === votes).map(({ id }) => id);
    const membership = this.isStatic ? undefined : { voters: listIds(true), observers: listIds(false) };
    return JSON.stringify({ quorum: { exists: true }, members, membership });
  }

  /** Like the real planners, this one knows only what the plugin has sent. */
  #plan(command: string, [target]: readonly string[], input: string): string {
    const listing = parsePodListing(input);
    if (listing === undefined) throw new Error('incomplete listing');
    const { pods, initialUids } = listing;
    const unready = pods.find(({ readySinceMs }) => readySinceMs === undefined);
    if (unready !== undefined) return `wait|||600|${unready.name} is not Ready`;
    const old = pods.filter(({ uid }) => initialUids.has(uid));
    if (command === 'plan-restart')
      return old[0] ? `restart|${old[0].name}|${old.length - 1}|600|follower` : 'done|||600|all restarted';
    if (input.includes('\ndry-run\n')) return 'done|||600|Dry run';
    const claim = parseVolumeListing(input).claims.find(({ name }) => name === `data-${target}`);
    if (claim && initialUids.has(claim.uid) && !claim.isTerminating)
      return `delete-claims|${claim.name}||600|safe`;
    return old.some(({ name }) => name === target) ? 'delete-pod|||600|old' : 'done|||600|synced';
  }

  #runRestoreStep(pod: string, step: string | undefined, input: ExecOptions['input']): ExecResult {
    const { staged, confirmed, switched } = this.restore;
    const members = [...this.members];
    const pending = members.filter((member) => !switched.has(member));
    const lines = (key: string, values: readonly string[]) =>
      values.map((value) => `${key} ${value}\n`).join('');
    if (typeof input === 'object' && input.size !== ARCHIVE.length)
      return failWith(69, 'the archive is incomplete');
    switch (step) {
      case 'report':
        return succeed(
          `report R\nid ${pod}\n${lines(
            'member',
            members.map((member) => `${member}:${member}`),
          )}`,
        );
      case 'choose-undo':
        return succeed('source zk-1/before-restore\n');
      case 'choose-survivor':
        return succeed('source zk-1\n');
      case 'export':
      case 'export-survivor':
        return succeed(ARCHIVE);
      case 'plan':
        return succeed(
          `plan P\nloss every write after 03:00\noutcome Restore complete.\noffer undo\noffer delete-quarantine\n${lines('pod', members)}${lines('stage', pending)}${switched.size > 0 ? 'resumed true\n' : ''}`,
        );
      case 'stage':
        staged.add(pod);
        break;
      case 'confirm':
        if (!staged.has(pod)) return failWith(69, 'the staged data is gone');
        confirmed.add(pod);
        break;
      case 'abort':
        if (switched.size > 0 && confirmed.size === members.length)
          this.violations.push(`${pod} aborted after the switch`);
        staged.delete(pod);
        confirmed.delete(pod);
        break;
      case 'switch':
        if (pending.some((member) => !confirmed.has(member)))
          this.violations.push(`${pod} switched too early`);
        staged.delete(pod);
        switched.add(pod);
        break;
      case 'verify':
        this.restore.isVerified = pending.length === 0;
        return pending.length > 0 ? failWith(69, 'no quorum') : succeed();
      case 'finish':
        if (!this.restore.isVerified) this.violations.push(`${pod} finished without a verified quorum`);
        this.restore.isFinished = true;
    }
    return succeed();
  }
}
