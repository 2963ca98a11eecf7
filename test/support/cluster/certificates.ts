import type { Namespace } from '../../../scripts/lib/cluster-ensemble/namespace.ts';
import { CA_EXTENSION, createOpensslWorkspace } from '../openssl.ts';

const openssl = createOpensslWorkspace();

/**
 * Creates a CA and a server certificate. It writes ca.crt, tls.crt and tls.key to the test's working
 * directory, where the documented commands expect them. Returns their contents, for use by a client.
 */
export function issueCertificate(namespace: Namespace) {
  const names = `DNS:*.zk-headless.${namespace.name}.svc.cluster.local,DNS:zk-client,DNS:zk`;
  openssl.issue('ca', { extensions: [CA_EXTENSION] });
  openssl.issue('tls', {
    issuer: 'ca',
    extensions: [`subjectAltName=${names}`, 'extendedKeyUsage=serverAuth,clientAuth'],
  });
  for (const file of ['ca.crt', 'tls.crt', 'tls.key']) namespace.writeFile(file, openssl.text(file));
  return { ca: openssl.text('ca.crt'), cert: openssl.text('tls.crt'), key: openssl.text('tls.key') };
}
