/** The ways in which zk-entrypoint's server differs from that of zkServer.sh, and how `--without` removes each. */
import { join } from 'node:path';

interface Removal {
  readonly variables?: Readonly<Record<string, string>>;
  readonly jvmFlag?: (installation: { readonly zkHome: string; readonly heapMib: number }) => string;
  /** Suspends the supervisors, and with them all of their background tasks, while the server is under load. */
  readonly suspendsSupervisors?: true;
}

export const DIFFERENCES = {
  extension: { variables: { ZK_EXTENSION: 'false' } },
  'log-sync': { variables: { ZK_EXTRA_CONFIG: 'snapshotSizeFactor=-1' } },
  'dead-node-detection': { variables: { ZK_DEAD_NODE_DETECTION: 'false' } },
  'dynamic-membership': { variables: { ZK_MEMBERSHIP: 'static' } },
  // zk-entrypoint does not limit the young generation if the user's flags have -Xmx.
  'max-new-size': { jvmFlag: ({ heapMib }) => `-Xmx${heapMib}m` },
  // 0 selects the JVM's default.
  xms: { jvmFlag: () => '-Xms0' },
  'huge-pages': { jvmFlag: () => '-XX:-UseTransparentHugePages' },
  logging: { jvmFlag: ({ zkHome }) => `-Dlogback.configurationFile=${join(zkHome, 'conf/logback.xml')}` },
  supervisor: { suspendsSupervisors: true },
} as const satisfies Readonly<Record<string, Removal>>;

export type DifferenceName = keyof typeof DIFFERENCES;

export const getRemoval = (name: DifferenceName | undefined): Removal => (name ? DIFFERENCES[name] : {});
