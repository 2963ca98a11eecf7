import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { detectDefaultDirectories } from '../../../../src/config/io/default-directories.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

let directory = '';
beforeEach(() => {
  directory = createTempDirectory();
  mkdirSync(join(directory, 'user'));
  mkdirSync(join(directory, 'apache/bin'), { recursive: true });
  writeFileSync(join(directory, 'apache/bin/zkServer.sh'), '');
  mkdirSync(join(directory, 'links'));
  symlinkSync(join(directory, 'apache/bin/zkServer.sh'), join(directory, 'links/zkServer.sh'));
});

/** Returns the default directories that zk-entrypoint detects, as paths relative to the test's temporary directory. */
function detectDefaults(options: { isUser?: boolean; user?: string; has?: string[] }) {
  for (const name of options.has ?? []) mkdirSync(join(directory, name));
  const variables = { HOME: join(directory, options.user ?? 'user'), PATH: join(directory, 'links') };
  const system = { home: join(directory, 'opt'), data: join(directory, 'var') };
  const defaults = detectDefaultDirectories(variables, () => options.isUser ?? true, system);
  return Object.fromEntries([...defaults].map(([name, path]) => [name, path.slice(directory.length + 1)]));
}

const ZOOKEEPER = { ZK_HOME: 'apache' };

it('for a non-root user, the data, log and configuration directories default to the home directory, and ZooKeeper is located through PATH', () => {
  const userDirectory = 'user/.local/share/zookeeper';
  expect(detectDefaults({})).toEqual({
    ...ZOOKEEPER,
    ZK_DATA_DIR: `${userDirectory}/data`,
    ZK_DATA_LOG_DIR: `${userDirectory}/log`,
    ZK_CONF_DIR: `${userDirectory}/conf`,
    ZK_LOG_DIR: `${userDirectory}/logs`,
  });
});

// The three cases are: the user is root, the system data directory exists, and the user has no home directory. In these
// cases, defaulting to the home directory could put the data outside the data volume.
it.each([{ isUser: false }, { has: ['var'] }, { user: 'nonexistent' }])(
  'the data directories do not default to the home directory for root, without a home directory, or if a system data directory exists (case: %j)',
  (options) => {
    expect(detectDefaults(options)).toEqual(ZOOKEEPER);
  },
);

it('a ZooKeeper installed in the default system location takes precedence over the one on PATH', () => {
  expect(detectDefaults({ has: ['opt', 'var'] })).toEqual({});
});
