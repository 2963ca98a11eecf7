import { readDocumentedBlocks } from '../cluster/documentation.ts';
import { NAMESPACE } from './site.ts';

/** The value of every PASSWORD in the manual. */
export const PASSWORD = 'correct-horse-battery';

/** Where the site has the Secret that the manual mounts at /tls. A site can add files only to /etc. */
export const CLIENT_DIRECTORY = '/etc/zk-client';

/** Returns the code blocks under a heading of the manual. Only the placeholders and the Secret's path are replaced. */
export function readExamples(
  heading: string,
  language: string,
  page = 'docs/applications.md',
): [string, ...string[]] {
  const fillIn = (text: string) =>
    text
      .replaceAll('NAMESPACE', NAMESPACE)
      .replaceAll('PASSWORD', PASSWORD)
      .replaceAll('/tls/', `${CLIENT_DIRECTORY}/`);
  const [first, ...others] = readDocumentedBlocks(page, heading, language);
  return [fillIn(first), ...others.map(fillIn)];
}

/** Applies the manual's variation for an ensemble without TLS: only the first lines stay, with the plaintext port. */
export function withoutTls(example: string, keptLines: number): string {
  return example.split('\n').slice(0, keptLines).join('\n').replaceAll(':3181', ':2181');
}

/** Returns the JVM flags of the manual's client pod. */
export function readClientPodFlags(): string {
  const [commands] = readExamples('Start a client pod', 'sh', 'docs/clients.md');
  return commands.match(/-Dzookeeper\S+/g)?.join(' ') ?? '';
}
