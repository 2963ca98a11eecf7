import { createFinding, type Finding } from '../../findings/finding.ts';
import { pluralize } from '../../util/units.ts';
import { isKeySupportedBy } from '../../zookeeper/config-keys.ts';
import { formatZooKeeperVersion } from '../../zookeeper/version.ts';
import { listVotingMembers, quorumSize } from '../ensemble/member.ts';
import { isLoopback } from '../settings/types/hosts.ts';
import { getEffectiveValue, isKeyEnabled } from './effective-values.ts';
import type { ValidationInput } from './input.ts';
import { areValuesKnown } from './unknown-values.ts';

const WILDCARD_ADDRESS = /^(0\.0\.0\.0|::)$/;

function getServerListVariable({ settings }: ValidationInput): string {
  return settings.ensemble === undefined ? 'ZK_REPLICAS' : 'ZK_ENSEMBLE';
}

/** Reports members that are listed with a loopback or wildcard address, at which their peers cannot reach them. */
export function* checkMemberAddresses(input: ValidationInput): Generator<Finding> {
  const { ensemble } = input;
  if (ensemble === undefined || ensemble.members.length < 2) return;
  const { members } = ensemble;
  // Loopback addresses work only if all members run on one machine.
  const areAllMembersLocal = members.every(({ host }) => isLoopback(host) || WILDCARD_ADDRESS.test(host));
  for (const { id, host } of members)
    if ((isLoopback(host) && !areAllMembersLocal) || (WILDCARD_ADDRESS.test(host) && id !== ensemble.myid))
      yield createFinding('ZK-ENSEMBLE-004', {
        subject: getServerListVariable(input),
        problem: `member ${id} has the address ${host}, so every other member would connect to itself`,
        remedy: 'use a host name or address at which all members can reach that member',
      });
}

/**
 * Reports an unsuitable number of voters. An even number adds no fault tolerance, and more than seven slow down writes.
 */
export function* checkVoterCount(input: ValidationInput): Generator<Finding> {
  const { ensemble, machine } = input;
  if (ensemble === undefined || !areValuesKnown(input, 'ensemble')) return;
  const voterCount = listVotingMembers(ensemble).length;
  // Skip the check if the ensemble has been scaled with dynamic membership. The settings then describe only the initial
  // members, not the current voters.
  if (voterCount !== (machine?.committedVoterCount ?? voterCount)) return;
  if (voterCount > 7 || (voterCount > 0 && voterCount % 2 === 0))
    yield createFinding('ZK-ENSEMBLE-001', {
      subject: getServerListVariable(input),
      problem: `the ensemble has ${voterCount} voters, so each write waits for ${quorumSize(voterCount)} of them and the ensemble tolerates ${pluralize(voterCount - quorumSize(voterCount), 'failure')}`,
      remedy: 'use 1, 3, 5 or 7 voters, and mark any other members as observers in ZK_ENSEMBLE',
    });
}

const GROUP_OR_WEIGHT_KEY_PATTERN = /^(group|weight)\.\d+$/;

/**
 * Checks the group.N and weight.N keys, which configure hierarchical quorums (QuorumHierarchical). ZooKeeper exits
 * without a useful error if a group contains an id that is not a voter, or if a standalone server has a group. Valid
 * groups are reported too, because zk-entrypoint always assumes that a quorum is a simple majority.
 */
