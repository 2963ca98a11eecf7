/** The fields of an X.509 certificate that are validated and shown to users. */
export interface TlsCertificate {
  /** The common name (CN) of the certificate's subject, or the whole subject if it has no common name. */
  readonly name: string;
  /** The validity period, in the format that X509Certificate uses. */
  readonly validFrom: string;
  readonly validTo: string;
  /**
   * The host names and IP addresses that the certificate is valid for. These are its subject alternative
   * names (SANs), plus its common name if it has no DNS SAN.
   */
  readonly names: readonly string[];
}

/** The expiry time of a key store or trust store. */
export interface CertificateExpiry {
  /** The ZooKeeper property that configures the store, such as `ssl.keyStore` or `ssl.quorum.trustStore`. */
  readonly name: string;
  readonly expiresAtMs: number;
  /** The length of the validity period of the certificate that expires then. */
  readonly lifetimeMs: number;
}
