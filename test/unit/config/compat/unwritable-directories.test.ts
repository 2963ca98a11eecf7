import { expect, it } from 'vitest';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import { createFakeMachine, type MachineDescription } from '../../../support/fake-machine.ts';

const [CONF, LOGS] = ['/dev/shm/zk-entrypoint-conf', '/dev/shm/zk-entrypoint-logs'];

it.each<[string, string[], MachineDescription, string[]]>([
  ['only a data volume', ['/data'], {}, [CONF, LOGS]],
  ['the mounts of the official image', ['/data', '/conf', '/logs'], {}, [CONF, '/logs']],
  ['chosen directories', ['/data'], { variables: { ZK_CONF_DIR: '/a', ZOO_LOG_DIR: '/b' } }, ['/a', '/b']],
  [
    'a file of the user',
    ['/data'],
    { files: { '/opt/zookeeper/conf/java.env': 'A=b' } },
    ['/opt/zookeeper/conf', LOGS],
  ],
])(
  'with a read-only root file system, only unused default directories are replaced (case: %s)',
  async (_case, mounts, { variables, ...files }, expected) => {
    const machine = createFakeMachine({
      ...files,
      variables: { ZOO_MY_ID: '1', ...variables },
      release: '3.9.6',
    });
    const isMounted = (path: string) => mounts.includes(path);
    const { settings } = await resolveConfig(
      { ...machine, otherImageDirectoryInspector: { isMounted, isWritable: isMounted } },
      { versionAssumption: { kind: 'nothing' } },
    );
    expect([settings.confDir, settings.logDir]).toEqual(expected);
  },
);
