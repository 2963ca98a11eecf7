import { expect, it } from 'vitest';
import { failWith, MemoryCluster } from './memory-cluster.ts';

const listChanges = ({ calls }: MemoryCluster) => calls.filter((call) => call.includes('log-level'));

it.each([
  ['log-level debug', [0, 1, 2], 'DEBUG --for=600000ms'],
  ['log-level WARN zk-1 --logger a.B --for 1s', [1], 'WARN --logger=a.B --for=1000ms'],
  ['log-level DEBUG --dry-run', [], ''],
])('%s', async (line, ordinals, args) => {
  const cluster = new MemoryCluster();
  expect(await cluster.run(line)).toMatchObject({ exitCode: 0 });
  expect(listChanges(cluster)).toEqual(ordinals.map((id) => `exec zk-${id} zk-entrypoint log-level ${args}`));
});

it('log-level changes the other members if one cannot', async () => {
  const cluster = new MemoryCluster();
  cluster.answer = (pod) => (pod === 'zk-0' ? failWith(64, "error: unknown command 'log-level'") : undefined);
  expect(await cluster.run('log-level DEBUG')).toMatchObject({
    exitCode: 1,
    output: expect.stringContaining('zk-0: its image is too old'),
  });
  expect(listChanges(cluster)).toHaveLength(3);
});

it.each([
  ['log-level TRACE', 'logs passwords at TRACE'],
  ['log-level DEBUG --logger "/><x', 'Java class or package'],
])('%s is refused', async (line, message) => {
  const output = expect.stringContaining(message);
  expect(await new MemoryCluster().run(line)).toMatchObject({ exitCode: 64, output });
});
