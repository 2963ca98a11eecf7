/** A release in memory, in which Helm, the controller and cert-manager act at once. Its keys and the saved copies are real. */
import { join } from 'node:path';
import { WriteCounter } from '../../../src/health/top/write-counter.ts';
import { parseResources } from '../../../src/operations/cluster/resources.ts';
import { ForbiddenError, InterruptedError } from '../../../src/operations/session.ts';
import { locate, SIDES } from '../../../src/operations/upgrade-status/ca-steps.ts';
import { type CaSession, nameGeneration, type TlsFiles } from '../../../src/plugin/ca/authority.ts';
import { createCommands } from '../../../src/plugin/definitions.ts';
import { readCopies, writeCopy } from '../../../src/plugin/io/ca-copies.ts';
import { CliError } from '../../../src/util/exit-codes.ts';
import { CA_EXTENSION, createOpensslWorkspace } from '../../support/openssl.ts';
import { createTempDirectory } from '../../support/run-program.ts';

const openssl = createOpensslWorkspace();
const mapValues = (files: object, convert: (text: string) => string) =>
  Object.fromEntries(Object.entries(files).map(([name, text]) => [name, convert(text)])) as TlsFiles;

export class CaCluster {
  readonly directory = join(createTempDirectory(), 'cas');
  readonly secrets = new Map<string, TlsFiles>();
  /** The Issuer of each Certificate, which is empty for a self-signed one. */
  readonly certificates = new Map<string, string>();
  readonly steps = { client: 0, quorum: 0 };
  readonly revisions = new Map([[1, 'deployed']]);
  readonly changes: string[] = [];
  /** What each member reports about its one client. */
  clientCertificate: object | null | undefined = null;
  isInstalled = true;
  mayDelete = true;
  lastHelmCommand = '';
  onPrint?: (text: string) => unknown;
  /** Ctrl-C comes just after this number of changes. */
  interruptAfter = Number.POSITIVE_INFINITY;
  #nowMs = Date.now();

  constructor() {
    this.deploy('');
  }

  /** Applies values like chart/templates/certificate.yaml, which keeps the Certificates of earlier stages. */
  deploy(values: string): void {
    for (const side of SIDES) {
      const [, generation, stage] = new RegExp(`${side.key}.generation=(\\d+).*=(\\w+)`).exec(values) ?? [];
      const index = (side.stages as readonly unknown[]).indexOf(stage);
      if (stage) this.steps[side.side] = (Number(generation) - 2) * side.stages.length + index + 1;
      const now = locate(side, this.steps[side.side]);
      const [old, next] = [
        nameGeneration('zk', side, now.generation - 1),
        nameGeneration('zk', side, now.generation),
      ];
      if (now.stage === 'create')
        this.certificates.set(next.crossCa, old.ca).set(next.crossServed, next.crossCa);
      else this.certificates.set(next.ca, '').set(next.served, next.ca);
      if (
        side.side === 'client' &&
        /issue|done/.test(now.stage ?? '') &&
        this.certificates.get('zk-client-app') !== next.ca
      ) {
        this.certificates.set('zk-client-app', next.ca);
        this.secrets.delete('zk-client-app');
      }
    }
    this.issue();
  }

  /** Fills the Secrets that have no certificate, and keeps a key that they have. */
  issue(): void {
    for (const [name, issuer] of this.certificates) {
      const [existing, ca] = [this.secrets.get(name), this.secrets.get(issuer)];
      if (existing?.['tls.crt'] || (issuer !== '' && ca === undefined)) continue;
      openssl.write('own.key', existing?.['tls.key'] ?? '');
      openssl.write('ca.crt', ca?.['tls.crt'] ?? '');
      openssl.write('ca.key', ca?.['tls.key'] ?? '');
      openssl.issue('own', {
        subject: `/CN=${name.replace('-cross', '')}`,
        extensions: name.includes('-ca') ? [CA_EXTENSION] : [],
        ...(ca && { issuer: 'ca' }),
        ...(existing && { existingKeyFile: 'own.key' }),
      });
      const certificate = openssl.text('own.crt');
      this.secrets.set(name, {
        'ca.crt': ca?.['ca.crt'] ?? certificate,
        'tls.crt': certificate,
        'tls.key': openssl.text('own.key'),
      });
    }
  }

