import { describe, expect, it } from 'vitest';
import type { DnsNameStatus } from '../../../../src/platform/network/cluster-dns.ts';
import { findPodRecord } from '../../../../src/platform/network/pod-record.ts';
import { PodDns } from '../../../../src/supervisor/startup/pod-dns.ts';
import type { StartupWait } from '../../../../src/supervisor/startup/waiting.ts';

const DOMAIN = 'zk-headless.shop.svc.cluster.local';
const [NAME, ADDRESS, OLD_ADDRESS] = [`zk-0.${DOMAIN}`, '10.0.0.9', '10.0.0.1'];
const HEADER = '# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost\n';
const HOSTS = `${HEADER}${ADDRESS}\t${NAME}\tzk-0\n`;
const ALIASES = `\n# Entries added by HostAliases.\n10.9.9.9\tzk-7.${DOMAIN}\n`;

describe('finding the DNS record of a pod in /etc/hosts', () => {
  it.each([
    ['the full name', HOSTS, NAME],
    ['the full name with a final dot, in capitals', HOSTS, `${NAME.toUpperCase()}.`],
    ['a name that relies on the search list', HOSTS, 'zk-0.zk-headless'],
  ])('the IPv4 address of the pod is found from its host name (case: %s)', (_case, hostsFile, host) => {
    expect(findPodRecord(hostsFile, host)).toEqual({ name: NAME, addresses: [ADDRESS] });
  });

  it.each([['an IPv6-only pod', `${HEADER}fd00::9\t${NAME}\tzk-0\n`, NAME]])(
    'the IPv6 address is returned if the pod has no IPv4 address (case: %s)',
    (_case, hostsFile, host) => {
      expect(findPodRecord(hostsFile, host)).toEqual({ name: NAME, addresses: ['fd00::9'] });
    },
  );

  it.each([
    ['the name of a per-member Service', HOSTS, 'zk-0.shop.svc.cluster.local'],
    ['a name from hostAliases', HOSTS + ALIASES, `zk-7.${DOMAIN}`],
    ['a pod without a subdomain', `${HEADER}${ADDRESS}\tzk-0\n`, 'zk-0'],
    ['a container outside Kubernetes', `${ADDRESS}\t${NAME}\tzk-0\n`, NAME],
  ])(
    'no record is found if the host name is not the pod’s own DNS name in a headless Service (case: %s)',
    (_case, hostsFile, host) => {
      expect(findPodRecord(hostsFile, host)).toBeUndefined();
    },
  );
});

interface Cluster {
  /** Returns whether the fake DNS server has a record for `name` at the given second of the simulation. */
  readonly probe?: (second: number, name: string) => DnsNameStatus;
  /**
   * Returns the addresses that the pod's name resolves to at the given second of the simulation. `count` is 1
   * for the first lookup, 2 for the second, and so on.
   */
  readonly lookup?: (second: number, count: number, family: 4 | 6) => readonly string[] | undefined;
  readonly readiness?: 'serving' | 'ruok';
  readonly dnsTimeoutMs?: number;
  readonly hostsFile?: string;
  readonly host?: string;
  readonly abortAtSecond?: number;
}

/**
 * Simulates a starting pod that waits until the cluster DNS returns its current address. The clock is fake,
 * so no real time passes.
 */
async function simulateStartup(cluster: Cluster) {
  const { probe = () => 'exists', lookup = () => [ADDRESS], hostsFile = HOSTS, host = NAME } = cluster;
  const { readiness = 'serving', dnsTimeoutMs = 60_000, abortAtSecond = Number.POSITIVE_INFINITY } = cluster;
  let second = 0;
  const [lookups, reportedWaits, warnings]: [number[], StartupWait[], string[]] = [[], [], []];
  const abort = new AbortController();
  const dns = new PodDns(host, {
    readHostsFile: () => hostsFile,
    probeName: async (name) => probe(second, name),
    resolveName: async (_, family) => lookup(second, lookups.push(second), family),
    nowMs: () => second * 1_000,
  });
  const waiting = {
    signal: abort.signal,
    warn: (line: string) => void warnings.push(line),
    report: (wait: StartupWait) => void reportedWaits.push(wait),
    clear: () => {},
    async pause(ms: number) {
      second += ms / 1_000;
      if (second >= abortAtSecond) abort.abort();
    },
  };
  await dns.waitUntilCurrent({ dnsTimeoutMs, readiness }, waiting, async () => {});
  return { dns, reportedWaits, seconds: second, firstLookup: lookups[0], warnings: warnings.length };
}

const publishedAt = (moment: number) => (second: number) => (second < moment ? 'missing' : 'exists');
const cachedUntil = (moment: number, cached: string[]) => (second: number) =>
  second < moment ? cached : [ADDRESS];

