/**
 * The codes that only earlier versions reported. Each maps to the code that replaced it, or to a sentence that says how
 * the problem shows up now. ZK_IGNORE_FINDINGS and `check --explain` still accept these codes.
 */
export const retiredCodes: Readonly<Record<string, string>> = {
  'ZK-CLIENT-001': 'ZK-CLIENT-002',
  'ZK-CONFIG-007':
    'If extendedTypesEnabled is set, a member with server id 255 logs "Server ID is too large" and never becomes the leader',
  'ZK-CONFIG-008':
    'If an enforced authentication scheme has no provider, ZooKeeper exits and logs the name of the scheme',
  'ZK-CONFIG-010':
    'If the JAAS configuration lacks a section that quorum authentication needs, ZooKeeper exits and logs the name of the section',
  'ZK-CONFIG-011': 'If the JAAS file is missing or unreadable, ZooKeeper exits and logs the path of the file',
  'ZK-CONFIG-012':
    'If the JAAS configuration lacks a section that quorum authentication needs, ZooKeeper exits and logs the name of the section',
  'ZK-CONFIG-015': 'ZK-CONFIG-009',
  'ZK-DIALECT-004': 'ZK-DIALECT-005',
  'ZK-DIALECT-006':
    'No action is needed: a variable of another image that zk-entrypoint does not need can stay set',
  'ZK-DIALECT-007':
    'Where the previous image had a different default, the default of zk-entrypoint applies, as listed by `zk-entrypoint settings`',
  'ZK-DIALECT-009': 'ZK-DIALECT-005',
  'ZK-DISTRIBUTION-002': 'ZK-DISTRIBUTION-001',
  'ZK-DISTRIBUTION-003': 'SLF4J reports a missing logging library at startup',
  'ZK-DISTRIBUTION-005': 'ZooKeeper logs that it could not load Jetty',
  'ZK-DISTRIBUTION-006':
    'No action is needed: without the class data sharing archive, ZooKeeper only starts about 100 ms later',
  'ZK-DISTRIBUTION-008': 'ZK-DISTRIBUTION-010',
  'ZK-DISTRIBUTION-009': 'Java exits and reports which Java version ZooKeeper needs',
  'ZK-ENSEMBLE-002': 'ZK-ENSEMBLE-001',
  'ZK-ENSEMBLE-003': 'ZK-ENSEMBLE-001',
  'ZK-ENSEMBLE-005': 'ZooKeeper logs each hostname that it cannot resolve',
  'ZK-FILE-002': 'If a file cannot be written, startup fails with exit code 73 and names the file',
  'ZK-FILE-003': 'A log message reports that the termination log cannot be written',
  'ZK-FILE-004': 'If a file cannot be written, startup fails with exit code 73 and names the file',
  'ZK-IDENTITY-005': 'ZK-IDENTITY-002',
  'ZK-IDENTITY-006': 'ZK-IDENTITY-002',
  'ZK-IDENTITY-007': 'ZK-IDENTITY-002',
  'ZK-IDENTITY-008': 'ZK-IDENTITY-002',
  'ZK-IDENTITY-009': 'No action is needed: ZooKeeper works with server id 0',
  'ZK-IDENTITY-010': 'ZK-IDENTITY-002',
  'ZK-IDENTITY-011': 'A volume with another server id prevents startup (ZK-VOLUME-001)',
  'ZK-JVM-001': '-XX:-ExitOnOutOfMemoryError is honored: the JVM keeps running after an OutOfMemoryError',
  'ZK-JVM-002': '-Dsun.net.inetaddr.ttl is honored: Java caches DNS results for that long',
  'ZK-JVM-006': 'A second JVM in the container exits and reports the port that is already in use',
  'ZK-JVM-008': 'Java reports the missing module, and the last log line quotes that error',
  'ZK-JVM-010': 'ZK-JVM-009',
  'ZK-JVM-011': 'Startup reports why java cannot be executed, and exits with code 126 or 127',
  'ZK-JVM-012': 'ZK-JVM-007',
  'ZK-LOGIN-002': 'ZK-CONFIG-002',
  'ZK-MANIFEST-002': 'A member reports a peer that has a different server list (ZK-PEER-003)',
  'ZK-MANIFEST-007':
    'A Service whose selector matches no pod has empty EndpointSlices, and kube-linter detects it in manifests',
  'ZK-MANIFEST-008': 'ZK-PEER-005',
  'ZK-MANIFEST-010': 'The kubelet reports a probe timeout in a pod event',
  'ZK-MANIFEST-012': 'ZK-SETTING-005',
  'ZK-MANIFEST-013': 'Startup reports a volume that is not writable (ZK-VOLUME-003)',
  'ZK-MANIFEST-017':
    'If a variable refers to a missing ConfigMap or Secret key, the kubelet reports that in a pod event, and `check --manifest` reports the value as unknown (ZK-MANIFEST-018)',
  'ZK-MANIFEST-019':
    'An unknown container command or start-zookeeper flag is reported in a pod event or in the container log',
  'ZK-MANIFEST-020': 'Use `kubectl apply --dry-run=server` to detect an invalid value',
  'ZK-MANIFEST-021': 'Use `kubectl apply --dry-run=server` to detect an unknown field',
  'ZK-MANIFEST-022': 'Use `kubectl apply --dry-run=server` to detect an invalid name',
  'ZK-MANIFEST-023': 'Use `kubectl apply --dry-run=server` to detect an invalid reference',
  'ZK-MANIFEST-024': 'Use `kubectl apply --dry-run=server` to detect an invalid value',
  'ZK-MANIFEST-025': 'Startup reports a directory that is not writable (ZK-VOLUME-003)',
  'ZK-MANIFEST-027':
    'If a probe runs a program that is not in the image, the kubelet reports that in a pod event',
  'ZK-MANIFEST-028': 'The Service has empty EndpointSlices, and kube-linter detects the problem in manifests',
  'ZK-MANIFEST-029':
    'kubectl warns about duplicate variables, and the other cases that this code covered were harmless',
  'ZK-MANIFEST-030':
    'If Kubernetes does not expand a $(NAME) reference, the startup log shows the unexpanded value',
  'ZK-MANIFEST-032': 'ZK-MANIFEST-026',
  'ZK-MANIFEST-035': 'ZK-MANIFEST-005',
  'ZK-MANIFEST-037': 'A waiting member logs which peers are unreachable',
  'ZK-MANIFEST-038': 'kube-linter detects selectors that match no pod',
  'ZK-MANIFEST-039': 'ZK-MANIFEST-041',
  'ZK-MEMBERSHIP-001': 'ZK-MEMBERSHIP-002',
  'ZK-MEMBERSHIP-003': 'No action is needed: each member may listen on its own address',
  'ZK-MEMORY-004':
    'The ZooKeeperHeapNearlyFull alert warns in advance, and after an OutOfMemoryError the termination message suggests a heap size',
  'ZK-MEMORY-005': 'ZK-MEMORY-002',
  'ZK-MEMORY-006': 'ZK-MEMORY-002',
  'ZK-PEER-004': 'ZK-PEER-005',
  'ZK-PEER-006': 'A waiting member logs that it cannot query its peers because ZK_HEALTH_PORT is 0',
  'ZK-PEER-013':
    'ZK_PEER_AUTH=want is a normal step toward ZK_PEER_AUTH=need, and ZK-PEER-011 reports the peers that lack the peer key',
  'ZK-PEER-015': 'ZK-SETTING-006',
  'ZK-PURGE-002': 'ZooKeeper always keeps at least three snapshots',
  'ZK-SETTING-002': 'ZK-SETTING-001',
  'ZK-SETTING-008': 'ZK-SETTING-009',
  'ZK-SETTING-010': 'ZK-SETTING-009',
  'ZK-SETTING-013': 'JVM flags are visible in ps, so put secrets in ZK_EXTRA_CONFIG_FILE',
  'ZK-SETTING-016': 'ZK-SETTING-001',
  'ZK-SETTING-017': 'ZK-SETTING-001',
  'ZK-SNAPSHOT-001':
    'A volume that has lost its snapshots prevents startup regardless of snapshot.trust.empty (ZK-VOLUME-004)',
  'ZK-SNAPSHOT-002': 'ZooKeeper takes snapshots as often as snapCount specifies',
  'ZK-SPACE-001': 'ZK-SPACE-005',
  'ZK-SPACE-002': 'ZooKeeper exits with code 10, and the last log line reports that the volume is full',
  'ZK-SPACE-003': 'ZK-SPACE-005',
  'ZK-SPACE-004': 'If a file cannot be written, startup fails with exit code 73 and names the file',
  'ZK-SPACE-006': 'A log message explains why a volume has no reserve file or is not monitored',
  'ZK-TIMING-004': 'A follower that needs longer than ZK_INIT_LIMIT to sync logs the timeout',
  'ZK-TIMING-005': 'ZK-TIMING-007',
  'ZK-TIMING-006': 'ZK-SETTING-001',
  'ZK-TLS-001': 'ZK-TLS-016',
  'ZK-TLS-004': 'ZK-TLS-002',
  'ZK-TLS-006': 'ZK-TLS-016',
  'ZK-TLS-007': 'ZK-TLS-008',
  'ZK-TLS-009': 'ZK-TLS-005',
  'ZK-TLS-010':
    'ZooKeeper logs the hostnames that it rejects. If the ZooKeeper version verifies hostnames strictly, zk-entrypoint refuses to start it (ZK-TLS-005)',
  'ZK-TLS-012': 'ZK-TLS-005',
  'ZK-TLS-013': 'ZK-CONFIG-009',
  'ZK-TLS-018': 'ZK-LOGIN-005',
  'ZK-VOLUME-002': 'ZK-VOLUME-001',
  'ZK-VOLUME-006': 'No data is lost: ZooKeeper uses another snapshot, and the purge deletes the corrupt one',
  'ZK-VOLUME-008': 'Startup deletes an empty transaction log and logs the deletion',
  'ZK-VOLUME-009': 'ZK-VOLUME-014',
  'ZK-VOLUME-011':
    'ZooKeeper 3.4 does not read a leftover currentEpoch.tmp file, and a wrong epoch is reported as ZK-VOLUME-010',
  'ZK-VOLUME-012':
    'No action is needed: a file named initialize in dataDir has no effect if dataLogDir is a different directory',
  'ZK-VOLUME-015': 'Either ZooKeeper can read the data, or startup is refused (ZK-VOLUME-014)',
  'ZK-VOLUME-016': 'ZK-VOLUME-003',
  'ZK-VOLUME-019':
    'No action is needed: a separate device for the transaction log (ZK_DATA_LOG_DIR) is optional',
  'ZK-VOLUME-020': 'ZK-VOLUME-001',
  'ZK-VOLUME-022': 'No action is needed: the data belongs to this member, and startup writes the state file',
  'ZK-VOLUME-024': 'ZK-VOLUME-023',
  'ZK-VOLUME-030': 'ZK-VOLUME-029',
  'ZK-VOLUME-033': 'ZK-FILE-001',
  'ZK-VOLUME-034': 'ZK-VOLUME-013',
  'ZK-VOLUME-036': 'No data is lost: ZooKeeper writes the snapshot again',
  'ZK-VOLUME-041': 'ZK-VOLUME-040',
  'ZK-VOLUME-043': 'ZK-FILE-001',
  'ZK-VOLUME-055':
    'If an older snapshot depends on a truncated transaction log, startup moves that snapshot aside and logs the move',
  'ZK-VOLUME-056':
    'If an interrupted sync with the leader left a snapshot behind, startup moves that snapshot aside and logs the move',
};
