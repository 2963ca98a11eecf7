/** Starts the two sides of a comparison with the same heap and settings. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseMntr } from '../../src/zookeeper/four-letter/mntr.ts';
import { sendFourLetterCommand } from '../../src/zookeeper/io/four-letter-client.ts';
import { launchPlainServer } from '../benchmark/plain-server.ts';
import { createTlsSetup } from '../benchmark/tls.ts';
import { createLocalEnsemble } from '../support/local-ensemble/ensemble.ts';
import {
  buildHangingVolumeEnv,
  buildHangingVolumeLibrary,
} from '../support/local-ensemble/hanging-volume.ts';
import {
  createEntrypointLauncher,
  type Installation,
  type Launcher,
} from '../support/local-ensemble/launch.ts';
import type { LocalMember } from '../support/local-ensemble/member.ts';
import { cutPower } from '../support/local-ensemble/member-actions.ts';
import { reservePortBlock } from '../support/local-ensemble/ports.ts';
import { buildProcessTags } from '../support/local-ensemble/processes.ts';
import { poll } from '../support/poll.ts';

export const SIDES = ['ours', 'plain'] as const;
export const TRANSPORTS = ['NIO', 'TLS'] as const;
export type Side = (typeof SIDES)[number];
export type Transport = (typeof TRANSPORTS)[number];

export interface ServerOptions {
  /** The default is 3. */
  readonly size?: number;
  /** The default is the chart's 512. */
  readonly heapMib?: number;
  readonly initLimit?: number;
  /** Lines of zoo.cfg. */
  readonly config?: readonly string[];
  readonly jvmFlags?: string;
  /** `hangVolume` blocks a member's calls on the paths that start with this. */
  readonly hangs?: string;
  /** The address of a single server. */
  readonly host?: string;
}

export interface Programs extends Installation {
  readonly program: string;
  /** Further environment variables for zk-entrypoint. */
  readonly variables?: Readonly<Record<string, string>>;
}

export type Servers = Awaited<ReturnType<typeof startServers>>;

/** The caller must close them. */
export async function startServers(
  programs: Programs,
  side: Side,
  transport: Transport,
  options: ServerOptions = {},
) {
  const { size = 3, heapMib = 512, jvmFlags = '' } = options;
  const directory = mkdtempSync(join(tmpdir(), 'zk-comparison-'));
  const { ports, release } = await reservePortBlock(1);
  const tls = transport === 'TLS' ? createTlsSetup(directory, ports[0] as number, 'ec') : undefined;
  const config = ['extendedTypesEnabled=true', ...(options.config ?? [])];
  const JVMFLAGS = `-XX:ActiveProcessorCount=2 -Dznode.container.checkIntervalMs=500 ${jvmFlags}`;
  const library = options.hangs === undefined ? undefined : buildHangingVolumeLibrary(directory);
  if (library !== undefined && 'problem' in library) throw new Error(library.problem);
  const buildEnv = (member: string) => ({
    JVMFLAGS,
    ...(library &&
      buildHangingVolumeEnv(library.path, {
        volume: join(member, options.hangs ?? ''),
        triggerFile: join(member, 'hangs'),
      })),
  });
  const launchers: Record<Side, Launcher> = {
    ours: (spec) =>
      createEntrypointLauncher(programs, {
        ZK_HEAP_SIZE: `${heapMib}m`,
        ZK_TICK_TIME: '',
        ...(options.initLimit && { ZK_INIT_LIMIT: String(options.initLimit) }),
        ZK_EXTRA_CONFIG: config.join('\n'),
        ...buildEnv(spec.directory),
        ...tls?.buildVariables(spec.directory),
        ...programs.variables,
      })(spec),
    plain: (spec) =>
      launchPlainServer(programs, heapMib, buildEnv(spec.directory), (host) => [
        '4lw.commands.whitelist=srvr,mntr',
        ...(options.initLimit ? [`initLimit=${options.initLimit}`] : []),
        ...config,
        ...(tls?.buildPlainConfig(host) ?? []),
      ])(spec),
  };
  const ensemble = await createLocalEnsemble({
    size,
    launch: launchers[side],
    getHost: (id) => options.host ?? `127.0.0.${id}`,
  });
  for (const member of ensemble.members) member.start();
  const waitForRoles = () => ensemble.waitUntilServing({ timeoutMs: 300_000 });
  const close = async () => {
    await ensemble.close();
    release();
    rmSync(directory, { recursive: true, force: true });
  };
  await waitForRoles().catch(async (error) => {
    await close();
    throw error;
  });
  return {
    side,
    transport,
    members: ensemble.members,
    /** It has keys.pem and trusted.pem. */
    tlsDirectory: tls && directory,
    /** A client with these variables is killed with the servers, even if the test is killed first. */
    processTags: buildProcessTags(ensemble.directory),
    getEndpoint: ({ host, port }: LocalMember) => ({ host, port: tls?.client.port ?? port }),
    /** A single server has every role. */
    async findMember(role: 'leader' | 'follower'): Promise<LocalMember> {
      const roles = [...(await waitForRoles())];
      return (roles.find(([, mode]) => mode === role) ?? roles[0])?.[0] as LocalMember;
    },
    /** Kills a member and starts it again. Returns false if it exits instead of serving. */
    async restart(member: LocalMember): Promise<boolean> {
      await cutPower(member);
      member.start();
      const isServing = async () => (await member.querySrvr()).serving;
      return poll(isServing, { timeoutMs: 300_000, isHopeless: () => !member.pid, otherwise: () => false });
    },
    close,
  };
}

/** Runs an action with our servers and the plain ones. */
export async function withBothSides(
  programs: Programs,
  transport: Transport,
  options: ServerOptions | undefined,
  action: (sides: readonly [Servers, Servers]) => Promise<void>,
): Promise<void> {
  const sides: Servers[] = [];
  try {
    for (const side of SIDES) sides.push(await startServers(programs, side, transport, options));
    await action(sides as [Servers, Servers]);
  } finally {
    await Promise.all(sides.map((servers) => servers.close()));
  }
}

export async function countLogFlushes({ host, port }: LocalMember): Promise<number> {
  const query = { host, port, command: 'mntr', timeoutMs: 60_000, maxBytes: 1_000_000 } as const;
  const response = await sendFourLetterCommand(query);
  return Number(parseMntr(response.kind === 'answer' ? response.text : '').get('zk_cnt_fsynctime'));
}
