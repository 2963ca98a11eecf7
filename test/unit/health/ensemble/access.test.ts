import { expect, it } from 'vitest';
import { admit, admitAnyone } from '../../../../src/config/access/port-access.ts';
import { buildStatusView } from '../../../../src/health/ensemble/status-view.ts';
import { collectFakeStatus, follower, leader, parseDetails } from './members.ts';

it('status shows a member that admits others than the rest separately, and names those that do not say', async () => {
  const status = await collectFakeStatus([leader, follower, follower, follower]);
  const admissions = [admit([['password']]), admitAnyone(), admit([['password']])];
  const members = status.members.map((member, index) => {
    const port = { name: 'client', port: 2181, address: member.host, encryption: 'none' };
    const access = admissions[index] && [{ ...port, ...admissions[index] }];
    return { ...member, details: parseDetails({ info: { access } }) };
  });
  const { access } = buildStatusView({ ...status, members }, 0);
  expect(access.map(({ title, entries }) => `${title}: ${entries[0]?.fields?.['Admits']}`)).toEqual([
    'Access to zk-0, zk-2 (unknown for zk-3): only with a password',
    'Access to zk-1 (unknown for zk-3): anyone',
  ]);
});
