import type { RenderedFile } from '../../util/rendered-file.ts';
import type { SaslUser } from '../../zookeeper/client-types.ts';
import type { Ensemble } from '../ensemble/member.ts';
import { getClientAuthMethod, getJaasPath, getQuorumAuthMethod } from '../settings/sasl.ts';
import type { Settings } from '../settings/table.ts';
import type { PlanInput } from './plan-input.ts';

export function renderJaasFile({ settings, ensemble }: PlanInput): RenderedFile | undefined {
  const path = getJaasPath(settings);
  if (path === undefined) return undefined;
  return { path, mode: 0o600, content: renderJaasText(settings, ensemble), onlyIfAbsent: false };
}

/**
 * Renders the JAAS file. ServerCnxnFactory reads the Server section, and QuorumPeer reads QuorumServer and
 * QuorumLearner. The Client section is for zkCli.sh in the same container.
 */
export function renderJaasText(settings: Settings, ensemble: Pick<Ensemble, 'self'> | undefined): string {
  const clientMethod = getClientAuthMethod(settings);
  const quorumMethod = getQuorumAuthMethod(settings);
  const { clientUsers = [], quorumUser: name, quorumPassword: password, quorumUsers = [] } = settings;
  const kerberosModule = formatKerberosModule(settings, ensemble);
  const localQuorumUser = name === undefined || password === undefined ? [] : [{ name, password }];
  const [firstClientUser] = clientUsers;
  const sections: [string, string][] = [];
  if (clientMethod === 'password') {
    sections.push(['Server', formatDigestModule(formatAcceptedUsers(clientUsers))]);
    if (firstClientUser !== undefined)
      sections.push(['Client', formatDigestModule(formatCredentials(firstClientUser))]);
  }
  if (clientMethod === 'kerberos') sections.push(['Server', kerberosModule], ['Client', kerberosModule]);
  if (quorumMethod === 'password') {
    const otherUsers = quorumUsers.filter((user) => user.name !== name);
    sections.push([
      'QuorumServer',
      formatDigestModule(formatAcceptedUsers([...localQuorumUser, ...otherUsers])),
    ]);
    sections.push(['QuorumLearner', formatDigestModule(localQuorumUser.flatMap(formatCredentials))]);
  }
  if (quorumMethod === 'kerberos')
    sections.push(['QuorumServer', kerberosModule], ['QuorumLearner', kerberosModule]);
  return sections.map(([section, loginModule]) => `${section} {\n  ${loginModule};\n};\n`).join('');
}

const DIGEST_MODULE = 'org.apache.zookeeper.server.auth.DigestLoginModule';
const KERBEROS_MODULE = 'com.sun.security.auth.module.Krb5LoginModule';

function formatDigestModule(options: readonly string[]): string {
  return [`${DIGEST_MODULE} required`, ...options].join('\n    ');
}

/** Formats the users that a server accepts, as the `user_<name>` options that SaslServerCallbackHandler reads. */
function formatAcceptedUsers(users: readonly SaslUser[]): string[] {
  return users.map(({ name, password }) => `${quoteJaasValue(`user_${name}`)}=${quoteJaasValue(password)}`);
}

function formatCredentials({ name, password }: SaslUser): string[] {
  return [`username=${quoteJaasValue(name)}`, `password=${quoteJaasValue(password)}`];
}

function formatKerberosModule(
  { keytab = '', kerberosPrincipal }: Settings,
  ensemble: Pick<Ensemble, 'self'> | undefined,
) {
  const principal = kerberosPrincipal.replace('_HOST', ensemble?.self.host ?? '_HOST');
  return [
    `${KERBEROS_MODULE} required`,
    'useKeyTab=true',
    'storeKey=true',
    'useTicketCache=false',
    `keyTab=${quoteJaasValue(keytab)}`,
    `principal=${quoteJaasValue(principal)}`,
  ].join('\n    ');
}

/** Quotes a value for a JAAS file. Java parses the file with StreamTokenizer, so quotes and backslashes are escaped. */
function quoteJaasValue(text: string): string {
  return `"${text.replace(/["\\]/g, '\\$&')}"`;
}
