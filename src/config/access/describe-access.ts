import { isKeySupportedBy } from '../../zookeeper/config-keys.ts';
import type { ServerSetup } from '../ensemble/restored-server.ts';
import { buildAuthEntries } from '../render/security-entries.ts';
import { buildZooCfgEntries } from '../render/zoo-cfg-entries.ts';
import { type SettingKey, settingDefinitions } from '../settings/table.ts';
import { isLoopback } from '../settings/types/hosts.ts';
import { getEffectiveValue, listAuthProviders } from '../validation/effective-values.ts';
import type { ValidationInput } from '../validation/input.ts';
import { listJvmArguments } from '../validation/jvm/command-line.ts';
import {
  CLIENT_SASL_SETTINGS,
  CLIENT_TLS_SETTINGS,
  EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS,
  JVM_FLAG_SETTINGS,
  QUORUM_SASL_SETTINGS,
  QUORUM_TLS_SETTINGS,
} from '../validation/unknown-values.ts';
import { findSaslCredential } from './jaas-config.ts';
import { readJmxConfig } from './jmx.ts';
import { listListeners, type PredictedPortName } from './listeners.ts';
import {
  type Admission,
  admit,
  admitAnyone,
  admitUnknown,
  type Credential,
  type PortAccess,
} from './port-access.ts';

type Protection = Admission & Pick<PortAccess, 'encryption'>;

interface PortRule {
  /** The settings without whose values the protection is unknown. */
  readonly needs: readonly SettingKey[];
  describe(input: ValidationInput): Protection;
}

const CLIENT_SETTINGS = [
  ...EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS,
  ...CLIENT_SASL_SETTINGS,
  ...CLIENT_TLS_SETTINGS,
  'clientCertificates',
  'clientAddress',
] as const;

const MEMBER_PORT_RULE: PortRule = {
  needs: [...EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS, ...QUORUM_SASL_SETTINGS, ...QUORUM_TLS_SETTINGS],
  describe: describeMemberPort,
};

const createOpenPortRule = (remark: string): PortRule => ({
  needs: [],
  describe: () => ({ encryption: 'none', ...admitAnyone(remark) }),
});

/** The rule for each kind of port, in the order in which the ports are shown. */
const PORT_RULES: Readonly<Record<PredictedPortName, PortRule>> = {
  client: {
    needs: CLIENT_SETTINGS,
    describe: (input) =>
      describeClientPort(input, isOn(input, 'client.portUnification') ? 'optional' : 'none'),
  },
  'client-tls': { needs: CLIENT_SETTINGS, describe: (input) => describeClientPort(input, 'tls') },
  quorum: MEMBER_PORT_RULE,
  election: MEMBER_PORT_RULE,
  observer: MEMBER_PORT_RULE,
  health: createOpenPortRule('status and metrics'),
  metrics: createOpenPortRule('metrics'),
  admin: { needs: EXTRA_CONFIG_AND_JVM_FLAG_SETTINGS, describe: describeAdminPort },
  jmx: { needs: [...JVM_FLAG_SETTINGS, 'jmxAuth', 'jmxSsl', 'jmxDisable'], describe: describeJmxPort },
  debugger: createOpenPortRule('full control'),
  agent: { needs: [], describe: () => ({ encryption: 'unknown', ...admitUnknown('a Java agent decides') }) },
};

/**
 * Says for each port where it listens, whether it is encrypted, and who is admitted. It reads what ZooKeeper will read,
 * so it does not matter which variable, file or flag a value has come from. Every message about access derives from it.
 */
export function describeAccess(givenInput: ValidationInput): PortAccess[] {
  const input = assumeClientUsers(givenInput);
  const hasUnreadFlags = listJvmArguments(input).some(({ argument }) =>
    /^(@|-XX:VMOptionsFile=)/.test(argument),
  );
  const order = Object.keys(PORT_RULES);
  return listListeners(input)
    .toSorted((a, b) => order.indexOf(a.name) - order.indexOf(b.name))
    .map(({ name, port, address }) => {
      const { needs, describe } = PORT_RULES[name];
      if (hasUnreadFlags && needs.includes('jvmFlags'))
        return toUnknownAccess({ name, port }, 'it depends on a file with JVM flags');
      const unknownKey = needs.find((key) => input.unknown.has(key));
      return unknownKey === undefined
        ? { name, port, address, ...describe(input) }
        : toUnknownAccess({ name, port }, `it depends on ${settingDefinitions[unknownKey].variable}`);
    });
}

