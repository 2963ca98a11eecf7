import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineConfig, type Options } from 'tsup';
import { generateNotices, listPackageDirectories } from './scripts/generate/notices.ts';
import * as severityTables from './src/findings/severities.ts';

type Plugin = NonNullable<Options['esbuildPlugins']>[number];

/** Reduces package.json to the version, which is the only field that the program reads. */
const packageVersionOnly: Plugin = {
  name: 'package-version-only',
  setup({ onLoad }) {
    onLoad({ filter: /package\.json$/ }, ({ path }) => {
      if (path !== join(import.meta.dirname, 'package.json')) return undefined;
      const { version } = JSON.parse(readFileSync(path, 'utf8'));
      return { contents: JSON.stringify({ version }), loader: 'json' };
    });
  },
};

/** Evaluates severities.ts at build time, so that the supervisor does not keep the texts of all finding codes in memory. */
const inlineSeverities: Plugin = {
  name: 'inline-severities',
  setup({ onLoad }) {
    onLoad({ filter: /\/findings\/severities\.ts$/ }, () => ({
      contents: Object.entries(severityTables)
        .map(([name, table]) => `export const ${name} = ${JSON.stringify(table)};`)
        .join('\n'),
    }));
  },
};

/** Writes the licenses of the bundled packages next to the bundles, because they must accompany every copy. */
const writeNotices: Plugin = {
  name: 'write-notices',
  setup({ onEnd, initialOptions: { outdir = 'dist' } }) {
    onEnd(({ metafile }) => {
      if (metafile === undefined) return; // The build has failed.
      const notices = generateNotices(listPackageDirectories(Object.keys(metafile.inputs)));
      mkdirSync(outdir, { recursive: true });
      writeFileSync(join(outdir, 'THIRD-PARTY-NOTICES.txt'), notices);
    });
  },
};

const PLUGIN_NEEDS_NODE = 'kubectl zk needs Node.js 26 or later on PATH';

/**
 * Node.js would take a copy without a file extension for an ES module if a package.json above it says so. The version is
 * checked first, because an older Node.js may be unable to parse the file.
 */
const PLUGIN_LOADER = [
  `if (parseInt(process.versions.node) < 26) { console.error("${PLUGIN_NEEDS_NODE}"); process.exit(69); }`,
  'require("vm").compileFunction(require("fs").readFileSync(process.argv[1], "utf8"), ["require"])(require)',
].join(' ');

/**
 * Like bin/zk-entrypoint, the plugin is both a shell script and JavaScript, and ignores the variables for Node.js
 * applications. Without `--`, Node.js would read --env-file.
 * `node kubectl-zk` bypasses the loader, so the file must also run as an ES module, which has no `require`.
 */
const PLUGIN_HEADER = `#!/bin/sh
':' //; unset NODE_OPTIONS NODE_USE_ENV_PROXY; command -v node >/dev/null && exec node -e '${PLUGIN_LOADER}' -- "$0" "$@"; echo '${PLUGIN_NEEDS_NODE}' >&2; exit 69
'use strict';
var require = require ?? process.getBuiltinModule('module').createRequire(process.execPath);
`;

const makePluginExecutable: NonNullable<Options['plugins']>[number] = {
  name: 'make-plugin-executable',
  renderChunk(code, chunk) {
    if (!chunk.path.endsWith('kubectl-zk.cjs')) return undefined;
    chunk.mode = 0o755;
    return { code: PLUGIN_HEADER + code };
  },
};

/**
 * Builds self-contained bundles, so that the package has no runtime dependencies: the full CLI, smaller ones for
 * `start` and for the probes, which save memory in every container, and the kubectl plugin.
 */
export default defineConfig({
  entry: {
    main: 'src/cli/entry/main.ts',
    start: 'src/cli/entry/start.ts',
    probe: 'src/cli/entry/probe.ts',
    'kubectl-zk': 'src/cli/entry/kubectl-zk.ts',
  },
  outDir: 'dist',
  format: 'cjs',
  outExtension: () => ({ js: '.cjs' }),
  target: 'node26',
  platform: 'node',
  noExternal: [/.*/],
  splitting: false,
  minify: true,
  // The metafile lists the bundled packages, for the license notices, the SBOM and the vulnerability scan.
  metafile: true,
  // Keeps ws from looking for its optional native modules.
  env: { WS_NO_BUFFER_UTIL: '1', WS_NO_UTF_8_VALIDATE: '1' },
  plugins: [makePluginExecutable],
  esbuildPlugins: [inlineSeverities, packageVersionOnly, writeNotices],
  // Compile import() to require(), because bin/compiled.js runs the bundles without an ES module loader.
  esbuildOptions(options) {
    options.supported = { ...options.supported, 'dynamic-import': false };
  },
  clean: true,
});
