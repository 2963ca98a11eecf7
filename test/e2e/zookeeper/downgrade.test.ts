import { expect, it, onTestFinished } from 'vitest';
import { read, stop } from '../../support/local-ensemble/member-actions.ts';
import { poll } from '../../support/poll.ts';
import { connectRawClient, request } from '../../support/raw-client.ts';
import { createReleaseLaunch, startMembers, waitForServingMembers } from '../../support/real-members.ts';

const CREATE2 = 15;

it('a single server is downgraded to 3.8.0 only if that would replay all of its transaction log', async () => {
  const [newer, older] = [createReleaseLaunch('3.9'), createReleaseLaunch('3.8.0')];
  const ensemble = await startMembers({ size: 1, launch: newer });
  onTestFinished(() => ensemble.close());
  const [member] = ensemble.members;
  const client = await connectRawClient(member);
  await client.send(
    request.multi([request.create('/a', 'first', 0, CREATE2), request.create('/b', 'second')]),
  );
  await stop(member);

  member.start({ launch: older });
  await poll(async () => member.pid === undefined || (await member.querySrvr()).serving);
  expect(member.readLog()).toMatch(/ZK-VOLUME-014.*only a part of the multi/s);
  expect(await member.waitForExit()).toMatchObject({ status: 78 });

  member.start({ launch: newer });
  await waitForServingMembers(member);
  const laterClient = await connectRawClient(member);
  const failingMulti = request.multi([request.create('/c', '', 0, CREATE2), request.delete('/missing')]);
  await laterClient.send(failingMulti);
  await laterClient.send(request.create('/d', 'outside a multi', 0, CREATE2));
  await laterClient.send(request.multi([request.create('/e', 'ordinary')]));
  await stop(member);
  member.start({ launch: older });
  await waitForServingMembers(member);
  expect([await read(member, '/b'), await read(member, '/e')]).toEqual(['second', 'ordinary']);
});
