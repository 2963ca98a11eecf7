import { dirname, join } from 'node:path';
import { fetchVerboseStatus } from '../../../src/quorum/io/supervisor-client.ts';
import { createLocalEnsemble, type LocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import { createKubectlZk } from '../../support/local-ensemble/kubectl.ts';
import {
  createEntrypointLauncher,
  type Launcher,
  QUORUM_PASSWORD,
} from '../../support/local-ensemble/launch.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { stop } from '../../support/local-ensemble/member-actions.ts';
import { readInstallation } from '../installation.ts';

export interface PodOptions {
  readonly program: string;
  readonly membership: 'static' | 'dynamic';
}

export const INITIAL_SIZE = 3;
const RESTART_INTERVAL_MS = 500;

/** Three members and an optional fourth, which is a voter or an observer. A container that exits is restarted. */
export class Pods {
  readonly ensemble: LocalEnsemble;
  readonly options: PodOptions;
  /** The role of the fourth member, if its pod exists. */
  extraRole: 'participant' | 'observer' | undefined;
  readonly #running = new Set<LocalMember>();
  readonly #kubelet = setInterval(() => {
    for (const member of this.#running) if (member.pid === undefined) member.start({ launch: this.#launch });
  }, RESTART_INTERVAL_MS);

  static async create(options: PodOptions): Promise<Pods> {
    const launch = createEntrypointLauncher({ ...readInstallation(), program: options.program });
    return new Pods(await createLocalEnsemble<number>({ size: INITIAL_SIZE + 1, launch }), options);
  }

  private constructor(ensemble: LocalEnsemble, options: PodOptions) {
    this.ensemble = ensemble;
    this.options = options;
  }

  /** With dynamic membership, scaling leaves the settings of the initial members as they are. */
  readonly #launch: Launcher = (spec) => {
    const { program, membership } = this.options;
    const size = membership === 'static' || spec.id > INITIAL_SIZE ? this.members.length : INITIAL_SIZE;
    const servers = spec.memberAddresses.slice(0, size).map(({ id, host, serverPort, electionPort }) => {
      const role = id > INITIAL_SIZE && this.extraRole === 'observer' ? ':observer' : '';
      return `${host}:${serverPort}:${electionPort}${role}`;
    });
    const env = {
      JVMFLAGS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1',
      SERVER_JVMFLAGS: '-Dzkentrypoint.smallDataBytes=0',
      ...QUORUM_PASSWORD,
      ZK_MEMBERSHIP: membership,
      ZK_ENSEMBLE: servers.join(';'),
      ZK_EXTRA_CONFIG: 'preAllocSize=64',
    };
    return createEntrypointLauncher({ ...readInstallation(), program }, env)(spec);
  };

  get members(): readonly LocalMember[] {
    return this.ensemble.members.slice(0, INITIAL_SIZE + (this.extraRole === undefined ? 0 : 1));
  }

  get voters(): readonly LocalMember[] {
    return this.members.slice(0, INITIAL_SIZE + (this.extraRole === 'participant' ? 1 : 0));
  }

  start(...members: readonly LocalMember[]): void {
    for (const member of members) {
      this.#running.add(member);
      if (member.pid === undefined) member.start({ launch: this.#launch });
    }
  }

  async stop(...members: readonly LocalMember[]): Promise<void> {
    for (const member of members) this.#running.delete(member);
    await stop(...members);
  }

  async listServing(): Promise<LocalMember[]> {
    const roles = await this.ensemble.roles();
    return this.members.filter((member) => roles.get(member) !== '-');
  }

  fetchStatus({ host, healthPort: port }: LocalMember) {
    return fetchVerboseStatus({ host, port, timeoutMs: 5_000 });
  }

  /** Runs the plugin of the build under test. A `kubectl exec` that matches the shell pattern `failAt` fails. */
  kubectlZk(
    args: readonly string[],
    { failAt, stdoutFile }: { failAt?: string | undefined; stdoutFile?: string } = {},
  ) {
    const bin = dirname(this.options.program);
    const plugin = join(bin, '../dist/kubectl-zk.cjs');
    const ensemble = { ...this.ensemble, members: this.members };
    return createKubectlZk(ensemble, this.#launch, { plugin, ...(stdoutFile && { stdoutFile }) })(
      args,
      failAt,
    );
  }

  async exec(member: LocalMember, args: readonly string[]) {
    const { exitCode, stdout, stderr } = await member.run(args, { launch: this.#launch });
    return { exitCode, output: `${stdout}\n${stderr}` };
  }

  close(): Promise<void> {
    clearInterval(this.#kubelet);
    return this.ensemble.close();
  }
}
