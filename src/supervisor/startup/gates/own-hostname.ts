import { createFinding, type Finding } from '../../../findings/finding.ts';
import type { LocalNameLookup } from '../../../platform/network/hostname.ts';
import { selectPlatformAdvice } from '../../../util/platform-advice.ts';
import type { MemberDescription } from '../../observation.ts';
import { type Gate, PASS, RECHECK } from '../run-gates.ts';
import type { StartupServices } from '../services.ts';

const RETRY_DELAY_MS = 500;
const LOOKUP_TIMEOUT_MS = 5_000;

const DOCKER_REMEDY = "use the Compose service name or 0.0.0.0 in this member's entry of the server list";

const UNRESOLVED_REMEDY = {
  kubernetes:
    'set publishNotReadyAddresses: true in the headless Service, and check serviceName and ZK_DOMAIN',
  docker: DOCKER_REMEDY,
};

/**
 * Creates the startup check that waits up to ZK_DNS_TIMEOUT until the hostname of this member resolves. ZooKeeper binds
 * its election port to that name, and version 3.4 exits if the bind fails.
 *
 * The check also refuses to start on a cloned volume, whose dynamic configuration names another machine instead of
 * `configuredHost`. The member would otherwise join the ensemble that the volume was cloned from.
 */
export function createHostnameGate(
  member: MemberDescription,
  configuredHost: string,
  { findingStore, resolveOwnHostname, nowMs }: StartupServices,
): Gate {
  const { host } = member.self;
  const { dnsTimeoutMs } = member.config.settings;
  const deadlineMs = nowMs() + dnsTimeoutMs;
  let isHostnameChecked = member.peers.length === 0;
  let hasWaitedForDns = false;
  return async () => {
    if (isHostnameChecked) return PASS;
    const remainingMs = dnsTimeoutMs === 0 ? LOOKUP_TIMEOUT_MS : Math.max(1, deadlineMs - nowMs());
    const lookupResult = await resolveOwnHostname(host, Math.min(LOOKUP_TIMEOUT_MS, remainingMs));
    if (lookupResult.kind === 'unresolved' && nowMs() < deadlineMs) {
      hasWaitedForDns = true;
      return {
        kind: 'wait',
        wait: {
          reason: 'name',
          message: `waiting up to ${dnsTimeoutMs / 1_000} s for this member's hostname ${host} to resolve (${lookupResult.problem})`,
          remedy: selectPlatformAdvice(member.config.platform, UNRESOLVED_REMEDY),
          isReady: true,
          retryDelayMs: RETRY_DELAY_MS,
          skipsRefresh: true,
        },
      };
    }
    const isVolumeFromOtherMachine = lookupResult.kind === 'remote' && configuredHost !== host;
    if (
      isVolumeFromOtherMachine &&
      (await resolveOwnHostname(configuredHost, LOOKUP_TIMEOUT_MS)).kind !== 'remote'
    )
      return { kind: 'refuse', findings: [createClonedVolumeFinding(member, configuredHost)] };
    const recheckHostname = async () => checkAddress(host, await resolveOwnHostname(host, LOOKUP_TIMEOUT_MS));
    findingStore.recordCheck('name', checkAddress(host, lookupResult), recheckHostname);
    isHostnameChecked = true;
    // After a wait for DNS, read the volume again and repeat all startup checks, because a restore may have replaced
    // the data during the wait.
    return hasWaitedForDns ? RECHECK : PASS;
  };
}

function checkAddress(host: string, lookupResult: LocalNameLookup): Finding[] {
  if (lookupResult.kind === 'local') return [];
  const isUnresolved = lookupResult.kind === 'unresolved';
  const problem = isUnresolved
    ? `this member's hostname does not resolve (${lookupResult.problem})`
    : `this member's hostname resolves to ${lookupResult.addresses.join(', ')}, which is not this machine`;
  const remedy = isUnresolved
    ? UNRESOLVED_REMEDY
    : { kubernetes: 'check the headless Service and ZK_DOMAIN', docker: DOCKER_REMEDY };
  return [createFinding('ZK-PEER-005', { subject: host, problem, remedy })];
}

function createClonedVolumeFinding(member: MemberDescription, configuredHost: string): Finding {
  return createFinding('ZK-VOLUME-021', {
    subject: member.config.settings.dataDir,
    problem: `the volume belongs to ${member.self.host}, which is another machine; with this volume, ${configuredHost} would join that machine's ensemble`,
    remedy:
      'attach the correct volume; to use the data of this one, restore its files into empty volumes, as "Restore other data" in docs/recovery.md describes',
  });
}
