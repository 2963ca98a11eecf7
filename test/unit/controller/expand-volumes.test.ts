import { describe, expect, it } from 'vitest';
import { expandVolumes } from '../../../src/controller/expand-volumes.ts';
import { waitForController } from '../../../src/controller/hooks/wait.ts';
import { describeGrowingVolumes } from '../../../src/operations/cluster/volume-sizes.ts';
import { ForbiddenError, InterruptedError } from '../../../src/operations/session.ts';
import { formatRecordPatch } from '../../../src/operations/upgrade-status/roll-out-record.ts';
import { createClaim, NOT_EXPANDABLE } from './namespace.ts';
import { deletions, type State, Voters } from './voters.ts';

const MINUTE_MS = 60_000;
const NOW = '2026-01-31T04:00:00Z';
const SERVING: State[] = ['serving', 'serving', 'serving'];
const CRASHING: State[] = ['crashing', 'crashing', 'crashing'];
const patches = (...ordinals: number[]) => ordinals.map((ordinal) => `patch data-zk-${ordinal}`);

type Claim = ReturnType<typeof createClaim>;

function setUp(states: readonly State[], sizes = states.map(() => '20Gi'), storageClass = 'standard') {
  const voters = new Voters(states);
  const claims = sizes.map((size, id) => createClaim(`data-zk-${id}`, size, size, storageClass));
  Object.assign(voters, { revision: 'old', nowMs: Date.parse(NOW) });
  voters.annotations = { 'zk-entrypoint/expand-to': '{"data":"40Gi"}' };
  voters.otherPods.push(...claims, createClaim('data-other-0', '1Gi'));
  voters.session.cluster.mergePatch = async (_, name, patch, options) => {
    if (storageClass === 'fixed') throw new ForbiddenError(69, NOT_EXPANDABLE);
    if (options?.isDryRun) return;
    voters.changes.push(`patch ${name}`);
    Object.assign(claims.find(({ metadata }) => metadata.name === name)?.spec ?? {}, (patch as Claim).spec);
  };
  return { voters, claims };
}

/** Like a driver that grows a file system only when a new pod mounts it. */
function requireRemount({ voters, claims }: ReturnType<typeof setUp>) {
  for (const { status } of claims)
    status.conditions = [{ type: 'FileSystemResizePending', status: 'True', lastTransitionTime: NOW }];
  voters.onDelete = () => {
    for (const [id, { status }] of claims.entries()) if (voters.pods[id]?.uid !== id) status.conditions = [];
  };
  return voters;
}

async function run(voters: Voters, minutes: number): Promise<string[]> {
  const endMs = voters.nowMs + minutes * MINUTE_MS;
  voters.onSleep = () => {
    if (voters.nowMs >= endMs) throw new InterruptedError();
  };
  await expect(expandVolumes(voters.session, 'zk', 10 * MINUTE_MS)).rejects.toThrow(InterruptedError);
  return voters.changes;
}

describe('the controller', () => {
  it.each([[SERVING], [CRASHING]])('patches each PVC once, and restarts nothing: %j', async (states) => {
    const { voters } = setUp(states);
    expect(await run(voters, 10)).toEqual(patches(0, 1, 2));
    expect(voters.execCount).toBe(0);
  });

  it('leaves a PVC alone that is large enough, and any PVC without the value', async () => {
    expect(await run(setUp(SERVING, ['40960Mi', '1Ti', '39Gi']).voters, 1)).toEqual(patches(2));
    expect(await run(Object.assign(setUp(SERVING).voters, { annotations: {} }), 1)).toEqual([]);
  });

  it('patches the PVC of a new member once it is bound', async () => {
    const { voters, claims } = setUp(SERVING);
    const status = claims[2]?.status ?? {};
    Object.assign(status, { phase: 'Pending' });
    expect(await run(voters, 1)).toEqual(patches(0, 1));
    Object.assign(status, { phase: 'Bound' });
    expect(await run(voters, 1)).toEqual(patches(0, 1, 2));
  });

  it('logs a refusal only once', async () => {
    const { voters } = setUp(SERVING, ['20Gi'], 'fixed');
    await run(voters, 5);
    expect(voters.output).toEqual([`error: ${NOT_EXPANDABLE}`]);
  });

  it.each([[SERVING], [CRASHING]])('replaces the pods if their volumes require that: %j', async (states) => {
    const voters = requireRemount(setUp(states));
    expect(await run(voters, 4)).toEqual(patches(0, 1, 2));
    expect(await run(voters, 10)).toEqual([...patches(0, 1, 2), ...deletions(0, 1, 2)]);
  });

  it.each<[string, State[], (voters: Voters) => unknown]>([
    ['a member is on hold', ['serving', 'serving', 'held'], () => {}],
    ['the others would have no quorum', ['serving', 'serving'], () => {}],
    ['the pods would get a new template', CRASHING, (voters) => Object.assign(voters, { revision: 'new' })],
    [
      'the rollout is paused',
      CRASHING,
      (voters) => Object.assign(voters.annotations, { 'zk-entrypoint/rollout-paused': 'true' }),
    ],
  ])('replaces no pod while %s', async (_, states, change) => {
    const voters = requireRemount(setUp(states));
    change(voters);
    expect(await run(voters, 15)).toEqual(patches(...states.keys()));
  });
});

describe("Helm's hook", () => {
  const record = formatRecordPatch({ version: '/1', state: 'complete' });
  const wait = (voters: Voters) => {
    voters.otherPods.push({ kind: 'ConfigMap', metadata: { name: 'zk-rollout' }, ...record });
    return waitForController(voters.session, 'zk');
  };

  it('waits until every PVC has requested the size', async () => {
    const { voters, claims } = setUp(SERVING);
    const pending = [...claims];
    voters.onSleep = () => Object.assign(pending.pop()?.spec.resources.requests ?? {}, { storage: '40Gi' });
    await wait(voters);
    expect(pending).toEqual([]);
  });

  it('fails if they cannot', async () => {
    await expect(wait(setUp(SERVING, undefined, 'fixed').voters)).rejects.toThrow('Move to another');
  });
});

it('status shows each volume until it has grown', async () => {
  const ensemble = setUp(SERVING, ['20Gi', '40Gi', '40Gi']);
  const { voters, claims } = ensemble;
  const show = async () => {
    const { pods, statefulsets } = await voters.session.cluster.get([]);
    return (await describeGrowingVolumes(voters.session, pods, statefulsets)).join('\n');
  };
  const status = claims[0]?.status ?? {};
  expect(await show()).toContain('data-zk-0 has 20Gi, and the controller has not requested 40Gi yet');
  await run(voters, 10);
  expect(await show()).toBe('The PVC data-zk-0 is growing from 20Gi to 40Gi.');
  Object.assign(status, { conditions: [{ type: 'ControllerResizeError', message: 'out of disks' }] });
  expect(await show()).toContain('That has failed: out of disks');
  requireRemount(ensemble);
  expect(await show()).toContain('kubectl zk restart zk-0 -n db');
  Object.assign(status, { capacity: { storage: '40Gi' } });
  expect(await show()).toBe('');
});
