/** Real servers with a TLS port, and clients with every kind of certificate. */
import { createPrivateKey } from 'node:crypto';
import { once } from 'node:events';
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  readdirSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { connect as connectTcp } from 'node:net';
import { join } from 'node:path';
import { type ConnectionOptions, connect } from 'node:tls';
import { hasFeature } from '../../src/zookeeper/features.ts';
import { parseMntr } from '../../src/zookeeper/four-letter/mntr.ts';
import { sendFourLetterCommand } from '../../src/zookeeper/io/four-letter-client.ts';
import { isAtLeast } from '../../src/zookeeper/version.ts';
import { createLocalEnsemble, type LocalEnsemble } from './local-ensemble/ensemble.ts';
import type { Launcher } from './local-ensemble/launch.ts';
import type { LocalMember } from './local-ensemble/member.ts';
import { queryMemberProbe } from './local-ensemble/member-actions.ts';
import { reservePortBlock } from './local-ensemble/ports.ts';
import { CA_EXTENSION, createOpensslWorkspace } from './openssl.ts';
import { poll } from './poll.ts';
import {
  createEntrypointLaunch,
  getTestJavaHome,
  getTestZooKeeperHome,
  getTestZooKeeperVersion,
} from './real-members.ts';
import { int, long } from './transactions.ts';

export const hasExtension = hasFeature(getTestZooKeeperVersion(), 'fitsExtension');
/** True for ZooKeeper 3.9.0 to 3.9.3. Each test that checks this says how those versions differ. */
export const isEarly39 =
  isAtLeast(getTestZooKeeperVersion(), '3.9.0') && !isAtLeast(getTestZooKeeperVersion(), '3.9.4');
export const hasBoringSsl = readdirSync(join(getTestZooKeeperHome(), 'lib')).some((name) =>
  name.includes('boringssl'),
);

/** A member picks its TLS implementation by how quickly handshakes follow each other. These flags decide for it. */
export const AS_IF_QUIET = '-Dzkentrypoint.tlsQuietMs=0';
export const AS_IF_BUSY = '-Dzkentrypoint.tlsQuietMs=100000000';

/** An address that no member has, so that a connection from it does not count as a local probe. */
const REMOTE_ADDRESS = '127.0.0.99';
const WHO_AM_I = 107;

export type Pki = ReturnType<typeof createPki>;

/** Creates a CA, and certificates named `server` and `client`. */
export function createPki() {
  const workspace = createOpensslWorkspace();
  workspace.issue('ca', { extensions: [CA_EXTENSION] });
  workspace.issue('server', {
    issuer: 'ca',
    extensions: ['subjectAltName=DNS:localhost,IP:127.0.0.1,IP:127.0.0.2,IP:127.0.0.3'],
  });
  workspace.issue('client', { issuer: 'ca' });
  const read = (name: string) => ({
    key: workspace.text(`${name}.key`),
    cert: workspace.text(`${name}.crt`),
  });
  const readKeyStore = (name: string) =>
    createPrivateKey(read(name).key).export({ type: 'pkcs8', format: 'pem' }) + read(name).cert;
  return { ...workspace, read, readKeyStore };
}

/** Returns a value for java.home whose own java.security ends with the given line. */
export function copyJavaHome({ directory }: Pki, securityProperty: string): string {
  const javaHome = join(directory, 'java-home');
  mkdirSync(javaHome);
  symlinkSync(join(getTestJavaHome(), 'lib'), join(javaHome, 'lib'));
  cpSync(join(getTestJavaHome(), 'conf'), join(javaHome, 'conf'), { recursive: true, dereference: true });
  appendFileSync(join(javaHome, 'conf/security/java.security'), `\n${securityProperty}\n`);
  return javaHome;
}

interface TlsServerOptions {
  readonly size?: number;
  /** How many of the last members are observers. */
  readonly observers?: number;
  /** Further lines of zoo.cfg, which may replace the default ones. */
  readonly config?: Readonly<Record<string, string>>;
  readonly flags?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Replaces `createLocalEnsemble`, for members that have their own network. */
  readonly createEnsemble?: (options: {
    size: number;
    observers: number;
    launch: Launcher;
  }) => Promise<LocalEnsemble>;
  readonly wrapLaunch?: (launch: Launcher) => Launcher;
}

export type TlsServers = Awaited<ReturnType<typeof startTlsServers>>;

