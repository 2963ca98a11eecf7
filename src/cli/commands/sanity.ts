import { randomUUID } from 'node:crypto';
import type { NamedClientAddress } from '../../config/ensemble/connect-string.ts';
import { getClientAuthMethod, getClientAuthMode } from '../../config/settings/sasl.ts';
import type { Settings } from '../../config/settings/table.ts';
import { usesClientKeyStores } from '../../config/settings/tls.ts';
import { formatProblem } from '../../findings/finding.ts';
import { isCommittedMember } from '../../health/ensemble/members.ts';
import { formatSanityReport, runSanityCheck } from '../../health/sanity-check.ts';
import { loadClientCredentials } from '../../quorum/io/client-credentials.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { connectToMember } from '../../zookeeper/io/client.ts';
import type { ClientCredentials } from '../../zookeeper/io/session.ts';
import { listCurrentMembers } from '../current-members.ts';
import type { FlagsOf } from '../definitions.ts';
import { type ConfigFlags, loadClientConfig } from '../load-config.ts';
import { printJson, printLines } from '../output.ts';

/**
 * Runs `zk-entrypoint sanity`, which writes a znode through one member and reads it through all others. Exits
 * with code 69 if the write or a read fails.
 */
export async function sanity(flags: FlagsOf<'sanity'>): Promise<number> {
  const { path, connect, timeout: timeoutMs, output, ...configFlags } = flags;
  const { members, credentials }: { members: readonly NamedClientAddress[]; credentials: ClientCredentials } =
    connect === undefined
      ? await loadMembersAndCredentials(configFlags, timeoutMs)
      : { members: connect, credentials: {} };
  const report = await runSanityCheck({
    members,
    path,
    value: `sanity-${randomUUID()}`,
    connect: ({ host, port, securePort }) => {
      const memberCredentials = securePort === undefined ? { user: credentials.user } : credentials;
      return connectToMember({ host, port: securePort ?? port, timeoutMs, credentials: memberCredentials });
    },
    now: () => performance.now(),
  });
  if (output === 'json') printJson(report);
  else printLines(formatSanityReport(report, path));
  return report.ok ? 0 : ExitCode.noAnswer;
}

async function loadMembersAndCredentials(configFlags: ConfigFlags, timeoutMs: number) {
  const config = await loadClientConfig(configFlags);
  const { members, committed } = await listCurrentMembers(config, timeoutMs);
  if (usesClientKeyStores(config.settings) && members.some(({ securePort }) => securePort !== undefined))
    throw new CliError(
      ExitCode.refused,
      `the other members accept only TLS clients, and the sanity command cannot use Java key stores; run it in each pod with --connect 127.0.0.1:${config.settings.clientPort}`,
    );
  return {
    members: members.filter((member) => committed === undefined || isCommittedMember(committed, member)),
    credentials: await loadCredentials(config.settings),
  };
}

async function loadCredentials(settings: Settings): Promise<ClientCredentials> {
  if (getClientAuthMethod(settings) === 'kerberos' && getClientAuthMode(settings) === 'require')
    throw new CliError(
      ExitCode.refused,
      'clients must authenticate with Kerberos, which the sanity command does not support; use zkCli.sh with the Client section of the JAAS file that zk-entrypoint render shows',
    );
  const credentials = await loadClientCredentials(settings);
  if (!('code' in credentials)) return credentials;
  throw new CliError(ExitCode.refused, `${formatProblem(credentials)}; ${credentials.remedy}`);
}
