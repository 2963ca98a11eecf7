import { createFinding, type Finding } from '../../../findings/finding.ts';
import { isKeySupportedBy } from '../../../zookeeper/config-keys.ts';
import { hasFeature } from '../../../zookeeper/features.ts';
import { isIPv4, isIPv6, normalizeHost } from '../../settings/types/hosts.ts';
import { getEffectiveValue, isFipsMode, isKeyDisabled, isKeyEnabled } from '../effective-values.ts';
import type { ValidationInput } from '../input.ts';
import { areValuesKnown, EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS } from '../unknown-values.ts';

/**
 * The key that controls whether a member verifies the host name of a peer that connects to it. ZooKeeper versions
 * without this key always verify that name.
 */
const CLIENT_VERIFICATION_KEY = 'ssl.quorum.clientHostnameVerification';
const REVERSE_LOOKUP_KEY = 'ssl.quorum.allowReverseDnsLookup';

/**
 * Reports a quorum certificate that would fail hostname verification by the other members. The following rules were
 * observed on ZooKeeper 3.8.0, 3.9.3 and 3.9.6:
 * - In FIPS mode, Java does the verification. The connecting member expects the name from its server list, and the
 *   accepting member expects the peer's IP address.
 * - Before 3.8.7 and 3.9.6, nothing is verified in FIPS mode.
 * - Without FIPS mode, ZKTrustManager accepts either the IP address or the name. The accepting member finds the name
 *   with a reverse DNS lookup.
 */
export function* checkQuorumHostnames(
  input: ValidationInput,
  subject: string,
  certificateNames: readonly string[],
) {
  const { ensemble, distribution, machine } = input;
  if (ensemble === undefined || ensemble.members.length < 2) return;
  if (distribution === undefined || isKeyDisabled(input, 'ssl.quorum.hostnameVerification')) return;
  if (!areValuesKnown(input, ...EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS)) return;
  const { version } = distribution;
  const { host } = ensemble.self;
  const isFips = isFipsMode(input);
  if (isFips && !hasFeature(version, 'fipsComparesNames')) return;
  const hasMemberAddress = includesMemberAddress(certificateNames, host, machine?.addresses);
  const lacksHostName =
    !certificateNames.some((name) => certificateNameMatches(name, host)) && (isFips || !hasMemberAddress);
  const allowsReverseLookup = hasFeature(version, 'reverseLookupIsOptIn')
    ? isKeyEnabled(input, REVERSE_LOOKUP_KEY)
    : !isKeyDisabled(input, REVERSE_LOOKUP_KEY);
  const usesReverseLookup = !isFips && allowsReverseLookup;
  if (
    !lacksHostName &&
    (hasMemberAddress || usesReverseLookup || isKeyDisabled(input, CLIENT_VERIFICATION_KEY))
  )
    return;
  // Choose the key that the message tells the user to disable. Prefer the key that turns off verification only for
  // incoming connections, so that a member still verifies the peers that it connects to.
  const keyToDisable = isKeySupportedBy(version, CLIENT_VERIFICATION_KEY)
    ? CLIENT_VERIFICATION_KEY
    : 'ssl.quorum.hostnameVerification';
  const certificateHosts = certificateNames.slice(0, 8).join(', ') || 'no host';
  yield createFinding('ZK-TLS-005', {
    subject,
    problem: lacksHostName
      ? `the certificate is valid for ${certificateHosts} but not for ${host}: the other members connect to that name and would reject the certificate`
      : `the certificate is valid for ${certificateHosts} but not for the IP address of this member: the other members verify that address when this member connects, and no quorum would form`,
    remedy: lacksHostName
      ? `reissue the certificate with ${host} or ${host.replace(/^[^.]+/, '*')} as a subject alternative name`
      : `add ${keyToDisable}=false to ZK_EXTRA_CONFIG on all members, or issue certificates that include the IP addresses`,
  });
}

/** Checks whether a certificate name matches a host. A wildcard matches only the first label or a part of it. */
export function certificateNameMatches(name: string, host: string): boolean {
  const [pattern, normalizedHost] = [normalizeHost(name), normalizeHost(host)];
  const [, prefix = '', suffix] = /^([^.*]*)\*([^*]*\..*)$/.exec(pattern) ?? [];
  if (suffix === undefined) return pattern === normalizedHost;
  const wildcardMatch = normalizedHost.slice(prefix.length, -suffix.length);
  return !wildcardMatch.includes('.') && normalizedHost === `${prefix}${wildcardMatch}${suffix}`;
}

/**
 * Checks whether the certificate lists an IP address of this member. If the member's addresses are unknown, any address
 * in the certificate counts, except loopback.
 */
function includesMemberAddress(
  certificateNames: readonly string[],
  host: string,
  localAddresses: readonly string[] = [],
): boolean {
  const isAddress = (name: string) => isIPv4(name) || isIPv6(name);
  const certificateAddresses = certificateNames
    .filter((name) => isAddress(name) && !/^(127\.|0*:.*:0*1$|::1$)/.test(name))
    .map(normalizeHost);
  const memberAddresses = isAddress(host) ? [...localAddresses, host] : localAddresses;
  return memberAddresses.length === 0
    ? certificateAddresses.length > 0
    : memberAddresses.some((address) => certificateAddresses.includes(normalizeHost(address)));
}

/**
 * Reports ssl.clientHostnameVerification=true in FIPS mode. In that mode, Java cannot verify the host name of a client,
 * and rejects every client that presents a certificate (observed on 3.9.6).
 */
export function* checkClientHostnameVerification(input: ValidationInput): Generator<Finding> {
  const clientVerification = getEffectiveValue(input, 'ssl.clientHostnameVerification');
  const isClientAuthDisabled = getEffectiveValue(input, 'ssl.clientAuth')?.value.toLowerCase() === 'none';
  if (
    clientVerification === undefined ||
    !isKeyEnabled(input, 'ssl.clientHostnameVerification') ||
    isClientAuthDisabled
  )
    return;
  if (isKeyDisabled(input, 'ssl.hostnameVerification') || !isFipsMode(input)) return;
  if (!areValuesKnown(input, ...EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS, 'clientCertificates')) return;
  yield createFinding('ZK-CONFIG-009', {
    subject: clientVerification.subject,
    problem:
      'ssl.clientHostnameVerification is true, so in FIPS mode every client with a certificate would be rejected',
    remedy:
      'remove the key, or add fips-mode=false to accept clients whose certificates include their address',
  });
}
