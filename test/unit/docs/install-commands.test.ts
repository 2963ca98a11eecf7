import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

function readInstallCommands(page: string) {
  const text = readFileSync(join(import.meta.dirname, '../../../docs', page), 'utf8');
  return text.replaceAll('\\\n', '').match(/^ *helm install zk .*/gm) ?? [];
}

it.each(['install.md', 'recovery.md'])(
  'every installation of the release zk in %s creates the Services of the recommended connection string',
  (page) => {
    const commands = readInstallCommands(page);
    expect(commands).not.toEqual([]);
    for (const command of commands) expect(command).toContain('service.perMember.internal=true');
  },
);

it('a recovery that enables backups keeps more archives than a year of hourly backups leaves', () => {
  const commands = readInstallCommands('recovery.md').filter((line) => line.includes('backup.enabled=true'));
  expect(commands).not.toEqual([]);
  for (const command of commands)
    expect(Number(/backup\.keep=(\d+)/.exec(command)?.[1]), command).toBeGreaterThan(366 * 24);
});
