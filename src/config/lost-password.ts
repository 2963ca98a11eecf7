/** The repair for a deleted Secret with the password that the chart has generated for the members. */
import { createFinding, type Finding } from '../findings/finding.ts';
import type { SecuritySteps } from './security-rollout.ts';

interface PasswordSecret {
  readonly namespace: string;
  readonly secret: string;
}

/** Returns the command that creates the Secret again, with the password of the running member `pod`, or else with a new one. */
export function formatPasswordRepair({ namespace, secret }: PasswordSecret, pod?: string): string {
  const kubectl = `kubectl -n ${namespace}`;
  const source = pod
    ? `${kubectl} exec ${pod} -c zookeeper -- printenv ZK_QUORUM_PASSWORD`
    : 'openssl rand -hex 16';
  return `password=$(${source}) && ${kubectl} create secret generic ${secret} --from-literal=user=zk --from-literal=password="$password"`;
}

interface Peer {
  readonly member: { readonly host: string };
  readonly status?: SecuritySteps | undefined;
}

/**
 * A member that finds no password seems to skip a step of disabling SASL, so this replaces that finding. `source` is the variable
 * QUORUM_LOGIN_SOURCE, in which the chart names the Secret as NAMESPACE/NAME.
 */
export function explainLostPassword(
  findings: Iterable<Finding>,
  steps: SecuritySteps,
  peers: readonly Peer[],
  source = '',
): Finding[] {
  const [namespace = '', secret] = source.split('/');
  if (secret === undefined || steps.quorumLogin !== 'off') return [...findings];
  const [pod] = peers.find(({ status }) => status?.quorumLogin === 'require')?.member.host.split('.') ?? [];
  const action = pod
    ? `create it again with the password of ${pod}, and then delete the pods that have failed`
    : 'create it again with a new password, because no member that has the old one answers, and then delete the pods of all members';
  const lost = createFinding('ZK-LOGIN-003', {
    subject: `Secret ${secret}`,
    problem: "it is missing, but the members' login needs its password",
    remedy: `${action}: ${formatPasswordRepair({ namespace, secret }, pod)}`,
  });
  return [...findings].map((finding) => (finding.code === lost.code ? lost : finding));
}
