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
    for (const command of commands)
      expect(command).toMatch(/service\.perMember\.internal=true|values-production\.yaml/);
  },
);
