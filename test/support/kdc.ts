import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { poll } from './poll.ts';
import { findClosedPort } from './tcp-servers.ts';

/** The Kerberos realm of the tests. */
export const REALM = 'ZK.TEST';

/** A real MIT Kerberos KDC with a temporary database, listening on loopback. */
export class Kdc {
  readonly directory: string;
  /** The path of the krb5.conf for servers and clients. */
  readonly krb5ConfPath: string;
  readonly #toolsDir: string;
  readonly #process: ChildProcess;
  readonly #env: Readonly<Record<string, string>>;

  private constructor(toolsDir: string, port: number) {
    this.directory = mkdtempSync(join(tmpdir(), 'zk-kdc-'));
    this.#toolsDir = toolsDir;
    this.krb5ConfPath = join(this.directory, 'krb5.conf');
    const kdcConfPath = join(this.directory, 'kdc.conf');
    writeFileSync(
      this.krb5ConfPath,
      `[libdefaults]
  default_realm = ${REALM}
  dns_lookup_kdc = false
  dns_lookup_realm = false
  rdns = false
  udp_preference_limit = 1
[realms]
  ${REALM} = {
    kdc = 127.0.0.1:${port}
  }
[dbmodules]
  db_module_dir = ${join(toolsDir, 'kerberos/usr/lib', execFileSync('uname', ['-m'], { encoding: 'utf8' }).trim())}-linux-gnu/krb5/plugins/kdb
`,
    );
    writeFileSync(
      kdcConfPath,
      `[realms]
  ${REALM} = {
    database_name = ${join(this.directory, 'principal')}
    key_stash_file = ${join(this.directory, 'stash')}
    kdc_listen = 127.0.0.1:${port}
    kdc_tcp_listen = 127.0.0.1:${port}
  }
[logging]
  kdc = FILE:${join(this.directory, 'kdc.log')}
`,
    );
    this.#env = {
      PATH: process.env['PATH'] ?? '',
      KRB5_CONFIG: this.krb5ConfPath,
      KRB5_KDC_PROFILE: kdcConfPath,
    };
    this.#run('kdb5_util', 'create', '-s', '-P', 'master-of-the-test', '-r', REALM);
    this.#process = spawn(join(toolsDir, 'krb5kdc'), ['-n', '-r', REALM], {
      env: this.#env,
      stdio: 'ignore',
    });
  }

  /** Starts a KDC and waits until it listens. `krb5kdcPath` is the path that scripts/fetch-tool prints. */
  static async start(krb5kdcPath: string): Promise<Kdc> {
    const port = await findClosedPort();
    const kdc = new Kdc(dirname(krb5kdcPath), port);
    await poll(() => acceptsConnections(port), { timeoutMs: 100_000, describe: () => 'the port of the KDC' });
    return kdc;
  }

  /** Creates the principals with random keys, exports them to a keytab, and returns the path of the keytab. */
  createKeytab(name: string, ...principals: readonly string[]): string {
    const path = join(this.directory, name);
    for (const principal of principals) {
      this.#run('kadmin.local', '-r', REALM, 'addprinc', '-randkey', principal);
      this.#run('kadmin.local', '-r', REALM, 'ktadd', '-k', path, principal);
    }
    return path;
  }

  /** Gives a principal a new key, which makes its keytabs stale. */
  changeKey(principal: string): void {
    this.#run('kadmin.local', '-r', REALM, 'cpw', '-randkey', principal);
  }

  /** Kills the KDC and removes its files. */
  close(): void {
    this.#process.kill('SIGKILL');
    rmSync(this.directory, { recursive: true, force: true });
  }

  #run(tool: string, ...args: readonly string[]): void {
    execFileSync(join(this.#toolsDir, tool), args, { env: this.#env, stdio: 'pipe' });
  }
}

function acceptsConnections(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port });
    socket.once('connect', () => resolve(true)).once('error', () => resolve(false));
    socket.once('connect', () => socket.destroy());
  });
}
