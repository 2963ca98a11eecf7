/** Real client libraries on the TLS port. The tests need micromamba, Python with pip, and Go. */
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { readDocumentedBlocks } from '../../support/cluster/documentation.ts';
import { getTestJavaHome, getTestZooKeeperHome, runProjectScript } from '../../support/real-members.ts';
import { listManyTlsSessionsFlags } from '../../support/sessions/sessions.ts';
import {
  AS_IF_BUSY,
  createPki,
  readCounter,
  startTlsServers,
  type TlsServers,
} from '../../support/tls-server.ts';

const pki = createPki();
pki.issue('rsa', { issuer: 'ca', key: 'rsa:2048' });
for (const name of ['client', 'rsa']) pki.write(`${name}.pem`, pki.readKeyStore(name));

const installKazoo = () =>
  execa('python3', ['-m', 'pip', 'install', '--quiet', '--target=python', 'kazoo==2.11.0'], {
    cwd: pki.directory,
  });

const KAZOO = `
import sys
from kazoo.client import KazooClient
from kazoo.security import make_acl
client = KazooClient(sys.argv[1], use_ssl=True, ca='ca.crt', certfile=sys.argv[2] + '.crt', keyfile=sys.argv[2] + '.key')
client.start(timeout=60)
path = client.create('/kazoo', acl=[make_acl('auth', '', all=True)], ephemeral=True)
print(client.get_acls(path)[0][0].id.id)
client.stop()`;

/** go-zookeeper takes a dialer of crypto/tls, so that package decides whether it connects. */
const GO = `package main
import ("crypto/tls"; "io"; "os")
func main() {
  pair, _ := tls.LoadX509KeyPair(os.Args[2]+".crt", os.Args[2]+".key")
  versions := map[string]uint16{"TLSv1.2": tls.VersionTLS12, "TLSv1.3": tls.VersionTLS13}
  config := &tls.Config{Certificates: []tls.Certificate{pair}, InsecureSkipVerify: true, MaxVersion: versions[os.Args[3]]}
  connection, err := tls.Dial("tcp", os.Args[1], config)
  if err != nil { panic(err) }
  connection.Write([]byte("ruok"))
  io.Copy(os.Stdout, connection)
}`;

describe.each(['TLSv1.2', 'TLSv1.3'])('a busy server with %s', (protocol) => {
  let server: TlsServers;
  const run = async (file: string, args: readonly string[], env = {}) =>
    (await execa(file, args, { cwd: pki.directory, env })).stdout;
  const getAddress = () => `${server.address.host}:${server.address.port}`;
  beforeAll(async () => {
    server = await startTlsServers(pki, { flags: AS_IF_BUSY, config: { 'ssl.enabledProtocols': protocol } });
  });
  afterAll(async () => {
    expect(await readCounter(server.member, 'tls_handshake_rejected').finally(server.close)).toBe(0);
  });

  describe.each(['client', 'rsa'])('admits the certificate %s at the first attempt', (name) => {
    it.each([
      ['Java 8', () => runProjectScript('fetch-tool', 'java8')],
      ['the current Java', getTestJavaHome],
    ])('of %s', async (_, getJavaHome) => {
      const flags = listManyTlsSessionsFlags(`${name}.pem`, 'ca.crt').filter(
        (flag) => !flag.includes('sslProvider'),
      );
      const main = ['-cp', `${getTestZooKeeperHome()}/lib/*`, 'org.apache.zookeeper.ZooKeeperMain'];
      const output = await run(join(getJavaHome(), 'bin/java'), [
        ...flags,
        ...main,
        '-server',
        getAddress(),
        'whoami',
      ]);
      expect(output).toContain(`x509: CN=${name}`);
    });

    it('of kazoo', async () => {
      await installKazoo();
      expect(await run('python3', ['-c', KAZOO, getAddress(), name], { PYTHONPATH: 'python' })).toBe(
        `CN=${name}`,
      );
    });

    it('of Go', async () => {
      pki.write('main.go', GO);
      expect(await run('go', ['run', 'main.go', getAddress(), name, protocol])).toBe('imok');
    });
  });
});

it("the manual's kazoo example verifies the server's name, and its variables replace the system's CAs", async () => {
  const server = await startTlsServers(pki);
  onTestFinished(server.close);
  await installKazoo();
  const [example] = readDocumentedBlocks('docs/clients.md', 'kazoo', 'python');
  const connect = async (host: string, ca: string, trustedBySystem = ca) => {
    const script = `import logging, socket
logging.basicConfig()
resolve = socket.getaddrinfo
socket.getaddrinfo = lambda host, *rest: resolve('${server.address.host}', *rest)
${example}print(zk.get_children('/'))`
      .replace('zk:3181', `${host}:${server.address.port}`)
      .replace('/tls/ca.crt', ca)
      .replaceAll('/tls/tls.', 'client.');
    const env = { PYTHONPATH: 'python', SSL_CERT_FILE: trustedBySystem, SSL_CERT_DIR: pki.directory };
    return (await execa('python3', ['-c', script], { cwd: pki.directory, env })).stdout;
  };
  expect(await connect('localhost', 'ca.crt')).toBe("['zookeeper']");
  await expect(connect('other', 'ca.crt')).rejects.toThrow('Hostname mismatch');
  // rsa.crt has not signed the server's certificate.
  expect(await connect('localhost', 'rsa.crt', 'ca.crt')).toBe("['zookeeper']");
  await expect(connect('localhost', 'rsa.crt')).rejects.toThrow('certificate verify failed');
});
