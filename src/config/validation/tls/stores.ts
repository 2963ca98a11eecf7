import { getEffectiveValue, getSystemProperty, isKeyEnabled } from '../effective-values.ts';
import type { ValidationInput } from '../input.ts';
import type { TlsStoreRequest } from './store-contents.ts';

export type TlsInput = Pick<ValidationInput, 'settings' | 'entries' | 'distribution' | 'jvm' | 'podFiles'>;

/**
 * Returns one pair for client TLS and one for quorum TLS, where enabled. A pair consists of the zoo.cfg key that
 * enables TLS and the prefix of the related keys, for example `['sslQuorum', 'ssl.quorum']`.
 */
export function listEnabledTls(
  input: TlsInput,
): (readonly [enabledBy: string, prefix: 'ssl' | 'ssl.quorum'])[] {
  const clientTlsKey = getEffectiveValue(input, 'secureClientPort')
    ? 'secureClientPort'
    : 'client.portUnification';
  const hasClientTls = clientTlsKey === 'secureClientPort' || isKeyEnabled(input, clientTlsKey);
  const quorumTlsKey = ['sslQuorum', 'portUnification'].find((key) => isKeyEnabled(input, key));
  return [
    ...(hasClientTls ? [[clientTlsKey, 'ssl'] as const] : []),
    ...(quorumTlsKey === undefined ? [] : [[quorumTlsKey, 'ssl.quorum'] as const]),
  ];
}

/**
 * Lists the key stores and trust stores that are configured for the enabled TLS ports. If no trust store is configured,
 * the JVM uses its default CAs.
 */
export function listConfiguredStores(input: TlsInput): TlsStoreRequest[] {
  const describeStore = (key: string): TlsStoreRequest[] => {
    const path = getEffectiveValue(input, `${key}.location`)?.value;
    if (path === undefined) return [];
    const type = detectStoreType(path, getEffectiveValue(input, `${key}.type`)?.value);
    return [{ key, path, type, password: readStorePassword(input, key), java: input.jvm.java }];
  };
  const hasJvmTrustStore = getSystemProperty(input, 'javax.net.ssl.trustStore') !== undefined;
  return listEnabledTls(input).flatMap(([, prefix]) => {
    const trustStores = describeStore(`${prefix}.trustStore`);
    const trust =
      trustStores[0] ?? (prefix === 'ssl' || hasJvmTrustStore ? undefined : ('public CAs' as const));
    return [
      ...describeStore(`${prefix}.keyStore`).map((keyStore) => ({ ...keyStore, trust })),
      ...trustStores,
    ];
  });
}

/**
 * Checks whether members connect with another certificate than the one in this key store, as they can since ZooKeeper
 * 3.10 (X509Util.buildClientKeyManager). The checks for a certificate that serves both ends then do not apply.
 */
export function hasStoresByRole(input: TlsInput, key: string): boolean {
  return (
    key === 'ssl.quorum.keyStore' &&
    Boolean(getEffectiveValue(input, 'ssl.quorum.client.keyStore.location')?.value)
  );
}

/**
 * Returns the password of a key store or trust store, as ZooKeeper reads it (SecretUtils). The file in `passwordPath`
 * takes precedence over `password`, and its final newline is removed.
 */
function readStorePassword(input: TlsInput, key: string): string | undefined {
  const path = getEffectiveValue(input, `${key}.passwordPath`)?.value;
  if (path === undefined) return getEffectiveValue(input, `${key}.password`)?.value;
  const file = input.podFiles?.readText(path);
  return file?.ok ? file.text.replace(/\n$/, '') : undefined;
}

/**
 * Returns the configured store type, or else the type for the file extension
 * (KeyStoreFileType.fromPropertyValueOrFileName).
 */
function detectStoreType(path: string, configuredType: string | undefined): TlsStoreRequest['type'] {
  const typesByExtension = { jks: 'JKS', pem: 'PEM', p12: 'PKCS12', bcfks: 'BCFKS' } as const;
  if (configuredType !== undefined)
    return Object.values(typesByExtension).find((type) => type === configuredType.toUpperCase());
  const [, extension = ''] = /\.(\w+)$/.exec(path) ?? [];
  return Object.hasOwn(typesByExtension, extension)
    ? typesByExtension[extension as keyof typeof typesByExtension]
    : undefined;
}
