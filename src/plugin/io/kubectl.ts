/** Implements `Cluster` with kubectl, which already handles logins, proxies and every version of the API. */
import * as v from 'valibot';
import { rememberContainers } from '../../operations/cluster/recognize.ts';
import { parseResources } from '../../operations/cluster/resources.ts';
import {
  CLEANUP_TIMEOUT_MS,
  type Connection,
  execMarked,
  limitTimeout,
} from '../../operations/io/exec-marked.ts';
import { type ProcessOptions, runProcess } from '../../operations/io/run-process.ts';
import {
  ADMISSION_DENIAL,
  type ChangeOptions,
  type Cluster,
  ForbiddenError,
  KUBECTL_EXIT_CODE,
  RejectedError,
} from '../../operations/session.ts';
import { tryReadText } from '../../platform/fs/read.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { parseJson } from '../../util/json.ts';
import { formatTimeSpan } from '../../util/units.ts';
import type { CaTools } from '../ca/authority.ts';
import { type User, UserSchema, withTerminalLogin } from './terminal-login.ts';

/** After this time, kubectl's messages are shown at once, because it may be waiting for a login. */
const PROMPT_DELAY_MS = 2_000;
const FORBIDDEN = /\(Forbidden\)|is forbidden: User|upgrade connection: Forbidden/;
const UNAUTHORIZED = /You must be logged in to the server|\(Unauthorized\)|upgrade connection: Unauthorized/;
const LOG_LINE = /^[IWEF]\d{4} [\d:.]+ /;

export interface KubectlOptions {
  /** kubectl's global flags, without the context and the namespace. */
  readonly flags: readonly string[];
  readonly context: string | undefined;
  readonly namespace: string | undefined;
  readonly container: string | undefined;
  readonly signal: AbortSignal;
  readonly log: (line: string) => void;
  readonly maxTimeoutMs?: number;
  readonly login?: User | undefined;
}

type KubectlCluster = Cluster & Pick<CaTools, 'apply'>;

/** Other APIs have certificates too. */
const qualify = (type: string) => (type === 'certificates' ? 'certificates.cert-manager.io' : type);

const KubeconfigSchema = v.object({
  'current-context': v.nullish(v.string(), ''),
  contexts: v.nullish(
    v.array(
      v.object({
        name: v.string(),
        context: v.object({ namespace: v.optional(v.string()), user: v.optional(v.string()) }),
      }),
    ),
    [],
  ),
  users: v.fallback(v.array(UserSchema), []),
});

/** Resolves the context and the namespace once, so that a change of the kubeconfig cannot redirect a running command. */
export async function connect(options: KubectlOptions): Promise<KubectlCluster> {
  const output = await callKubectl(options, ['config', 'view', '--output=json']);
  const kubeconfig = v.safeParse(KubeconfigSchema, parseJson(output));
  if (!kubeconfig.success) throw new CliError(KUBECTL_EXIT_CODE, 'kubectl config view printed no kubeconfig');
  const context = options.context ?? kubeconfig.output['current-context'];
  const defaults = kubeconfig.output.contexts.find(({ name }) => name === context)?.context;
  const user =
    options.flags.findLast((flag) => flag.startsWith('--user='))?.slice('--user='.length) ?? defaults?.user;
  const login = kubeconfig.output.users.find(({ name }) => name === user);
  const namespace = options.namespace || defaults?.namespace || readOwnNamespace() || 'default';
  const pinned = [...(context === '' ? [] : [`--context=${context}`]), `--namespace=${namespace}`];
  return createCluster({ ...options, login, flags: [...pinned, ...options.flags] }, context, namespace);
}

/** In a pod, kubectl defaults to the pod's namespace (inClusterClientConfig in client-go). */
function readOwnNamespace(): string | undefined {
  if (!process.env['KUBERNETES_SERVICE_HOST']) return undefined;
  const namespace = tryReadText('/var/run/secrets/kubernetes.io/serviceaccount/namespace');
  return namespace && (process.env['POD_NAMESPACE'] || namespace.trim());
}

/** Returns the error for a message of kubectl after which a retry is pointless. */
function findRefusal(message: string, exitCode = KUBECTL_EXIT_CODE): ForbiddenError | undefined {
  if (ADMISSION_DENIAL.test(message)) return new RejectedError(exitCode, message);
  if (UNAUTHORIZED.test(message))
    return new RejectedError(exitCode, `${message}\nLog in to the cluster again, and repeat the command.`);
  return FORBIDDEN.test(message) ? new ForbiddenError(exitCode, message) : undefined;
}

