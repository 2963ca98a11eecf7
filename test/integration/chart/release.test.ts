import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { HELM_PATH, runHelm, tryRenderChart } from '../../support/helm.ts';
import { createTempDirectory } from '../../support/run-program.ts';

const root = join(import.meta.dirname, '../../..');
const MONITORED = { metrics: { podMonitor: { enabled: true }, prometheusRule: { enabled: true } } };
const RUNBOOK = 'https://git.example/team/zk/blob/v0.1.0/docs/runbook.md';

const findAll = (text: string, key: string) =>
  [...text.matchAll(new RegExp(`^ +${key}: "?([^"\\n]+)`, 'gm'))].map(([, value]) => value ?? '');
const findRunbooks = (text: string) =>
  new Set(findAll(text, 'runbook_url').map((url) => url.replace(/#zookeeper[a-z]+$/, '')));

/**
 * Runs the `prepare-release` step of the given job in the release workflow. The step edits files, so it runs
 * on a temporary copy of them.
 */
async function prepareRelease(job: string, IMAGE = 'registry.example/team/zk') {
  const cwd = createTempDirectory();
  for (const path of ['chart', 'image/monitoring', 'package.json'])
    cpSync(join(root, path), join(cwd, path), { recursive: true });
  const { jobs } = parse(readFileSync(join(root, '.github/workflows/release.yml'), 'utf8'));
  const { run } = jobs[job].steps.find((step: { run?: string }) => step.run?.includes('prepare-release'));
  const env = {
    IMAGE,
    VERSION: '0.1.0',
    GITHUB_SERVER_URL: 'https://git.example',
    GITHUB_REPOSITORY: 'team/zk',
    GITHUB_REF_NAME: 'v0.1.0',
  };
  const command = run.replace('node scripts/', `"${process.execPath}" ${root}/scripts/`);
  const { exitCode } = await execa('bash', ['-ec', command], { cwd, env, reject: false });
  return { cwd, exitCode };
}

describe.skipIf(HELM_PATH === '')('the released chart', () => {
  it('by default, the chart uses the image and the runbook URL that were published with the same release', async () => {
    const { cwd, exitCode } = await prepareRelease('package');
    expect(exitCode).toBe(0);
    await runHelm('package', join(cwd, 'chart'), '--destination', cwd);
    const { stdout, stderr } = await tryRenderChart(MONITORED, {
      chartPath: join(cwd, 'zookeeper-0.1.0.tgz'),
    });
    expect(new Set(findAll(stdout, 'image')), stderr).toEqual(new Set(['registry.example/team/zk:0.1.0']));
    const rules = ['zookeeper-rules', 'prometheus-rule'].map((name) =>
      readFileSync(join(cwd, `image/monitoring/${name}.yaml`), 'utf8'),
    );
    for (const text of [stdout, ...rules]) expect(findRunbooks(text)).toEqual(new Set([RUNBOOK]));
  });

  it.each(['/', 'registry.example/', '/team/zk', 'registry.example/Team/zk'])(
    'preparing a release fails with a usage error if the image name is invalid (name: "%s")',
    async (image) => {
      expect((await prepareRelease('package', image)).exitCode).toBe(64);
    },
  );
});

describe.skipIf(HELM_PATH === '')('metrics.prometheusRule.runbookUrl', () => {
  const render = (runbookUrl: string) =>
    tryRenderChart({ metrics: { ...MONITORED.metrics, prometheusRule: { enabled: true, runbookUrl } } });

  it('the runbook_url of every alert starts with the configured runbookUrl', async () => {
    const url = 'https://wiki.example/page?id=1&space=MEMBERS';
    expect(findRunbooks((await render(url)).stdout)).toEqual(new Set([url]));
  });

  it.each(['wiki.example/zk', 'https://wiki.example/zk#top'])(
    'the chart rejects a runbookUrl that has no scheme or has a fragment (URL: %s)',
    async (url) => {
      expect(await render(url)).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('runbookUrl') });
    },
  );
});

/**
 * Finds the step of a release workflow job that contains `command`, runs it, and returns its output. docker, cosign
 * and scripts/build-image are replaced with stubs that only print their arguments.
 */
async function traceStep(job: string, command: string, ARCH = ''): Promise<string> {
  const { jobs } = parse(readFileSync(join(root, '.github/workflows/release.yml'), 'utf8'));
  const { run } = jobs[job].steps.find((step: { run?: string }) => step.run?.includes(command));
  const stubs = ['docker', 'cosign', 'scripts/build-image'].map((name) => `${name}() { echo "${name} $*"; }`);
  const env = { IMAGE: 'zk', VERSION: '0.1.0', ARCH };
  return (await execa('bash', ['-ec', [...stubs, run].join('\n')], { cwd: createTempDirectory(), env }))
    .stdout;
}

it.each(['', '-plain', '-root', '-backup'])(
  'the release workflow publishes every image variant for amd64 and arm64 (tag: 0.1.0%s)',
  async (suffix) => {
    const tag = `zk:0.1.0${suffix}`;
    const staged = await traceStep('stage', 'imagetools create');
    for (const arch of ['amd64', 'arm64']) {
      expect(await traceStep('image', 'docker save', arch)).toContain(` ${tag}-${arch}`);
      expect(staged.split('\n')).toContain(`docker push ${tag}-${arch}`);
    }
    expect(staged).toContain(`--tag ${tag} ${tag}-amd64 ${tag}-arm64`);
  },
);
