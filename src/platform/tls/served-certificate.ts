import { connect } from 'node:tls';
import type { TlsCertificate } from '../../util/certificate.ts';
import { describeCertificate } from './certificates.ts';

const HANDSHAKE_TIMEOUT_MS = 5_000;

/** Returns the certificate that a TLS port presents, or undefined if it presents none. */
export function fetchServedCertificate(address: {
  readonly host: string;
  readonly port: number;
}): Promise<TlsCertificate | undefined> {
  return new Promise((resolve) => {
    let servedCertificate: TlsCertificate | undefined;
    const socket = connect({ ...address, rejectUnauthorized: false, timeout: HANDSHAKE_TIMEOUT_MS });
    const closeSocket = () => socket.destroy();
    // Read the certificate during the handshake, because a port that requires a client certificate closes the
    // connection before secureConnect.
    socket.on('keylog', () => {
      const certificate = socket.getPeerX509Certificate();
      if (certificate !== undefined) servedCertificate = describeCertificate(certificate);
    });
    socket.on('secureConnect', closeSocket).on('timeout', closeSocket).on('error', closeSocket);
    socket.on('close', () => resolve(servedCertificate));
  });
}
