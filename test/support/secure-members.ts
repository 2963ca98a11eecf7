import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { makeEnsemble } from '../../scripts/lib/local-ensemble/ensemble.ts';
import type { LocalMember } from '../../scripts/lib/local-ensemble/member.ts';
import {
  mountSecret,
  type PrivateKeyFormat,
  TEST_KEY_PASSWORD,
  TestCertificateAuthority,
} from './mounted-secret.ts';
import { createEntrypointLaunch } from './real-members.ts';

/** Each member uses a different private key format. */
const KEY_FORMATS: readonly PrivateKeyFormat[] = ['pkcs1', 'ec', 'encrypted'];

/**
 * The subject alternative names of the client certificate. They include 127.0.0.1, because ZooKeeper 3.8
 * checks the client's source address against its certificate.
 */
const CLIENT_SANS = 'DNS:client,IP:127.0.0.1';

/**
 * Creates three members, without starting them. They read their certificates and other secrets from files
 * that are mounted as in Kubernetes. For a variable that ends in _FILE, pass only a file name, and write that
 * file with the returned `mount` function.
 */
export async function createSecureMembers(variables: Readonly<Record<string, string>> = {}) {
  const authority = new TestCertificateAuthority();
  const work = join('/dev/shm', `zk-secure-${process.pid}`);
  const resolveSecretFile = (memberDirectory: string, name: string) => join(memberDirectory, 'secrets', name);
  const ensemble = await makeEnsemble({
    size: 3,
    launch: (spec) => {
      const memberVariables = Object.entries(variables).map(([name, value]) => [
        name,
        name.endsWith('_FILE') ? resolveSecretFile(spec.folder, value) : value,
      ]);
      return createEntrypointLaunch({
        ZK_TLS_DIR: join(spec.folder, 'certificates'),
        ZK_TLS_WORK_DIR: join(work, String(spec.id)),
        ...(spec.id === 3
          ? { ZK_TLS_KEY_PASSWORD_FILE: resolveSecretFile(spec.folder, 'key-password') }
          : {}),
        ...Object.fromEntries(memberVariables),
      })(spec);
    },
  });

  /** Writes a secret file with mode 0400 for the given members (default: all). */
  const mount = (name: string, text: string, members: readonly LocalMember[] = ensemble.members) => {
    for (const { folder } of members) {
      mkdirSync(resolveSecretFile(folder, ''), { recursive: true });
      rmSync(resolveSecretFile(folder, name), { force: true });
      writeFileSync(resolveSecretFile(folder, name), `${text}\n`, { mode: 0o400 });
    }
  };

  /** Issues a new certificate for a member and mounts it. `fileOverrides` replaces individual files of the Secret. */
  const certify = (
    { id, folder }: LocalMember,
    { issuer = authority, trusted = [issuer], fileOverrides = {} }: CertificateOptions = {},
  ) => {
    const keyPair = issuer.issue(
      `IP:127.0.0.${id},IP:127.0.0.1,DNS:zk-${id - 1}.zk.svc`,
      KEY_FORMATS[id - 1],
    );
    mkdirSync(join(folder, 'certificates'), { recursive: true });
    const caBundle = trusted.map(({ certificate }) => certificate).join('');
    mountSecret(join(folder, 'certificates'), { ...keyPair, 'ca.crt': caBundle, ...fileOverrides });
  };

  mount('key-password', TEST_KEY_PASSWORD);
  for (const member of ensemble.members) certify(member);
  return {
    authority,
    ensemble,
    /**
     * The directory that contains the ZK_TLS_WORK_DIR of each member. zk-entrypoint writes the files that it
     * generates from the secrets there.
     */
    work,
    mount,
    certify,
    async close() {
      await ensemble.close();
      authority.remove();
      rmSync(work, { recursive: true, force: true });
    },
  };
}

interface CertificateOptions {
  /** The CA that issues the certificate. */
  readonly issuer?: TestCertificateAuthority;
  /** The CAs in ca.crt. */
  readonly trusted?: readonly TestCertificateAuthority[];
  readonly fileOverrides?: Readonly<Record<string, string>>;
}

/**
 * Sends `ruok` over TLS, with or without a client certificate. Returns the response and the serial number of the
 * server certificate.
 */
export function sendRuokOverTls(
  host: string,
  port: number,
  { by, hasClientCertificate = true }: { by: TestCertificateAuthority; hasClientCertificate?: boolean },
): Promise<{ answer: string; serial: string }> {
  const client = hasClientCertificate ? by.issue(CLIENT_SANS) : undefined;
  const keyPair = client && { cert: client['tls.crt'], key: client['tls.key'] };
  return new Promise((resolve, reject) => {
    const socket = connect({
      host,
      port,
      ca: by.certificate,
      ...keyPair,
      checkServerIdentity: () => undefined,
    });
    let [answer, serial] = ['', ''];
    socket.setTimeout(30_000, () => socket.destroy(new Error('the TLS connection timed out')));
    socket.once('secureConnect', () => {
      serial = socket.getPeerCertificate().serialNumber;
      socket.write('ruok');
    });
    socket.on('data', (chunk) => (answer += chunk));
    socket.once('error', reject).once('close', () => resolve({ answer, serial }));
  });
}
