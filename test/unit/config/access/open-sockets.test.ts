import { expect, it } from 'vitest';
import { addOpenSockets } from '../../../../src/config/access/open-sockets.ts';
import { admitAnyone } from '../../../../src/config/access/port-access.ts';

it.each<[predicted: string, open: string[], shown: string[]]>([
  ['127.0.0.1', ['::'], ['*']],
  ['127.0.0.1', ['127.0.0.1', '10.0.0.1'], ['127.0.0.1', '10.0.0.1']],
  ['*', ['0.0.0.0', '::'], ['*']],
  ['zk-0', ['10.0.0.1'], ['zk-0']],
  ['unknown', ['10.0.0.1'], ['10.0.0.1']],
  ['zk-0', [], ['zk-0']],
])('a port that is expected on %s and open on %j is shown on %j', (address, open, shown) => {
  const predicted = { name: 'client', port: 2181, address, encryption: 'none', ...admitAnyone() } as const;
  const sockets = open.map((each) => ({ address: each, port: 2181 }));
  expect(addOpenSockets([predicted], sockets)).toEqual(
    shown.map((each) => ({ ...predicted, address: each })),
  );
});
