/** What `status` and Helm's hooks say about a step of an upgrade that fails or cannot start. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { CHART_VALUES, nameChartValues } from '../../../src/controller/hooks/chart-values.ts';
import { createFinding } from '../../../src/findings/finding.ts';
import { parseResources } from '../../../src/operations/cluster/resources.ts';
import { findEnsemble } from '../../../src/operations/cluster/select-ensemble.ts';
import { ForbiddenError, type Session } from '../../../src/operations/session.ts';
import { describeUpgrade } from '../../../src/operations/upgrade-status/step-state.ts';

const createMetadata = (name: string, component: string, minute = 0) => ({
  name,
  creationTimestamp: `2026-01-31T03:0${minute}:00Z`,
  labels: { 'zk-upgrade-of': 'zk', 'app.kubernetes.io/component': component },
});
const job = (condition = '', component = 'check', minute = 0) => ({
  kind: 'Job',
  metadata: createMetadata(`job${minute}`, component, minute),
  status: {
    conditions: [
      { type: condition, status: 'True', message: 'Job was active longer than specified deadline' },
    ],
  },
});
const pod = (phase: string, state: object, conditions: object[] = []) => ({
  kind: 'Pod',
  metadata: { ...createMetadata('job0-a', 'check'), ownerReferences: [{ kind: 'Job', name: 'job0' }] },
  spec: { containers: [{ name: 'main', image: 'zk:typo' }] },
  status: { phase, conditions, containerStatuses: [{ name: 'main', state }] },
});
const event = (name: string, reason: string, message: string, lastTimestamp = '2026-01-31T03:01:00Z') => ({
  kind: 'Event',
  metadata: { name: 'event' },
  involvedObject: { name },
  type: reason === 'SuccessfulCreate' ? 'Normal' : 'Warning',
  reason,
  message,
  lastTimestamp,
});

const FAILED = pod('Failed', { terminated: { exitCode: 69, message: 'zk-1 is on hold\nRelease it.' } });
const NO_IMAGE = pod('Pending', { waiting: { reason: 'ImagePullBackOff' } });
const NO_NODE = pod('Pending', {}, [{ type: 'PodScheduled', status: 'False', message: 'Insufficient cpu' }]);
const QUOTA = event(
  'job0',
  'FailedCreate',
  'Error creating: pods "job0-a" is forbidden: exceeded quota: team',
);
const MEMBER = [
  { kind: 'StatefulSet', metadata: { name: 'zk' }, spec: { updateStrategy: { type: 'OnDelete' } } },
  {
    kind: 'Pod',
    metadata: { name: 'zk-0', ownerReferences: [{ kind: 'StatefulSet', name: 'zk' }] },
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  },
];

function createSession(list: (nowMs: number) => readonly object[], deniedType = ''): Session {
  let nowMs = 0;
  const get = async (types: readonly string[]) => {
    if (types.includes(deniedType)) throw new ForbiddenError(1, 'forbidden');
    return parseResources({ items: list(nowMs) });
  };
  const sleep = async (ms: number) => {
    nowMs += ms;
  };
  return {
    cluster: { get },
    targetFlags: '-n db',
    print() {},
    now: () => nowMs,
    sleep,
  } as unknown as Session;
}

async function describeStatus(items: readonly object[], deniedType = ''): Promise<string> {
  const { pods, statefulsets: statefulSets } = parseResources({ items: [...MEMBER, ...items] });
  const ensemble = findEnsemble('zk', pods, statefulSets);
  if (ensemble === undefined) throw new Error('no ensemble');
  return (
    await describeUpgrade(
      createSession(() => items, deniedType),
      ensemble,
      { pods, statefulSets },
    )
  ).join('\n');
}

it.each<[string, object[], RegExp]>([
  [
    'has failed',
    [job('Failed'), FAILED],
    /has failed in the Job job0:\n {2}zk-1 is on hold\n {2}Release it\.$/,
  ],
  ['cannot pull its image', [job(), NO_IMAGE], /cannot start the Job job0:.*zk:typo.*Correct image\.tag/s],
  ['exceeds the quota', [job(), QUOTA], /cannot start .*: team\n {2}Make room/s],
  [
    'violates a LimitRange',
    [job(), { ...QUOTA, message: 'cpu max limit to request ratio per Container is 4' }],
    /LimitRange.*managedUpgrades\.resources/,
  ],
  ['fits on no node', [job(), NO_NODE], /Insufficient cpu.*kubectl describe job job0 -n db/s],
  [
    'lacks a Secret',
    [job(), pod('Pending', {}), event('job0-a', 'FailedMount', 'secret "tls" not found')],
    /managedUpgrades\.check/,
  ],
  [
    'has lost its pod at the deadline',
    [
      job('Failed'),
      event('job0', 'SuccessfulCreate', 'Created pod: job0-a'),
      event('job0-a', 'Failed', 'Failed to pull image "zk:typo"'),
      event('job0-a', 'Failed', 'Error: ImagePullBackOff'),
    ],
    /has failed.*Failed to pull image "zk:typo".*Correct image\.tag/s,
  ],
  ['has no events left', [job('Failed')], /longer than specified deadline/],
  ['is starting', [job(), pod('Pending', { waiting: { reason: 'ContainerCreating' } })], /^$/],
  ['is running', [job(), pod('Running', { running: {} }), QUOTA], /^$/],
  ['was evicted', [job(), pod('Failed', { terminated: { exitCode: 130, message: 'interrupted' } })], /^$/],
  [
    'has the name of one that exceeded the quota',
    [job(), { ...QUOTA, lastTimestamp: '2026-01-31T02:00:00Z' }],
    /^$/,
  ],
  ['has failed before a later one', [job('Failed'), FAILED, job('Complete', 'rollout', 1)], /^$/],
  [
    'has failed before the controller was replaced',
    [
      job('Failed'),
      FAILED,
      {
        ...NO_IMAGE,
        metadata: { ...createMetadata('a', 'rollout', 1), ownerReferences: [{ kind: 'ReplicaSet' }] },
      },
    ],
    /^$/,
  ],
  [
    'waits for a controller that has taken the last pod of the quota',
    [
      job('', 'rollout'),
      QUOTA,
      {
        ...pod('Running', { running: {} }),
        metadata: { ...createMetadata('a', 'rollout', 1), ownerReferences: [{ kind: 'ReplicaSet' }] },
      },
    ],
    /cannot start .*: team\n {2}Make room/s,
  ],
  ['has failed to replace pods that are now current', [job('Failed', 'rollout'), FAILED], /^$/],
])('`status` with a Job that %s', async (_, items, text) => {
  expect(await describeStatus(items)).toMatch(text);
});

it('`status` needs no permission for Jobs if the pod exists', async () => {
  expect(await describeStatus([job(), NO_IMAGE], 'jobs')).toContain('zk:typo');
});

it('`status` says how to go on without a check that cannot run, but not after a refusal', async () => {
  expect(await describeStatus([job(), QUOTA])).toContain('--no-hooks');
  expect(await describeStatus([job('Failed'), FAILED])).not.toContain('--no-hooks');
});

it("`status` shows a refused rename, but not another ensemble's Job", async () => {
  const labels = { 'zk-upgrade-of': 'zk-zookeeper', 'app.kubernetes.io/component': 'upgrade' };
  const items = [job('Failed'), FAILED].map((item) => ({ ...item, metadata: { ...item.metadata, labels } }));
  expect(await describeStatus(items)).toMatch(
    /^An installation or upgrade of zk-zookeeper has failed.*on hold/s,
  );
  const other = { kind: 'StatefulSet', metadata: { name: 'zk-zookeeper' }, spec: {} };
  expect(await describeStatus([...items, other])).toBe('');
});

it('a failed check names the chart values, which all exist', () => {
  const finding = createFinding('ZK-CONFIG-001', {
    subject: 'ZK_QUORUM_TLS',
    problem: 'is wrong',
    remedy: 'change it',
  });
  expect(nameChartValues([finding])).toEqual(["In the chart's values, tls.quorum.mode sets ZK_QUORUM_TLS."]);
  const values = parse(readFileSync(new URL('../../../chart/values.yaml', import.meta.url), 'utf8'));
  for (const path of Object.values(CHART_VALUES)) expect(values).toHaveProperty(path);
});

it('status says how to cancel a rollback whose check cannot start, because Helm refuses upgrades until then', async () => {
  const check = { ...job(), metadata: createMetadata('zk-rollback', 'upgrade') };
  expect(await describeStatus([check, { ...QUOTA, involvedObject: { name: 'zk-rollback' } }])).toMatch(
    /^The last rollback cannot start.*exceeded quota.*operations.md#if-a-rollback-is-refused/s,
  );
});
