import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { execa } from 'execa';
import { withTimeout } from '../clock.ts';
import { errorCode } from '../errors.ts';
import { tryReadText } from '../fs/read.ts';
import { getBaseExecaOptions } from '../process/subprocess.ts';

const RESOLVER_TIMEOUT_MS = 5_000;

/**
 * Finds the DNS domain of this host, like `hostname -d`. It first reads /etc/hosts, where the kubelet writes
 * the FQDN of a StatefulSet pod. If that file has no FQDN, it runs `hostname -f`, because Node cannot query a
 * canonical name.
 */
export async function findDomain(hostName: string): Promise<string | undefined> {
  const hostsFileText = tryReadText('/etc/hosts') ?? '';
  const domain = findDomainInHostsFile(hostsFileText, hostName);
  if (domain !== undefined) return domain;
  const { stdout = '' } = await execa('hostname', ['-f'], {
    ...getBaseExecaOptions(),
    stdin: 'ignore',
    timeout: RESOLVER_TIMEOUT_MS,
  });
  const fullName = stdout.trim();
  return fullName.startsWith(`${hostName}.`) ? fullName.slice(hostName.length + 1) : undefined;
}

/** Returns the domain of the first fully qualified name for `hostName` in a hosts file. */
export function findDomainInHostsFile(hostsFileText: string, hostName: string): string | undefined {
  const lines = hostsFileText.split('\n').map((line) => line.replace(/#.*/, '').trim());
  const names = lines.flatMap((line) => line.split(/\s+/).slice(1));
  const fullName = names.find((name) => name.startsWith(`${hostName}.`) && !name.endsWith('.localdomain'));
  return fullName?.slice(hostName.length + 1).replace(/\.$/, '');
}

/** Whether a host name resolves to this machine, resolves to other addresses, or does not resolve. */
export type LocalNameLookup =
  | { readonly kind: 'local' }
  | { readonly kind: 'remote'; readonly addresses: readonly string[] }
  | { readonly kind: 'unresolved'; readonly problem: string };

/** Checks, within `timeoutMs`, whether a host name or IP address refers to this machine. */
export async function lookUpLocalName(host: string, timeoutMs: number): Promise<LocalNameLookup> {
  try {
    const addresses =
      isIP(host) === 0 ? await withTimeout(timeoutMs, lookUpAddresses(host), undefined) : [host];
    if (addresses === undefined) return { kind: 'unresolved', problem: 'the resolver does not respond' };
    // Every address in 127.0.0.0/8 is local, although the loopback interface lists only one of them.
    const isLocal = addresses.some((address) => address.startsWith('127.') || hasLocalAddress(address));
    return isLocal ? { kind: 'local' } : { kind: 'remote', addresses };
  } catch (error) {
    return { kind: 'unresolved', problem: errorCode(error) ?? 'the name does not resolve' };
  }
}

/** Returns all addresses of a host, using the system resolver. */
export async function lookUpAddresses(host: string): Promise<string[]> {
  // Load the DNS module on demand to save memory, because a standalone server resolves no names.
  const { lookup } = process.getBuiltinModule('node:dns/promises');
  return (await lookup(host, { all: true })).map(({ address }) => address);
}

/** Checks whether a network interface of this machine has the address. */
export function hasLocalAddress(address: string): boolean {
  return Object.values(networkInterfaces()).some((entries) =>
    entries?.some((entry) => entry.address === address),
  );
}
