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

it('status shows a port on loopback as such, also for the member that it has queried there', async () => {
  const status = await collectFakeStatus([leader, follower, follower]);
  const members = status.members.map((member, index) => {
    const open = { encryption: 'none', ...admitAnyone() };
    const access = [
      { name: 'client', port: 2181, address: '127.0.0.1', ...open },
      { name: 'quorum', port: 2888, address: member.name, ...open },
    ];
    const host = index === 0 ? '127.0.0.1' : member.host;
    return { ...member, host, details: parseDetails({ info: { access } }) };
  });
  const { access } = buildStatusView({ ...status, members }, 0);
  expect(
    access.map(({ title, entries }) => [title, ...entries.map(({ fields }) => fields?.['Listens on'])]),
  ).toEqual([['Access to zk-0, zk-1, zk-2', '127.0.0.1', 'own address']]);
});
