/** The part of the table of network faults in which a member's packets or connects are dropped, also during a pause. */
import { setTimeout as sleep } from 'node:timers/promises';
import { pause } from './dead-nodes.ts';
import type { LocalMember } from './local-ensemble/member.ts';
import type { NetworkedEnsemble } from './local-ensemble/networked.ts';
import type { Scenario } from './network-scenario.ts';

type Target = 'the leader' | 'a follower' | 'all members';

interface Fault {
  readonly what: string;
  readonly targets: readonly Target[];
  /** Whether the established connections keep working, so that only a pause makes a member silent. */
  readonly sparesConnections?: boolean;
  /** Whether the member's host still answers a connect, if only with a refusal. */
  readonly answers?: boolean;
  /** A fault that does not end by itself lasts until a write has been acknowledged in spite of it. */
  apply(ensemble: NetworkedEnsemble, member: LocalMember): Promise<void> | void;
}

const ALL_TARGETS = ['the leader', 'a follower', 'all members'] as const;
/** Longer than it takes to detect a dead node. */
const PAUSE_MS = 2_500;

const filterConnects =
  (action: string): Fault['apply'] =>
  (ensemble, member) => {
    const peers = ensemble.members.filter((other) => other !== member).map(({ host }) => host);
    ensemble.filter(member, `-s ${peers.join(',')} -p tcp --syn -j ${action}`);
  };

const FAULTS: readonly Fault[] = [
  ...[1, 2, 3, 4, 5].map(
    (seconds): Fault => ({
      what: `a blip of ${seconds} s`,
      targets: ALL_TARGETS,
      apply: (ensemble, member) => ensemble.blip(member, seconds * 1_000),
    }),
  ),
  ...(['in', 'out'] as const).map(
    (direction): Fault => ({
      what: `a cut of the ${direction}bound packets`,
      targets: ['the leader', 'a follower'],
      apply: (ensemble, member) => ensemble.disrupt(member, direction),
    }),
  ),
  { what: 'dropped connects', targets: ALL_TARGETS, sparesConnections: true, apply: filterConnects('DROP') },
  {
    what: 'rejected connects',
    targets: ALL_TARGETS,
    sparesConnections: true,
    answers: true,
    apply: filterConnects('REJECT'),
  },
];

export const FAULT_SCENARIOS: readonly Scenario[] = FAULTS.flatMap((fault) =>
  fault.targets.flatMap((target) =>
    ([undefined, 'the leader', 'the followers'] as const).map(
      (paused): Scenario => ({
        title: `${fault.what} on ${target}${paused ? `, and a pause of ${paused}` : ''}`,
        isLeaderCutOff:
          target === 'the leader' && !fault.answers && (!fault.sparesConnections || paused === 'the leader'),
        inject(ensemble, { leader, followers }) {
          const targets = {
            'the leader': [leader],
            'a follower': followers.slice(-1),
            'all members': ensemble.members,
          };
          return Promise.all([
            ...targets[target].map((member) => fault.apply(ensemble, member) ?? sleep(PAUSE_MS)),
            paused && pause(paused === 'the leader' ? [leader] : followers, 'JVM', () => sleep(PAUSE_MS)),
          ]);
        },
      }),
    ),
  ),
);
