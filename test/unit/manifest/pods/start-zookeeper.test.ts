import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { getVariableForFlag } from '../../../../src/config/start-zookeeper-flags.ts';
import { parseStartZookeeperFlags } from '../../../../src/manifest/pods/start-zookeeper.ts';

it.each<[string, Readonly<Record<string, string>>]>([
  [
    'start-zookeeper --servers=3 --heap="1 G" && echo --x=1',
    { ZK_REPLICAS: '3', ZK_HEAP_SIZE: '1 G', START_ZOOKEEPER_FLAGS: 'servers heap' },
  ],
  [
    'sh -c start-zookeeper \\\n  --servers=3 \\\n --client_port=2182',
    { ZK_REPLICAS: '3', ZK_CLIENT_PORT: '2182', START_ZOOKEEPER_FLAGS: 'servers client_port' },
  ],
  ['start-zookeeper', { ZK_REPLICAS: '1' }],
  ['zkServer.sh start', {}],
])(
  'the flags of a start-zookeeper command are translated into ZK_* variables (command %j gives %j)',
  (line, variables) => {
    expect(Object.fromEntries(parseStartZookeeperFlags(line, () => false))).toEqual(variables);
  },
);

it('the manifest check maps each start-zookeeper flag to the same variable that `start-zookeeper --help` documents', () => {
  const script = join(import.meta.dirname, '../../../../image/bin/start-zookeeper');
  const help = spawnSync('bash', [script, '--help'], { encoding: 'utf8' }).stdout;
  const documentedFlags = [...help.matchAll(/^ {2}--(\w+) +([A-Z_]+) /gm)].map(([, flag = '', name]) => [
    flag,
    name,
  ]);
  expect(documentedFlags.length).toBeGreaterThan(10);
  expect(documentedFlags).toEqual(documentedFlags.map(([flag = '']) => [flag, getVariableForFlag(flag)]));
});