  /** Runs `kubectl zk ca`. DIR stands for the directory of the copies. */
  async run(line: string) {
    const lines: string[] = [];
    const print = (text: string) => {
      lines.push(text);
      this.onPrint?.(text);
    };
    let exitCode = 0;
    const run = async (action: (connect: () => Promise<CaSession>) => Promise<number>) => {
      exitCode = await action(async () => this.#connect(print));
    };
    await createCommands({ args: [], print, run, isOutputTerminal: false, isReadable: () => true })
      .find((command) => command.name() === 'ca')
      ?.exitOverride()
      .parseAsync(line.replace('DIR', this.directory).split(' '), { from: 'user' })
      .catch((error) => {
        if (!(error instanceof CliError)) throw error;
        exitCode = error.exitCode;
        print(error.message);
      });
    return { exitCode, output: lines.join('\n') };
  }

  #record(change: string): void {
    if (this.changes.push(change) === this.interruptAfter) throw new InterruptedError();
  }

  #list(): { kind: string; metadata: { name: string } }[] {
    const object = (kind: string, name: string, fields: object, metadata = {}) => ({
      kind,
      metadata: { name, ...metadata },
      ...fields,
    });
    const annotations = {
      'meta.helm.sh/release-name': 'zk',
      'zk-entrypoint/client-ca-step': String(this.steps.client),
      'zk-entrypoint/quorum-ca-step': String(this.steps.quorum),
    };
    const pod = {
      spec: { subdomain: 'zk', containers: [{ name: 'zookeeper' }] },
      status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
    };
    const workloads = [
      object('StatefulSet', 'zk', { spec: { replicas: 1, serviceName: 'zk' } }, { annotations }),
      object('Pod', 'zk-0', pod, { ownerReferences: [{ kind: 'StatefulSet', name: 'zk' }] }),
      object('Pod', 'web', { status: { phase: 'Running', podIP: '10.0.0.7' } }),
    ];
    return [
      ...(this.isInstalled ? workloads : []),
      ...[...this.secrets].map(([name, files]) => object('Secret', name, { data: mapValues(files, btoa) })),
      ...[...this.revisions].map(([version, status]) =>
        object('Secret', `helm-${version}`, {}, { labels: { version: String(version), status } }),
      ),
      ...[...this.certificates].map(([name, issuer]) =>
        object('Certificate', name, {
          spec: { secretName: name, isCA: name.includes('-ca'), issuerRef: { name: issuer } },
        }),
      ),
    ];
  }

  #measure(): string {
    const counters = {
      requestsPerSecond: 0,
      outstanding: 0,
      watches: 0,
      lastOperation: 'ping',
      isNew: false,
    };
    const sessions = [
      { session: '0x1', address: '10.0.0.7', ...counters, certificate: this.clientCertificate },
    ];
    const members = [{ member: 'zk-0', problem: null, requestsPerSecond: 0, sessions }];
    return JSON.stringify({ time: '', intervalMs: 1, members, writes: new WriteCounter().summarize(1) });
  }

  #connect(print: (text: string) => void): CaSession {
    const cluster: Partial<CaSession['cluster']> = {
      namespace: 'db',
      get: async (types, { names, selector } = {}) =>
        parseResources({
          items: this.#list().filter(
            ({ kind, metadata: { name } }) =>
              types.some((type) => type.startsWith(kind.toLowerCase())) &&
              (selector ? name.startsWith('helm-') : (names?.includes(name) ?? true)),
          ),
        }),
      exec: async () => ({ exitCode: 0, stdout: this.#measure(), stderr: '', isLost: false }),
      delete: async (type, names, { isDryRun } = {}) => {
        if (!this.mayDelete) throw new ForbiddenError(1, 'Forbidden');
        for (const name of isDryRun ? [] : names) {
          (type === 'secrets' ? this.secrets : this.certificates).delete(name);
          this.revisions.delete(Number(name.replace('helm-', '')));
          this.issue();
          this.#record(`delete ${type} ${name}`);
        }
      },
    };
    const tools: CaSession['tools'] = {
      readCopies,
      writeCopy,
      apply: async (manifest, { isDryRun } = {}) => {
        const { metadata, data } = manifest as { metadata: { name: string }; data: object };
        if (isDryRun) return;
        this.secrets.set(metadata.name, mapValues(data, atob));
        this.#record(`apply ${metadata.name}`);
      },
      runHelm: async (args) => {
        if (args.includes('--dry-run=server')) return;
        this.lastHelmCommand = args.join(' ');
        const newest = Math.max(...this.revisions.keys());
        this.revisions.set(newest, 'superseded').set(newest + 1, 'deployed');
        this.deploy(args.find((arg) => arg.startsWith('--set=tls.')) ?? '');
        this.#record(`upgrade ${/stage=(\w+)/.exec(args.join(' '))?.[1]}`);
      },
    };
    const sleep = async (ms: number) => {
      this.#nowMs += ms;
    };
    return { cluster, tools, print, log: print, now: () => this.#nowMs, sleep } as CaSession;
  }
}
