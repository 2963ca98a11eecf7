import { randomBytes } from 'node:crypto';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { execa, type Options } from 'execa';
import { stringify } from 'yaml';
import { eventually, getSelectedCluster, IMAGE, REPOSITORY, STEP_TIMEOUT_MS } from './cluster.ts';
import { grantRole, PLUGIN_RULES, PLUGIN_USER } from './plugin-role.ts';

export interface CommandResult {
  readonly exitCode: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

export interface NamespaceOptions {
  /** The Pod Security level that is enforced. The default is `restricted`. */
  readonly podSecurity?: 'restricted' | 'baseline';
}

/** The changes that a kustomize overlay makes to `image/kubernetes/base`. */
export interface Overlay {
  /** Names of directories in `image/kubernetes/components`. */
  readonly components?: readonly string[];
  /** Entries for the ConfigMap `zk-config`. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Further kustomize patches. */
  readonly patches?: readonly object[];
}

/**
 * A Kubernetes namespace for one test, with a working directory in which commands from the documentation run
 * unchanged. The directory has copies of `chart` and `image/kubernetes`. The kubeconfig defaults to the
 * namespace, and the `kubectl zk` plugin is on PATH, with a restricted role.
 */
export class Namespace {
  readonly name: string;
  readonly directory = mkdtempSync(join(tmpdir(), 'zk-cluster-test-'));
  /** The working directory and environment that make kubectl and Helm use this namespace. */
  readonly processOptions: { readonly cwd: string; readonly env: Record<string, string> };

  static async create(
    prefix: string,
    { podSecurity = 'restricted' }: NamespaceOptions = {},
  ): Promise<Namespace> {
    const { kubeconfig } = getSelectedCluster();
    const namespace = new Namespace(prefix);
    const { name, directory } = namespace;
    for (const path of ['chart', 'image/kubernetes'])
      cpSync(join(REPOSITORY, path), join(directory, path), { recursive: true });
    const plugin = join(REPOSITORY, 'dist/kubectl-zk.cjs');
    namespace.writeFile('bin/kubectl-zk', `#!/bin/sh\nexec '${plugin}' --as=${PLUGIN_USER} "$@"\n`, 0o755);
    const config = await namespace.kubectl('config', 'view', '--flatten', `--kubeconfig=${kubeconfig}`);
    namespace.writeFile('kubeconfig', config, 0o600);
    await namespace.kubectl('config', 'set-context', '--current', `--namespace=${name}`);
    await namespace.#createInCluster({ 'pod-security.kubernetes.io/enforce': podSecurity });
    return namespace;
  }

  /** Deletes the namespace with everything in it, and creates it again under the same name. */
  async recreate(): Promise<void> {
    const { metadata } = await this.get<{ metadata: { labels: object } }>('namespace', this.name);
    await this.kubectl('delete', 'namespace', this.name);
    await this.#createInCluster(metadata.labels);
  }

  async #createInCluster(labels: object): Promise<void> {
    await this.apply(
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: this.name, labels } },
      ...grantRole(PLUGIN_USER, PLUGIN_RULES),
    );
    // The API server rejects pods until the controller manager has created the namespace's default
    // ServiceAccount.
    await eventually(() => this.kubectl('get', 'serviceaccount', 'default'), 200);
  }

  private constructor(prefix: string) {
    this.name = `${prefix}-${randomBytes(3).toString('hex')}`;
    const path = [join(this.directory, 'bin'), join(REPOSITORY, 'bin'), process.env['PATH']];
    const env = {
      HOME: this.directory,
      KUBECONFIG: join(this.directory, 'kubeconfig'),
      PATH: path.join(delimiter),
    };
    this.processOptions = { cwd: this.directory, env };
  }

  /** Runs kubectl and returns its standard output. Throws if it fails. */
  kubectl(...args: readonly string[]): Promise<string> {
    return this.#run('kubectl', args);
  }

  /** Runs Helm and returns its standard output. Throws if it fails. */
  helm(...args: readonly string[]): Promise<string> {
    return this.#run('helm', args);
  }

  /** Runs a Bash script and returns its standard output. Throws if any command in it fails. */
  shell(script: string): Promise<string> {
    // `set -e` ignores a command that fails on the left of `&&`. Add an explicit `|| exit` to every line that
    // contains `&&`.
    const checkedScript = script.replace(/^(.*&&.*?)(\s+#.*)?$/gm, '{ $1; } || exit');
    return this.#run('bash', ['-e', '-o', 'pipefail', '-c', checkedScript]);
  }

  /** Runs a command in a pod and returns its standard output. Throws if it fails. */
  exec(pod: string, ...command: readonly string[]): Promise<string> {
    return this.kubectl('exec', pod, '--', ...command);
  }

  /** Runs a program that may fail. */
  async tryRun(program: string, ...args: readonly string[]): Promise<CommandResult> {
    const options = {
      ...this.processOptions,
      timeout: STEP_TIMEOUT_MS,
      stdin: 'ignore',
      reject: false,
    } as const;
    const { exitCode, stdout, stderr } = await execa(program, args, options);
    return { exitCode, stdout, stderr };
  }

  /** Returns the result of `kubectl get`, parsed. */
  async get<T>(...args: readonly string[]): Promise<T> {
    return JSON.parse(await this.kubectl('get', ...args, '--output=json'));
  }

  async apply(...items: readonly object[]): Promise<void> {
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
    await this.#run('kubectl', ['apply', '--server-side', '--force-conflicts', '--filename=-'], { input });
  }

  /**
   * Writes a kustomize overlay that applies the image under test to `image/kubernetes/base`. Returns the
   * directory of the overlay.
   */
  writeOverlay({ components = [], settings, patches = [] }: Overlay = {}, name = 'test'): string {
    const configMap = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'zk-config' },
      data: settings,
    };
    const directory = `image/kubernetes/overlays/${name}`;
    const kustomization = {
      resources: ['../../base'],
      images: [
        { name: 'zk-entrypoint', newName: `${IMAGE.registry}/${IMAGE.repository}`, newTag: IMAGE.tag },
      ],
      components: components.map((component) => `../../components/${component}`),
      patches: [...(settings ? [{ patch: stringify(configMap) }] : []), ...patches],
    };
    this.writeFile(`${directory}/kustomization.yaml`, stringify(kustomization));
    return directory;
  }

  /**
   * Writes a file in the test's working directory. A script that is written to `bin/` overrides the installed
   * program of the same name.
   */
  writeFile(path: string, content: string, mode = 0o644): void {
    mkdirSync(join(this.directory, path, '..'), { recursive: true });
    writeFileSync(join(this.directory, path), content, { mode });
  }

  /** Returns the pods, recent events and the end of each pod's log, to explain a failed test. */
  async describe(): Promise<string> {
    const script = `kubectl get pods -o wide; kubectl events | tail -n 30
      for pod in $(kubectl get pods -o name); do echo "--- $pod"; kubectl logs "$pod" --tail=60 | cut -c 1-300; done`;
    const { stdout, stderr } = await this.tryRun('bash', '-c', script);
    return `Namespace ${this.name}:\n${stdout}\n${stderr}`;
  }

  /** Deletes the namespace without waiting for its pods to stop. */
  async delete(): Promise<void> {
    await this.kubectl('delete', 'namespace', this.name, '--wait=false', '--ignore-not-found');
    rmSync(this.directory, { recursive: true, force: true });
  }

  async #run(program: string, args: readonly string[], { input = '' }: Pick<Options, 'input'> = {}) {
    return (await execa(program, args, { ...this.processOptions, timeout: STEP_TIMEOUT_MS, input })).stdout;
  }
}
