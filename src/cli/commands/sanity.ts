import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NamedClientAddress } from '../../config/ensemble/connect-string.ts';
import { getClientAuthMethod, getClientAuthMode } from '../../config/settings/sasl.ts';
import type { Settings } from '../../config/settings/table.ts';
import { getClientTlsMode, usesClientKeyStores } from '../../config/settings/tls.ts';
import { formatProblem } from '../../findings/finding.ts';
import type { MemberTarget } from '../../health/ensemble/member-summary.ts';
import { isCommittedMember, type LocalEnsembleConfig } from '../../health/ensemble/members.ts';
import { SanityConnector } from '../../health/io/sanity-connector.ts';
import { formatSanityReport, runSanityCheck } from '../../health/sanity-check.ts';
import { loadClientCredentials } from '../../quorum/io/client-credentials.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { connectToMember } from '../../zookeeper/io/client.ts';
import type { ClientCredentials } from '../../zookeeper/io/session.ts';
import { listCurrentMembers } from '../current-members.ts';
import type { FlagsOf } from '../definitions.ts';
import { type ConfigFlags, loadClientConfig } from '../load-config.ts';
import { printJson, printLines } from '../output.ts';

const DEFAULT_PATH = '/hello';
/** How long the pod of `helm test` retries a connection. A NetworkPolicy admits a new pod only after a delay. */
const NEW_POD_RETRY_MS = 30_000;
const RETRY_INTERVAL_MS = 1_000;

const isTestPod = () => process.env['SANITY_REMOTE'] === 'true';

/**
 * Runs `zk-entrypoint sanity`, which writes a znode through one member and reads it through all others. Exits
 * with code 69 if the write or a read fails.
 */
export async function sanity(flags: FlagsOf<'sanity'>): Promise<number> {
  const { path, connect, timeout: timeoutMs, output, ...configFlags } = flags;
  const { members, connector }: { members: readonly NamedClientAddress[]; connector?: SanityConnector } =
    connect === undefined ? await loadMembers(configFlags, timeoutMs) : { members: connect };
  const retryUntilMs = isTestPod() ? performance.now() + NEW_POD_RETRY_MS : 0;
  const result = await runSanityCheck({
    members,
    path,
    isWriteOptional: path === DEFAULT_PATH,
    value: `sanity-${randomUUID()}`,
    async connect(member) {
      for (;;) {
        const session = await (connector?.connect(member) ?? connectToMember({ ...member, timeoutMs }));
        const isUnreachable =
          session.kind === 'failed' && session.reason === 'lost' && !session.certificateError;
        if (!isUnreachable || performance.now() >= retryUntilMs) return session;
        await sleep(RETRY_INTERVAL_MS);
      }
    },
    now: () => performance.now(),
  });
  const report = { ...result, notTested: [...(connector?.notTested ?? []), ...(result.notTested ?? [])] };
  if (output === 'json') printJson(report);
  else printLines(formatSanityReport(report, path));
  return report.ok ? 0 : ExitCode.noAnswer;
}

async function loadMembers(configFlags: ConfigFlags, timeoutMs: number) {
  const config = await loadClientConfig(configFlags);
  const { members, committed } = await listCurrentMembers(config, timeoutMs);
  if (usesClientKeyStores(config.settings) && members.some(({ securePort }) => securePort !== undefined))
    throw new CliError(
      ExitCode.refused,
      `the other members accept only TLS clients, and the sanity command cannot use Java key stores; run it in each pod with --connect 127.0.0.1:${config.settings.clientPort}`,
    );
  return {
    members: members
      .filter((member) => committed === undefined || isCommittedMember(committed, member))
      .map((member) => (isTestPod() ? addressByName(member, config) : member)),
    connector: new SanityConnector(config, await loadCredentials(config.settings), timeoutMs),
  };
}

/** The pod of `helm test` has the settings of the first member, which does not run in that pod. */
function addressByName(member: MemberTarget, { ensemble, settings }: LocalEnsembleConfig): MemberTarget {
  if (member.id !== ensemble.myid) return member;
  const isTlsOnly = getClientTlsMode(settings) === 'tls';
  return { ...member, host: ensemble.self.host, ...(isTlsOnly && { securePort: settings.secureClientPort }) };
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
