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
import type { TlsCertificate } from '../../util/certificate.ts';

/** The contents of one mounted TLS directory, and the paths of the stores that are generated from it. */
type MountedTlsDirectory = ConvertedTlsDirectory & { readonly stores: TlsStores };
type StoreContents = NonNullable<ConvertedTlsDirectory['generated']>;
type ReloadProblem = Omit<Finding, 'code' | 'severity'>;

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
      if (contents !== undefined) this.#writeStores(stores, contents);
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
    if (this.#writeStores(stores, contents)) {
      const certificateRecipients = stores.side === 'client' ? 'clients' : 'the other members';
      this.#log.write(
        'info',
        `${stores.directory} has changed: ${certificateRecipients} now get the certificate of ${certificate.name}, which expires at ${certificate.validTo}`,
      );
    }
    return [];
  }

  /** Writes a trust store and a key store. Returns true if either has changed. */
  #writeStores(stores: TlsStores, contents: StoreContents): boolean {
    const createFile = (path: string, content: string) =>
      ({
        path,
        content,
        encoding: 'latin1',
        mode: 0o600,
        onlyIfAbsent: false,
        remade: true,
      }) as const;
    // The trust store is written first, so that the server trusts a new CA before it presents a certificate issued by
    // that CA.
    const files = [
      createFile(stores.trustStore, contents.trustJks),
      createFile(stores.keyStore, contents.key),
    ];
    const results = applyPlan({ directories: [this.#config.settings.tlsWorkDir], files });
    this.#contentsByKeyStore.set(stores.keyStore, contents);
    return results.some((result) => result.written === 'written');
  }
}

function coversHost(certificate: TlsCertificate | undefined, host: string): boolean {
  return certificate?.names.some((name) => certificateNameMatches(name, host)) ?? false;
}

function getErrors({ findings }: ConvertedTlsDirectory): Finding[] {
  return findings.filter(({ severity }) => severity === 'error');
}
