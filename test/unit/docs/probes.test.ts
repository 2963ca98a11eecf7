import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { matchRoute } from '../../../src/health/routes.ts';
import { createTempDirectory } from '../../support/run-program.ts';

const page = readFileSync(new URL('../../../docs/monitoring.md', import.meta.url), 'utf8');

it('docs/monitoring.md mentions only HTTP routes that exist', () => {
  const paths = page.match(/`\/[a-z]+`/g)?.map((path) => path.slice(1, -1)) ?? [];
  expect(paths.length).toBeGreaterThan(6);
  expect(paths.filter((path) => matchRoute(path) === undefined)).toEqual([]);
});

const hasPromtool = spawnSync('promtool', ['--version']).status === 0;
if (!hasPromtool)
  process.stderr.write('SKIPPED: promtool is not on PATH, so the scrape example was not validated\n');

it.skipIf(!hasPromtool)(
  'promtool accepts the example Prometheus scrape configuration in docs/monitoring.md',
  () => {
    const [, example = ''] = /^```yaml\n(scrape_configs[\s\S]*?)^```$/m.exec(page) ?? [];
    // Debian builds promtool without Kubernetes service discovery, so the test substitutes a static target.
    const discovery = /kubernetes_sd_configs:\n\s+- role: pod/;
    expect(example).toMatch(discovery);
    const path = join(createTempDirectory(), 'prometheus.yml');
    writeFileSync(path, example.replace(discovery, 'static_configs:\n      - targets: [pod:8090]'));
    const args = ['check', 'config', '--syntax-only', path];
    const { status, stderr } = spawnSync('promtool', args, { encoding: 'utf8' });
    expect(status, stderr).toBe(0);
  },
);
