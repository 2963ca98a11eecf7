/** StatefulSets that run this image, but were not written for it. */
import { IMAGE } from '../cluster-ensemble/cluster.ts';
import { Ensemble } from '../cluster-ensemble/ensemble.ts';
import type { Namespace } from '../cluster-ensemble/namespace.ts';

const SERVICE = 'zk-hs';
const toEnv = (variables: Readonly<Record<string, string>>) =>
  Object.entries(variables).map(([name, value]) => ({ name, value }));
const probe = (...command: string[]) => ({ exec: { command }, periodSeconds: 3, timeoutSeconds: 10 });

function listHosts({ name }: Namespace): string[] {
  return [0, 1, 2].map((ordinal) => `zk-${ordinal}.${SERVICE}.${name}.svc.cluster.local`);
}

async function install(
  namespace: Namespace,
  container: object,
  mounts: Readonly<Record<string, string>>,
  { isParallel = true, uid = 1000, labels = { app: 'zk' } as object } = {},
): Promise<Ensemble> {
  const ports = [2181, 2888, 3888];
  const volumeMounts = Object.entries(mounts).map(([name, mountPath]) => ({ name, mountPath }));
  const image = `${IMAGE.registry}/${IMAGE.repository}:${IMAGE.tag}`;
  await namespace.apply(
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: SERVICE },
      spec: {
        clusterIP: 'None',
        publishNotReadyAddresses: isParallel,
        selector: labels,
        ports: ports.map((port) => ({ name: `tcp-${port}`, port })),
      },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name: 'zk' },
      spec: {
        serviceName: SERVICE,
        replicas: 3,
        podManagementPolicy: isParallel ? 'Parallel' : 'OrderedReady',
        selector: { matchLabels: labels },
        template: {
          metadata: { labels },
          spec: {
            securityContext: { runAsUser: uid, fsGroup: uid },
            containers: [
              {
                name: 'server',
                image,
                ports: ports.map((containerPort) => ({ containerPort })),
                volumeMounts,
                ...container,
              },
            ],
          },
        },
        volumeClaimTemplates: volumeMounts.map(({ name }) => ({
          metadata: { name },
          spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
        })),
      },
    },
  );
  return new Ensemble(namespace, { service: SERVICE });
}

/** The tutorial's first manifest. */
export async function installOldTutorial(namespace: Namespace): Promise<Ensemble> {
  await namespace.kubectl('apply', '-f', 'image/kubernetes/tutorial.yaml');
  return new Ensemble(namespace, { service: 'zk-headless' });
}

/** Like the tutorial's present manifest, it has all its settings in the command, and none in variables. */
export function installCurrentTutorial(namespace: Namespace): Promise<Ensemble> {
  const directory = '/var/lib/zookeeper/data';
  const flags = `--servers=3 --data_dir=${directory} --data_log_dir=${directory}/log --conf_dir=/opt/zookeeper/conf --heap=128M`;
  const container = {
    command: ['sh', '-c', `start-zookeeper ${flags}`],
    readinessProbe: probe('sh', '-c', 'zookeeper-ready 2181'),
  };
  return install(namespace, container, { datadir: '/var/lib/zookeeper' }, { isParallel: false });
}

/** Like Bitnami's chart with `nameOverride`, it sets the id in a script. */
export function installBitnamiKind(namespace: Namespace): Promise<Ensemble> {
  const servers = listHosts(namespace).map((host, ordinal) => `${host}:2888:3888::${ordinal + 1}`);
  const container = {
    command: [
      '/bin/bash',
      '-c',
      'export ZOO_SERVER_ID=$(($(hostname | cut -d- -f2) + 1)); exec /entrypoint.sh /run.sh',
    ],
    env: toEnv({ ZOO_SERVERS: servers.join(' '), ZOO_HEAP_SIZE: '128', ALLOW_ANONYMOUS_LOGIN: 'yes' }),
    readinessProbe: probe('/bin/bash', '-c', '/opt/bitnami/scripts/zookeeper/healthcheck.sh'),
  };
  const labels = { 'app.kubernetes.io/name': 'coordination' };
  return install(namespace, container, { data: '/bitnami/zookeeper' }, { uid: 1001, labels });
}

export function installOfficialKind(namespace: Namespace): Promise<Ensemble> {
  const servers = listHosts(namespace).map((host, ordinal) => `server.${ordinal + 1}=${host}:2888:3888;2181`);
  const start =
    'export ZOO_MY_ID=$(($(hostname | cut -d- -f2) + 1)); exec /docker-entrypoint.sh zkServer.sh start-foreground';
  const container = {
    command: ['bash', '-c', start],
    env: toEnv({ ZOO_SERVERS: servers.join(' '), JVMFLAGS: '-Xmx128m' }),
    readinessProbe: { tcpSocket: { port: 8090 }, periodSeconds: 3 },
  };
  return install(namespace, container, { data: '/data', datalog: '/datalog' });
}

/** Its members keep their static server list until the first scaling. */
export async function installSwitchedToDynamic(namespace: Namespace): Promise<Ensemble> {
  const components = ['fewer-nodes'];
  const ensemble = await Ensemble.install(namespace, { components, settings: { ZK_MEMBERSHIP: 'static' } });
  await namespace.kubectl(
    'apply',
    '-k',
    namespace.writeOverlay({ components, settings: { ZK_MEMBERSHIP: 'dynamic' } }),
  );
  return ensemble;
}
