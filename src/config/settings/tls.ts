import { isKeySupportedBy } from '../../zookeeper/config-keys.ts';
import type { ZooKeeperVersion } from '../../zookeeper/version.ts';
import type { Settings } from './table.ts';

/** The steps of a rolling migration from plaintext to TLS between members. */
export type QuorumTlsMode = 'plain' | 'accept' | 'both' | 'tls';

/** Returns the effective ZK_CLIENT_TLS, which defaults to `tls` if a certificate directory is set. */
export function getClientTlsMode({ clientTls, clientTlsDir, tlsDir }: Partial<Settings>) {
  return clientTls ?? (clientTlsDir === undefined && tlsDir === undefined ? 'plain' : 'tls');
}

/** Returns the effective ZK_QUORUM_TLS, which defaults to `tls` if a certificate directory is set. */
export function getQuorumTlsMode({ quorumTls, quorumTlsDir, tlsDir }: Settings): QuorumTlsMode {
  return quorumTls ?? (quorumTlsDir === undefined && tlsDir === undefined ? 'plain' : 'tls');
}

/**
 * Checks whether the user has set secureClientPort in ZK_EXTRA_CONFIG. Client TLS then uses the user's own key stores
 * instead of a certificate directory such as ZK_TLS_DIR.
 */
export function usesClientKeyStores({ extraConfig }: Pick<Settings, 'extraConfig'>): boolean {
  return extraConfig.some(([key]) => key === 'secureClientPort');
}

/**
 * Returns the certificate directory for client TLS and for quorum TLS, where enabled. Each result includes the paths of
 * the key store and trust store that are generated from the directory.
 */
export function getTlsStores(settings: Settings) {
  const { tlsDir, clientTlsDir, quorumTlsDir, tlsWorkDir } = settings;
  const connectionKinds = [
    { side: 'client', dedicatedDir: clientTlsDir, mode: getClientTlsMode(settings) },
    { side: 'quorum', dedicatedDir: quorumTlsDir, mode: getQuorumTlsMode(settings) },
  ] as const;
  return connectionKinds.flatMap(({ side, dedicatedDir, mode }) => {
    const directory = dedicatedDir ?? tlsDir;
    if (directory === undefined || mode === 'plain') return [];
    const variable = dedicatedDir === undefined ? 'ZK_TLS_DIR' : `ZK_${side.toUpperCase()}_TLS_DIR`;
    const keyStore = `${tlsWorkDir}/${side}-key.pem`;
    const trustStore = `${tlsWorkDir}/${side}-trust.jks`;
    return [{ side, directory, variable, keyStore, trustStore }];
  });
}

export type TlsStores = ReturnType<typeof getTlsStores>[number];

/**
 * Returns the bind address of the plaintext client port. If clients must use TLS, the plaintext port is bound to
 * loopback. It cannot be closed, because the supervisor sends four-letter commands such as `srvr` to it.
 */
export function getPlaintextAddress(settings: Partial<Settings>): string | undefined {
  const { clientAddress = '' } = settings;
  const needsLoopback = getClientTlsMode(settings) === 'tls' && !/^(127\.|::1$)/.test(clientAddress);
  return needsLoopback ? '127.0.0.1' : settings.clientAddress;
}

/**
 * Checks whether ZooKeeper handles client connections with Netty instead of NIO (ServerCnxnFactory). Client TLS
 * requires Netty, which ZooKeeper 3.10 selects by itself for secureClientPort.
 */
export function usesNetty(settings: Settings): boolean {
  const flags = [...settings.serverJvmFlags, ...settings.jvmFlags].map((flag) => flag.split('=', 2));
  return (
    getTlsStores(settings).some(({ side }) => side === 'client') ||
    [...settings.extraConfig, ...flags].some(
      ([key = '', value = '']) =>
        key === 'secureClientPort' || (/serverCnxnFactory$/.test(key) && value.includes('Netty')),
    )
  );
}

/** Checks whether this ZooKeeper version supports PEM certificates for both client and quorum TLS. */
export function supportsPemTls(version: ZooKeeperVersion): boolean {
  return isKeySupportedBy(version, 'ssl.quorum.keyStore.location');
}
