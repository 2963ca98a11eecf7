import { readDocumentedBlocks } from '../cluster/documentation.ts';
import { NAMESPACE } from './site.ts';

/** The value of every PASSWORD in the manual. */
export const PASSWORD = 'correct-horse-battery';

/** Returns the code blocks under a heading of the manual. Only the placeholders are replaced. */
export function readExamples(
  heading: string,
  language: string,
  page = 'docs/applications.md',
): [string, ...string[]] {
  const fillIn = (text: string) => text.replaceAll('NAMESPACE', NAMESPACE).replaceAll('PASSWORD', PASSWORD);
  const [first, ...others] = readDocumentedBlocks(page, heading, language);
  return [fillIn(first), ...others.map(fillIn)];
}
