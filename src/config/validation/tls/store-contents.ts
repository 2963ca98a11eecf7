import type { Finding, ProblemAndRemedy } from '../../../findings/finding.ts';
import type { TlsCertificate } from '../../../util/certificate.ts';

/** The contents and problems of a key store or trust store, as far as they can be determined without running Java. */
export interface TlsStore {
  /**
   * For a key store, the server certificate and its chain up to a trusted CA. For a trust store, the trusted
   * certificates.
   */
  readonly certificates: readonly TlsCertificate[];
  /** Why ZooKeeper cannot use the file. */
  readonly problem?: ProblemAndRemedy | undefined;
  /** Why peers would reject the certificate. */
  readonly rejection?: ProblemAndRemedy | undefined;
  /** When the store was read, in epoch milliseconds. */
  readonly readAtMs: number;
}

/** Identifies a key store or trust store to inspect. */
export interface TlsStoreRequest {
  /** The property prefix, such as `ssl.keyStore` or `ssl.quorum.trustStore`. */
  readonly key: string;
  readonly path: string;
  readonly type: 'JKS' | 'PEM' | 'PKCS12' | 'BCFKS' | undefined;
  readonly password: string | undefined;
  /** The major version of the Java runtime that will read the store. */
  readonly java: number | undefined;
  /**
   * For a key store, the trust store against which peers verify its certificate. `public CAs` means Java's default
   * trust store. Undefined if it is not known which CAs the peers trust.
   */
  readonly trust?: TlsStoreRequest | 'public CAs' | undefined;
}

/** Describes a mounted certificate directory and how its certificate is used. */
export interface TlsDirectory {
  readonly directory: string;
  /** A CA bundle to use instead of the one in the directory. */
  readonly caFile: string | undefined;
  readonly password: string | undefined;
  /** False if the server never verifies the certificate of a peer or client. */
  readonly requiresCa: boolean;
  /** True if the certificate is also used as a client certificate, as it is between members. */
  readonly isClientCertificate: boolean;
}

/** The result of converting the PEM files in a certificate directory to a key store and a trust store for ZooKeeper. */
export interface ConvertedTlsDirectory {
  readonly findings: readonly Finding[];
  /** The paths of the mounted files that the stores are generated from. */
  readonly sourcePaths: { readonly certificate: string; readonly trust: string };
  /**
   * The generated key store and trust store. Absent if the conversion reported an error. This object contains the
   * private key and must never be logged.
   */
  readonly generated?: {
    /** The private key in PKCS#8 format, followed by its certificate chain. */
    readonly key: string;
    /** The CA certificates in PEM format. */
    readonly trust: string;
    /** The CA certificates as a JKS file, encoded as a latin1 string. */
    readonly trustJks: string;
    readonly keyStore: TlsStore;
    readonly trustStore: TlsStore;
  };
}
