import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { REPOSITORY } from '../cluster-ensemble/cluster.ts';
import type { Namespace } from '../cluster-ensemble/namespace.ts';

/** Returns the commands in the first `sh` block under a heading of a documentation page. */
export function readDocumentedCommands(page: string, heading: string): string {
  return readDocumentedBlocks(page, heading)[0];
}

/** Returns the text of each code block in the given language under a heading of a documentation page. */
export function readDocumentedBlocks(page: string, heading: string, language = 'sh'): [string, ...string[]] {
  const sections = readFileSync(join(REPOSITORY, page), 'utf8').split(/^#{2,} /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`));
  const block = new RegExp(`^ *\`\`\`${language}\\n(.*?)^ *\`\`\`$`, 'gms');
  const [first, ...others] = [...(section?.matchAll(block) ?? [])].map(([, commands = '']) => commands);
  if (first === undefined) throw new Error(`${page} has no ${language} block under the heading "${heading}"`);
  return [first, ...others];
}

/**
 * Installs stubs for the documented commands that need a registry. The nodes already have the images, so nothing is built or
 * pushed. The `docker` stub fails unless it gets a name that the build has produced.
 */
export function stubRegistry(namespace: Namespace): void {
  const writeScript = (path: string, body: string) =>
    namespace.writeFile(path, `#!/bin/sh\n${body}\n`, 0o755);
  writeScript(
    'scripts/build-image',
    '[ "$1 $2" = "--with-backup --tag" ] && printf "%s\\n" "$3" "$3-backup" >built-images',
  );
  writeScript('bin/docker', '[ "$1" = push ] && grep -qxF "$2" built-images');
}
