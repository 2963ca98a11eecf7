import { buildFourLetterWhitelist } from '../../../zookeeper/four-letter/query-result.ts';
import { defineOptionalSetting, defineSetting, writeUnchanged } from '../setting.ts';
import { bindAddress } from '../types/hosts.ts';
import { defineJavaIntType, portOrZeroType, portType } from '../types/numbers.ts';
import { booleanType, fourLetterWords, oneOf } from '../types/strings.ts';

// The commands that Kubernetes probes run import only this file of setting definitions, so that they start quickly.

export const networkSettings = {
  clientPort: defineSetting('ZK_CLIENT_PORT', portType, 2181, {
    description:
      'The plaintext port for clients. The probes also connect to this port, on the loopback address.',
    zooCfg: { clientPort: writeUnchanged },
  }),
  serverPort: defineSetting('ZK_SERVER_PORT', portType, 2888, {
    description: 'The quorum port, on which the leader accepts connections from followers.',
    goesTo: 'zoo.cfg server.N',
  }),
  electionPort: defineSetting('ZK_ELECTION_PORT', portType, 3888, {
    description: 'The port for leader election.',
    goesTo: 'zoo.cfg server.N',
  }),
  clientAddress: defineOptionalSetting('ZK_CLIENT_ADDRESS', bindAddress, {
    whenUnset: 'all addresses',
    description:
      'The address on which the client port listens. If ZK_TLS_DIR is set, it also applies to the TLS port. The probes must still be able to reach the client port on the loopback address.',
    zooCfg: { clientPortAddress: writeUnchanged },
  }),
  maxClientCnxns: defineSetting('ZK_MAX_CLIENT_CNXNS', defineJavaIntType('connections', 0), 60, {
    description: 'The maximum number of connections from one client IP address. 0 means unlimited.',
    zooCfg: { maxClientCnxns: writeUnchanged },
  }),
  quorumListenOnAllIps: defineSetting('ZK_QUORUM_LISTEN_ON_ALL_IPS', booleanType, false, {
    description:
      'Binds the quorum and election ports to all addresses. A service mesh such as Istio requires this. If you do not set it, it is turned on in a container with several addresses, such as a dual-stack pod.',
    zooCfg: { quorumListenOnAllIPs: (on) => on || undefined },
  }),
  fourLetterWords: defineSetting('ZK_4LW_WHITELIST', fourLetterWords, [], {
    description:
      'Additional four-letter commands to enable. Those that zk-entrypoint uses (ruok, srvr, mntr, conf, hash) are always enabled.',
    zooCfg: { '4lw.commands.whitelist': buildFourLetterWhitelist },
  }),
  adminPort: defineSetting('ZK_ADMIN_PORT', portOrZeroType, 0, {
    description:
      "The port of ZooKeeper's AdminServer, which can expose all data without authentication. It is disabled by default.",
    zooCfg: { 'admin.enableServer': (port) => port > 0, 'admin.serverPort': (port) => port || undefined },
  }),
};

export const probeSettingDefinitions = {
  healthPort: defineSetting('ZK_HEALTH_PORT', portOrZeroType, 8090, {
    description:
      'The port of the health endpoint, which serves /livez, /readyz, /startupz, /metrics, /status and the status page. Outside Kubernetes, if 8090 is in use, a member uses 8090 plus its server id.',
  }),
  healthAddress: defineOptionalSetting('ZK_HEALTH_ADDRESS', bindAddress, {
    whenUnset: 'all addresses',
    description:
      "The bind address of the health endpoint. Do not use a loopback address with HTTP probes, because the kubelet connects to the pod's IP address.",
  }),
  readiness: defineSetting('ZK_READINESS', oneOf(['ruok', 'serving']), 'ruok', {
    description:
      'When the member counts as ready. With `ruok`, the server only has to respond. With `serving`, it must also be part of a quorum and serve clients.',
    goesTo: 'the ready command and /readyz',
  }),
};
