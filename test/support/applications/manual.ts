import { readDocumentedBlocks } from '../cluster/documentation.ts';
import { NAMESPACE } from './site.ts';

/** The value of every PASSWORD in the manual. */
export const PASSWORD = 'correct-horse-battery';

/** Returns the code blocks under a heading of docs/clients.md. Only the placeholders are replaced. */
export function readClientsPage(heading: string, language: string): [string, ...string[]] {
  const fillIn = (text: string) => text.replaceAll('NAMESPACE', NAMESPACE).replaceAll('PASSWORD', PASSWORD);
  const [first, ...others] = readDocumentedBlocks('docs/clients.md', heading, language);
  return [fillIn(first), ...others.map(fillIn)];
}
