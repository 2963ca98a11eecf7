/** Certificates and passwords for a site whose members require both mTLS and SASL. */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { execaSync } from 'execa';
import type { LocalMember } from '../local-ensemble/member.ts';
import { TestCertificateAuthority } from '../mounted-secret.ts';
import { poll } from '../poll.ts';
import { PASSWORD, readExamples } from './manual.ts';
import { HEADLESS_DOMAIN, SERVING_TIMEOUT_MS, type Site } from './site.ts';

/** As in the chart, the plaintext port stays open. */
export const TLS_SETTINGS = {
  ZK_CLIENT_TLS_DIR: '/etc/zookeeper',
  ZK_CLIENT_TLS: 'both',
  ZK_SECURE_CLIENT_PORT: '3181',
};
export const SASL_SETTINGS = { ZK_CLIENT_USERS: `alice:${PASSWORD}` };

/** Writes the members' certificate to /etc/zookeeper, and the files of the manual's clients to /etc/APPLICATION. */
export function writeCredentials(site: Site, application: 'kafka' | 'solr', javaHome: string): void {
  const authority = new TestCertificateAuthority();
  try {
    const server = {
      ...authority.issue(`DNS:*.${HEADLESS_DOMAIN},DNS:zk,DNS:zk-0,DNS:zk-1,DNS:zk-2`),
      'ca.crt': authority.certificate,
    };
    for (const [name, text] of Object.entries(server)) site.writeEtcFile(`zookeeper/${name}`, text);
    const client = authority.issue('DNS:client');
    const clientPem = `${client['tls.key']}${client['tls.crt']}`;
    const files = {
      'ca.crt': authority.certificate,
      'client.pem': clientPem,
      'client.jaas': readExamples('Connect with SASL', 'text', 'docs/clients.md')[0],
      ...createKeyStores(authority.directory, clientPem, javaHome),
    };
    for (const [name, content] of Object.entries(files)) site.writeEtcFile(`${application}/${name}`, content);
  } finally {
    authority.remove();
  }
}

/**
 * Makes one TLS connection to each member. A JVM needs far more CPU time for its first handshake than for later ones. On a
 * busy machine, that can use up the few seconds in which a client must reconnect after it has given up on a lost node.
 */
export async function warmUpTls({ directory, members }: Site): Promise<void> {
  const read = (name: string) => readFileSync(join(directory, 'etc/zookeeper', name));
  const credentials = { ca: read('ca.crt'), cert: read('tls.crt'), key: read('tls.key'), servername: 'zk' };
  const askRuok = async ({ host }: LocalMember) => {
    const socket = connect({ host, port: Number(TLS_SETTINGS.ZK_SECURE_CLIENT_PORT), ...credentials });
    socket.write('ruok');
    await once(socket, 'data', { signal: AbortSignal.timeout(30_000) }).finally(() => socket.destroy());
    return true;
  };
  const waitOptions = { timeoutMs: SERVING_TIMEOUT_MS, retriesErrors: true };
  await Promise.all(members.map((member) => poll(() => askRuok(member), waitOptions)));
}

/** Converts the client's key and the ca.crt in the directory to the JKS format. */
function createKeyStores(directory: string, clientPem: string, javaHome: string): Record<string, Buffer> {
  const run = (file: string, args: string) => execaSync(file, args.split(' '), { cwd: directory });
  const keytool = join(javaHome, 'bin/keytool');
  writeFileSync(join(directory, 'client.pem'), clientPem);
  run('openssl', `pkcs12 -export -in client.pem -out client.p12 -passout pass:${PASSWORD}`);
  const source = `-srckeystore client.p12 -srcstorepass ${PASSWORD}`;
  run(
    keytool,
    `-importkeystore ${source} -destkeystore keystore.jks -deststoretype JKS -deststorepass ${PASSWORD}`,
  );
  run(
    keytool,
    `-importcert -noprompt -file ca.crt -keystore truststore.jks -storetype JKS -storepass ${PASSWORD}`,
  );
  return Object.fromEntries(
    ['keystore.jks', 'truststore.jks'].map((name) => [name, readFileSync(join(directory, name))]),
  );
}
