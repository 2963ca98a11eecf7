/** Reads from a member's variables how it is protected. The running and the wanted members go through the same functions. */

import * as v from 'valibot';
import {
  type ConfiguredSteps,
  readSecuritySteps,
  SECURITY_STEP_FIELDS,
} from '../../config/security-rollout.ts';

type Variables = Readonly<Record<string, string>>;

export type ClientProtection =
  'clientTls' | 'clientCertificate' | 'closedPlaintextPort' | 'clientLogin' | 'requiredClientLogin';

/** The chart configures Java key stores with zoo.cfg lines, and PEM files with variables. */
function readExtraConfig(variables: Variables): { key: string; value: string }[] {
  const lines = (variables['ZK_EXTRA_CONFIG'] ?? '').matchAll(/^\s*([\w.]+)\s*=(.*)$/gm);
  return [...lines].map(([, key = '', value = '']) => ({ key, value: value.trim() }));
}

function isOn(text = ''): boolean {
  return /^(yes|true|1)$/i.test(text);
}

function hasAny(variables: Variables, ...names: readonly string[]): boolean {
  return names.some((name) => name in variables || `${name}_FILE` in variables);
}

/** With a Java key store, only the Service and the NetworkPolicy hide the plaintext port. */
export function listClientProtections(variables: Variables, hidesPlaintextPort: boolean): ClientProtection[] {
  const config = new Map(readExtraConfig(variables).map(({ key, value }) => [key, value]));
  const mode = variables['ZK_CLIENT_TLS'];
  const hasKeyStore = config.has('secureClientPort') || isOn(variables['ZOO_TLS_CLIENT_ENABLE']);
  const hasTls = mode === 'tls' || mode === 'both' || hasKeyStore;
  const certificates = [variables['ZK_CLIENT_CERTIFICATES'], config.get('ssl.clientAuth')];
  const hasUsers = hasAny(variables, 'ZK_CLIENT_USERS', 'ZK_KERBEROS_KEYTAB');
  const isEnforced = ['sessionRequireClientSASLAuth', 'enforce.auth.enabled'].some((key) =>
    isOn(config.get(key)),
  );
  const login =
    variables['ZK_CLIENT_LOGIN'] ??
    (hasUsers || isEnforced ? 'require' : isOn(variables['ZOO_ENABLE_AUTH']) ? 'accept' : 'off');
  const protections: Record<ClientProtection, boolean> = {
    clientTls: hasTls,
    clientCertificate: hasTls && [...certificates, variables['ZOO_TLS_CLIENT_AUTH']].includes('need'),
    closedPlaintextPort: mode === 'tls' || (hasKeyStore && hidesPlaintextPort),
    clientLogin: login === 'accept' || login === 'require',
    requiredClientLogin: login === 'require',
  };
  return (Object.keys(protections) as ClientProtection[]).filter((key) => protections[key]);
}

/** Returns the steps of TLS and SASL between members. It disregards the generated password, which may not exist. */
export function readQuorumSteps(variables: Variables): ConfiguredSteps {
  const configured = readSecuritySteps(readExtraConfig(variables));
  const tls = v.safeParse(SECURITY_STEP_FIELDS.quorumTls, variables['ZK_QUORUM_TLS']);
  const login = v.safeParse(SECURITY_STEP_FIELDS.quorumLogin, variables['ZK_QUORUM_LOGIN']);
  const hasCredentials =
    Boolean(variables['ZK_QUORUM_USER']) ||
    hasAny(variables, 'ZK_KERBEROS_KEYTAB') ||
    isOn(variables['ZOO_ENABLE_QUORUM_AUTH']);
  return {
    quorumTls:
      (tls.success && tls.output) ||
      (isOn(variables['ZOO_TLS_QUORUM_ENABLE']) ? 'tls' : configured.quorumTls),
    quorumLogin: (login.success && login.output) || (hasCredentials ? 'require' : configured.quorumLogin),
  };
}
