import { execaSync } from 'execa';
import { eventually, IMAGE_NAME, REPOSITORY } from '../cluster-ensemble/cluster.ts';
import type { Namespace } from '../cluster-ensemble/namespace.ts';
import { readDocumentedCommands } from './documentation.ts';
import { useNamespace } from './fixtures.ts';

const [KEY_ID, SECRET_KEY] = ['test-key', 'test-secret'];
const ARCHIVE_DIRECTORY = '/data/buckets/zk-backups/zk';

/** Starts `rclone serve s3` with the bucket zk-backups, in a namespace of its own that is deleted after the current test. */
export async function useS3Server() {
  const namespace = await useNamespace('s3');
  const serveCommand = `/data/rclone serve s3 --addr :9000 --dir-cache-time 0 --auth-key ${KEY_ID},${SECRET_KEY} /data/buckets`;
  const container = {
    name: 's3',
    image: IMAGE_NAME,
    args: ['sh', '-c', `until [ -d ${ARCHIVE_DIRECTORY} ]; do sleep 0.2; done; exec ${serveCommand}`],
    readinessProbe: { tcpSocket: { port: 9000 }, periodSeconds: 1 },
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  };
  const spec = {
    securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
    containers: [container],
    volumes: [{ name: 'data', emptyDir: {} }],
  };
  await namespace.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 's3' }, spec });
  // Copy a recent rclone into the pod, because the rclone in the backup job's image is too old to serve S3.
  const rclone = execaSync(`${REPOSITORY}/scripts/fetch-tool`, ['rclone']).stdout;
  await eventually(() => namespace.kubectl('cp', rclone, 's3:/data/rclone'));
  await namespace.exec('s3', 'mkdir', '-p', ARCHIVE_DIRECTORY);
  await namespace.kubectl('wait', '--for=condition=Ready', 'pod/s3', '--timeout=5m');
  const address = await namespace.kubectl('get', 'pod/s3', '--output=jsonpath={.status.podIP}');
  return {
    /** Creates the Secret with the S3 credentials, by running the commands from docs/backup.md. */
    storeCredentials: (target: Namespace) =>
      target.shell(
        `S3_ENDPOINT=http://${address}:9000 S3_ACCESS_KEY_ID=${KEY_ID} S3_SECRET_ACCESS_KEY=${SECRET_KEY}
        ${readDocumentedCommands('docs/backup.md', '2. Store the credentials')}`,
      ),
    /** Runs a shell command in the directory of the archives. */
    shell: (command: string) => namespace.exec('s3', 'sh', '-c', `cd ${ARCHIVE_DIRECTORY} && ${command}`),
    stop: () => namespace.kubectl('delete', 'pod', 's3', '--now'),
  };
}
