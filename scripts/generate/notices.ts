import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Lists the directories of the npm packages that a build's input files come from. */
export function listPackageDirectories(inputPaths: readonly string[]): string[] {
  const directories = inputPaths.flatMap(
    (path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? [],
  );
  return [...new Set(directories)].toSorted();
}

/**
 * Returns the license and notice files of the bundled packages as one text. It throws if a package has no license
 * file, because most licenses allow redistribution only with their text.
 */
export function generateNotices(packageDirectories: readonly string[]): string {
  const sections = packageDirectories.map((directory) => {
    const readText = (file: string) => readFileSync(join(directory, file), 'utf8');
    const { name, version, license } = JSON.parse(readText('package.json'));
    const files = readdirSync(directory).filter((file) => /^(licen[cs]e|copying|notice)\b/i.test(file));
    if (files.every((file) => /^notice/i.test(file)))
      throw new Error(`${directory} is bundled, but has no license file to distribute with it`);
    const texts = files.toSorted().map((file) => readText(file).replaceAll('\r\n', '\n').trim());
    return [`${name} ${version}${typeof license === 'string' ? ` (${license})` : ''}`, ...texts].join('\n\n');
  });
  const introduction = 'zk-entrypoint contains code from the following npm packages.';
  return `${[introduction, ...sections].join(`\n\n${'='.repeat(80)}\n`)}\n`;
}
