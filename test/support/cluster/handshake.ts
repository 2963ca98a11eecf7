import type { ConnectionOptions } from 'node:tls';
import type { Namespace } from '../cluster-ensemble/namespace.ts';

/** With TLS 1.2, the handshake itself shows whether the server accepts the certificate. */
const HANDSHAKE = `
  const options = { maxVersion: 'TLSv1.2', rejectUnauthorized: false, ...JSON.parse(process.argv[1]) };
  const finish = (result) => process.stdout.write(result, () => process.exit());
  tls.connect(options, () => finish('accepted'))
    .on('error', ({ syscall, code }) => finish(syscall === 'connect' ? code : 'refused'));`;

/**
 * Returns `accepted`, `refused`, or the error code if the port cannot be reached. It connects from a member's pod, where no
 * NetworkPolicy is in the way.
 */
export function shakeHands(namespace: Namespace, options: ConnectionOptions): Promise<string> {
  return namespace.exec('zk-0', 'node', '-e', HANDSHAKE, JSON.stringify(options));
}
