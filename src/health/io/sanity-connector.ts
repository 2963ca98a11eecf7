import { X509Certificate } from 'node:crypto';
import { checkServerIdentity } from 'node:tls';
import type { NamedClientAddress } from '../../config/ensemble/connect-string.ts';
import { requiresClientCertificate } from '../../config/settings/sasl.ts';
import { usesClientKeyStores } from '../../config/settings/tls.ts';
import { getLocalConnectAddress } from '../../util/loopback.ts';
import type { ClientConnection, RequestFailure } from '../../zookeeper/client-types.ts';
import { connectToMember } from '../../zookeeper/io/client.ts';
import type { ClientCredentials, TlsCredentials } from '../../zookeeper/io/session.ts';
import type { LocalEnsembleConfig } from '../ensemble/members.ts';

type Target = NamedClientAddress & { readonly id?: number | undefined };

/**
 * Connects the sanity check to the members, over TLS if they offer it. The check has only this member's own certificate and
 * CA file, which need not suit a client. If they do not, it tests as much as it can, and records the rest in `notTested`.
 */
export class SanityConnector {
  readonly notTested = new Set<string>();
  readonly #config: LocalEnsembleConfig;
  readonly #credentials: ClientCredentials;
  readonly #timeoutMs: number;

  constructor(config: LocalEnsembleConfig, credentials: ClientCredentials, timeoutMs: number) {
    this.#config = config;
    this.#credentials = credentials;
    this.#timeoutMs = timeoutMs;
  }

  async connect(member: Target): Promise<ClientConnection | RequestFailure> {
    const { settings, ensemble } = this.#config;
    const { tls } = this.#credentials;
    const mayUsePlaintext = member.securePort === undefined;
    if (usesClientKeyStores(settings))
      this.notTested.add('TLS, because this command cannot use Java key stores');
    if (tls === undefined) return this.#open(member.host, member.port);
    // A member with another client port probably has another TLS port too.
    if (mayUsePlaintext && member.port !== settings.clientPort)
      return this.#skipTls(member, 'its TLS port is unknown');

    const listedHost = member.id === ensemble.myid ? ensemble.self.host : member.host;
    const host = listedHost === member.host ? member.host : getLocalConnectAddress(settings.clientAddress);
    const verified = await this.#open(host, settings.secureClientPort, {
      ...tls,
      checkServerIdentity: (_, certificate) => checkServerIdentity(listedHost, certificate),
    });
    if (verified.kind === 'connected' || verified.certificateError === undefined) return verified;

    const pinned = await this.#open(host, settings.secureClientPort, this.#pinOwnCertificate(tls));
    if (pinned.kind === 'connected') {
      this.notTested.add(`the validity of the certificate of ${member.name} (${verified.certificateError})`);
      return pinned;
    }
    if (!mayUsePlaintext) return verified;
    return this.#skipTls(member, `this command has no suitable certificate (${verified.certificateError})`);
  }

  /** Accepts only a server that has this member's certificate, whatever its names and its CA. */
  #pinOwnCertificate({ key, cert }: TlsCredentials): TlsCredentials {
    const { settings } = this.#config;
    const own = new X509Certificate(cert);
    const isRequired = settings.clientCertificates === 'need' || requiresClientCertificate(settings);
    return {
      key: isRequired ? key : '',
      cert: isRequired ? cert : '',
      ca: cert,
      checkServerIdentity: (_, { raw }) =>
        raw.equals(own.raw) ? undefined : new Error('it has another certificate'),
    };
  }

  #skipTls(member: Target, reason: string): Promise<ClientConnection | RequestFailure> {
    this.notTested.add(`TLS on ${member.name}, because ${reason}`);
    return this.#open(member.host, member.port);
  }

  #open(host: string, port: number, tls?: TlsCredentials): Promise<ClientConnection | RequestFailure> {
    return connectToMember({
      host,
      port,
      timeoutMs: this.#timeoutMs,
      credentials: { ...this.#credentials, tls },
    });
  }
}
