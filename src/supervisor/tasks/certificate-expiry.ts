import { checkStoresWithJava } from '../../config/io/java-store-check.ts';
import { listCertificateExpiries } from '../../config/pod-files.ts';
import { getEffectiveValue } from '../../config/validation/effective-values.ts';
import type { PodFiles, ValidationInput } from '../../config/validation/input.ts';
import type { TlsStore, TlsStoreRequest } from '../../config/validation/tls/store-contents.ts';
import { listConfiguredStores } from '../../config/validation/tls/stores.ts';
import { checkTlsConfig } from '../../config/validation/tls/tls.ts';
import { createFinding, type Finding } from '../../findings/finding.ts';
import type { FindingStore } from '../../findings/store.ts';
import { getFileFingerprint } from '../../platform/fs/paths.ts';
import type { CertificateExpiry } from '../../util/certificate.ts';
import { getLocalConnectAddress } from '../../util/loopback.ts';

/** The state of one key store or trust store. */
interface MonitoredStore {
  readonly source: TlsStoreRequest;
  /**
   * The certificates that ZooKeeper currently uses. They differ from the file on disk if ZooKeeper has not reloaded a
   * renewed file.
   */
  readonly inUse: TlsStore | undefined;
  /** A value that changes whenever the store file changes, as of the latest check. */
  readonly fileVersion: string | undefined;
  /** True if the store file has changed and its new content has not been read yet. */
  readonly isUnread?: boolean;
  /** The problem to report if the file contains a different certificate than ZooKeeper uses. */
  readonly notReloadedFinding?: Finding;
  /** What Java reports about a changed file. */
  readonly javaFindings?: readonly Finding[];
  /** True if the file has become unusable, and the clients' TLS port has stopped presenting a certificate. */
  readonly rejectsClients?: boolean;
}

/**
 * Monitors the expiry of the certificates that ZooKeeper uses. Whether ZooKeeper reloads a renewed file depends on its version and on
 * how the file was replaced, so the monitor connects to the TLS port to see which certificate is served.
 */
export class CertificateMonitor {
  readonly #input: ValidationInput;
  readonly #podFiles: PodFiles;
  readonly #findingStore: FindingStore;
  #reportedFindings: readonly Finding[];
  #stores: readonly MonitoredStore[];

  constructor(input: ValidationInput, podFiles: PodFiles, findingStore: FindingStore) {
    this.#input = input;
    this.#podFiles = podFiles;
    this.#findingStore = findingStore;
    this.#reportedFindings = [...checkTlsConfig(input)];
    this.#stores = listConfiguredStores(input).map((source) => ({
      source,
      inUse: podFiles.stores.get(source.key),
      fileVersion: getFileFingerprint(source.path),
    }));
  }

  /** The path of a store that keeps all TLS clients out, as of the latest check. */
  get unusableStore(): string | undefined {
    return this.#stores.find(({ rejectsClients }) => rejectsClients)?.source.path;
  }

  /** Updates the TLS findings, and returns the certificates in use. */
  async check(): Promise<readonly CertificateExpiry[]> {
    this.#stores = await Promise.all(this.#stores.map((store) => this.#checkStore(store)));
    const readAtMs = Date.now();
    const storesInUse = this.#stores.flatMap(({ source, inUse }) =>
      inUse ? [[source.key, { ...inUse, readAtMs }] as const] : [],
    );
    const podFiles = { ...this.#podFiles, stores: new Map(storesInUse) };
    const findings = [
      ...checkTlsConfig({ ...this.#input, podFiles }),
      ...this.#stores.flatMap((store) => store.notReloadedFinding ?? store.javaFindings ?? []),
    ];
    this.#findingStore.replace(this.#reportedFindings, findings);
    this.#reportedFindings = findings;
    return listCertificateExpiries(podFiles, this.#input);
  }

  async #checkStore(store: MonitoredStore): Promise<MonitoredStore> {
    const { source, inUse } = store;
    // A file can be missing for a moment while it is replaced, which does not count as a change.
    const fileVersion = getFileFingerprint(source.path) ?? store.fileVersion;
    // A changed file is read at the next check, to give ZooKeeper time to reload it.
    if (fileVersion !== store.fileVersion) return { ...store, fileVersion, isUnread: true };
    if (!store.isUnread) return store;
    const { inspectTlsStore, fetchServedCertificate } = await import('../../config/io/tls-key-stores.ts');
    const storeOnDisk = inspectTlsStore(source);
    const javaFindings = storeOnDisk.problem ? [] : await checkStoresWithJava(this.#input, [source]);
    // Some versions of ZooKeeper go on with the stores that they have loaded, so the port decides.
    const isUnusable = storeOnDisk.problem !== undefined || javaFindings.length > 0;
    const clientEndpoint =
      isUnusable && !source.key.includes('quorum') && findTlsEndpoint(this.#input, 'ssl.keyStore');
    if (clientEndpoint && (await fetchServedCertificate(clientEndpoint)) === undefined)
      return { source, fileVersion, inUse: storeOnDisk, javaFindings, rejectsClients: true };
    const expiryOnDisk = getExpiry(storeOnDisk);
    const endpoint = expiryOnDisk === getExpiry(inUse) ? undefined : findTlsEndpoint(this.#input, source.key);
    const servedCertificate = endpoint && (await fetchServedCertificate(endpoint));
    if (servedCertificate === undefined || servedCertificate.validTo === expiryOnDisk)
      return { source, fileVersion, inUse: storeOnDisk, javaFindings };
    const onDiskDescription = expiryOnDisk === undefined ? 'cannot be read' : `expires at ${expiryOnDisk}`;
    const notReloadedFinding = createFinding('ZK-TLS-011', {
      subject: this.#podFiles.sourceFiles?.get(source.path) ?? source.path,
      problem: `ZooKeeper has not reloaded the file: the certificate in use expires at ${servedCertificate.validTo}, and the certificate on disk ${onDiskDescription}`,
      remedy: 'restart this member while all other members are serving',
    });
    return {
      source,
      fileVersion,
      inUse: { certificates: [servedCertificate], readAtMs: storeOnDisk.readAtMs },
      notReloadedFinding,
    };
  }
}

function getExpiry(store: TlsStore | undefined): string | undefined {
  return store?.certificates[0]?.validTo;
}

/** Returns the address at which ZooKeeper serves the certificate of a key store, or undefined for a trust store. */
function findTlsEndpoint(
  input: ValidationInput,
  storeKey: string,
): { host: string; port: number } | undefined {
  const { settings, ensemble } = input;
  if (storeKey === 'ssl.quorum.keyStore')
    return ensemble && { host: ensemble.self.host, port: ensemble.self.electionPort };
  if (storeKey !== 'ssl.keyStore') return undefined;
  return {
    host: getLocalConnectAddress(
      getEffectiveValue(input, 'secureClientPortAddress')?.value ?? settings.clientAddress,
    ),
    port: Number(getEffectiveValue(input, 'secureClientPort')?.value ?? settings.clientPort),
  };
}
