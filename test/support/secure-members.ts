import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { createLocalEnsemble } from './local-ensemble/ensemble.ts';
import type { LocalMember } from './local-ensemble/member.ts';
import {
  mountSecret,
  type PrivateKeyFormat,
  TEST_KEY_PASSWORD,
  TestCertificateAuthority,
} from './mounted-secret.ts';
import { createEntrypointLaunch, NO_QUORUM_PASSWORD } from './real-members.ts';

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
  const tlsWorkParentDir = join('/dev/shm', `zk-secure-${process.pid}`);
  const resolveSecretFile = (memberDirectory: string, name: string) => join(memberDirectory, 'secrets', name);
  const ensemble = await createLocalEnsemble({
    size: 3,
    launch: (spec) => {
      const memberVariables = Object.entries(variables).map(([name, value]) => [
        name,
        name.endsWith('_FILE') ? resolveSecretFile(spec.directory, value) : value,
      ]);
      return createEntrypointLaunch({
        ...NO_QUORUM_PASSWORD,
        ZK_TLS_DIR: join(spec.directory, 'certificates'),
        ZK_TLS_WORK_DIR: join(tlsWorkParentDir, String(spec.id)),
        ...(spec.id === 3
          ? { ZK_TLS_KEY_PASSWORD_FILE: resolveSecretFile(spec.directory, 'key-password') }
          : {}),
        ...Object.fromEntries(memberVariables),
      })(spec);
    },
  });

  /** Writes a secret file with mode 0400 for the given members (default: all). */
  const mount = (name: string, text: string, members: readonly LocalMember[] = ensemble.members) => {
    for (const { directory } of members) {
      mkdirSync(resolveSecretFile(directory, ''), { recursive: true });
      rmSync(resolveSecretFile(directory, name), { force: true });
      writeFileSync(resolveSecretFile(directory, name), `${text}\n`, { mode: 0o400 });
    }
  };

  /** Issues a new certificate for a member and mounts it. `fileOverrides` replaces individual files of the Secret. */
  const certify = (
    { id, directory }: LocalMember,
    { issuer = authority, trusted = [issuer], fileOverrides = {} }: CertificateOptions = {},
  ) => {
    const keyPair = issuer.issue(
      `IP:127.0.0.${id},IP:127.0.0.1,DNS:zk-${id - 1}.zk.svc`,
      KEY_FORMATS[id - 1],
    );
    mkdirSync(join(directory, 'certificates'), { recursive: true });
    const caBundle = trusted.map(({ certificate }) => certificate).join('');
    mountSecret(join(directory, 'certificates'), { ...keyPair, 'ca.crt': caBundle, ...fileOverrides });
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
    tlsWorkParentDir,
    mount,
    certify,
    async close() {
      await ensemble.close();
      authority.remove();
      rmSync(tlsWorkParentDir, { recursive: true, force: true });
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
  {
    authority,
    hasClientCertificate = true,
  }: { authority: TestCertificateAuthority; hasClientCertificate?: boolean },
): Promise<{ answer: string; serial: string }> {
  const client = hasClientCertificate ? authority.issue(CLIENT_SANS) : undefined;
  const keyPair = client && { cert: client['tls.crt'], key: client['tls.key'] };
  return new Promise((resolve, reject) => {
    const socket = connect({
      host,
      port,
      ca: authority.certificate,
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
