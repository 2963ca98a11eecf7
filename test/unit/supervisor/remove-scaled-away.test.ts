import { expect, it } from 'vitest';
import type { Member } from '../../../src/config/ensemble/member.ts';
import { isPodGone } from '../../../src/supervisor/tasks/reconfig/remove-scaled-away.ts';

const observer = {
  id: 101,
  role: 'observer',
  host: 'zk-observer-100.zk-headless.shop.svc.cluster.local',
} as Member;
const SCALED_TO_ZERO = { replicas: 0, ordinalsStart: 100 };
const DELETED = { replicas: 0, ordinalsStart: 0, isDeleted: true } as const;

it.each([
  ['was scaled to 0', SCALED_TO_ZERO, 'exists', true],
  ['was deleted with its pods', DELETED, 'missing', true],
  ['was deleted with --cascade=orphan', DELETED, 'exists', false],
  ['was deleted, while the DNS is down', DELETED, 'unknown', false],
] as const)(
  'whether an observer that is down is removed if its StatefulSet %s',
  async (_, size, dns, isGone) => {
    expect(await isPodGone(observer, size, async () => dns)).toBe(isGone);
  },
);
