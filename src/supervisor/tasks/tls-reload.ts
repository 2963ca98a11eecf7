import { convertTlsDirectory } from '../../config/io/tls-directory.ts';
import { applyPlan } from '../../config/io/write-files.ts';
import { describeTlsDirectory } from '../../config/pod-files.ts';
import type { ResolvedConfig } from '../../config/resolve.ts';
import { getTlsStores, type TlsStores } from '../../config/settings/tls.ts';
import { certificateNameMatches } from '../../config/validation/tls/hostnames.ts';
import type { ConvertedTlsDirectory } from '../../config/validation/tls/store-contents.ts';
import { checkValidityPeriod } from '../../config/validation/tls/tls.ts';
import { createFinding, type Finding } from '../../findings/finding.ts';
import type { FindingStore } from '../../findings/store.ts';
import type { Log } from '../../platform/logging/logger.ts';
import { buildCertificateChain, parsePemCertificates } from '../../platform/tls/certificates.ts';
import type { TlsCertificate } from '../../util/certificate.ts';

/** The contents of one mounted TLS directory, and the paths of the stores that are generated from it. */
type MountedTlsDirectory = ConvertedTlsDirectory & { readonly stores: TlsStores };
type StoreContents = NonNullable<ConvertedTlsDirectory['generated']>;
type ReloadProblem = Omit<Finding, 'code' | 'severity'>;

/** A member cannot tell when its clients have a new CA, so the warning ends by itself. */
const CA_WARNING_MS = 86_400_000;

/**
 * Generates ZooKeeper's key stores and trust stores from the mounted certificates, and regenerates them when the
 * certificates change. Recent ZooKeeper versions reload the stores without a restart. The stores are replaced only if
 * the mounted files are usable together. For example, a new certificate is not used until its matching key is mounted
 * too.
 */
export class TlsStoreWriter {
  readonly #config: Pick<ResolvedConfig, 'settings' | 'ensemble'>;
  readonly #findingStore: FindingStore;
  readonly #log: Pick<Log, 'write'>;
  readonly #contentsByKeyStore = new Map<string, StoreContents>();
  #caWarning: { readonly finding: Finding; readonly untilMs: number } | undefined;

  constructor(
    config: Pick<ResolvedConfig, 'settings' | 'ensemble'>,
    findingStore: FindingStore,
    log: Pick<Log, 'write'>,
  ) {
    this.#config = config;
    this.#findingStore = findingStore;
    this.#log = log;
  }

  /**
   * Writes the stores before the server starts. If a certificate is unusable, it reports the errors and returns false.
   * @throws WriteFailure
   */
  writeInitialStores(): boolean {
    const directories = this.#readDirectories();
    const errors = directories.flatMap(getErrors);
    this.#findingStore.report(errors);
    if (errors.length > 0) return false;
    for (const { stores, generated: contents } of directories) {
      if (contents === undefined) continue;
      this.#writeStore(stores.trustStore, contents.trustJks);
      this.#writeKeyStore(stores, contents);
    }
    return true;
  }

