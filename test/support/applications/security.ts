/** Certificates and passwords for a site whose members require both mTLS and SASL. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { connect } from 'node:tls';
import type { LocalMember } from '../local-ensemble/member.ts';
import { TestCertificateAuthority } from '../mounted-secret.ts';
import { poll } from '../poll.ts';
import { CLIENT_DIRECTORY, PASSWORD, readExamples } from './manual.ts';
import { HEADLESS_DOMAIN, SERVING_TIMEOUT_MS, type Site } from './site.ts';

/** The plaintext port stays open, because the tests observe the members through it. */
export const TLS_SETTINGS = {
  ZK_CLIENT_TLS_DIR: '/etc/zookeeper',
  ZK_CLIENT_TLS: 'both',
  ZK_SECURE_CLIENT_PORT: '3181',
};
export const SASL_SETTINGS = { ZK_CLIENT_USERS: `alice:${PASSWORD}` };
export const JAAS_FLAG = `-Djava.security.auth.login.config=${CLIENT_DIRECTORY}/client.jaas`;

/** Writes the members' certificate to /etc/zookeeper, and the files of the manual's clients to their directory. */
export function writeCredentials(site: Site): void {
  const authority = new TestCertificateAuthority();
  try {
    const server = {
      ...authority.issue(`DNS:*.${HEADLESS_DOMAIN},DNS:zk,DNS:zk-0,DNS:zk-1,DNS:zk-2`),
      'ca.crt': authority.certificate,
    };
    for (const [name, text] of Object.entries(server)) site.writeEtcFile(`zookeeper/${name}`, text);
    const client = authority.issue('DNS:client');
    const files = {
      'ca.crt': authority.certificate,
      'tls-combined.pem': `${client['tls.key']}${client['tls.crt']}`,
      'client.jaas': readExamples('Connect with SASL', 'text', 'docs/clients.md')[0],
    };
    for (const [name, content] of Object.entries(files))
      site.writeEtcFile(`${basename(CLIENT_DIRECTORY)}/${name}`, content);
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
