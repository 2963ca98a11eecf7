import type { Finding } from '../findings/finding.ts';
import type { CertificateExpiry } from '../util/certificate.ts';
import type { Machine } from './machine.ts';
import { getJaasPath, requiresClientCertificate } from './settings/sasl.ts';
import { getTlsStores, type TlsStores } from './settings/tls.ts';
import type { PodFiles } from './validation/input.ts';
import type { TlsDirectory, TlsStore } from './validation/tls/store-contents.ts';
import { listConfiguredStores, type TlsInput } from './validation/tls/stores.ts';

/**
 * Reads the TLS certificate directories, key stores and trust stores that the settings refer to. Returns undefined if
 * the pod's files are not accessible, for example when `--hostname` selects another pod.
 */
export async function readPodFiles(
  machine: Machine,
  input: Omit<TlsInput, 'podFiles'>,
): Promise<PodFiles | undefined> {
  if (machine.inspectTlsStore === undefined) return undefined;
  const { readText } = machine;
  const { settings } = input;
  // A key store and a trust store are generated from each certificate directory. Both maps are indexed by the path of
  // the generated store. `sourceFiles` holds the mounted file that each store was generated from.
  const generatedStores = new Map<string, TlsStore>();
  const sourceFiles = new Map<string, string>();
  const directoryFindings: Finding[] = [];
  const tlsDirectories = getTlsStores(settings);
  for (const { side, directory, keyStore, trustStore } of tlsDirectories) {
    const converted = await machine.convertTlsDirectory?.(
      describeTlsDirectory(settings, { side, directory }),
    );
    if (converted === undefined) continue;
    const { findings, sourcePaths, generated } = converted;
    directoryFindings.push(...findings);
    sourceFiles.set(keyStore, sourcePaths.certificate).set(trustStore, sourcePaths.trust);
    if (generated !== undefined)
      generatedStores.set(keyStore, generated.keyStore).set(trustStore, generated.trustStore);
  }
  const stores = new Map<string, TlsStore>();
  for (const storeRequest of listConfiguredStores({ ...input, podFiles: { readText, stores } })) {
    const { key, path } = storeRequest;
    const store = sourceFiles.has(path)
      ? generatedStores.get(path)
      : await machine.inspectTlsStore?.(storeRequest);
    if (store !== undefined) stores.set(key, store);
  }
  const usesWorkDir = tlsDirectories.length > 0 || getJaasPath(settings) !== undefined;
  const isWorkDirInMemory = usesWorkDir ? machine.isInMemory?.(settings.tlsWorkDir) : undefined;
  return {
    readText,
    stores,
    sourceFiles,
    directoryFindings,
    workDirStorage: isWorkDirInMemory === undefined ? undefined : isWorkDirInMemory ? 'memory' : 'disk',
  };
}

/** Describes a certificate directory for client TLS or quorum TLS, and the requirements that its files must meet. */
export function describeTlsDirectory(
  settings: TlsInput['settings'],
  { side, directory }: Pick<TlsStores, 'side' | 'directory'>,
): TlsDirectory {
  const { tlsCaFile, tlsKeyPassword, clientCertificates, membership, extraConfig } = settings;
  const requestsPeerCertificate = !extraConfig.some(
    ([key, value]) => key === 'ssl.quorum.clientAuth' && /^none$/i.test(value),
  );
  return {
    directory,
    caFile: tlsCaFile,
    password: tlsKeyPassword,
    requiresCa: side === 'quorum' || clientCertificates !== 'none',
    // With dynamic membership, the supervisor connects to the local server as a client. If the server requires a client
    // certificate, the supervisor presents the server's own certificate.
    isClientCertificate:
      side === 'quorum'
        ? requestsPeerCertificate
        : membership === 'dynamic' && requiresClientCertificate(settings),
  };
}

/**
 * Returns the time at which the first certificate expires in each key store and trust store. Each result is named after
 * the store's zoo.cfg key prefix, such as `ssl.keyStore`.
 */
export function listCertificateExpiries({ stores }: PodFiles, input: TlsInput): CertificateExpiry[] {
  return listConfiguredStores(input).flatMap(({ key }) => {
    // Peers reject the server certificate as soon as any certificate in its chain expires.
    return (stores.get(key)?.certificates ?? [])
      .map(({ validFrom, validTo }) => ({
        name: key,
        expiresAtMs: Date.parse(validTo),
        lifetimeMs: Date.parse(validTo) - Date.parse(validFrom),
      }))
      .filter(({ expiresAtMs }) => !Number.isNaN(expiresAtMs))
      .toSorted((a, b) => a.expiresAtMs - b.expiresAtMs)
      .slice(0, 1);
  });
}

/**
 * Parses the major Java version, such as 17, from the `release` file of a JDK or of a runtime built with jlink (JEP
 * 223).
 */
export function parseJavaVersion(releaseFileText = ''): number | undefined {
  const [, majorVersion] = /^JAVA_VERSION="(?:1\.)?(\d+)/m.exec(releaseFileText) ?? [];
  return majorVersion === undefined ? undefined : Number(majorVersion);
}
