/** What `kubectl zk ca` knows about the chart's private CAs (chart/templates/_ca-replacement.tpl). */
// biome-ignore lint/style/noRestrictedImports: These only parse text and verify signatures.
import { createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto';
import { createWaitReporter } from '../../operations/announce.ts';
import { getName, type Resources, type StatefulSet } from '../../operations/cluster/resources.ts';
import type { ChangeOptions, Session } from '../../operations/session.ts';
import { locate, readDeclaredStep, SIDES, type Side } from '../../operations/upgrade-status/ca-steps.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';

const POLL_INTERVAL_MS = 3_000;

export const FILE_NAMES = ['ca.crt', 'tls.crt', 'tls.key'] as const;
/** The PEM files of a Secret. Those that are missing are empty. */
export type TlsFiles = Readonly<Record<(typeof FILE_NAMES)[number], string>>;
export type Certificate = Resources['certificates'][number];

/** What only these commands need from outside the process. */
export interface CaTools {
  /** Creates the object, or takes over the given fields of an existing one. */
  apply(manifest: object, options?: ChangeOptions): Promise<void>;
  /** Runs Helm in the same cluster and namespace. */
  runHelm(args: readonly string[]): Promise<void>;
  /** Returns the saved CAs by name, which are none if the directory does not exist. */
  readCopies(directory: string): ReadonlyMap<string, TlsFiles>;
  /** Saves all files or none, and never replaces a copy. */
  writeCopy(directory: string, name: string, files: TlsFiles): void;
}

export interface CaSession extends Session {
  readonly tools: CaTools;
}

/** Returns the names of a generation's CA and of the members' certificate from it. Each is a Certificate and a Secret. */
export function nameGeneration(name: string, side: Side, generation: number) {
  const suffix = generation > 1 ? `-${generation}` : '';
  const [ca, served] = [`${name}-${side.authority}${suffix}`, `${name}-${side.secret}${suffix}`];
  return { ca, served, crossCa: `${ca}-cross`, crossServed: `${served}-cross` };
}

/** Lists the CAs that have an Issuer at the current stage. */
export function listActiveCas(voters: StatefulSet, sides: readonly Side[] = SIDES): string[] {
  return sides.flatMap((side) => {
    const step = readDeclaredStep(voters, side);
    if (step === undefined) return [];
    const { generation, stage } = locate(side, step);
    const { ca, crossCa } = nameGeneration(getName(voters), side, generation);
    if (stage === 'done') return [ca];
    const old = nameGeneration(getName(voters), side, generation - 1).ca;
    return [old, ...(side.side === 'client' ? [crossCa] : []), ...(stage === 'create' ? [] : [ca])];
  });
}

/** Selects the voters' StatefulSets that have a private CA, or the named one. */
export function selectVoters(sets: readonly StatefulSet[], name: string | undefined): StatefulSet[] {
  return sets.filter(
    (set) =>
      listActiveCas(set).length > 0 &&
      set.metadata.labels['app.kubernetes.io/component'] !== 'observer' &&
      (name ?? getName(set)) === getName(set),
  );
}

/** Finds the only such StatefulSet. It needs no pod. */
export async function findVoters({ cluster }: Session, name: string | undefined): Promise<StatefulSet> {
  const { statefulsets } = await cluster.get(['statefulsets']);
  const candidates = selectVoters(statefulsets, name);
  const [voters, other] = candidates;
  if (other !== undefined)
    throw new CliError(
      ExitCode.wrongFlags,
      `name one of the StatefulSets ${candidates.map(getName).join(', ')}`,
    );
  if (voters !== undefined) return voters;
  throw new CliError(
    ExitCode.noAnswer,
    `no StatefulSet${name ? ` ${name}` : ''} in the namespace ${cluster.namespace} has a CA from this chart. For other CAs, see docs/security.md#replace-a-ca-of-your-own`,
  );
}

export async function readSecrets(
  { cluster }: Session,
  names: readonly string[],
): Promise<Map<string, TlsFiles>> {
  const { secrets } = names.length > 0 ? await cluster.get(['secrets'], { names }) : { secrets: [] };
  const decode = (data: Record<string, string>) =>
    Object.fromEntries(FILE_NAMES.map((file) => [file, Buffer.from(data[file] ?? '', 'base64').toString()]));
  return new Map(secrets.map((secret) => [getName(secret), decode(secret.data) as TlsFiles]));
}

export function createSecret(name: string, files: Partial<TlsFiles>): object {
  const data = Object.entries(files).map(([file, text]) => [file, Buffer.from(text).toString('base64')]);
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'kubernetes.io/tls',
    metadata: { name },
    data: Object.fromEntries(data),
  };
}

/** Lists the Certificates that the Issuer of a CA signs, except for other CAs. */
export function listIssuedBy(certificates: readonly Certificate[], ca: string): Certificate[] {
  return certificates.filter(
    ({ spec: { isCA, issuerRef } }) => !isCA && issuerRef.name === ca && issuerRef.kind === 'Issuer',
  );
}

function attempt<T>(parse: () => T): T | undefined {
  try {
    return parse();
  } catch {
    return undefined;
  }
}

export function parseCertificate(files: TlsFiles | undefined): X509Certificate | undefined {
  return attempt(() => new X509Certificate(files?.['tls.crt'] ?? ''));
}

/** Identifies the private key, which outlasts the renewals of a CA. Returns undefined if there is none. */
export function identifyKey(files: TlsFiles | undefined): string | undefined {
  return attempt(() =>
    createPublicKey(files?.['tls.key'] ?? '')
      .export({ type: 'spki', format: 'der' })
      .toString('hex'),
  );
}

/** Checks that the files have a certificate with its key. */
export function isComplete(files: TlsFiles | undefined): files is TlsFiles {
  return (
    attempt(() => parseCertificate(files)?.checkPrivateKey(createPrivateKey(files?.['tls.key'] ?? ''))) ===
    true
  );
}

export function isSignedBy(files: TlsFiles | undefined, ca: TlsFiles | undefined): boolean {
  const key = parseCertificate(ca)?.publicKey;
  return key !== undefined && parseCertificate(files)?.verify(key) === true;
}

/** Polls until `findReason` returns nothing more to wait for. */
export async function waitUntil(
  session: Session,
  timeoutMs: number,
  findReason: () => Promise<string | undefined>,
): Promise<void> {
  const report = createWaitReporter(session);
  for (const endMs = session.now() + timeoutMs; ; await session.sleep(POLL_INTERVAL_MS)) {
    const reason = await findReason();
    if (reason === undefined) return;
    if (session.now() >= endMs)
      throw new CliError(ExitCode.noAnswer, `gave up waiting: ${reason}\nTo continue, repeat this command.`);
    report(reason);
  }
}

/** Waits until cert-manager has filled the Secrets with certificates from a CA. */
export function waitForIssuance(session: Session, timeoutMs: number, ca: string, names: readonly string[]) {
  return waitUntil(session, timeoutMs, async () => {
    const secrets = await readSecrets(session, [ca, ...names]);
    const missing = names.filter((name) => !isSignedBy(secrets.get(name), secrets.get(ca)));
    return missing.length > 0 ? `cert-manager has not issued ${missing.join(', ')} from ${ca}` : undefined;
  });
}
