import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createTempDirectory, runEntrypoint } from '../../support/run-program.ts';
import { KUBERNETES_MANIFESTS_DIR, readManifestFiles } from '../../unit/manifest/manifests.ts';
import { extractFindingCodes } from './members.ts';

const TUTORIAL = join(KUBERNETES_MANIFESTS_DIR, 'tutorial.yaml');
const BASE = ['config', 'services', 'disruption-budget', 'stateful-set'].map((file) =>
  join(KUBERNETES_MANIFESTS_DIR, `base/${file}.yaml`),
);

const check = (...args: string[]) => runEntrypoint(['check', '--manifest', ...args]);

/** The errors and warnings for specific mistakes in a manifest are tested in test/unit/manifest. */
describe('check --manifest', () => {
  it('the command exits with 0 for a valid manifest, and prints warnings that name the source of each value', async () => {
    const { exitCode, stdout } = await check(TUTORIAL);
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining('(ConfigMap/zk-config data.tick)')]);
    expect(extractFindingCodes(stdout)).toContain('warning ZK-TIMING-001');
  });

  it('the command checks several manifest files together, and ZK_* variables in the caller’s environment do not affect the result', async () => {
    const flags = BASE.flatMap((path) => ['--manifest', path]);
    for (const args of [['--manifest', ...BASE], flags]) {
      const { exitCode, stdout } = await runEntrypoint(['check', ...args], {
        ZK_REPLICAS: '4',
        ZK_CLIENT_PORT: 'x',
      });
      expect([exitCode, stdout]).toEqual([
        0,
        expect.stringMatching(
          /^ACCESS [\s\S]*\nStatefulSet\/zk: 3 pods .*0 errors, 0 warn.*\n.*kubectl apply --dry-run=server.*$/,
        ),
      ]);
    }
  });

  it('the command reads a manifest from standard input, and exits with 78 if the manifest has an error', async () => {
    const input = readManifestFiles('tutorial.yaml').replace(
      'ensemble: "zk-0;zk-1;zk-2"',
      'ensemble: "zk-0"',
    );
    const { exitCode, stdout } = await runEntrypoint(['check', '--manifest', '-'], {}, { input });
    expect([exitCode, extractFindingCodes(stdout)]).toEqual([
      78,
      expect.arrayContaining(['error ZK-MANIFEST-015']),
    ]);
    expect(stdout).toMatch(/^zk-1:\n {2}error ZK-IDENTITY-002 /m);
  });

  it('--output json prints each StatefulSet with its pods and its problems', async () => {
    const { manifests } = JSON.parse((await check(TUTORIAL, '--output', 'json')).stdout);
    expect(manifests).toMatchObject([{ title: 'StatefulSet/zk', pods: ['zk-0', 'zk-1', 'zk-2'] }]);
    expect(manifests[0].findings[0]).toMatchObject({ code: expect.stringMatching(/^ZK-/) });
  });

  it.each<[string, string, RegExp]>([
    ['invalid YAML', 'a: 1\nb: "open\n', /line \d, column \d+/],
    ['an unrendered Helm template', 'kind: {{ .Values.kind }}\n', /helm template/],
    ['a manifest without a StatefulSet', readManifestFiles('base/services.yaml'), /no StatefulSet/],
    ['a Helm values file', 'replicaCount: 3\n', /helm template/],
  ])(
    'the command exits with 64 and explains why a file cannot be checked (case: %s)',
    async (_, text, expectedText) => {
      const path = join(createTempDirectory(), 'given.yaml');
      writeFileSync(path, text);
      const { exitCode, stdout, stderr } = await check(path);
      expect([exitCode, stdout, stderr]).toEqual([64, '', expect.stringMatching(expectedText)]);
    },
  );

  it.each([[['/nowhere.yaml']], [[KUBERNETES_MANIFESTS_DIR]], [[TUTORIAL, '--hostname', 'zk-1']], [[]]])(
    'the command exits with 64 for invalid arguments (case: %j)',
    async (args) => {
      expect(await check(...args)).toMatchObject({ exitCode: 64, stdout: '' });
    },
  );
});

describe('check --manifest with a custom image', () => {
  function checkText(text: string, ...flags: string[]) {
    const file = join(createTempDirectory(), 'zk.yaml');
    writeFileSync(file, text);
    return check(file, ...flags);
  }
  const pod = (containerFields: string) =>
    `kind: StatefulSet\nmetadata: {name: zk}\nspec: {template: {spec: {volumes: [{name: data, persistentVolumeClaim: {claimName: data}}], containers: [{image: "registry.example/zookeeper:3.8", volumeMounts: [{name: data, mountPath: /var/lib/zookeeper}], ${containerFields}}]}}}`;
  const IMAGE = ['--image', 'registry.example/zookeeper'];
  const replicas = (value: string) => `env: [{name: ZK_REPLICAS, value: "${value}"}]`;

  it.each([
    [replicas('abc'), [], 0, 'not checked'],
    [replicas('abc'), ['--fail-unchecked'], 78, 'not checked'],
    [replicas('abc'), IMAGE, 78, 'ZK-SETTING-001'],
    [replicas('1'), [...IMAGE, '--fail-unchecked'], 0, 'would start'],
    [`${replicas('1')}, command: [/my/start.sh]`, IMAGE, 0, 'not checked completely'],
    [`${replicas('1')}, command: [/my/start.sh]`, [...IMAGE, '--fail-unchecked'], 78, 'ZK-MANIFEST-043'],
  ])(
    'the container is checked only if --image names its image, and --fail-unchecked turns a skipped check into a failure (container: %s, flags: %j, exit code: %i)',
    async (container, flags, exitCode, text) => {
      expect(await checkText(pod(container), ...flags)).toMatchObject({
        exitCode,
        stdout: expect.stringContaining(text),
      });
    },
  );

  it.each([
    ['```yaml\nservices:\n  zk:\n    image: zookeeper\n```\n', 'line 1 is a Markdown code fence'],
    ['services:\n\u00a0\u00a0zk:\n    image: zookeeper\n\u00a0\u00a0x\n', 'line 2 has a no-break space'],
    ['services:\n\u00a0\u00a0zk:\n\u00a0\u00a0\u00a0\u00a0image: zookeeper\n', 'line 2 has a no-break space'],
  ])(
    'the error names a Markdown code fence or no-break space that was pasted into the manifest (case: %j)',
    async (text, cause) => {
      expect(await checkText(text)).toMatchObject({ exitCode: 64, stderr: expect.stringContaining(cause) });
    },
  );
});
