/** The servers that the benchmarks `reconnect`, `typical` and `greedy` compare. */
import { createEntrypointLauncher, type Launcher } from '../support/local-ensemble/launch.ts';
import { PRODUCTION_SETTINGS, type Setup } from './measure.ts';
import { launchPlainServer } from './plain-server.ts';
import type { TlsSetup } from './tls.ts';

const HEAP_MIB = 512;

export interface Contender {
  readonly name: string;
  readonly launch: Launcher;
  /** Undefined if the clients use plaintext. */
  readonly client?: TlsSetup['client'];
}

/** A pod of the chart has a limit of two cores, even while a busy node gives it only its request. */
export function listContenders(
  setup: Setup,
  tls: TlsSetup,
  variables: Readonly<Record<string, string>>,
  cores = 2,
) {
  const JVMFLAGS = `-XX:ActiveProcessorCount=${cores}`;
  const env = { ...PRODUCTION_SETTINGS, ZK_HEAP_SIZE: `${HEAP_MIB}m`, JVMFLAGS, ...variables };
  const launchWithTls: Launcher = (spec) =>
    createEntrypointLauncher(setup, { ...tls.buildVariables(spec.directory), ...env })(spec);
  return {
    ours: { name: 'TLS', launch: launchWithTls, client: tls.client },
    plaintext: { name: 'plaintext', launch: createEntrypointLauncher(setup, env) },
    plain: {
      name: 'zkServer.sh',
      launch: launchPlainServer(setup, HEAP_MIB, { JVMFLAGS }, tls.buildPlainConfig),
      client: tls.client,
    },
    plainPlaintext: { name: 'zkServer.sh', launch: launchPlainServer(setup, HEAP_MIB, { JVMFLAGS }) },
  } satisfies Record<string, Contender>;
}

/** Returns the results of each contender. */
export async function alternate<Result>(
  rounds: number,
  contenders: readonly Contender[],
  measure: (contender: Contender) => Promise<Result>,
): Promise<Result[][]> {
  const results = contenders.map((): Result[] => []);
  for (let round = 0; round < rounds; round += 1)
    for (const [index, contender] of contenders.entries()) results[index]?.push(await measure(contender));
  return results;
}
