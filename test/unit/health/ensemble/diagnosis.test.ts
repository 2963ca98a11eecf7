import { describe, expect, it } from 'vitest';
import { addPodToCommands, addTarget, splitAtCommands } from '../../../../src/health/ensemble/commands.ts';
import { diagnose, type StatusContext } from '../../../../src/health/ensemble/diagnosis.ts';
import type { MemberResponses } from '../../../../src/health/ensemble/member-summary.ts';
import type { CommittedMembers } from '../../../../src/health/ensemble/members.ts';
import { summarizeMembership } from '../../../../src/health/ensemble/membership.ts';
import { parsePluginContext, parsePodStates } from '../../../../src/health/ensemble/pod-states.ts';
import { formatCompactStatus } from '../../../../src/health/ensemble/status-text.ts';
import { buildStatusView } from '../../../../src/health/ensemble/status-view.ts';
import { parseStatus } from '../../../../src/quorum/status-schema.ts';
import {
  collectFakeStatus,
  connectionRefused,
  createElectingMember,
  createSupervisedMember,
  follower,
  forBothCommands,
  leader,
  SINCE,
} from './members.ts';

type Responses = Omit<MemberResponses, 'address'>;

const down = forBothCommands(connectionRefused);

function report(id: number, member: object | null, waiting?: object, more: object = {}): Responses {
  const identity = { id, instance: 'x', ensemble: null, domain: null, servers: [], voters: [1, 2, 3] };
  const status = {
    entrypoint: {
      myid: id,
      waiting: waiting && { for: 'a reason', since: SINCE, remedy: 'a remedy', ...waiting },
    },
    member: member && { ...identity, known: [], waiting: waiting !== undefined, ...member },
    zookeeper: waiting ? {} : { withoutQuorumSeconds: 5 },
    ...more,
  };
  return { report: parseStatus(JSON.stringify(status)) };
}
const survivor = (id: number, known = [1, 2, 3]) => report(id, { volume: 'data', known });
const empty = (id: number, more: object = {}) =>
  report(id, { volume: 'empty', ...more }, { remedy: 'run zk-entrypoint consent 1f0c9a3e' });
const held = (id: number) => report(id, null, { kind: 'held', hasData: true });

async function render(responses: Responses[], context: StatusContext = {}, committed?: CommittedMembers) {
  const observers = committed ? responses.map((_, index) => index).slice(committed.voters.length) : [];
  const status = await collectFakeStatus(responses, observers, committed);
  return formatCompactStatus(buildStatusView(status, Date.parse(SINCE), context), (text) => text, 80).split(
    '\n',
  );
}

