import type { CodeDefinitions } from './definition.ts';

/** Codes about the ports that a member listens on. */
export const networkCodes = {
  'ZK-NETWORK-001': {
    severity: 'error',
    title: 'The client port is already in use',
    cause:
      'Another process is listening on `ZK_CLIENT_PORT` ("Address already in use"). With `hostNetwork`, this can be another pod on the same node.',
    fix: 'Stop the other process, or set another `ZK_CLIENT_PORT`.',
  },
  'ZK-NETWORK-002': {
    severity: 'error',
    title: 'The health port cannot be opened',
    cause:
      'zk-entrypoint cannot listen on `ZK_HEALTH_PORT`, which serves the probes and metrics. The port is already in use, the user is not permitted to open it, or `ZK_HEALTH_ADDRESS` is not an address of this host. With `hostNetwork`, another pod on the same node may be using the port.',
    fix: 'Stop the process that uses the port, or change `ZK_HEALTH_PORT` on all members and in the probes. If `ZK_HEALTH_ADDRESS` is wrong, correct it.',
  },
  'ZK-NETWORK-003': {
    severity: 'warning',
    title: 'A metrics port cannot be opened',
    cause:
      'zk-entrypoint cannot listen on a port in `ZK_METRICS_PORTS`. The user is not permitted to open the port, or another process such as an exporter sidecar already uses it. The member starts anyway, but serves no metrics on that port.',
    fix: 'If another process uses the port, stop it, for example by removing the exporter sidecar. If the user is not permitted to open the port, choose a port of 1024 or higher. You can also remove the port from `ZK_METRICS_PORTS`, because `/metrics` is served on `ZK_HEALTH_PORT` anyway.',
  },
  'ZK-NETWORK-004': {
    severity: 'warning',
    title: 'The JVM is limited to IPv4 on an IPv6-only host',
    cause:
      '`-Djava.net.preferIPv4Stack=true` is set, but the host has only IPv6 addresses, so no client or member on another host can connect.',
    fix: 'Remove `-Djava.net.preferIPv4Stack=true` from the JVM flags.',
  },
} satisfies CodeDefinitions;
