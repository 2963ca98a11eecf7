import type { Finding } from '../../findings/finding.ts';
import type { Machine } from '../machine.ts';
import type { ParsedSettings } from '../settings/read.ts';
import type { SettingKey, Settings } from '../settings/table.ts';
import { areValuesKnown, type UnknownSettings } from '../validation/unknown-values.ts';
import { deriveEnsemble, type IdentityResult } from './derive-myid.ts';
import { splitHostName } from './member.ts';

/**
 * Determines this member's id and the server list, and returns them together with the updated settings.
 *
 * If ZK_REPLICAS or ZK_ENSEMBLE provides the server list, an id from another image's variable (such as ZOO_MY_ID) is
 * used only as a last resort. That variable is probably left over from before a migration, and has the same value in
 * all pods.
 */
export async function resolveIdentity(
  settings: Settings,
  {
    machine,
    origins,
    unknown,
  }: { machine: Machine; origins: ParsedSettings['origins']; unknown: UnknownSettings },
): Promise<IdentityResult & { readonly settings: Settings }> {
  const host = await readHostIdentity(machine, settings);
  const isFromOtherImage = (key: 'myid' | 'ensemble') => origins.get(key)?.kind === 'foreign';
  if (isFromOtherImage('myid') && !isFromOtherImage('ensemble')) {
    const settingsWithoutId = { ...settings, myid: undefined };
    const result = deriveEnsemble(settingsWithoutId, host);
    if (result.ensemble !== undefined) return { ...result, settings: settingsWithoutId };
  }
  const result = deriveEnsemble(settings, host);
  const findings = result.findings.filter((finding) =>
    areValuesKnown({ unknown }, ...listSettingsBehindFinding(finding, settings)),
  );
  // If this member's entry in the server list has a client port, that port is used unless ZK_CLIENT_PORT is set.
  const isClientPortUnset = ['default', 'foreign'].includes(origins.get('clientPort')?.kind ?? 'default');
  const clientPort = (isClientPortUnset && result.ensemble?.self.clientPort) || settings.clientPort;
  return { ...result, findings, settings: { ...settings, clientPort } };
}

/**
 * Returns the settings that can cause a given error about the server id or the server list. The caller drops the error
 * if the value of any of those settings is unknown.
 */
function listSettingsBehindFinding({ code }: Finding, settings: Settings): SettingKey[] {
  const serverListKeys: SettingKey[] = ['replicas', 'ensemble', 'observerOf'];
  switch (code) {
    case 'ZK-SETTING-006':
      return ['replicas', 'ensemble'];
    case 'ZK-IDENTITY-003':
      return [...serverListKeys, 'podName', 'domain'];
    case 'ZK-IDENTITY-004':
    case 'ZK-SETTING-012':
      return [...serverListKeys, 'serverPort', 'electionPort'];
    default: {
      const serverIdKeys: SettingKey[] = ['podName', 'myid', 'myidOffset', 'ordinalsStart', 'membership'];
      const isMatchedByName = settings.ensemble !== undefined || settings.observerOf !== undefined;
      return isMatchedByName
        ? [...serverListKeys, ...serverIdKeys, 'domain']
        : [...serverListKeys, ...serverIdKeys];
    }
  }
}

/**
 * Reads the host name and domain of this machine. The domain is looked up in DNS only if the server is not standalone,
 * and neither the host name nor ZK_DOMAIN provides it.
 */
async function readHostIdentity(
  { hostName, readServerId, findDomain, variables }: Machine,
  settings: Settings,
) {
  const { name, domain } = splitHostName(hostName);
  const runsInQuorumMode =
    settings.membership === 'dynamic' ||
    settings.observerOf !== undefined ||
    settings.extraConfig.some(([key]) => key === 'standaloneEnabled');
  const isStandalone = (settings.ensemble?.length ?? settings.replicas ?? 1) < 2 && !runsInQuorumMode;
  const shouldSkipDnsLookup = domain !== undefined || settings.domain !== undefined || isStandalone;
  // A running pod is recognized by KUBERNETES_SERVICE_HOST, which Kubernetes sets in every container. That variable is
  // missing when `check --manifest` simulates a pod, so a simulated pod is recognized by the Service domain in its host
  // name.
  const isInKubernetes =
    readServerId === undefined ? domain !== undefined : variables['KUBERNETES_SERVICE_HOST'];
  return {
    hostName,
    domain: shouldSkipDnsLookup ? undefined : await findDomain(name),
    isPod: settings.podName !== undefined || Boolean(isInKubernetes),
    readIdFromVolume: () => readServerId?.(settings.dataDir),
  };
}
