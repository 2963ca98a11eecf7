import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { describe, expect, it } from 'vitest';
import { createTempDirectory } from '../../support/run-program.ts';

const distPath = (name: string) => join(import.meta.dirname, `../../../dist/${name}`);
const readBundle = (name: string) => readFileSync(distPath(`${name}.cjs`), 'utf8');

interface Metafile {
  readonly outputs: Readonly<Record<string, { readonly inputs: Readonly<Record<string, unknown>> }>>;
}

/** Returns the npm packages that a bundle contains. */
function packagesIn(name: string): string[] {
  const { outputs } = JSON.parse(readFileSync(distPath('metafile-cjs.json'), 'utf8')) as Metafile;
  const inputs = Object.keys(outputs[`dist/${name}.cjs`]?.inputs ?? {});
  const packages = inputs.flatMap((input) => /node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(input)?.[1] ?? []);
  return [...new Set(packages)].toSorted();
}

/** Returns the built-in Node modules that a bundle loads, except for those that Node always loads at startup. */
function loadedBy(name: string): string[] {
  const script = `
    const before = new Set(process.moduleLoadList);
    require(process.argv[1]);
    const more = process.moduleLoadList.filter((each) => !before.has(each));
    require('node:fs').writeSync(1, more.join('\\n'));
    process.exit(0);`;
  const { stdout } = execaSync(process.execPath, ['-e', script, distPath(`${name}.cjs`)]);
  return stdout.split('\n').flatMap((line) => /^NativeModule ([a-z_/0-9]+)$/.exec(line)?.[1] ?? []);
}

describe('the JavaScript bundles in dist/', () => {
  it('probe.cjs is smaller than 25 kB, because it is loaded each time a probe command runs', () => {
    expect(readBundle('probe').length / 1_000).toBeLessThan(25);
  });

  // A single non-ASCII character makes V8 store the whole source with two bytes per character.
  it.each(['start', 'probe', 'main'])(
    'the bundle %s.cjs contains only ASCII characters, which V8 stores in less memory',
    (name) => {
      expect(/[^\0-\x7f]/.exec(readBundle(name))).toBeNull();
    },
  );

  it('the supervisor bundle (start.cjs) omits the commander and yaml packages, and the probe bundle (probe.cjs) contains no npm package', () => {
    expect(packagesIn('start')).toEqual(expect.arrayContaining(['pino', 'execa']));
    expect(packagesIn('start').filter((name) => ['commander', 'yaml'].includes(name))).toEqual([]);
    expect(packagesIn('probe')).toEqual([]);
  });

  it('the npm package has a license notice for every bundled package', () => {
    const sections = readFileSync(distPath('THIRD-PARTY-NOTICES.txt'), 'utf8').split(/^={80}\n/m);
    for (const name of ['main', 'start'].flatMap(packagesIn))
      expect(
        sections.find((text) => text.startsWith(`${name} `)),
        name,
      ).toMatch(/copyright/i);
    const { files } = JSON.parse(readFileSync(distPath('../package.json'), 'utf8'));
    expect(files).toContain('dist/THIRD-PARTY-NOTICES.txt');
  });

  it('to save memory, the supervisor bundle (start.cjs) does not load Node modules that only optional features need', () => {
    const optional = ['tls', 'zlib', 'dns', 'cluster', 'inspector', 'http'];
    const loaded = loadedBy('start');
    expect(optional.filter((name) => loaded.includes(name))).toEqual([]);
    // The supervisor needs child_process. Finding it in the list proves that the test can detect loaded modules.
    expect(loaded).toContain('child_process');
  });
});

describe('the V8 code cache', () => {
  /** Writes a small JavaScript bundle and runs it once, so that V8's code cache file for the bundle exists. */
  function prepareCachedBundle() {
    const directory = createTempDirectory();
    const path = join(directory, 'bundle.cjs');
    const run = (output: string, ...flags: string[]) => {
      writeFileSync(path, `(function say() { console.log('${output}') })()`);
      const load = 'require(process.argv[1])(process.argv[2])';
      return execaSync(process.execPath, [...flags, '-e', load, distPath('../bin/compiled.js'), path]).stdout;
    };
    run('one');
    const cachePath = join(
      directory,
      readdirSync(directory).find((name) => name.endsWith('.compiled')) ?? 'none',
    );
    return { run, cachePath, directory };
  }

  it('the cache file is reused for an unchanged bundle, but not for a different bundle of the same length', () => {
    const { run, cachePath } = prepareCachedBundle();
    const { ino } = statSync(cachePath);
    expect([run('one'), statSync(cachePath).ino]).toEqual(['one', ino]);
    expect(run('two')).toBe('two');
  });

  it('the cache file is replaced if any part of it is corrupt', () => {
    const { run, cachePath } = prepareCachedBundle();
    const intact = readFileSync(cachePath);
    for (let start = 0; start < intact.length; start += 100) {
      const corrupt = Buffer.from(intact).fill(0xff, start, Math.min(start + 100, intact.length));
      writeFileSync(cachePath, corrupt);
      expect(run('one')).toBe('one');
      expect(readFileSync(cachePath).equals(corrupt)).toBe(false);
    }
  });

  it('the bundle still runs if the cache file is truncated, was made with other V8 flags, or cannot be replaced', () => {
    const { run, cachePath, directory } = prepareCachedBundle();
    truncateSync(cachePath, statSync(cachePath).size - 100);
    expect([run('one'), run('one', '--no-lazy')]).toEqual(['one', 'one']);
    rmSync(cachePath);
    mkdirSync(cachePath);
    expect([run('one'), readdirSync(directory).length]).toEqual(['one', 2]);
  });
});
