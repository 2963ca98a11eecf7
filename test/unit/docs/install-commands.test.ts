import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

it.each(['install.md', 'recovery.md'])(
  'every installation of the release zk in %s creates the Services of the recommended connection string',
  (page) => {
    const text = readFileSync(join(import.meta.dirname, '../../../docs', page), 'utf8');
    const commands = text.replaceAll('\\\n', '').match(/^ *helm install zk .*/gm) ?? [];
    expect(commands).not.toEqual([]);
    for (const command of commands) expect(command).toContain('service.perMember.internal=true');
  },
);
