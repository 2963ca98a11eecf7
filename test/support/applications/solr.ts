/** Real SolrCloud nodes on the application host of a site, started by the commands of the manual. */
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { buildMinimalEnv } from '../local-ensemble/launch.ts';
import { buildProcessTags, listOwnedProcesses, sendSignal } from '../local-ensemble/processes.ts';
import { poll } from '../poll.ts';
import {
  APPLICATION_TIMEOUT_MS,
  type Application,
  fetchApplication,
  runToEnd,
  SMALL_JVM_FLAGS,
} from './application.ts';
import { readExamples, withoutTls } from './manual.ts';
import type { Site } from './site.ts';

const DOCUMENTS_COLLECTION = 'documents';
const WAIT_OPTIONS = { timeoutMs: APPLICATION_TIMEOUT_MS, intervalMs: 250, retriesErrors: true };

export interface SolrOptions {
  readonly javaHome: string;
  /** Shell commands that set Solr's variables. The default is the manual's example without TLS. */
  readonly variables?: string;
}

interface ClusterStatus {
  readonly cluster: { readonly collections: Readonly<Record<string, { readonly health: string }>> };
}

/** What the ZooKeeper status page of the Admin UI displays. */
interface ZooKeeperStatus {
  readonly status: 'green' | 'yellow' | 'red';
  readonly ensembleSize: number;
  readonly errors?: readonly string[];
  readonly details: readonly { readonly zk_server_state?: string }[];
}

export type Solr = Awaited<ReturnType<typeof startSolr>>;

/** Creates the chroot, starts two nodes, and creates a collection with a replica on each of them. */
export async function startSolr(site: Site, options: SolrOptions) {
  const [tlsVariables, createChroot = '', startCommand = ''] = readExamples('Solr', 'sh');
  const { javaHome, variables = withoutTls(tlsVariables, 1) } = options;
  const installation = await fetchApplication('solr');
  const nodes = [createNode(1), createNode(2)] as const;

  function createNode(id: number) {
    const name = `solr-${id}`;
    const home = join(site.directory, name);
    const port = site.applicationPorts[id - 1];
    mkdirSync(home);
    const env = {
      ...buildMinimalEnv(javaHome),
      ...buildProcessTags(site.directory, name),
      SOLR_HOME: home,
      SOLR_PID_DIR: home,
      SOLR_LOGS_DIR: join(home, 'logs'),
      SOLR_HOST: site.applicationAddress,
      SOLR_JETTY_HOST: site.applicationAddress,
      SOLR_PORT: String(port),
      SOLR_HEAP: '256m',
      GC_TUNE: SMALL_JVM_FLAGS.join(' '),
    };
    const listProcesses = () => listOwnedProcesses(site.directory, name);
    const readLog = () => readFileSync(join(home, 'logs/solr.log'), 'utf8');

    /** Runs shell commands in Solr's directory. Solr refuses to run as root, so they see another user id. */
    const run = (commands: string): Promise<string> => {
      const args = ['--user', '--map-user=8983', 'bash', '--norc', '-aec', commands];
      return runToEnd(site.onApplicationHost({ file: 'unshare', args, env }), installation);
    };

    /** Sends a request, and returns the response. Throws unless Solr reports success. */
    const request = async <Response>(path: string, body?: unknown): Promise<Response> => {
      const response = await fetch(`http://${site.applicationAddress}:${port}/solr/${path}`, {
        signal: AbortSignal.timeout(APPLICATION_TIMEOUT_MS),
        headers: { 'content-type': 'application/json' },
        ...(body !== undefined && { method: 'POST', body: JSON.stringify(body) }),
      });
      const text = await response.text();
      if (!response.ok) throw new Error(`${name}: ${path}: ${text.slice(0, 1_000)}`);
      return JSON.parse(text);
    };

    return {
      home,
      readLog,
      run,
      request,
      async start(nodeVariables = variables): Promise<void> {
        // As in a new container. Solr's script would take a process that has exited, but is not reaped yet, for a running node.
        rmSync(join(home, `solr-${port}.pid`), { force: true });
        await run(`${nodeVariables}\n${startCommand}`);
        await poll(() => request('admin/info/health'), {
          ...WAIT_OPTIONS,
          describe: () => `${name} to start:\n${readLog().slice(-4_000)}`,
        });
      },
      async stop(): Promise<void> {
        for (const { pid } of listProcesses()) sendSignal(pid, 'SIGTERM');
        await poll(() => listProcesses().length === 0, {
          ...WAIT_OPTIONS,
          describe: () => `${name} to stop`,
        });
      },
      /** Returns the ids of the documents in this node's own replica. */
      async listDocuments(collection = DOCUMENTS_COLLECTION): Promise<string[]> {
        await request(`${collection}/update?commit=true`, []);
        const { response } = await request<{ response: { docs: { id: string }[] } }>(
          `${collection}/select?q=*:*&fl=id&rows=1000000&distrib=false`,
        );
        return response.docs.map((document) => document.id);
      },
      async readZooKeeperStatus(): Promise<ZooKeeperStatus> {
        return (await request<{ zkStatus: ZooKeeperStatus }>('admin/zookeeper/status')).zkStatus;
      },
    };
  }

  let requestCount = 0;
  /** Sends the requests to the nodes in turn, as a load balancer would. */
  const request = <Response>(path: string, body?: unknown) =>
    nodes[requestCount++ % 2 === 0 ? 0 : 1].request<Response>(path, body);
  const administer = <Response>(query: string) => request<Response>(`admin/collections?action=${query}`);

  /** Waits until every replica of the collection is active. */
  const waitUntilActive = async (collection = DOCUMENTS_COLLECTION): Promise<void> => {
    const readHealth = async () =>
      (await administer<ClusterStatus>('CLUSTERSTATUS')).cluster.collections[collection]?.health;
    await poll(async () => (await readHealth()) === 'GREEN', {
      ...WAIT_OPTIONS,
      describe: () => `all replicas of ${collection} to be active`,
    });
  };
  const createCollection = async (collection: string): Promise<void> => {
    await administer(`CREATE&name=${collection}&numShards=1&replicationFactor=${nodes.length}`);
    await waitUntilActive(collection);
  };

  await nodes[0].run(`${variables}\n${createChroot}`);
  await Promise.all(nodes.map((node) => node.start()));
  await createCollection(DOCUMENTS_COLLECTION);

  const application: Application = {
    serverCount: nodes.length,
    data: {
      add: async (id) => void (await request(`${DOCUMENTS_COLLECTION}/update`, [{ id }])),
      /** Returns the documents that both replicas have. */
      async list() {
        const inFirstReplica = new Set(await nodes[0].listDocuments());
        return (await nodes[1].listDocuments()).filter((id) => inFirstReplica.has(id));
      },
    },
    metadata: {
      add: async (name) =>
        void (await administer(`CREATEALIAS&name=${name}&collections=${DOCUMENTS_COLLECTION}`)),
      list: async () => Object.keys((await administer<{ aliases: object }>('LISTALIASES')).aliases),
    },
  };
  return { ...application, nodes, request, administer, createCollection, waitUntilActive };
}
