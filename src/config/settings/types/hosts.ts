import { defineValueType, type ValueType } from '../setting.ts';

const DNS_LABEL_PATTERN = /^[a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?$/i;
const MAX_DNS_NAME_LENGTH = 253;
/**
 * Matches a DNS label that is a number. A resolver would read such a name as an IPv4 address: for example, inet_aton
 * turns 2181 into 0.0.8.133.
 */
const NUMERIC_LABEL_PATTERN = /^(\d+|0x[0-9a-f]*)$/i;

/**
 * Checks whether the text is an IPv4 address. Leading zeros, as in 010.0.0.1, are rejected, because some programs read
 * them as octal.
 */
export function isIPv4(text: string): boolean {
  return /^((25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(\.(?!$)|$)){4}$/.test(text);
}

export function isLoopback(host: string): boolean {
  return /^(localhost|127(\.\d+){1,3}|::1|\[::1\])$/i.test(host);
}

/** Checks whether the text is an IPv6 address (RFC 3986), optionally with a zone such as `%eth0`. */
export function isIPv6(text: string): boolean {
  const [, address] = /^([0-9a-f:.]+)(?:%[\w.-]+)?$/i.exec(text) ?? [];
  return address !== undefined && URL.canParse(`http://[${address}]/`);
}

/** Normalizes a host for comparison: lowercase, with an IPv6 address in its shortest form (RFC 5952). */
export function normalizeHost(host: string): string {
  const isIPv6Address = host.includes(':') && URL.canParse(`http://[${host}]`);
  return isIPv6Address ? new URL(`http://[${host}]`).hostname.slice(1, -1) : host.toLowerCase();
}

/**
 * Checks whether the text is a DNS name or an IPv4 address. A name whose last label is a number is rejected, because a
 * resolver would read the name as an address (RFC 3696, section 2).
 */
export function isHost(text: string): boolean {
  return isIPv4(text) || (!NUMERIC_LABEL_PATTERN.test(text.split('.').at(-1) ?? '') && isDnsName(text));
}

/**
 * Checks whether the text is a DNS name of at most 253 characters (RFC 1035). Each label consists of at most 63
 * letters, digits, hyphens and underscores.
 */
function isDnsName(text: string): boolean {
  return (
    text.length <= MAX_DNS_NAME_LENGTH && text.split('.').every((label) => DNS_LABEL_PATTERN.test(label))
  );
}

function stripTrailingDot(name: string): string {
  return name.replace(/\.$/, '');
}

export const dnsName: ValueType<string> = defineValueType(
  'a DNS name such as zk-headless.default.svc',
  (text) => {
    const name = stripTrailingDot(text);
    return isHost(name) && !isIPv4(name) ? name : undefined;
  },
);

/**
 * Parses a pod name, which is a DNS subdomain name (Kubernetes, "Object Names and IDs"). Unlike a hostname, a pod name
 * may be a number.
 */
export const podName: ValueType<string> = defineValueType('a pod name such as zk-0', (text) =>
  isDnsName(stripTrailingDot(text)) ? stripTrailingDot(text) : undefined,
);

/** An address or hostname to listen on. Brackets around an IPv6 address are removed. */
export const bindAddress: ValueType<string> = defineValueType(
  'an IP address or DNS name without a port',
  (text) => {
    const address = text.replace(/^\[(.*:.*)\]$/, '$1');
    const name = stripTrailingDot(text);
    if (isIPv6(address)) return address;
    return isHost(name) ? name : undefined;
  },
);