/** Like `describeAccess`, for a server whose volume has changed its settings or its server list. */
export function describeServerAccess(input: ValidationInput, setup: ServerSetup): PortAccess[] {
  const entries = buildZooCfgEntries({ ...setup, distribution: input.distribution });
  return describeAccess({ ...input, ...setup, entries });
}

export function toUnknownAccess(
  { name, port }: Pick<PortAccess, 'name' | 'port'>,
  reason: string,
): PortAccess {
  return { name, port, address: 'unknown', encryption: 'unknown', ...admitUnknown(reason) };
}

/** Returns the ports for clients. Beside a TLS port, a plaintext port on loopback only serves the supervisor. */
export function listClientPorts(access: readonly PortAccess[]): PortAccess[] {
  const ports = access.filter(({ name }) => name === 'client' || name === 'client-tls');
  return ports.filter(({ name, address }) => name !== 'client' || ports.length === 1 || !isLoopback(address));
}

/** A manifest rarely includes the Secret with the users, but it is enough to know that there are some. */
function assumeClientUsers(input: ValidationInput): ValidationInput {
  if (!input.unknown.has('clientUsers') || input.settings.clientLogin === undefined) return input;
  const settings = { ...input.settings, clientUsers: [] };
  return {
    ...input,
    settings,
    entries: [...input.entries, ...buildAuthEntries({ settings })],
    unknown: new Set([...input.unknown].filter((key) => key !== 'clientUsers')),
  };
}

/** Returns the value of a key, unless this version of ZooKeeper ignores it. */
function read(input: ValidationInput, key: string): string | undefined {
  const isSupported = input.distribution === undefined || isKeySupportedBy(input.distribution.version, key);
  return isSupported ? getEffectiveValue(input, key)?.value : undefined;
}

function isOn(input: ValidationInput, key: string): boolean {
  return read(input, key)?.toLowerCase() === 'true';
}

/** Returns the schemes of which a client must use one, or undefined if none is required (AuthenticationHelper). */
export function listEnforcedSchemes(input: ValidationInput): string[] | undefined {
  if (isOn(input, 'sessionRequireClientSASLAuth')) return ['sasl'];
  if (!isOn(input, 'enforce.auth.enabled')) return undefined;
  const schemes = (read(input, 'enforce.auth.schemes') ?? '').split(',').map((scheme) => scheme.trim());
  return [...new Set(schemes)].filter((scheme) => scheme !== '');
}

/**
 * Every connection has an IP address. With `digest`, ZooKeeper accepts any user and password, and compares them only
 * with ACLs (DigestAuthenticationProvider).
 */
export const isOpenScheme = (scheme: string): boolean => scheme === 'ip' || scheme === 'digest';

export function listCustomProviders(input: ValidationInput) {
  const knownProvider = /^org\.apache\.zookeeper\.server\.auth\.(SASL|X509|IP|Digest)AuthenticationProvider$/;
  return listAuthProviders(input).filter(({ className }) => !knownProvider.test(className));
}

/** Returns `need`, `want` or `none`. With any other value, every handshake fails (X509Util.ClientAuth). */
export function readClientAuth(input: ValidationInput, prefix: 'ssl' | 'ssl.quorum'): string {
  return read(input, `${prefix}.clientAuth`)?.toLowerCase() || 'need';
}

/** Says who completes a TLS handshake. */
function describeHandshake(input: ValidationInput, prefix: 'ssl' | 'ssl.quorum'): Admission {
  const mode = readClientAuth(input, prefix);
  if (mode === 'none' || mode === 'want') return admitAnyone();
  if (mode !== 'need') return admit([], `${prefix}.clientAuth is invalid`);
  const hasCustomProvider =
    prefix === 'ssl' &&
    ((read(input, 'ssl.authProvider') ?? 'x509') !== 'x509' ||
      listCustomProviders(input).some(({ name }) => name === 'x509'));
  if (hasCustomProvider || read(input, `${prefix}.context.supplier.class`))
    return admitUnknown('a custom class verifies the certificates');
  if (!read(input, `${prefix}.trustStore.location`) && !read(input, `${prefix}.server.trustStore.location`))
    return admitUnknown(`${prefix}.trustStore.location is not set`);
  return admit([['certificate']]);
}

