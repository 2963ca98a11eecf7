import { isIPv4 } from 'node:net';
import type { Settings } from '../../config/settings/table.ts';
import { monotonicMs } from '../../platform/clock.ts';
import { tryReadText } from '../../platform/fs/read.ts';
import { probeName, resolveName } from '../../platform/network/cluster-dns.ts';
import { findPodRecord, type PodDnsRecord } from '../../platform/network/pod-record.ts';
import type { StartupWait, WaitReporter } from './waiting.ts';

const POLL_INTERVAL_MS = 250;
/**
 * How long to wait for this pod's name to appear in DNS. `expected` applies if the name must be published before the
 * pod is ready, and `optional` applies otherwise. The kubelet reports a pod's address about a second after it has
 * started the container.
 */
const PUBLICATION_TIMEOUT_MS = { expected: 10_000, optional: 3_000 } as const;
/**
 * After the wait for DNS has lasted this long, it is logged and the health port is opened. A shorter wait happens at
 * every startup and is not worth reporting.
 */
const REPORT_DELAY_MS = 2_500;
/**
 * How many DNS queries are sent in each check of this pod's address. Each replica of the DNS server has its own cache,
 * so the queries should reach all replicas. With two replicas, the chance that 8 queries all miss a given replica is 1
 * in 256.
 */
const QUERIES_PER_CHECK = 8;

type DnsWaitReporter = Pick<WaitReporter, 'report' | 'pause' | 'clear' | 'signal' | 'warn'>;

/** The system calls that `PodDns` depends on. Tests replace them. */
const defaultSystemCalls = {
  readHostsFile: () => tryReadText('/etc/hosts') ?? '',
  probeName: (name: string) => probeName(name),
  resolveName: (name: string, family: 4 | 6) => resolveName(name, family),
  nowMs: monotonicMs,
};

/**
 * Delays the start of the server until the cluster DNS returns this pod's current address. Outside a StatefulSet, this
 * class does nothing.
 *
 * A replacement pod has a new address, but the DNS cache serves the old address until its TTL expires. The member could
 * still join the ensemble, because it connects to the other members itself. If it then became leader, the followers
 * would try the old address until initLimit expires (Learner.connectToLeader). No client could write during that time.
 */
export class PodDns {
  readonly #host: string;
  readonly #systemCalls: typeof defaultSystemCalls;
  readonly #hostsFileText: string;
  readonly #podRecord: PodDnsRecord | undefined;
  /**
   * True once `probeName` has found this pod's own name in DNS. That success shows that the lookup works in this
   * cluster, so only then is a lookup of a peer's name trusted.
   */
  #isPublished = false;

  /** `host` is this member's name in the server list. */
  constructor(host: string, systemCalls = defaultSystemCalls) {
    this.#host = host;
    this.#systemCalls = systemCalls;
    this.#hostsFileText = systemCalls.readHostsFile();
    this.#podRecord = findPodRecord(this.#hostsFileText, host);
  }

  /** Waits until the cluster DNS returns this pod's address, for ZK_DNS_TIMEOUT at most. */
  async waitUntilCurrent(
    { dnsTimeoutMs, readiness }: Pick<Settings, 'dnsTimeoutMs' | 'readiness'>,
    waiting: DnsWaitReporter,
    openHealthPort: () => Promise<unknown>,
  ): Promise<void> {
    const record = this.#podRecord;
    if (record === undefined || dnsTimeoutMs === 0) return;
    const startMs = this.#systemCalls.nowMs();
    /**
     * Calls `findProblem` repeatedly until it finds no DNS problem or the time limit is reached. Returns the problem
     * that remains, if any.
     */
    const pollUntilNoProblem = async (limitMs: number, findProblem: () => Promise<string | undefined>) => {
      for (;;) {
        const problem = await findProblem();
        const elapsedMs = this.#systemCalls.nowMs() - startMs;
        const isExpired = elapsedMs >= Math.min(limitMs, dnsTimeoutMs) || waiting.signal.aborted;
        if (problem === undefined || isExpired) return problem;
        if (elapsedMs >= REPORT_DELAY_MS) {
          waiting.report(describeWait(record, problem));
          await openHealthPort();
        }
        await waiting.pause(POLL_INTERVAL_MS);
      }
    };

    // A pod's name normally appears in DNS only after the pod is ready. It appears earlier if the headless Service sets
    // publishNotReadyAddresses. ZK_READINESS=serving requires that Service setting, so in that mode the name is certain
    // to appear before the server starts.
    const isNameExpectedInDns = readiness === 'serving';
    await pollUntilNoProblem(PUBLICATION_TIMEOUT_MS[isNameExpectedInDns ? 'expected' : 'optional'], () =>
      this.#checkPublished(record),
    );
    const problem =
      this.#isPublished || isNameExpectedInDns
        ? await pollUntilNoProblem(dnsTimeoutMs, () => this.#checkAddress(record))
        : undefined;
    waiting.clear();
    if (problem !== undefined && !waiting.signal.aborted)
      waiting.warn(
        `ZooKeeper is starting although ${record.name} still ${problem} after ZK_DNS_TIMEOUT, so other members may not reach this one; ` +
          'check the cluster DNS, and publishNotReadyAddresses in the headless Service',
      );
  }

  /**
   * Checks whether `host` is another pod of the same Service that has no address yet. The caller must not resolve such
   * a name, because the cluster DNS would cache the answer "no such name".
   */
  async isUnpublishedPeer(host: string): Promise<boolean> {
    const getDomain = (name: string) => name.replace(/^[^.]*/, '');
    if (this.#podRecord === undefined || !this.#isPublished) return false;
    if (getDomain(host) !== getDomain(this.#host) || this.#hostsFileText.includes(host)) return false;
    const name = `${host.split('.')[0]}${getDomain(this.#podRecord.name)}`;
    return (await this.#systemCalls.probeName(name)) === 'missing';
  }

  /** Checks whether this is a pod whose name is not in DNS. */
  async isOwnNameMissing(): Promise<boolean> {
    return this.#podRecord !== undefined && (await this.#checkPublished(this.#podRecord)) !== undefined;
  }

  async #checkPublished({ name }: PodDnsRecord): Promise<string | undefined> {
    const nameStatus = await this.#systemCalls.probeName(name);
    this.#isPublished = nameStatus === 'exists';
    return nameStatus === 'missing' ? 'is not published yet' : undefined;
  }

  async #checkAddress({ name, addresses: ownAddresses }: PodDnsRecord): Promise<string | undefined> {
    for (let queryCount = 0; queryCount < QUERIES_PER_CHECK; queryCount += 1) {
      const answers = await Promise.all(
        ownAddresses.map((address) => this.#systemCalls.resolveName(name, isIPv4(address) ? 4 : 6)),
      );
      // A DNS server that is down must not prevent ZooKeeper from starting.
      if (answers.includes(undefined)) return undefined;
      const addresses = answers.flatMap((answer) => answer ?? []);
      if (addresses.length === 0) return 'does not resolve';
      if (addresses.some((other) => !ownAddresses.includes(other)))
        return `resolves to ${addresses.join(', ')}`;
    }
    return undefined;
  }
}

function describeWait({ name, addresses }: PodDnsRecord, problem: string): StartupWait {
  return {
    reason: 'dns',
    message: `waiting for the cluster DNS to return this pod's address ${addresses.join(' or ')}: ${name} ${problem}`,
    remedy:
      'a cached DNS answer usually expires within 30 s; if the wait continues, check that the headless Service has publishNotReadyAddresses: true',
    isReady: false,
    isRoutine: true,
  };
}