  /**
   * Updates the stores from the mounted files. An unusable renewal is reported, and the server keeps its current certificate.
   * @throws WriteFailure
   */
  reload(): void {
    const findings = this.#readDirectories()
      .flatMap((directory) => this.#reloadDirectory(directory))
      .map((problem) => createFinding('ZK-TLS-020', problem));
    if (this.#caWarning && Date.now() < this.#caWarning.untilMs) findings.push(this.#caWarning.finding);
    this.#findingStore.recordCheck('certificates', findings, () => findings);
  }

  #readDirectories(): MountedTlsDirectory[] {
    const { settings } = this.#config;
    return getTlsStores(settings).map((stores) => ({
      stores,
      ...convertTlsDirectory(describeTlsDirectory(settings, stores)),
    }));
  }

  #reloadDirectory(directory: MountedTlsDirectory): readonly ReloadProblem[] {
    const { stores, sourcePaths } = directory;
    const contents = directory.generated;
    const certificate = contents?.keyStore.certificates[0];
    if (contents === undefined || certificate === undefined) return getErrors(directory);
    // Do not install a new certificate that has expired or is not valid yet, because clients and peers would reject it.
    // At startup, the same problem is reported as ZK-TLS-003.
    const currentContents = this.#contentsByKeyStore.get(stores.keyStore);
    const validityProblem =
      contents.key === currentContents?.key
        ? undefined
        : checkValidityPeriod(certificate, contents.keyStore.readAtMs);
    if (validityProblem !== undefined) return [{ subject: sourcePaths.certificate, ...validityProblem }];
    // Reject a new certificate that no longer covers this member's hostname. The peers verify that name, and a mismatch
    // would go unnoticed until the next leader election.
    const { host } = this.#config.ensemble.self;
    if (coversHost(currentContents?.keyStore.certificates[0], host) && !coversHost(certificate, host))
      return [
        {
          subject: sourcePaths.certificate,
          problem: `the new certificate is not valid for ${host}, unlike the certificate in use`,
          remedy: `add ${host} to the subject alternative names of the certificate`,
        },
      ];
    // The trust store is written first, so that the server trusts a new CA before it presents a certificate from that CA.
    const hasTrustChanged = this.#writeStore(stores.trustStore, contents.trustJks);
    // If both stores change, the key store is left to the next reload. ZooKeeper watches each store on its own thread,
    // and either thread reloads both (X509Util). After simultaneous changes, it could keep the old certificate.
    if (hasTrustChanged && contents.key !== currentContents?.key) return [];
    if (this.#writeKeyStore(stores, contents) || hasTrustChanged) {
      const certificateRecipients = stores.side === 'client' ? 'clients' : 'the other members';
      this.#log.write(
        'info',
        `${stores.directory} has changed: ${certificateRecipients} now get the certificate of ${certificate.name}, which expires at ${certificate.validTo}`,
      );
      const hasCaFile = sourcePaths.trust !== stores.directory;
      if (stores.side === 'client' && currentContents && changesCa(currentContents, contents, hasCaFile))
        this.#warnAboutCa(sourcePaths);
    }
    return [];
  }

  #warnAboutCa({ certificate, trust }: ConvertedTlsDirectory['sourcePaths']): void {
    const finding = createFinding('ZK-TLS-014', {
      subject: certificate,
      problem:
        'the renewed certificate comes from another CA, so clients that trust only the previous one will fail when they reconnect',
      remedy: `give every client the new CA certificate from ${trust} (docs/security.md#rotate-the-ca)`,
    });
    this.#caWarning = { finding, untilMs: Date.now() + CA_WARNING_MS };
  }

  /** Returns true if the file has changed. */
  #writeStore(path: string, content: string): boolean {
    const file = {
      path,
      content,
      encoding: 'latin1',
      mode: 0o600,
      onlyIfAbsent: false,
      remade: true,
    } as const;
    const [result] = applyPlan({ directories: [this.#config.settings.tlsWorkDir], files: [file] });
    return result?.written === 'written';
  }

  #writeKeyStore(stores: TlsStores, contents: StoreContents): boolean {
    const hasChanged = this.#writeStore(stores.keyStore, contents.key);
    this.#contentsByKeyStore.set(stores.keyStore, contents);
    return hasChanged;
  }
}

/** Checks whether the CAs that vouched for the previous certificate do not trust the new one. */
function changesCa(previous: StoreContents, current: StoreContents, hasCaFile: boolean): boolean {
  const parse = (pem: string) => {
    const certificates = parsePemCertificates(pem);
    return 'problem' in certificates ? [] : certificates;
  };
  // Without a CA file, the trust store has the server's own chain. A new intermediate CA is then no reason to warn.
  const anchors = parse(previous.trust).filter(({ subject, issuer }) => hasCaFile || subject === issuer);
  const isTrusted = ({ key }: StoreContents) => {
    const [leaf, ...issuers] = parse(key);
    return leaf !== undefined && buildCertificateChain(leaf, issuers, anchors).isTrusted;
  };
  return isTrusted(previous) && !isTrusted(current);
}

function coversHost(certificate: TlsCertificate | undefined, host: string): boolean {
  return certificate?.names.some((name) => certificateNameMatches(name, host)) ?? false;
}

function getErrors({ findings }: ConvertedTlsDirectory): Finding[] {
  return findings.filter(({ severity }) => severity === 'error');
}