/** Combines the TLS handshake, unless it can be avoided, with the login that follows it. */
function combine(encryption: Protection['encryption'], handshake: Admission, login: Admission): Protection {
  if (encryption !== 'tls' || handshake.admits === 'anyone') return { encryption, ...login };
  if (handshake.admits !== 'authenticated' || login.admits === 'anyone') return { encryption, ...handshake };
  if (login.admits !== 'authenticated') return { encryption, ...login };
  const ways = login.credentials.map((way) => [...new Set<Credential>(['certificate', ...way])]);
  return { encryption, ...admit(ways) };
}

function describeClientPort(input: ValidationInput, encryption: Protection['encryption']): Protection {
  const asksForCertificate = encryption !== 'none' && readClientAuth(input, 'ssl') !== 'none';
  return combine(encryption, describeHandshake(input, 'ssl'), describeClientLogin(input, asksForCertificate));
}

function describeClientLogin(input: ValidationInput, asksForCertificate: boolean): Admission {
  const schemes = listEnforcedSchemes(input);
  const sasl = findSaslCredential(input, 'Server');
  if (schemes === undefined) return admitAnyone(sasl && 'SASL is optional');
  const openScheme = schemes.find(isOpenScheme);
  if (openScheme !== undefined) return admitAnyone(`the scheme ${openScheme} rejects nobody`);
  if (listCustomProviders(input).length > 0) return admitUnknown('a custom authentication provider decides');
  const ways = schemes.flatMap((scheme): Credential[][] => {
    if (scheme === 'sasl' && sasl !== undefined) return [[sasl]];
    return scheme === 'x509' && asksForCertificate ? [['certificate']] : [];
  });
  return admit(ways, ways.length === 0 ? 'only four-letter commands work' : undefined);
}

/** Describes the ports between members (QuorumCnxManager.Listener, SaslQuorumAuthServer). */
function describeMemberPort(input: ValidationInput): Protection {
  const encryption = isOn(input, 'portUnification') ? 'optional' : isOn(input, 'sslQuorum') ? 'tls' : 'none';
  const offersSasl = isOn(input, 'quorum.auth.enableSasl');
  const login =
    offersSasl && isOn(input, 'quorum.auth.serverRequireSasl')
      ? admit([[findSaslCredential(input, 'QuorumServer') ?? 'sasl']])
      : admitAnyone(offersSasl ? 'SASL is optional' : undefined);
  return combine(encryption, describeHandshake(input, 'ssl.quorum'), login);
}

/** Describes the port of JettyAdminServer, to which the settings for clients do not apply. */
function describeAdminPort(input: ValidationInput): Protection {
  if (!isOn(input, 'admin.forceHttps'))
    return { encryption: isOn(input, 'admin.portUnification') ? 'optional' : 'none', ...admitAnyone() };
  return { encryption: 'tls', ...admit([isOn(input, 'admin.needClientAuth') ? ['certificate'] : []]) };
}

/** TLS and passwords are on by default, but any value other than `true` turns them off (ConnectorBootstrap). */
function describeJmxPort(input: ValidationInput): Protection {
  const jmx = readJmxConfig(input);
  const readFlag = (name: string) => jmx.read(name)?.toLowerCase();
  if (jmx.hasUnreadFile && readFlag('authenticate') === undefined)
    return { encryption: 'unknown', ...admitUnknown('the JMX configuration file decides') };
  return combine(
    (readFlag('ssl') ?? 'true') === 'true' ? 'tls' : 'none',
    admit([readFlag('ssl.need.client.auth') === 'true' ? ['certificate'] : []]),
    (readFlag('authenticate') ?? 'true') === 'true' ? admit([['password']]) : admitAnyone('full control'),
  );
}
