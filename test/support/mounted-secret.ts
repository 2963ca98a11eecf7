import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The format of a private key file. */
export type PrivateKeyFormat = 'pkcs1' | 'pkcs8' | 'ec' | 'encrypted';

/** The default password of encrypted private keys. */
export const TEST_KEY_PASSWORD = 'correct horse battery staple';

/** A test CA that issues certificates with openssl in its own temporary directory. */
export class TestCertificateAuthority {
  readonly directory = mkdtempSync(join(tmpdir(), 'authority-'));
  readonly name: string;

  constructor(name = 'ca', keyType: 'rsa' | 'ec' = 'rsa') {
    this.name = name;
    const key = keyType === 'ec' ? 'ec -pkeyopt ec_paramgen_curve:P-256' : 'rsa:2048';
    runOpenssl(
      this.directory,
      `req -x509 -newkey ${key} -nodes -keyout ca.key -out ca.crt -subj /CN=${name} -days 90`,
    );
  }

  get certificate(): string {
    return readFileSync(join(this.directory, 'ca.crt'), 'utf8');
  }

  /**
   * Issues a certificate and returns the files of a Secret as cert-manager creates it. `password` applies only to
   * an encrypted key.
   */
  issue(
    subjectAltNames: string,
    format: PrivateKeyFormat = 'pkcs8',
    { days = 60, password = TEST_KEY_PASSWORD } = {},
  ): Record<'tls.crt' | 'tls.key', string> {
    const run = (commandLine: string) => runOpenssl(this.directory, commandLine);
    writeFileSync(join(this.directory, 'names'), `subjectAltName=${subjectAltNames}\n`);
    if (format === 'ec') run('ecparam -name prime256v1 -genkey -noout -out plain.key');
    else run('genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out plain.key');
    run('req -new -key plain.key -out csr -subj /CN=zk');
    run(
      `x509 -req -in csr -CA ca.crt -CAkey ca.key -CAcreateserial -extfile names -days ${days} -out tls.crt`,
    );
    if (format === 'pkcs1') run('rsa -in plain.key -traditional -out tls.key');
    else if (format === 'encrypted')
      execFileSync(
        'openssl',
        ['pkcs8', '-topk8', '-in', 'plain.key', '-out', 'tls.key', '-passout', `pass:${password}`],
        {
          cwd: this.directory,
          stdio: 'ignore',
        },
      );
    else run(format === 'ec' ? 'ec -in plain.key -out tls.key' : 'pkey -in plain.key -out tls.key');
    const readText = (name: string) => readFileSync(join(this.directory, name), 'utf8');
    return { 'tls.crt': readText('tls.crt'), 'tls.key': readText('tls.key') };
  }

  remove(): void {
    rmSync(this.directory, { recursive: true, force: true });
  }
}

function runOpenssl(cwd: string, commandLine: string): void {
  execFileSync('openssl', commandLine.split(' '), { cwd, stdio: 'ignore' });
}

let secretVersion = 0;

/**
 * Writes a Secret volume as the kubelet's AtomicWriter does: the files go into a new directory, and the `..data`
 * symlink is then switched to that directory atomically.
 */
export function mountSecret(path: string, files: Readonly<Record<string, string>>): void {
  secretVersion += 1;
  const dataDir = `..2026_${secretVersion}`;
  mkdirSync(join(path, dataDir), { recursive: true });
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(path, dataDir, name), text, { mode: 0o640 });
    const link = join(path, name);
    rmSync(link, { force: true });
    symlinkSync(join('..data', name), link);
  }
  symlinkSync(dataDir, join(path, '..data_tmp'));
  renameSync(join(path, '..data_tmp'), join(path, '..data'));
}
