import { createFinding, type Finding } from '../../findings/finding.ts';
import type { Settings } from '../settings/table.ts';
import {
  COMPOSE_SERVER_LIST_EXAMPLE,
  DEFAULT_OBSERVER_ID_OFFSET,
  getIdOffset,
  type LocalHostName,
  type Member,
  parsePodOrdinal,
} from './member.ts';

const createIdentityFinding = (subject: string, problem: string, remedy: string) =>
  createFinding('ZK-IDENTITY-002', { subject, problem, remedy });

/**
 * Finds the local member in the server list. If the member is about to join a running ensemble and is not listed yet, a
 * new entry is created for it. The result is an error finding if the member's identity is ambiguous or inconsistent.
 */
export function resolveLocalMember(
  settings: Settings,
  localName: LocalHostName,
  {
    listedMembers,
    readIdFromVolume,
  }: { readonly listedMembers: readonly Member[]; readIdFromVolume(): number | undefined },
): Member | Finding {
  const { ensemble, membership, myid, observerOf } = settings;
  const ordinal = parsePodOrdinal(localName.name)?.ordinal;
  const id = myid ?? (ordinal === undefined ? undefined : ordinal + getIdOffset(settings));
  const memberById = listedMembers.find((candidate) => candidate.id === id);
  // With ZK_OBSERVER_OF, the server list contains only the voters, which run in another StatefulSet. This observer
  // needs a new entry, with an id that no voter has.
  if (observerOf !== undefined) {
    if (id === undefined) return createMissingOrdinalFinding(localName.name);
    const voterWithSameName = findMemberByName(localName, listedMembers);
    if (voterWithSameName !== undefined)
      return createIdentityFinding(
        'ZK_OBSERVER_OF',
        `${localName.name} cannot be an observer of ${observerOf}, because it is one of the voters (member ${voterWithSameName.id})`,
        'set the variable only in the StatefulSet of the observers',
      );
    if (memberById === undefined && id <= 255) return createJoiningMember(settings, localName, id);
    const idProblem = memberById === undefined ? 'is above 255' : `belongs to ${memberById.host}`;
    const remedy = `set ZK_MYID_OFFSET so that no observer has the id of a voter (the default is ${DEFAULT_OBSERVER_ID_OFFSET})`;
    return createIdentityFinding(
      localName.name,
      `this observer would get the id ${id}, which ${idProblem}`,
      remedy,
    );
  }
  const memberByName = ensemble === undefined ? undefined : findMemberByName(localName, listedMembers);
  if (myid !== undefined) {
    // With ZK_REPLICAS, member names and ids are both derived from pod ordinals. A ZK_MYID that differs from the
    // derived id would therefore be the id of another pod.
    if (ensemble === undefined && listedMembers.length > 1) {
      if (ordinal === undefined) return createMissingOrdinalFinding(localName.name);
      const idFromOrdinal = ordinal + getIdOffset(settings);
      if (idFromOrdinal !== myid)
        return createIdentityFinding(
          'ZK_MYID',
          `the value is ${myid}, but with ZK_REPLICAS the ordinal of ${localName.name} makes it member ${idFromOrdinal}`,
          'remove ZK_MYID, and set ZK_MYID_OFFSET on all members if the ids must start at another number',
        );
    }
    if (memberById === undefined && memberByName === undefined && membership === 'dynamic')
      return createJoiningMember(settings, localName, myid);
    if (memberById === undefined) return createUnlistedIdFinding('ZK_MYID', myid, listedMembers);
    if (memberByName === undefined || memberByName.id === myid) return memberById;
    const problem = `the value is ${myid}, but ZK_ENSEMBLE lists this host, ${memberByName.host}, as member ${memberByName.id}`;
    return createIdentityFinding(
      'ZK_MYID',
      problem,
      `set ZK_MYID=${memberByName.id}, or correct ZK_ENSEMBLE`,
    );
  }
  if (memberByName !== undefined) return memberByName;
  if (memberById !== undefined) return checkOrdinalMatch(localName, memberById, listedMembers) ?? memberById;
  // Neither this member's name nor its ordinal matches an entry, for example because ZK_ENSEMBLE lists Service names or
  // IP addresses. As a last resort, use the id in the myid file on the volume. The myid file never overrides a match by
  // name or ordinal. A later check reports such a mismatch as an error.
  const memberFromVolume = ensemble && listedMembers.find((candidate) => candidate.id === readIdFromVolume());
  if (memberFromVolume !== undefined) return memberFromVolume;
  // If ZK_ENSEMBLE has a single entry and this host's name has no ordinal, this host is taken to be that entry. A pod
  // whose ordinal does not match the entry is rejected below, because it would become a second standalone server.
  const [onlyMember, ...otherMembers] = listedMembers;
  const isStandalone = ensemble !== undefined && otherMembers.length === 0 && membership === 'static';
  if (id === undefined && onlyMember !== undefined && isStandalone) return onlyMember;
  if (id === undefined) return createMissingOrdinalFinding(localName.name);
  return membership === 'dynamic'
    ? createJoiningMember(settings, localName, id)
    : createUnlistedIdFinding(localName.name, id, listedMembers);
}

