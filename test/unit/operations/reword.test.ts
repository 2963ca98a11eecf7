import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { formatMemberCommand } from '../../../src/operations/io/command-executor.ts';
import { rewordForMembers } from '../../../src/operations/restore/reword.ts';

const SOURCE = join(import.meta.dirname, '../../../src');
const reword = (text: string) =>
  rewordForMembers(text, {
    formatCommand: (command) => `zk-entrypoint ${command} --exec '$&'`,
    statusCommand: 'ssh zk1 zk-entrypoint status',
  });

it('no message of a restore names kubectl, or a command that only the plugin has', () => {
  const files = globSync(
    [
      'backup/*.ts',
      'backup/io/*.ts',
      'cli/wait-for-restore.ts',
      'cli/commands/restore-step.ts',
      'operations/restore/{commands,reports,steps,transaction}.ts',
    ],
    { cwd: SOURCE },
  );
  const messages = files
    .flatMap((file) => readFileSync(join(SOURCE, file), 'utf8').split('\n'))
    .filter((line) => line.includes('kubectl') && !/^\s*(\/\/|\/?\*)/.test(line));
  expect(messages.length).toBeGreaterThan(10);
  expect(
    messages
      .map(reword)
      .filter((line) => /kubectl|POD|(?<!ssh zk1 )zk-entrypoint (?!restore|.* in that member)/.test(line)),
  ).toEqual([]);
});

it('an offered change selects the same members', () => {
  expect(reword('run kubectl zk restore --undo again')).toBe(
    "run zk-entrypoint restore --undo --exec '$&' again",
  );
});

it.each([
  ['docker compose exec -T', [], 'docker compose exec -T zk1 zk-entrypoint status'],
  ['ssh {} docker exec -i zk', [], 'ssh zk1 docker exec -i zk zk-entrypoint status'],
  ['ssh', ['--env-file=/etc/zk.env'], 'ssh zk1 zk-entrypoint status --env-file=/etc/zk.env'],
])('the status command goes through --exec %s', (template, memberFlags, command) => {
  expect(formatMemberCommand({ template, memberFlags }, 'zk1', 'status')).toBe(command);
});
