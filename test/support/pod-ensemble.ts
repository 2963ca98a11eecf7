/** Members in network namespaces that take themselves for pods, with a stand-in for the API server's `pods/status`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { json } from 'node:stream/consumers';
import type { Launcher } from './local-ensemble/launch.ts';
import { formatServerAddress } from './local-ensemble/launch.ts';
import type { LocalMember } from './local-ensemble/member.ts';
import { createNetworkedEnsemble } from './local-ensemble/networked.ts';
import { createOpensslWorkspace } from './openssl.ts';
import { buildTestExtension, createEntrypointLaunch } from './real-members.ts';

const DOMAIN = 'zk-headless.test';
const API_PORT = 6443;
const MOUNT_POD_FILES = `mount --bind "$0/hosts" /etc/hosts
mount --bind "$(dirname "$ZK_DATA_DIR")" "$(dirname "$ZK_DATA_DIR")"
mount -t tmpfs tmpfs /var/run
mkdir -p /var/run/secrets/kubernetes.io
ln -s "$0" /var/run/secrets/kubernetes.io/serviceaccount
exec "$@"`;

const podFiles = createOpensslWorkspace();

class PodApi {
  behavior: 'normal' | 'forbidding' | 'hanging' = 'normal';
  requests = 0;
  patches: { pod: string; body: unknown }[] = [];
  /** Every pod is always ready, as if its kubelet undid each mark at once. */
  readonly addresses = new Map<string, string>();

  reset(members: readonly LocalMember[]): void {
    this.behavior = 'normal';
    this.requests = 0;
    this.patches = [];
    for (const { name, host } of members) this.addresses.set(name, host);
  }

  async respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    this.requests += 1;
    if (this.behavior === 'hanging') return;
    const pod = /^\/api\/v1\/namespaces\/test\/pods\/([^/]+)\/status$/.exec(request.url ?? '')?.[1];
    if (pod === undefined || this.behavior === 'forbidding') return void response.writeHead(403).end();
    if (request.method !== 'GET') this.patches.push({ pod, body: await json(request) });
    const status = {
      podIPs: [{ ip: this.addresses.get(pod) }],
      conditions: [{ type: 'Ready', status: 'True' }],
    };
    response.end(JSON.stringify({ metadata: { resourceVersion: '7' }, status }));
  }
}

/** Starts three voters and an observer. */
export async function startPodEnsemble(variables: Readonly<Record<string, string>>) {
  buildTestExtension();
  const size = 4;
  const launch: Launcher = (spec) => {
    const servers = spec.memberAddresses.map((each) =>
      formatServerAddress({ ...each, host: `zk-${each.id - 1}.${DOMAIN}` }),
    );
    const { file, args, env } = createEntrypointLaunch({
      ZK_ENSEMBLE: servers.join(';'),
      KUBERNETES_SERVICE_HOST: apiAddress,
      KUBERNETES_SERVICE_PORT: String(API_PORT),
      ...variables,
    })(spec);
    return {
      file: 'unshare',
      args: ['--mount', 'sh', '-ec', MOUNT_POD_FILES, podFiles.directory, file, ...args],
      env,
    };
  };
  const ensemble = await createNetworkedEnsemble({ size, observers: 1, extraHosts: 1, launch });
  const { members, network } = ensemble;
  const apiAddress: string = network.getMemberAddress(size + 1);
  podFiles.issue('ca', { extensions: [`subjectAltName=IP:${apiAddress}`] });
  podFiles.write('token', 'token');
  podFiles.write('namespace', 'test');
  podFiles.write(
    'hosts',
    `127.0.0.1 localhost\n${members.map(({ host, name }) => `${host} ${name}.${DOMAIN}\n`).join('')}`,
  );

  const api = new PodApi();
  api.reset(members);
  const credentials = { key: podFiles.text('ca.key'), cert: podFiles.text('ca.crt') };
  const server = createServer(credentials, (request, response) => void api.respond(request, response));
  // A process in the extra host's namespace opens the socket, and hands it over.
  const script = `const server = net.createServer().listen(${API_PORT}, () => process.send('', server))`;
  const [file = '', ...args] = network.wrapCommand(size + 1, [process.execPath, '-e', script]);
  const opener = spawn(file, args, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  const [, socket] = await once(opener, 'message');
  opener.kill();
  server.listen(socket);

  for (const member of members) member.start();
  return {
    ...ensemble,
    api,
    apiAddress,
    async close(): Promise<void> {
      server.close().closeAllConnections();
      await ensemble.close();
    },
  };
}
