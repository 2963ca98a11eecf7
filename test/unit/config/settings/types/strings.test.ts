import { describe, expect, it } from 'vitest';
import { dedicatedDirectory } from '../../../../../src/config/settings/types/strings.ts';

describe('validating a directory setting such as ZK_DATA_DIR', () => {
  it.each([
    '/',
    '//',
    '/etc',
    '/etc/',
    '/usr',
    '/usr/local',
    '/var',
    '/var/lib',
    '/var/log',
    '/proc/1',
    '/sys/fs',
    '/dev',
    '/root',
    '/home',
    '/tmp/../etc',
    '/data/../../usr/./lib',
  ])('a system directory such as /etc or /usr is rejected (path: %s)', (path) => {
    const problem = expect.stringContaining('is a system directory');
    expect(dedicatedDirectory.parse(path)).toMatchObject({ ok: false, problem });
  });

  it.each([
    '/data',
    '/logs',
    '/mnt',
    '/srv',
    '/tmp',
    '/opt',
    '/opt/zookeeper/conf',
    '/etc/zookeeper',
    '/var/lib/zookeeper',
    '/var/log/zookeeper',
    '/usr/share/zookeeper',
    '/home/zk',
    '/dev/shm',
    '/etcetera',
  ])('a path that is not a system directory is accepted (case: %s)', (path) => {
    expect(dedicatedDirectory.parse(path)).toEqual({ ok: true, value: path });
  });
});