export function* checkQuorumGroups(input: ValidationInput): Generator<Finding> {
  const { settings, ensemble } = input;
  const subject = 'ZK_EXTRA_CONFIG';
  const groupAndWeightEntries = settings.extraConfig.filter(([key]) => GROUP_OR_WEIGHT_KEY_PATTERN.test(key));
  if (
    groupAndWeightEntries.length === 0 ||
    ensemble === undefined ||
    !areValuesKnown(input, 'ensemble', 'myidOffset', 'ordinalsStart')
  )
    return;
  const isStandalone = ensemble.members.length === 1;
  const voterIds = isStandalone ? [] : listVotingMembers(ensemble).map(({ id }) => id);
  const groupEntries = groupAndWeightEntries.filter(([key]) => key.startsWith('group'));
  const groupedIds = groupEntries.flatMap(([, value]) => value.split(':').map(Number));
  if (groupEntries.length > 0 && groupedIds.toSorted((a, b) => a - b).join() !== voterIds.join())
    return yield createFinding('ZK-CONFIG-001', {
      subject,
      problem: `the groups contain the ids ${groupedIds.join(', ')}, but ${isStandalone ? 'this is a standalone server' : `the voters are ${voterIds.join(', ')}`}, so ZooKeeper would exit`,
      remedy: 'remove the group lines, or list each voter in exactly one group, as in group.1=1:2:3',
    });
  // A single group of voters with equal weights is the same as a simple majority.
  const distinctWeights = new Set(
    voterIds.map((id) => Number(groupAndWeightEntries.find(([key]) => key === `weight.${id}`)?.[1] ?? 1)),
  );
  if (isStandalone || (groupEntries.length < 2 && distinctWeights.size === 1 && !distinctWeights.has(0)))
    return;
  yield createFinding('ZK-CONFIG-017', {
    subject,
    problem: `hierarchical quorums (${groupAndWeightEntries.map(([key]) => key).join(', ')}) are not supported: \`status\`, \`scale\`, graceful shutdown and membership changes assume a simple majority`,
    remedy: 'remove these lines, or change the server list only while all members are stopped',
  });
}

const SUPER_DIGEST_KEY = 'DigestAuthenticationProvider.superDigest';

/** Reports a ZooKeeper version and zoo.cfg keys that are incompatible with dynamic membership. */
export function* checkDynamicMembership(input: ValidationInput): Generator<Finding> {
  const { settings, distribution } = input;
  if (settings.membership !== 'dynamic') return;
  // Dynamic membership needs a ZooKeeper version with the reconfigEnabled key (ZOOKEEPER-2014). Older versions either
  // have no reconfig command or let every client run it.
  if (distribution !== undefined && !isKeySupportedBy(distribution.version, 'reconfigEnabled'))
    yield createFinding('ZK-MEMBERSHIP-002', {
      subject: 'ZK_MEMBERSHIP',
      problem: `ZooKeeper ${formatZooKeeperVersion(distribution.version)} does not support dynamic membership`,
      remedy: 'use ZooKeeper 3.8 or later, or set ZK_MEMBERSHIP=static',
    });
  const conflictingKeys = [
    ...settings.extraConfig.map(([key]) => key).filter((key) => GROUP_OR_WEIGHT_KEY_PATTERN.test(key)),
    ...(getEffectiveValue(input, 'reconfigEnabled') && !isKeyEnabled(input, 'reconfigEnabled')
      ? ['reconfigEnabled']
      : []),
    ...(isKeyEnabled(input, 'standaloneEnabled') ? ['standaloneEnabled'] : []),
    ...(getEffectiveValue(input, 'dynamicConfigFile') ? ['dynamicConfigFile'] : []),
    ...(getEffectiveValue(input, SUPER_DIGEST_KEY) ? [SUPER_DIGEST_KEY] : []),
    ...(getEffectiveValue(input, 'skipACL')?.value === 'yes' ? ['skipACL'] : []),
  ];
  for (const key of conflictingKeys)
    yield createFinding('ZK-MEMBERSHIP-002', {
      subject: getEffectiveValue(input, key)?.subject ?? 'ZK_EXTRA_CONFIG',
      problem: `${key} cannot be set with ZK_MEMBERSHIP=dynamic`,
      remedy:
        key === 'skipACL'
          ? 'remove the key after checking the stored ACLs, which then apply and can lock clients out, or set ZK_MEMBERSHIP=static'
          : 'remove the key, or set ZK_MEMBERSHIP=static',
    });
}
