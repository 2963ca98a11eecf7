import { readDocumentedCommands } from './documentation.ts';
import type { Namespace } from './namespace.ts';

/** Runs the commands under a heading of the backup or recovery page. */
export function runDocumented(namespace: Namespace, heading: string, variables = ''): Promise<string> {
  const page = heading.startsWith('Restore') ? 'docs/recovery.md' : 'docs/backup.md';
  return namespace.shell(`${variables}\n${readDocumentedCommands(page, heading)}`);
}

export const runBackupJob = (namespace: Namespace) => runDocumented(namespace, '4. Take the first backup');
