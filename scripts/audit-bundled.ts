// Fails if a package in the bundles has a known vulnerability. All packages are devDependencies, so
// `npm audit --omit=dev` would see none of them, and plain `npm audit` also fails for the build and test tools.
import { readFileSync } from 'node:fs';
import { execa } from 'execa';
import { listPackageDirectories } from './generate/notices.ts';

interface Vulnerability {
  readonly name: string;
  /** The directories in which an affected version is installed. */
  readonly nodes: readonly string[];
  /** The package's own advisories, and the names of its vulnerable dependencies. */
  readonly via: readonly (
    | string
    | { readonly severity: string; readonly title: string; readonly url: string }
  )[];
}

const { inputs } = JSON.parse(readFileSync('dist/metafile-cjs.json', 'utf8'));
const bundled = listPackageDirectories(Object.keys(inputs));
const { stdout, stderr } = await execa('npm', ['audit', '--json', '--include=dev'], { reject: false });
const report: { readonly vulnerabilities?: Readonly<Record<string, Vulnerability>> } = JSON.parse(
  stdout || '{}',
);
if (report.vulnerabilities === undefined) {
  console.error(`npm audit returned no report, so nothing was checked:\n${stderr}`);
  process.exit(69);
}
const advisories = Object.values(report.vulnerabilities)
  .filter(({ nodes }) => nodes.some((directory) => bundled.includes(directory)))
  .flatMap(({ name, via }) =>
    via.flatMap((cause) =>
      typeof cause === 'string' ? [] : `${name} (${cause.severity}): ${cause.title}, ${cause.url}`,
    ),
  );
console.log(
  [...advisories, `Advisories for the ${bundled.length} bundled packages: ${advisories.length}`].join('\n'),
);
process.exitCode = advisories.length === 0 ? 0 : 1;
