import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';

interface CertificateOptions {
  readonly subject?: string;
  /** The name of the issuing CA. Without it, the certificate is self-signed. */
  readonly issuer?: string;
  readonly extensions?: readonly string[];
  /** The key type for `-newkey`. The default is an EC key, which is much faster to generate than RSA. */
  readonly key?: string;
  /** The file of an existing key to use. */
  readonly existingKeyFile?: string;
  readonly days?: number;
  readonly extraArgs?: string;
}

export const CA_EXTENSION = 'basicConstraints=critical,CA:TRUE';

/** Creates a directory for generating real keys and certificates with openssl. It is removed after the test file. */
export function createOpensslWorkspace() {
  const directory = mkdtempSync(join(tmpdir(), 'tls-'));
  afterAll(() => rmSync(directory, { recursive: true, force: true }));
  const run = (args: readonly string[]) => execFileSync('openssl', args, { cwd: directory, stdio: 'ignore' });
  const text = (name: string) => readFileSync(join(directory, name), 'utf8');
  // The default openssl configuration would mark every self-signed certificate as a CA.
  writeFileSync(join(directory, 'bare.cnf'), '[req]\ndistinguished_name=names\n[names]\n');
  return {
    directory,
    text,
    openssl: (args: string) => run(args.split(' ')),
    write: (name: string, content: string) => writeFileSync(join(directory, name), content),
    /** Creates NAME.crt and NAME.key. */
    issue(name: string, options: CertificateOptions = {}): void {
      const {
        subject = `/CN=${name}`,
        issuer,
        extensions = [],
        key = 'ec:P-256',
        days = 60,
        extraArgs = '',
      } = options;
      const [kind = '', detail = ''] = key.split(':');
      const newKeyArgs = kind === 'ec' ? `-newkey ec -pkeyopt ec_paramgen_curve:${detail}` : `-newkey ${key}`;
      const keyArgs =
        options.existingKeyFile === undefined
          ? `${newKeyArgs} -nodes -keyout ${name}.key`
          : `-key ${options.existingKeyFile}`;
      const issuerArgs = issuer === undefined ? '' : `-CA ${issuer}.crt -CAkey ${issuer}.key`;
      const args = `req -x509 -config bare.cnf -days ${days} -out ${name}.crt ${keyArgs} ${issuerArgs} ${extraArgs}`;
      const extensionArgs = extensions.flatMap((extension) => ['-addext', extension]);
      run([...args.split(' ').filter(Boolean), '-subj', subject, ...extensionArgs]);
    },
  };
}
