import { expect, it } from 'vitest';
import { deriveRestoredHistoryId } from '../../../../../src/storage/history.ts';
import type { Timeline } from '../../../../../src/storage/timeline.ts';
import { createHistoryGate } from '../../../../../src/supervisor/startup/gates/history.ts';
import { createPeer } from '../../../quorum/peer.ts';
import { createMember, createObservation, createVolume } from '../member.ts';

const SHARED_EPOCH = { epoch: 1, id: 'aaaaaaaa', parent: '0' };
const ROLLED_BACK: Timeline = { epochs: [SHARED_EPOCH, { epoch: 2, id: 'bbbbbbbb', parent: '100000003' }] };

it.each<[string, Timeline | undefined, object]>([
  // With OrderedReady, the other pods are created only after this one is Ready.
  ['waits and is Ready while it hears no peer', undefined, { kind: 'wait', wait: { isReady: true } }],
  ['waits and is not Ready if the conflict remains', ROLLED_BACK, { kind: 'wait', wait: { isReady: false } }],
  ['starts if the peers continue its data again', { epochs: [SHARED_EPOCH] }, { kind: 'pass' }],
])('a member that remembers a conflict %s', async (_case, peerTimeline, expected) => {
  const member = await createMember();
  const { name: ensemble, domain } = member.ensembleName;
  const timeline = { committed: '100000009', epochs: [SHARED_EPOCH], hasConflict: true };
  const volume = createVolume(member, {
    record: { id: 1, members: member.voters, reached: { zxids: [], consents: 0, timeline } },
  });
  const peers = [2, 3].map((id) =>
    createPeer(id, peerTimeline && { ensemble, domain, servers: [], volume: 'data', timeline: peerTimeline }),
  );
  const gate = createHistoryGate(() => undefined);
  expect(await gate(createObservation(member, volume, peers), 1)).toMatchObject(expected);
});

it.each([
  ['', true],
  ['bbbbbbbb', false],
])(
  'a member says so if a peer has not recorded which archive it restored (archive id: "%s")',
  async (archiveId, isExplained) => {
    const member = await createMember();
    const { name: ensemble, domain } = member.ensembleName;
    const restoredFrom = (id: string) =>
      ({
        id: deriveRestoredHistoryId(id, 500),
        origin: 'restore',
        since: '2026-01-31T03:00:00.000Z',
      }) as const;
    const volume = createVolume(member, {
      record: { id: 1, members: member.voters, history: restoredFrom('aaaaaaaa'), isHistoryConfirmed: true },
    });
    const status = {
      ensemble,
      domain,
      servers: [],
      volume: 'data',
      history: restoredFrom(archiveId),
      isHistoryConfirmed: true,
    } as const;
    const peers = [2, 3].map((id) => createPeer(id, status));
    const outcome = await createHistoryGate(() => undefined)(createObservation(member, volume, peers), 1);
    expect(outcome.kind).toBe('wait');
    expect(JSON.stringify(outcome).includes('cannot be compared')).toBe(isExplained);
  },
);
