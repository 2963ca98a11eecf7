/** Runs `zk-entrypoint top` in all members at once, and merges the results. */
import * as v from 'valibot';
import { isLoopback } from '../../config/settings/types/hosts.ts';
import {
  buildLoadReport,
  describeMissingMember,
  type Measurement,
  MeasurementSchema,
} from '../../health/top/load-report.ts';
import { formatLoad } from '../../health/top/load-text.ts';
import { getName, type Pod } from '../../operations/cluster/resources.ts';
import { type Ensemble, isRunning, loadEnsemble } from '../../operations/cluster/select-ensemble.ts';
import { awaitAll, InterruptedError, ignoreFailure, type Session } from '../../operations/session.ts';
import { escapeAndJoinLines, stringifyEscapedJson } from '../../util/escape.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { formatScreen } from '../../util/fit-screen.ts';
import { parseJson } from '../../util/json.ts';

export interface TopFlags {
  readonly output: string;
  readonly interval: number;
  readonly limit: number;
  readonly watch?: true;
}

/** A member that does not respond delays the result by at most this time. */
const EXEC_TIMEOUT_MS = 50_000;
const POD_NAMES_TIMEOUT_MS = 10_000;
const RETRY_DELAY_MS = 2_000;

export async function top(session: Session, name: string | undefined, flags: TopFlags): Promise<number> {
  const podNames = new PodNames(session);
  try {
    for (;;) {
      const exitCode = await printLoad(
        session,
        await loadEnsemble(session, name, { isChange: false }),
        podNames,
        flags,
      );
      if (!flags.watch) return exitCode;
      await session.sleep(exitCode === ExitCode.noAnswer ? RETRY_DELAY_MS : 0);
    }
  } catch (error) {
    if (flags.watch && error instanceof InterruptedError) return 0;
    throw error;
  }
}

async function printLoad(
  session: Session,
  ensemble: Ensemble,
  podNames: PodNames,
  flags: TopFlags,
): Promise<number> {
  const pods = ensemble.pods.filter((pod) => (ensemble.namedPod ?? getName(pod)) === getName(pod));
  const results = await awaitAll(pods.map((pod) => measure(session, pod, flags.interval)));
  const members = pods.map((pod, index) => {
    const result = results[index] ?? '';
    return typeof result === 'string'
      ? describeMissingMember(getName(pod), result)
      : { ...(result.members[0] ?? describeMissingMember('', 'it reported nothing')), member: getName(pod) };
  });
  // Every member logs the same writes, unless it is cut off from the leader.
  const [busiest] = results
    .filter((result) => typeof result !== 'string')
    .sort((a, b) => b.writes.writesPerSecond - a.writes.writesPerSecond);
  if (busiest === undefined) {
    const message = [
      'no member could be measured',
      ...members.map(({ member, problem }) => `${member}: ${problem}`),
    ].join('\n');
    if (!flags.watch) throw new CliError(ExitCode.noAnswer, message);
    session.log(message);
    return ExitCode.noAnswer;
  }
  const addresses = members.flatMap(({ sessions, newSessions = [] }) =>
    [...sessions, ...newSessions].map(({ address }) => address),
  );
  const report = buildLoadReport({ ...busiest, members }, await podNames.find(addresses));
  const text = escapeAndJoinLines(formatLoad(report, flags.limit, pods.length < ensemble.pods.length));
  if (flags.output === 'json') session.print(stringifyEscapedJson(report, flags.watch ? 0 : 2));
  else if (!flags.watch) session.print(text);
  else session.print(session.screen ? formatScreen(text, session.screen) : `${text}\n`);
  return report.isPartial ? 1 : 0;
}

/** Returns the problem if the member has no result. */
export async function measure(session: Session, pod: Pod, intervalMs: number): Promise<Measurement | string> {
  if (!isRunning(session, pod)) return 'its container is not running';
  const command = ['zk-entrypoint', 'top', '--output=json', `--interval=${intervalMs}ms`];
  const { stdout, stderr, exitCode } = await session.cluster.exec(getName(pod), command, {
    timeoutMs: intervalMs + EXEC_TIMEOUT_MS,
  });
  const result = v.safeParse(MeasurementSchema, parseJson(stdout));
  if (result.success) return result.output;
  return (
    stderr
      .split('\n')
      .at(-1)
      ?.replace(/^error: /, '') || `the command exited with code ${exitCode}`
  );
}

/** Finds the pods that have given addresses, in all namespaces if the user may list them. */
export class PodNames {
  readonly #session: Session;
  readonly #names = new Map<string, string>();
  readonly #searched = new Set<string>();

  constructor(session: Session) {
    this.#session = session;
  }

  /** Listing the pods of a large cluster is expensive, so each address is searched for only once. */
  async find(addresses: readonly string[]): Promise<ReadonlyMap<string, string>> {
    for (const allNamespaces of [false, true]) {
      if (
        addresses.every(
          (address) => this.#names.has(address) || this.#searched.has(address) || isLoopback(address),
        )
      )
        break;
      const { cluster } = this.#session;
      const query = { allNamespaces, fieldSelector: 'status.phase=Running', timeoutMs: POD_NAMES_TIMEOUT_MS };
      for (const { metadata, spec, status } of (await cluster.get(['pods'], query).catch(ignoreFailure))
        ?.pods ?? []) {
        const prefix =
          allNamespaces && metadata.namespace !== cluster.namespace ? `${metadata.namespace}/` : '';
        // The address of a pod in the host's network is that of every process on its node.
        if (!spec.hostNetwork)
          for (const ip of [status.podIP, ...status.podIPs.map(({ ip }) => ip)])
            this.#names.set(ip, prefix + metadata.name);
      }
    }
    for (const address of addresses) this.#searched.add(address);
    return this.#names;
  }
}
