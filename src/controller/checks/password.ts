/**
 * The password that a new ensemble gets for SASL between its members. The pods always refer to its Secret, but as optional.
 * So every rendering has the same pod template, and an ensemble that began without the Secret stays without it.
 */

import { formatPasswordRepair } from '../../config/lost-password.ts';
import { findServerContainer } from '../../operations/cluster/recognize.ts';
import { getName } from '../../operations/cluster/resources.ts';
import { type ChartDeclaration, KEEP_VALUES } from './declaration.ts';
import { type Observed, type Running, readVariables } from './running.ts';
import { readQuorumSteps } from './security.ts';

export const GENERATED_USER = 'zk';

function hasSecret({ password }: ChartDeclaration, { secrets }: Observed): boolean {
  return secrets.some((secret) => getName(secret) === password.secret);
}

/** Only a new ensemble gets a password, because a member that has one cannot join members that have none. */
export function needsNewPassword(wanted: ChartDeclaration, observed: Observed): boolean {
  return wanted.password.isGenerated && observed.running === undefined && !hasSecret(wanted, observed);
}

/** Checks whether members with the wanted pod template will find the generated password. */
export function getsPassword(wanted: ChartDeclaration, observed: Observed): boolean {
  return wanted.password.isRead && hasSecret(wanted, observed);
}

export function readsSecret(template: Running['templates'][number], secret: string): boolean {
  return JSON.stringify(findServerContainer(template)?.env ?? []).includes(JSON.stringify(secret));
}

/** Checks whether the values under `auth.quorum` name the generated password, so that a member with them can join the others. */
function takesOver({ password, variables }: ChartDeclaration): boolean {
  return (
    password.existingSecret === password.secret &&
    password.user === GENERATED_USER &&
    readQuorumSteps(variables).quorumLogin !== 'accept'
  );
}

/** Checks whether the running members have taken the generated password over, and log in with it. */
function hasTakenOver(wanted: ChartDeclaration, observed: Observed, { templates }: Running): boolean {
  return templates.every((template) => {
    const variables = readVariables(template, observed);
    return (
      JSON.stringify(template.spec.volumes).includes(JSON.stringify(wanted.password.secret)) &&
      variables['ZK_QUORUM_USER'] === GENERATED_USER &&
      readQuorumSteps(variables).quorumLogin !== 'accept'
    );
  });
}

/** Refuses an upgrade after which a restarted member has another password than the others, or none. */
export function checkPassword(wanted: ChartDeclaration, observed: Observed): string[] {
  const { running, hasPassword } = observed;
  if (running === undefined || running.name !== wanted.name) return [];
  const { secret, isRead } = wanted.password;
  const exists = hasSecret(wanted, observed);
  const holder = hasPassword.keys().find((pod) => hasPassword.get(pod));
  const namespace = running.pods[0]?.metadata.namespace ?? '';
  if (holder !== undefined && !exists && (isRead || takesOver(wanted)))
    return [
      `the members log in to each other with the password of the Secret ${secret}, which is missing, so a restarted member could not rejoin.
  Create it again from a running member, and repeat the upgrade:
    ${formatPasswordRepair({ namespace, secret }, holder)}`,
    ];

  const replicas = running.voters?.spec.replicas ?? running.pods.length;
  if (replicas === 0 || (Math.max(replicas, wanted.voters) === 1 && wanted.observers === 0)) return [];
  // If no member answers, the Secret shows what they will start with.
  const isInUse =
    hasPassword.size > 0
      ? holder !== undefined
      : exists && running.templates.some((template) => readsSecret(template, secret));
  if (isInUse && !isRead && !takesOver(wanted))
    return [
      `the members log in to each other with the password in the Secret ${secret}, so a member with these values could not rejoin.
  To keep that password, set ${wanted.valuePrefix}auth.quorum to { enabled: true, user: ${GENERATED_USER}, existingSecret: ${secret}, mode: require }.
  To change or remove it, see docs/authentication.md#the-members-password.`,
    ];
  if (!isInUse && getsPassword(wanted, observed) && !hasTakenOver(wanted, observed, running))
    return [
      `the members do not use the password in the Secret ${secret}, so a member that reads it could not rejoin.
  To keep the members' settings, ${KEEP_VALUES}. To undo a failed upgrade, run helm rollback.
  Delete that Secret only if no member uses it.`,
    ];
  return [];
}