describe('the cause and the next step', () => {
  const five = [1, 2, 3, 4, 5];

  it('the first line names full volumes, although a pod reports another error', async () => {
    const files = { count: 1, bytes: 1 };
    const volumes = [{ name: 'data', freeBytes: 0, sizeBytes: 1e9 }];
    const resources = { volumes, snapshots: files, logs: files, memory: { heapLimitBytes: 1 } };
    const full = (id: number) => report(id, { volume: 'data' }, undefined, { resources });
    const lines = await render([down, full(2), full(3)], { causes: [{ pod: 'zk-0', cause: 'an error' }] });
    expect(lines.slice(0, 3)).toEqual([
      'No quorum: 2 volumes are full; 0 of 3 voters are serving',
      'an error',
      'There is no space left on the volumes of zk-1, zk-2.',
    ]);
  });

  it.each([
    ['2 of 3', [empty(1), empty(2), survivor(3)]],
    ['2 of 3', [empty(1), empty(2), held(3)]],
    ['3 of 5', [empty(1), empty(2), empty(3), down, survivor(5, five)]],
  ])(
    'after the loss of %s volumes, the output is short and ends with a dry run of the recovery',
    async (count, responses) => {
      const lines = await render(responses);
      expect(lines[1]).toContain(`${count} voters have lost their data`);
      expect(lines.at(-1)).toBe('  kubectl zk recover --dry-run');
      expect(lines.length).toBeLessThanOrEqual(17);
      expect(lines.join()).not.toContain('consent');
    },
  );

  it.each([
    ['container', "'docker compose exec -T'"],
    ['machine', 'ssh'],
  ] as const)('on the platform "%s", the recovery needs no kubectl', async (platform, exec) => {
    const lines = await render([empty(1), empty(2), survivor(3)], { platform });
    expect(lines.at(-1)).toMatch(
      new RegExp(`^  zk-entrypoint recover --dry-run --members \\S+ --exec ${exec}$`),
    );
    expect(lines.join()).not.toContain('kubectl');
  });

  it('the recovery names Compose services without the domain of their network alias', async () => {
    const status = await collectFakeStatus([empty(1), empty(2), survivor(3)]);
    const members = status.members.map((member) => ({ ...member, host: `zk${member.id}.internal` }));
    expect(diagnose({ ...status, members }, { platform: 'container' }, 0).next?.commands).toEqual([
      expect.stringContaining(' cp zk3:'),
      expect.anything(),
      expect.stringContaining(' --members zk1,zk2,zk3 '),
    ]);
  });

  it.each<[string, Responses, StatusContext]>([
    ['are down in containers', down, { platform: 'container' }],
    ['are down, as seen from a pod', down, {}],
    [
      'exit with corrupt data',
      down,
      { causes: [{ pod: 'zk-0', cause: 'zk-0 exited with code 78: ZK-VOLUME-051' }] },
    ],
    ['wait for a repair', report(1, { volume: 'data' }, { kind: 'repair' }), {}],
  ])('a recovery is named if too many voters %s', async (_, first, context) => {
    expect((await render([first, down, survivor(3)], context)).at(-1)).toContain('recover --dry-run');
    expect((await render([first, survivor(2), survivor(3)], context)).join()).not.toContain('recover');
  });

  it('no recovery is named if Kubernetes knows another cause', async () => {
    const causes = [{ pod: 'zk-0', cause: 'zk-0 exceeded its memory limit' }];
    expect((await render([down, down, survivor(3)], { causes })).join()).not.toContain('recover');
  });

  it('outside Kubernetes, the recovery begins with getting the command from a container', async () => {
    const lines = await render([empty(1), empty(2), survivor(3)], { platform: 'container' });
    expect(lines.slice(-3, -1).join()).toMatch(/docker compose cp .*alias zk-entrypoint=/);
  });

  it("a single server's data beside a missing member is named as such", async () => {
    const text = (await render([survivor(1, [1]), empty(2), down])).join(' ').replaceAll(/ +/g, ' ');
    expect(text).toMatch(/has the data of a single server.*replicaCount: 1/);
    expect((await render([survivor(1), empty(2), down])).join()).not.toContain('single');
  });

  it.each([
    ['a new ensemble', [empty(1), empty(2), down]],
    ['one lost volume and a member that is down', [empty(1), down, survivor(3)]],
    ['new voters', [survivor(1, [1]), empty(2), empty(3)]],
    ['a manual restore', [survivor(1), empty(2, { restored: 0 }), empty(3, { restored: 0 })]],
  ])('no recovery is suggested for %s', async (_, responses) => {
    expect((await render(responses)).join()).not.toContain('recover --dry-run');
  });

  it('a StatefulSet with too few replicas is named, instead of pods that do not exist', async () => {
    const responses = [survivor(1), down, down];
    const lines = await render(responses, { pods: parsePodStates('zk-0=unready') });
    expect(lines[1]).toBe('The StatefulSet zk has 1 pod, but its data has 3 voters.');
    expect(lines.at(-1)).toBe('  kubectl scale statefulset zk --replicas=3');
    expect(lines.join()).not.toMatch(/describe pod|back up/);
    const withPods = await render(responses, {
      pods: parsePodStates('zk-0=ready zk-1=unready zk-2=unready'),
    });
    expect(withPods.at(-1)).toBe('  kubectl describe pod zk-1');
  });

  it('the cause that Kubernetes knows comes first, and replaces the failed connection', async () => {
    const causes = [
      { pod: 'zk-2', cause: 'zk-2 is on the NotReady node n1.', next: 'kubectl describe node n1' },
    ];
    const lines = await render(
      [leader, follower, down],
      parsePluginContext(JSON.stringify({ causes, flags: '--context a' })),
    );
    expect([lines[1], ...lines.slice(-2)]).toEqual([
      causes[0]?.cause,
      'Next step',
      '  kubectl describe node n1 --context a',
    ]);
    expect(lines.join()).not.toContain('Nothing listens');
  });

  it('a new pod that is on hold, or has waited for minutes, is not being added', async () => {
    const committed = { version: '1', voters: [1, 2, 3], observers: [] };
    const lines = await render(
      [leader, follower, follower, held(4)],
      { pods: parsePodStates('zk-3=unready') },
      committed,
    );
    expect([lines[0]?.split(':')[0], lines.at(-1)]).toEqual(['Degraded', '  kubectl zk release zk-3']);
    expect(lines.join()).not.toMatch(/being added|joining/);
    const { members } = await collectFakeStatus([leader, follower, follower, empty(4)], [3], committed);
    const listJoining = (waitedMs: number) =>
      summarizeMembership(committed, members, [], new Map(), undefined, Date.parse(SINCE) + waitedMs).joining;
    expect([listJoining(30_000), listJoining(600_000)]).toEqual([['zk-3'], []]);
  });

  it.each([
    ['empty', SINCE, true, true],
    ['empty', SINCE, false, false],
    ['empty', '2025-01-01T00:00:00Z', true, false],
    ['restore', SINCE, true, false],
  ] as const)(
    'a recent empty start is pointed out, but a restore is not the next step (%s, %s, %s)',
    async (origin, since, isBackupScheduled, isShown) => {
      const history = { id: 'a'.repeat(16), origin, since };
      const responses = ['leader', 'follower', 'follower'].map((mode, index) =>
        createSupervisedMember(index + 1, mode, { history }),
      );
      const lines = await render(responses, { isBackupScheduled });
      expect(lines.join(' ')).not.toMatch(/Next step|kubectl zk restore/);
      expect(lines.join(' ').includes('recovery.md#reuse-retained-volumes')).toBe(isShown);
      expect(lines.join(' ').includes(`The ensemble is new: it started without data at ${SINCE}.`)).toBe(
        origin === 'empty' && since === SINCE,
      );
    },
  );

  it('members that wait after the loss of all volumes lead to retained volumes, a restore and the consent', async () => {
    const waiting = { kind: 'lost', remedy: 'run zk-entrypoint consent 1f0c9a3e' };
    const lines = await render([1, 2, 3].map((id) => report(id, { volume: 'empty' }, waiting)));
    expect(lines.join(' ')).toMatch(/lost all its volumes.*consent 1f0c9a3e.*#reuse-retained-volumes/);
    expect(lines.at(-1)).toBe('  kubectl zk restore FILE --dry-run');
  });

  it('a sentence that starts with a host name keeps its case', async () => {
    const lines = await render([createElectingMember(1, 5), createElectingMember(2, 5), down]);
    expect(lines.join('\n')).toContain('  zk-0, zk-1 are electing');
  });
});

describe('a normal transition', () => {
  const LONG_AGO = '2026-01-02T02:00:00.000Z';
  const restored = (id: number, restore: object = {}, mode?: string) =>
    report(id, { volume: 'data', restored: 9 }, undefined, {
      entrypoint: { myid: id, state: mode ? 'serving' : 'starting' },
      zookeeper: { mode, jvmUptimeSeconds: 3 },
      survey: mode ? {} : { problem: 'nothing listens on the client port', cause: 'no-answer' },
      info: {
        restore: { epoch: 9, since: SINCE, hasServed: mode !== undefined, isConfirmed: false, ...restore },
      },
    });
  const renderText = async (...args: Parameters<typeof render>) => (await render(...args)).join(' ');

  it('a restore is shown as one, without advice for a repair', async () => {
    const text = await renderText([restored(1), restored(2), down]);
    expect(text).toMatch(/^Restoring: 0 of 3 voters .* A restore began at 2026-.* starting .* run it again$/);
    expect(text).not.toMatch(/back up|listens/);
  });

  it.each([
    ['takes too long', [restored(1, { since: LONG_AGO }), down, down], {}],
    [
      'has a crashing pod',
      [restored(1), down, down],
      { causes: [{ pod: 'zk-1', cause: 'zk-1 exited.', next: undefined }] },
    ],
  ])('a restore that %s is an outage, and is mentioned', async (_, responses, context) => {
    expect(await renderText(responses, context)).toMatch(
      /^No quorum.*A restore began.*Bring zk-1, zk-2 back up/,
    );
  });

  it.each([false, true])(
    'serving data is unfinished until one member has a confirmation (%s)',
    async (isConfirmed) => {
      const responses = [
        restored(1, {}, 'leader'),
        restored(2, { isConfirmed }, 'follower'),
        restored(3, {}, 'follower'),
      ];
      expect((await renderText(responses)).includes('A restore began')).toBe(!isConfirmed);
    },
  );

  it('members whose JVMs are starting need not be brought back up', async () => {
    const responses = [1, 2, 3].map((id) => restored(id, { isConfirmed: true }));
    expect(await renderText(responses)).toContain('Wait for zk-0, zk-1, zk-2 to start');
  });

  it.each([
    ['the other pods do not exist yet', [empty(1), down, down], 'zk-0=ready', true],
    ['another pod is starting', [empty(1), empty(2), down], 'zk-0=ready zk-1=ready zk-2=unready', true],
    ['a Ready pod does not respond', [empty(1), down, down], 'zk-0=ready zk-1=ready', false],
    ['a member has data', [empty(1), survivor(2), down], 'zk-0=ready zk-1=unready', false],
    [
      'the wait is long',
      [report(1, { volume: 'empty' }, { since: LONG_AGO }), down, down],
      'zk-0=ready',
      false,
    ],
  ])('a first start is recognized, or not, if %s', async (_, responses, pods, isFirstStart) => {
    const text = await renderText(responses, { pods: parsePodStates(pods) });
    expect(/^Starting: (?!.*(consent|recover|back up))/.test(text)).toBe(isFirstStart);
  });
});

it('the newest backup and the first certificate to expire are shown', async () => {
  const withInfo = (id: number, lastBackup: string, expiresAt: string) =>
    report(id, { volume: 'data' }, undefined, {
      info: { lastBackup, certificates: [{ name: 'ssl.keyStore', expiresAt }] },
    });
  const responses = [
    withInfo(1, '2025-12-01T00:00:00Z', '2027-01-01T00:00:00Z'),
    withInfo(2, '2026-01-02T00:04:05.678Z', '2026-01-02T08:04:05.678Z'),
    survivor(3),
  ];
  expect(await render(responses, { isBackupScheduled: true })).toEqual(
    expect.arrayContaining([
      'Last scheduled backup: 3 h ago',
      'First certificate expires in 5 h (ssl.keyStore of zk-1)',
    ]),
  );
});

it('a member that closes the connection and has no supervisor may be down behind a proxy', async () => {
  const lines = await render([leader, follower, forBothCommands({ kind: 'empty', tookMs: 1 })]);
  expect(lines.join(' ').replaceAll(/ +/g, ' ')).toContain('may be down behind a proxy');
});

describe('commands in the output', () => {
  const exec = 'kubectl exec -n db zk-1 -- zk-entrypoint';
  const listCommands = (message: string) =>
    splitAtCommands(addPodToCommands(message, 'zk-1.zk.db.svc.cluster.local')).map(({ text, isCommand }) =>
      isCommand ? text : '…',
    );

  it.each([
    [
      `run ${exec} scale 3 zk and ${exec} scale 0 zk-observer`,
      ['…', `${exec} scale 3 zk`, `${exec} scale 0 zk-observer`],
    ],
    ['run zk-entrypoint scale 2 in zk1', ['…', 'zk-entrypoint scale 2', '…']],
    [
      'run in this container: zk-entrypoint consent abcdefab --allow-empty-majority',
      ['…', `${exec} consent abcdefab --allow-empty-majority`],
    ],
    ['run zk-entrypoint restore --join in this member', ['…', `${exec} restore --join`, '…']],
    ['run zk-entrypoint release in every member', ['…', 'zk-entrypoint release', '…']],
    ['run kubectl zk replace-volume zk-12; otherwise wait', ['…', 'kubectl zk replace-volume zk-12', '…']],
    ['check the container with kubectl describe pod', ['…', 'kubectl describe pod zk-1']],
    ['zk-entrypoint holds the lock', ['…']],
    [
      'run `zk-entrypoint hold`, and then `zk-entrypoint release`',
      ['…', `${exec} hold`, '…', `${exec} release`],
    ],
  ])('each command is separated from the text, and names its pod (%s)', (message, parts) => {
    expect(listCommands(message)).toEqual(parts);
  });

  it.each([
    ['kubectl zk recover --dry-run', 'kubectl zk recover --dry-run zk -n db --context a'],
    ['kubectl zk restart zk-1', 'kubectl zk restart zk-1 -n db --context a'],
    [`${exec} release`, 'kubectl exec zk-1 -n db --context a -- zk-entrypoint release'],
    ['zk-entrypoint release', 'zk-entrypoint release'],
  ])('a command reaches the ensemble that the user has selected (%s)', (command, expected) => {
    expect(addTarget(command, { flags: '-n db --context a', name: 'zk' })).toBe(expected);
  });
});