describe('waiting at startup until DNS returns the pod’s current address', () => {
  it.each<[string, Cluster, number]>([
    ['ends at once if the name already resolves to this pod', {}, 0],
    [
      'lasts while DNS has cached the previous address of the pod',
      { lookup: cachedUntil(25, [OLD_ADDRESS]) },
      25,
    ],
    [
      'lasts while the previous address is cached, even with ZK_READINESS=ruok',
      { lookup: cachedUntil(25, [OLD_ADDRESS]), readiness: 'ruok' },
      25,
    ],
    ['lasts while DNS has cached "no such name"', { lookup: cachedUntil(25, []) }, 25],
    [
      'lasts while DNS returns both the old and the new address',
      { lookup: cachedUntil(2, [ADDRESS, OLD_ADDRESS]) },
      2,
    ],
    [
      'lasts while one of two DNS servers returns the old address',
      { lookup: (second, count) => [second < 9 && count % 2 === 0 ? OLD_ADDRESS : ADDRESS] },
      9,
    ],
    [
      'ends after 3 seconds if the name is published only once the pod is ready',
      { probe: () => 'missing', readiness: 'ruok' },
      3,
    ],
    [
      'ends after 10 seconds if the DNS server answers every probe with "no such name"',
      { probe: () => 'missing' },
      10,
    ],
    ['ends at once if the DNS server is down', { probe: () => 'unknown', lookup: () => undefined }, 0],
    ['is skipped if ZK_DNS_TIMEOUT is 0', { lookup: () => [OLD_ADDRESS], dnsTimeoutMs: 0 }, 0],
    ['is skipped outside a Kubernetes pod', { lookup: () => [OLD_ADDRESS], hostsFile: '' }, 0],
    ['ends when the pod is stopped', { lookup: () => [OLD_ADDRESS], abortAtSecond: 4 }, 4],
  ])(
    'the pod waits only while DNS has an outdated answer that waiting can fix (case: the wait %s)',
    async (_when, cluster, seconds) => {
      expect(await simulateStartup(cluster)).toMatchObject({ seconds, warnings: 0 });
    },
  );

  it('if DNS keeps returning an old address, the pod stays unready until ZK_DNS_TIMEOUT expires, and then continues with a warning', async () => {
    const { reportedWaits, seconds, warnings } = await simulateStartup({ lookup: () => [OLD_ADDRESS] });
    expect({ seconds, warnings }).toEqual({ seconds: 60, warnings: 1 });
    expect(reportedWaits[0]).toMatchObject({
      isReady: false,
      message: expect.stringContaining(OLD_ADDRESS),
    });
  });

  it.each<[string, Cluster, number | undefined]>([
    ['the lookup is delayed until the record exists', { probe: publishedAt(2) }, 2],
    [
      'there is no lookup if the record is published only for ready pods',
      { probe: () => 'missing', readiness: 'ruok' },
      undefined,
    ],
  ])(
    'the pod does not cause DNS to cache a failed lookup of its own name (case: %s)',
    async (_when, cluster, firstLookup) => {
      expect(await simulateStartup(cluster)).toMatchObject({ firstLookup });
    },
  );
});

describe('the DNS record of a peer', () => {
  const onlySelf = (_second: number, name: string) => (name === NAME ? 'exists' : 'missing');
  const relative = (_second: number, name: string) => (name === `zk-1.${DOMAIN}` ? 'missing' : 'exists');

  it.each<[string, Cluster, string]>([
    ['DNS has a record for this pod but none for the peer', { probe: onlySelf }, `zk-1.${DOMAIN}`],
    [
      'the peer has no record and its name relies on the DNS search list',
      { probe: relative, host: 'zk-0.zk-headless' },
      'zk-1.zk-headless',
    ],
  ])(
    'a peer is reported as missing from DNS if this pod has a record and the peer has none (case: %s)',
    async (_when, cluster, peer) => {
      const { dns } = await simulateStartup(cluster);
      expect(await dns.isUnpublishedPeer(peer)).toBe(true);
    },
  );

  it.each<[string, Cluster, string]>([
    ['DNS has a record for the peer', {}, `zk-1.${DOMAIN}`],
    ['DNS has no record for this pod either', { probe: () => 'missing' }, `zk-1.${DOMAIN}`],
    ['the peer is in another domain', { probe: onlySelf }, 'zk-1.example.org'],
    ['the peer is listed in hostAliases', { probe: onlySelf, hostsFile: HOSTS + ALIASES }, `zk-7.${DOMAIN}`],
  ])(
    'a peer is not reported as missing from DNS if it has a record, or if the DNS answer is inconclusive (case: %s)',
    async (_when, cluster, peer) => {
      const { dns } = await simulateStartup(cluster);
      expect(await dns.isUnpublishedPeer(peer)).toBe(false);
    },
  );
});

describe('a dual-stack pod', () => {
  const hostsFile = `${HOSTS}fd00::9\t${NAME}\tzk-0\n`;

  it.each<[string, Record<4 | 6, string[]>, number]>([
    ['an IPv6-only Service', { 4: [], 6: ['fd00::9'] }, 0],
    ['an IPv4-only Service', { 4: [ADDRESS], 6: [] }, 0],
    ['a dual-stack Service', { 4: [ADDRESS], 6: ['fd00::9'] }, 0],
    ['a stale IPv6 address', { 4: [ADDRESS], 6: ['fd00::1'] }, 1],
    ['no address', { 4: [], 6: [] }, 1],
  ])(
    'the pod waits until DNS returns some of its addresses and no other (case: %s)',
    async (_, records, count) => {
      const { warnings } = await simulateStartup({
        hostsFile,
        lookup: (_second, _count, family) => records[family],
      });
      expect(warnings).toBe(count);
    },
  );
});