/** Starts members that read PEM key stores, and waits until they are ready. The caller must close them. */
export async function startTlsServers(pki: Pki, options: TlsServerOptions = {}) {
  const { size = 1, observers = 0, flags = '', wrapLaunch = (launch) => launch } = options;
  const { ports, release } = await reservePortBlock(1);
  const port = ports[0] as number;
  const [keyStore, trustStore] = ['keys', 'trust'].map((name) =>
    join(pki.directory, `${name}-${port}.pem`),
  ) as [string, string];
  const replace = (path: string, text: string) => {
    writeFileSync(`${path}.new`, text);
    renameSync(`${path}.new`, path);
  };
  replace(keyStore, pki.readKeyStore('server'));
  replace(trustStore, pki.text('ca.crt'));
  const ensemble = await (options.createEnsemble ?? createLocalEnsemble)({
    size,
    observers,
    launch: wrapLaunch((spec) => {
      const config = {
        serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
        secureClientPort: port,
        secureClientPortAddress: spec.memberAddresses[spec.id - 1]?.host,
        'ssl.keyStore.location': keyStore,
        'ssl.trustStore.location': trustStore,
        ...options.config,
      };
      return createEntrypointLaunch({
        ZK_EXTRA_CONFIG: Object.entries(config)
          .map((entry) => entry.join('='))
          .join('\n'),
        ZK_READINESS: 'serving',
        ZK_MAX_SESSION_TIMEOUT: '120000',
        SERVER_JVMFLAGS: flags,
        ...options.env,
      })(spec);
    }),
  });
  const close = () => ensemble.close().finally(release);
  try {
    for (const member of ensemble.members) member.start();
    for (const member of ensemble.members)
      await poll(async () => /^200/.test(await queryMemberProbe(member, '/readyz')), {
        timeoutMs: 120_000,
        intervalMs: 5,
      });
  } catch (error) {
    await close();
    throw error;
  }
  const member = ensemble.members[0] as LocalMember;
  return {
    ensemble,
    member,
    address: { host: member.host, port },
    addresses: ensemble.members.map(({ host }) => ({ host, port })),
    replaceKeyStore: (text: string) => replace(keyStore, text),
    replaceTrustStore: (text: string) => replace(trustStore, text),
    close,
  };
}

export async function readCounter({ host, port }: LocalMember, name: string): Promise<number> {
  const response = await sendFourLetterCommand({
    host,
    port,
    command: 'mntr',
    timeoutMs: 60_000,
    maxBytes: 1_000_000,
  });
  return Number(parseMntr(response.kind === 'answer' ? response.text : '').get(`zk_${name}`));
}

interface Address {
  readonly host: string;
  readonly port: number;
}

export interface ClientOptions extends ConnectionOptions {
  readonly localAddress?: string;
}

/** Sends a request, and returns what the server sends until it closes the connection or `isComplete` holds. */
export async function exchangeOverTls(
  address: Address,
  { localAddress = REMOTE_ADDRESS, ...options }: ClientOptions,
  request: string | Buffer,
  isComplete: (response: string) => boolean = () => false,
) {
  const tcp = connectTcp({ ...address, localAddress }).on('error', () => {});
  const socket = connect({ socket: tcp, rejectUnauthorized: false, ...options });
  const result = {
    response: '',
    server: '',
    cipher: '',
    isResumed: false,
    session: undefined as Buffer | undefined,
  };
  socket.setTimeout(120_000, () => socket.destroy());
  socket.on('error', () => {}).on('session', (session) => (result.session = session));
  socket.on('secureConnect', () => {
    Object.assign(result, {
      server: socket.getPeerCertificate().subject?.CN,
      cipher: socket.getCipher().standardName,
      isResumed: socket.isSessionReused(),
    });
    socket.write(request);
  });
  socket.on('data', (chunk: Buffer) => {
    result.response += chunk.toString('latin1');
    if (isComplete(result.response)) socket.destroy();
  });
  await new Promise((resolve) => socket.once('close', resolve));
  return result;
}

const frame = (...fields: Buffer[]) => Buffer.concat([int(Buffer.concat(fields).length), ...fields]);

/** Opens a session, and returns its x509 identity, `anonymous` if it has none, or `rejected`. */
export async function identify(
  address: Address,
  options: ClientOptions,
  isReadOnly = false,
): Promise<string> {
  const request = Buffer.concat([
    frame(int(0), long(0), int(120_000), long(0), int(16), Buffer.alloc(16), Buffer.of(Number(isReadOnly))),
    frame(int(1), int(WHO_AM_I)),
  ]);
  const { response } = await exchangeOverTls(address, options, request, (text) => text.includes('127.0.'));
  if (!response.includes('127.0.')) return 'rejected';
  const start = response.indexOf('x509');
  if (start < 0) return 'anonymous';
  return response.slice(start + 8, start + 8 + Buffer.from(response, 'latin1').readInt32BE(start + 4));
}

/** Opens a TCP connection and sends some bytes, or none. */
export async function openTcp(address: Address, localAddress: string, bytes?: Buffer) {
  const socket = connectTcp({ ...address, localAddress }).on('error', () => {});
  await once(socket, 'connect');
  if (bytes !== undefined) socket.write(bytes);
  return socket;
}
