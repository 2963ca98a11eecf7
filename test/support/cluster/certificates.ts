import type { Namespace } from '../cluster-ensemble/namespace.ts';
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

/** Replaces the tls.crt of `issueCertificate` with one that expires at the given time. Only `openssl ca` can set a time of day. */
export function shortenCertificate(namespace: Namespace, expiry: Date): void {
  openssl.write('index', '');
  openssl.write(
    'ca.cnf',
    '[ca]\ndatabase=index\nserial=serial\ncopy_extensions=copy\npolicy=names\n[names]\ncommonName=supplied\n',
  );
  openssl.openssl('x509 -x509toreq -copy_extensions copy -in tls.crt -key tls.key -out tls.csr');
  const endDate = expiry.toISOString().replace(/[-:T]|\.\d+/g, '');
  openssl.openssl(
    `ca -batch -notext -config ca.cnf -name ca -rand_serial -md sha256 -outdir . -cert ca.crt -keyfile ca.key -enddate ${endDate} -in tls.csr -out tls.crt`,
  );
  namespace.writeFile('tls.crt', openssl.text('tls.crt'));
}
