import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { CHART_VERSION, fetchToolOrSkip, HELM_PATH, runHelm, tryRenderChart } from '../../support/helm.ts';
import { reservePortBlock } from '../../support/local-ensemble/ports.ts';
import { createTempDirectory } from '../../support/run-program.ts';

const root = join(import.meta.dirname, '../../..');
const REGISTRY_PATH = fetchToolOrSkip('docker-registry');
const MONITORED = { metrics: { podMonitor: { enabled: true }, prometheusRule: { enabled: true } } };
const workflow = parse(readFileSync(join(root, '.github/workflows/release.yml'), 'utf8'));

const findAll = (text: string, key: string) =>
  [...text.matchAll(new RegExp(`^ +${key}: "?([^"\\n]+)`, 'gm'))].map(([, value]) => value ?? '');
const findRunbooks = (text: string) =>
  new Set(findAll(text, 'runbook_url').map((url) => url.replace(/#zookeeper[a-z]+$/, '')));

/** Returns the script of the step of a release job that contains `command`. */
const findStep = (job: string, command: string): string =>
  workflow.jobs[job].steps.find((step: { run?: string }) => step.run?.includes(command)).run;

/** Replaces programs with functions that only print their arguments. */
const stub = (...names: readonly string[]) =>
  names.map((name) => `${name}() { echo "${name} $*"; }`).join('\n');

/** Runs the `prepare-release` step of the release workflow. The step edits files, so it runs on a copy of them. */
async function prepareRelease(IMAGE: string, VERSION: string) {
  const cwd = createTempDirectory();
  for (const path of ['chart', 'image/monitoring', 'package.json', 'README.md', 'docs/install.md'])
    cpSync(join(root, path), join(cwd, path), { recursive: true });
  const chartFile = join(cwd, 'chart/Chart.yaml');
  writeFileSync(chartFile, readFileSync(chartFile, 'utf8').replace(CHART_VERSION, VERSION));
  const env = { IMAGE, VERSION, GITHUB_SERVER_URL: 'https://git.example', GITHUB_REPOSITORY: 'team/zk' };
  const command = findStep('package', 'prepare-release').replace(
    'node scripts/',
    `"${process.execPath}" ${root}/scripts/`,
  );
  const { exitCode, stderr } = await execa('bash', ['-ec', command], { cwd, env, reject: false });
  return { cwd, exitCode, stderr };
}

/** Starts an OCI registry on loopback for the current test, and returns its address. */
async function useRegistry(): Promise<string> {
  const directory = createTempDirectory();
  const { ports, release } = await reservePortBlock(1);
  const addr = `127.0.0.1:${ports[0]}`;
  const config = { version: '0.1', http: { addr }, storage: { filesystem: { rootdirectory: directory } } };
  writeFileSync(join(directory, 'config.yaml'), stringify(config));
  const registry = execa(REGISTRY_PATH, ['serve', join(directory, 'config.yaml')], {
    reject: false,
    stdio: 'ignore',
  });
  onTestFinished(async () => {
    registry.kill();
    await registry;
    release();
  });
  await expect.poll(async () => (await fetch(`http://${addr}/v2/`)).status).toBe(200);
  return addr;
}

describe.skipIf(HELM_PATH === '' || REGISTRY_PATH === '')('the released chart', () => {
  it.each(['1.2.3', '1.3.0-rc.1'])(
    'version %s is pushed as in the workflow, and a parent chart that depends on it uses the image of that release',
    async (VERSION) => {
      const registry = await useRegistry();
      const IMAGE = `${registry}/team/zk`;
      const { cwd, exitCode, stderr } = await prepareRelease(IMAGE, VERSION);
      expect(exitCode, stderr).toBe(0);
      await runHelm('package', join(cwd, 'chart'), '--destination', cwd);
      const runStep = (job: string, command: string) => {
        const script = [
          stub('cosign', 'docker'),
          `helm() { '${HELM_PATH}' "$@" --plain-http; }`,
          findStep(job, command),
        ];
        const env = { IMAGE, VERSION, GITHUB_ACTOR: 'team', TOKEN: 'unused', HOME: createTempDirectory() };
        return execa('bash', ['-ec', script.join('\n')], { cwd, env, reject: false, all: true });
      };
      expect((await runStep('pull', 'helm pull')).all).toContain('cannot be pulled without credentials');
      const pushed = await runStep('stage', 'helm push');
      const manifest = await fetch(`http://${registry}/v2/team/charts/zookeeper/manifests/${VERSION}`, {
        headers: { accept: 'application/vnd.oci.image.manifest.v1+json' },
      });
      const digest = manifest.headers.get('docker-content-digest');
      expect(pushed.all).toContain(`cosign sign --yes ${registry}/team/charts/zookeeper@${digest}`);
      expect(await runStep('pull', 'helm pull')).toMatchObject({ exitCode: 0 });

      const readReleased = (path: string) => readFileSync(join(cwd, path), 'utf8');
      const dependencies = /^dependencies:\n.*\n/m.exec(readReleased('chart/README.md'))?.[0];
      const chartPath = join(cwd, 'parent');
      mkdirSync(chartPath);
      writeFileSync(
        join(chartPath, 'Chart.yaml'),
        `apiVersion: v2\nname: search\nversion: 1.0.0\n${dependencies}`,
      );
      const updated = await runHelm('dependency', 'update', chartPath, '--plain-http');
      expect(updated.exitCode, updated.stderr).toBe(0);
      const rendered = await tryRenderChart(
        { zookeeper: { ...MONITORED, image: { registry: null } } },
        { chartPath },
      );
      expect(new Set(findAll(rendered.stdout, 'image')), rendered.stderr).toEqual(
        new Set([`${IMAGE}:${VERSION}`]),
      );
      const rules = ['zookeeper-rules', 'prometheus-rule'].map((name) =>
        readReleased(`image/monitoring/${name}.yaml`),
      );
      for (const text of [rendered.stdout, ...rules])
        expect(findRunbooks(text)).toEqual(
          new Set([`https://git.example/team/zk/blob/v${VERSION}/docs/runbook.md`]),
        );

      expect(parse(readReleased('chart/Chart.yaml'))).toMatchObject({
        home: 'https://git.example/team/zk',
        sources: expect.arrayContaining(['https://git.example/team/zk']),
        maintainers: [{ name: 'team', url: 'https://git.example/team' }],
      });
      for (const readme of ['README.md', 'chart/README.md'].map(readReleased)) {
        expect(readme).toContain(
          `helm install zk oci://${registry}/team/charts/zookeeper --version ${VERSION} `,
        );
        expect(readme).not.toMatch(
          /^scripts\/build-image|registry\.example|zk-entrypoint:3|published yet| zk chart/m,
        );
      }
    },
  );

  it.each(['/', 'registry.example/', '/team/zk', 'registry.example/Team/zk'])(
    'preparing a release fails with a usage error if the image name is invalid (name: "%s")',
    async (image) => {
      expect((await prepareRelease(image, '1.2.3')).exitCode).toBe(64);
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

/** Runs the step of a release job that contains `command`, with stubs for all programs that publish, and returns its output. */
async function traceStep(job: string, command: string, ARCH = '', VERSION = '0.1.0'): Promise<string> {
  const stubs = stub('docker', 'cosign', 'scripts/build-image', 'npm');
  const script = [stubs, 'gh() { echo "gh $*"; [ "$2" != view ]; }', findStep(job, command)].join('\n');
  const env = { IMAGE: 'zk', VERSION, ARCH };
  return (await execa('bash', ['-ec', script], { cwd: createTempDirectory(), env })).stdout;
}

it.each([
  ['1.2.3', 'latest', false],
  ['1.3.0-rc.1', 'next', true],
])(
  'version %s gets the npm tag %s, and is a prerelease on GitHub: %s',
  async (version, tag, isPrerelease) => {
    expect(await traceStep('npm', 'npm publish', '', version)).toContain(`--tag ${tag} `);
    expect(await traceStep('stage', 'gh release create', '', version)).toContain(
      `--prerelease=${isPrerelease} `,
    );
  },
);

it.each([
  ['push', 'v1.3.0-rc.1', 0],
  ['push', 'v1.3.0', 1],
  ['workflow_dispatch', 'main', 0],
])(
  'for version 1.3.0-rc.1, the check of a %s of %s exits with %i',
  async (GITHUB_EVENT_NAME, GITHUB_REF_NAME, code) => {
    const cwd = createTempDirectory();
    writeFileSync(join(cwd, 'package.json'), '{ "version": "1.3.0-rc.1" }');
    writeFileSync(join(cwd, 'CHANGELOG.md'), '## [1.3.0]\n');
    const env = { GITHUB_EVENT_NAME, GITHUB_REF_NAME, GITHUB_OUTPUT: join(cwd, 'output') };
    const script = findStep('version', 'CHANGELOG.md');
    expect((await execa('bash', ['-ec', script], { cwd, env, reject: false })).exitCode).toBe(code);
  },
);

it('a manual run skips every job that has a permission to write', () => {
  type Job = { if?: string; needs?: string | string[]; permissions?: object };
  const isSkipped = ({ if: condition, needs = [] }: Job): boolean =>
    condition === undefined
      ? [needs].flat().some((name) => isSkipped(workflow.jobs[name]))
      : condition === "github.event_name == 'push'";
  const running = Object.entries<Job>(workflow.jobs).filter(([, job]) => !isSkipped(job));
  expect(running.map(([name]) => name)).toEqual([
    'version',
    'audit',
    'test',
    'cluster',
    'binary',
    'image',
    'package',
  ]);
  expect(running.filter(([, job]) => job.permissions)).toEqual([]);
  expect(workflow.on).toHaveProperty('workflow_dispatch');
});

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