function createCluster(
  options: KubectlOptions,
  context: string,
  namespace: string,
  containers = new Map<string, string>(),
): KubectlCluster {
  const change = async (args: readonly string[], { isDryRun, timeoutMs }: ChangeOptions, stdin?: string) => {
    await callKubectl(options, [...args, ...(isDryRun ? ['--dry-run=server'] : [])], { timeoutMs, stdin });
  };
  return {
    context,
    namespace,
    async get(types, { names, selector, fieldSelector, allNamespaces, withManagedFields, timeoutMs } = {}) {
      const args = ['get', types.map(qualify).join(','), ...(names ? [...names, '--ignore-not-found'] : [])];
      if (selector) args.push(`--selector=${selector}`);
      if (fieldSelector) args.push(`--field-selector=${fieldSelector}`);
      if (allNamespaces) args.push('--all-namespaces');
      if (withManagedFields) args.push('--show-managed-fields');
      const output = await callKubectl(options, [...args, '--output=json'], { timeoutMs });
      try {
        const resources = parseResources(names && output === '' ? { items: [] } : JSON.parse(output));
        if (!allNamespaces) rememberContainers(containers, resources.pods);
        return resources;
      } catch (error) {
        const reason = error instanceof Error ? error.message : error;
        throw new CliError(KUBECTL_EXIT_CODE, `cannot read the output of kubectl get ${types}: ${reason}`);
      }
    },
    exec(pod, command, execOptions = {}) {
      const { container = options.container ?? containers.get(pod) } = execOptions;
      return execMarked(connectToPod(options, pod, container), command, execOptions);
    },
    // With the kuberc preference `delete --interactive`, kubectl asks first, and exits with 0 unless the answer is y.
    // Versions before 1.29 have no flag that turns the question off.
    delete: (type, names, changeOptions = {}) =>
      change(['delete', qualify(type), ...names, '--ignore-not-found', '--wait=false'], changeOptions, 'y\n'),
    scale: (name, replicas, changeOptions = {}) =>
      change(['scale', 'statefulset', name, `--replicas=${replicas}`], changeOptions),
    patch: (name, jsonPatch, changeOptions = {}) =>
      change(
        ['patch', 'statefulset', name, '--type=json', `--patch=${JSON.stringify(jsonPatch)}`],
        changeOptions,
      ),
    create: (manifest) => change(['create', '--filename=-'], {}, JSON.stringify(manifest)),
    // A client-side apply would copy the keys into an annotation.
    apply: (manifest, changeOptions = {}) =>
      change(
        ['apply', '--server-side', '--force-conflicts', '--filename=-'],
        changeOptions,
        JSON.stringify(manifest),
      ),
    forCleanup: () =>
      createCluster(
        { ...options, signal: new AbortController().signal, maxTimeoutMs: CLEANUP_TIMEOUT_MS },
        context,
        namespace,
        containers,
      ),
  };
}

function connectToPod(options: KubectlOptions, pod: string, container: string | undefined): Connection {
  return {
    member: pod,
    maxTimeoutMs: options.maxTimeoutMs,
    findRefusal,
    run(command, processOptions) {
      const args = ['exec', ...(processOptions.stdin === undefined ? [] : ['-i']), pod];
      if (container !== undefined) args.push(`--container=${container}`);
      return runKubectl(options, [...args, '--', ...command], {
        ...processOptions,
        onErrorLine(line) {
          if (LOG_LINE.test(line)) logIfVerbose(options, line);
          else if (!/^(Defaulted container|command terminated with exit code)/.test(line))
            // The URL in kubectl's error has the whole command, which can include a restore plan.
            processOptions.onErrorLine(line.replaceAll(/\?command=[^" ]*/g, ''));
        },
      });
    },
  };
}

/** A credential plugin may ask for a password, so it gets the terminal. */
function runKubectl(
  { flags, signal, login }: KubectlOptions,
  args: readonly string[],
  options: Omit<ProcessOptions, 'signal'>,
) {
  const stdin = options.stdin ?? (process.stdin.isTTY ? 'inherit' : undefined);
  return withTerminalLogin(stdin === 'inherit' ? undefined : login, flags, (ownFlags, env) =>
    runProcess('kubectl', [...ownFlags, ...args], { ...options, signal, stdin, env }),
  );
}

function logIfVerbose({ flags, log }: KubectlOptions, line: string): void {
  if (flags.some((flag) => flag.startsWith('--v='))) log(line);
}

/** Runs any kubectl command but `exec`, and returns its output. */
async function callKubectl(
  options: KubectlOptions,
  args: readonly string[],
  { timeoutMs, stdin }: { timeoutMs?: number | undefined; stdin?: ProcessOptions['stdin'] } = {},
): Promise<string> {
  const chunks: Buffer[] = [];
  const lines: string[] = [];
  let shownCount = 0;
  const promptTimer = setInterval(() => {
    for (const line of lines.slice(shownCount)) options.log(line);
    shownCount = lines.length;
  }, PROMPT_DELAY_MS);
  const limitMs = limitTimeout(options, timeoutMs);
  const exitCode = await runKubectl(options, args, {
    timeoutMs: limitMs,
    stdin,
    onOutput: (chunk) => chunks.push(chunk),
    onErrorLine: (line) => (LOG_LINE.test(line) ? logIfVerbose(options, line) : lines.push(line)),
  }).finally(() => clearInterval(promptTimer));
  if (exitCode === 0) return Buffer.concat(chunks).toString();
  const command = `kubectl ${args.slice(0, 2).join(' ')}`;
  if (exitCode === undefined)
    throw new CliError(ExitCode.noAnswer, `${command} did not finish within ${formatTimeSpan(limitMs)}`);
  const message = lines.join('\n') || `${command} exited with code ${exitCode}`;
  throw findRefusal(message, exitCode) ?? new CliError(exitCode, message);
}
