import type { Namespace } from '../cluster-ensemble/namespace.ts';
import { readDocumentedCommands } from './documentation.ts';

/** Runs the commands under a heading of the backup or recovery page. */
export function runDocumented(namespace: Namespace, heading: string, variables = ''): Promise<string> {
  const page = heading.startsWith('Restore') ? 'docs/recovery.md' : 'docs/backup.md';
  return namespace.shell(`${variables}\n${readDocumentedCommands(page, heading)}`);
}

export const runBackupJob = (namespace: Namespace) => runDocumented(namespace, '4. Take the first backup');

/** Lists the stored archives with `kubectl zk backups`, and saves the newest one as zk.tar. Returns their names. */
export async function fetchNewestArchive(namespace: Namespace, flags = ''): Promise<string[]> {
  const names = (await namespace.shell(`kubectl zk backups ${flags}`)).match(/^zk-\S+\.tar/gm) ?? [];
  await namespace.shell(`kubectl zk backups ${flags} --get ${names.at(-1)} > zk.tar`);
  return names;
}
