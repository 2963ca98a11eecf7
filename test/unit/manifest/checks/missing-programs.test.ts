import { expect, it } from 'vitest';
import { buildCheckResult } from '../../../../src/manifest/result.ts';

function checkCommand(script: string, image = 'zk-entrypoint:3.9'): string {
  const container = { image, command: ['/bin/bash', '-c', script] };
  const { findings } = buildCheckResult({
    title: 'zk',
    pods: [],
    findings: [],
    access: [],
    container,
    imageProfile: undefined,
  });
  return findings
    .map(({ severity, problem }) => `${severity} ${/calls (.*), which/.exec(problem)?.[1] ?? '-'}`)
    .join();
}

it.each([
  ['chown -R zookeeper /data\nexec gosu zookeeper zkServer.sh start-foreground\n', 'error gosu'],
  ['mkdir -p /data && /usr/local/bin/gosu zookeeper zkServer.sh start-foreground', 'error gosu'],
  ['su-exec zookeeper zkServer.sh start-foreground', 'error su-exec'],
  ['if [ "$(id -u)" = 0 ]; then exec gosu zookeeper "$0"; fi; zkServer.sh start-foreground', 'note gosu'],
  ['apt-get install -y gosu; exec gosu zookeeper zkServer.sh start-foreground', 'note gosu'],
  ['ZONE=$(curl -s zones); zkServer.sh start-foreground', 'note curl'],
  ['echo no gosu here # ; exec gosu\nzkServer.sh start-foreground', 'note -'],
  ['exec /tools/gosu zookeeper zkServer.sh start-foreground', 'note -'],
])('the command %j gives: %s', (script, expected) => {
  expect(checkCommand(script)).toBe(expected);
});

it('a custom image may have the program', () => {
  expect(checkCommand('exec gosu zookeeper zkServer.sh start-foreground', 'example/zk')).toBe('note -');
});
