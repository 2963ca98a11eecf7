import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { createTempDirectory, writeShellScript } from '../../support/run-program.ts';

/** Installs a `helm` that prints the name of its package. */
const MICROMAMBA = `for word; do [ "$last" != --prefix ] || prefix=$word; last=$word; done
mkdir -p "$prefix/bin" && printf '#!/bin/sh\\necho %s\\n' "$last" >"$prefix/bin/helm" && chmod +x "$prefix/bin/helm"`;

it('a cached tool is downloaded again only when its pinned version has changed', async () => {
  const checkout = createTempDirectory();
  for (const name of ['fetch-tool', 'lib/common.sh', 'lib/maven.sh'])
    cpSync(join(import.meta.dirname, '../../../scripts', name), join(checkout, 'scripts', name));
  writeShellScript(join(checkout, 'path/micromamba'), MICROMAMBA);
  const script = join(checkout, 'scripts/fetch-tool');
  const env = { PATH: `${checkout}/path:/usr/bin:/bin`, CI: 'true' };
  const fetchHelm = () => execa(script, ['helm'], { env, extendEnv: false });

  expect((await fetchHelm()).stderr).toContain('downloading');
  expect((await fetchHelm()).stderr).toBe('');

  writeFileSync(
    script,
    readFileSync(script, 'utf8').replace(/kubernetes-helm=4\S+/, 'kubernetes-helm=4.99.0'),
  );
  const { stdout: helm } = await fetchHelm();
  expect((await execa(helm)).stdout).toBe('kubernetes-helm=4.99.0');
});