/**
 * Checks that the server list entry selected by this pod's ordinal really describes this pod. It is an error if that
 * entry belongs to another StatefulSet. It is also an error if a different entry has this pod's name with another
 * domain. A list that has one Service name per pod, such as zk-svc-0 for the pod zk-0, is accepted.
 */
function checkOrdinalMatch(
  localName: LocalHostName,
  memberByOrdinal: Member,
  members: readonly Member[],
): Finding | undefined {
  const getFirstLabel = ({ host }: Member) => host.split('.', 1)[0] ?? '';
  const sameNameMember = members.find(
    (member) => getFirstLabel(member).toLowerCase() === localName.name.toLowerCase(),
  );
  const statefulSetNames = new Set(
    members.flatMap((member) => parsePodOrdinal(getFirstLabel(member))?.base ?? []),
  );
  const isOtherStatefulSet =
    statefulSetNames.size > 1 &&
    parsePodOrdinal(getFirstLabel(memberByOrdinal))?.base !== parsePodOrdinal(localName.name)?.base;
  if (sameNameMember === undefined && !isOtherStatefulSet) return undefined;
  if (sameNameMember?.id === memberByOrdinal.id) return undefined;
  const listingDescription =
    sameNameMember === undefined
      ? 'is not in ZK_ENSEMBLE'
      : `is listed as ${sameNameMember.host} in ZK_ENSEMBLE`;
  const problem = `this host ${listingDescription}, and its ordinal would make it member ${memberByOrdinal.id}, which is ${memberByOrdinal.host}`;
  return createIdentityFinding(
    localName.name,
    problem,
    'add the full name of this host to ZK_ENSEMBLE (see ZK_DOMAIN), or set ZK_MYID',
  );
}

/**
 * Creates the server list entry for a member that is about to join the ensemble. The member starts as an observer, and
 * may be promoted to a voter later.
 */
export function createJoiningMember(settings: Settings, { name, domain }: LocalHostName, id: number): Member {
  const { serverPort, electionPort } = settings;
  const host = domain === undefined ? name : `${name}.${domain}`;
  return { id, host, serverPort, electionPort, role: 'observer' };
}

function findMemberByName({ name, domain }: LocalHostName, members: readonly Member[]): Member | undefined {
  const qualifiedName = `${name}.${domain}`.toLowerCase();
  // A server list may use partially qualified names, such as zk-0.zk-headless.
  const matches = members.filter(({ host }) => {
    const listedHost = host.toLowerCase();
    return (
      listedHost === name.toLowerCase() ||
      listedHost === qualifiedName ||
      (listedHost.includes('.') && qualifiedName.startsWith(`${listedHost}.`))
    );
  });
  return matches.length === 1 ? matches[0] : undefined;
}

/**
 * Creates the error for a pod name that does not end in an ordinal. Without one, neither the server id nor the names of
 * the other members can be derived.
 */
function createMissingOrdinalFinding(name: string): Finding {
  return createFinding('ZK-IDENTITY-001', {
    subject: 'POD_NAME',
    problem: `the name "${name}" does not end in an ordinal (as in zk-0), so the server id and the member names cannot be derived`,
    remedy: {
      kubernetes:
        'run as a StatefulSet pod, set POD_NAME from metadata.name, or list all members in ZK_ENSEMBLE and set ZK_MYID',
      docker: `set a unique ZK_MYID in each container, and the same server list in all of them, as in ${COMPOSE_SERVER_LIST_EXAMPLE}`,
    },
  });
}

function createUnlistedIdFinding(subject: string, id: number, members: readonly Member[]): Finding {
  const ids = members.map((member) => member.id);
  const idList = `${ids.slice(0, 9).join(', ')}${ids.length > 9 ? ', …' : ''}`;
  return createIdentityFinding(
    subject,
    `this server has the id ${id}, but the ensemble has ${ids.length === 1 ? 'only the id' : 'the ids'} ${idList}`,
    'include this server in ZK_REPLICAS or ZK_ENSEMBLE on all members (an id is the ordinal plus ZK_MYID_OFFSET, and ordinals start at ZK_ORDINALS_START)',
  );
}
