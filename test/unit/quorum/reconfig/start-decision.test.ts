import { expect, it } from 'vitest';
import {
  type CommittedConfiguration,
  listConfigVoterIds,
} from '../../../../src/config/ensemble/dynamic-config.ts';
import { decideStartMode } from '../../../../src/quorum/reconfig/decide-start-mode.ts';
import { createPeer } from '../peer.ts';
import { createConfiguration } from './model.ts';

/** Parses a configuration such as `123@10`, which has the voters 1, 2 and 3 and version 10. */
const parseConfig = (description: string): CommittedConfiguration => {
  const [ids = '', version = ''] = description.split('@');
  return createConfiguration([...ids].map(Number), BigInt(version));
};

/**
 * Parses a list of peers such as `2 serves 123@10, 3 has 12@8, 4 has nothing, 5 silent`. In this example:
 * - Peer 2 is serving with version 10 of the configuration, which has the voters 1, 2 and 3.
 * - Peer 3 has stored version 8, but is not serving.
 * - Peer 4 has no stored configuration.
 * - Peer 5 is unreachable.
 */
const parsePeers = (text: string) =>
  text.split(', ').map((description) => {
    const [id, state, config = 'nothing'] = description.split(' ');
    if (state === 'silent') return createPeer(Number(id));
    const committed = config === 'nothing' ? undefined : parseConfig(config);
    return createPeer(Number(id), {}, { committed, mode: state === 'serves' ? 'follower' : undefined });
  });

/**
 * Decides how member `myid` starts, and returns the decision as text such as `join 123@10`. In every case,
 * the settings list the members 1, 2 and 3.
 */
function decideFor(myid: number, volume: string, peers: string): string {
  const localConfig = /@/.test(volume) ? parseConfig(volume) : undefined;
  const input = {
    myid,
    initialIds: [1, 2, 3],
    localConfig,
    hasNeverServed: volume === 'fresh',
    epoch: 2,
  };
  const decision = decideStartMode({ ...input, peers: parsePeers(peers) });
  if (decision.kind === 'wait') return `wait: ${decision.reason}`;
  if (decision.kind === 'bootstrap') return 'bootstrap';
  const { version } = decision.configuration;
  return `${decision.kind} ${listConfigVoterIds(decision.configuration).join('')}@${version}`;
}

const NEWER_VERSION = (2n << 32n) + 5n;

it.each([
  [
    'a member starts with its stored configuration if no peer responds',
    1,
    '123@10',
    '2 silent, 3 silent',
    'resume 123@10',
  ],
  [
    'a member adopts a newer configuration that a majority is serving with',
    1,
    '123@10',
    '2 serves 1234@11, 3 serves 1234@11, 4 serves 1234@11',
    'resume 1234@11',
  ],
  [
    'a member that was removed while it was down joins again',
    1,
    '123@10',
    '2 serves 23@12, 3 serves 23@12',
    'join 23@12',
  ],
  [
    'a member keeps its stored configuration if its peers serve with an older one',
    1,
    '1234@11',
    '2 serves 123@10, 3 serves 123@10',
    'resume 1234@11',
  ],
  [
    'a member ignores a newer configuration that only one peer reports',
    1,
    '123@10',
    '2 serves 4@99, 3 silent',
    'resume 123@10',
  ],
  [
    'a member ignores newer configurations on which its peers disagree',
    1,
    '123@10',
    '2 serves 234@98, 3 serves 235@98',
    'resume 123@10',
  ],
  [
    'the only voter adopts a newer version with the same members, but not one from a later epoch than its own',
    1,
    '1@10',
    `2 has 1@${NEWER_VERSION}, 3 has 1@${3n << 32n}, 4 has 14@12`,
    `resume 1@${NEWER_VERSION}`,
  ],
  [
    'one of three voters ignores a newer version from a peer that is not serving',
    1,
    '123@10',
    '2 has 123@12, 3 silent',
    'resume 123@10',
  ],
  [
    'a new member joins a serving quorum',
    4,
    'fresh',
    '1 serves 123@10, 2 serves 123@10, 3 silent',
    'join 123@10',
  ],
  [
    'a removed member waits while no quorum is serving',
    3,
    '12@12',
    '1 silent, 2 silent, 4 has 12@12, 5 has 12@12',
    'wait: no-quorum',
  ],
  // In the next case, member 2 was removed, but member 1 was killed before it could store that change. Member
  // 1 therefore still needs member 2 for a quorum.
  [
    'a removed member joins if the remaining voter still needs it for a quorum',
    2,
    '1@12',
    '1 has 12@11',
    'join 1@12',
  ],
  [
    'a removed member waits while the remaining voter is unreachable',
    2,
    '1@12',
    '1 silent, 3 has 123@10',
    'wait: no-quorum',
  ],
  // In the next case, member 2 was added to the ensemble, but its disk was too full to store the new
  // configuration.
  [
    'a member joins if a peer has a newer configuration that includes it',
    2,
    '1@12',
    '1 has 12@13',
    'join 1@12',
  ],
  [
    'a member that is not an initial voter waits until the ensemble has been bootstrapped',
    4,
    'fresh',
    '1 has nothing, 2 has nothing, 3 has nothing',
    'wait: not-bootstrapped',
  ],
  // In the next case, peer 1 has stored a configuration with five members, although the settings list only
  // three.
  [
    'a new member waits if a configuration was committed but no quorum is serving',
    6,
    'fresh',
    '1 has 12345@11, 2 silent, 3 silent',
    'wait: no-quorum',
  ],
  [
    'an empty member does not bootstrap while a peer is unreachable',
    1,
    'fresh',
    '2 has nothing, 3 silent',
    'wait: peer-unreachable',
  ],
  [
    'an empty member bootstraps if all peers report that nothing was committed',
    1,
    'fresh',
    '2 has nothing, 3 has nothing',
    'bootstrap',
  ],
  [
    'a member with data from a static ensemble keeps its server list while its peers switch one at a time',
    2,
    'static',
    '1 serves nothing, 3 serves 123@10',
    'bootstrap',
  ],
  [
    'a member with data from a static ensemble keeps its server list if no peer responds',
    2,
    'static',
    '1 silent, 3 silent',
    'bootstrap',
  ],
  [
    'a member with data from a static ensemble waits if a peer has committed other members and no quorum is serving',
    2,
    'static',
    '1 silent, 3 has 1234@11',
    'wait: no-quorum',
  ],
])(
  'with dynamic membership, a starting member uses its stored configuration and the status of its peers to decide how to start (case: %s)',
  (_case, myid, volume, peers, expected) => {
    expect(decideFor(myid, volume, peers)).toBe(expected);
  },
);
