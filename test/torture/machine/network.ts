import { execa } from 'execa';
import { runSystemCommand, tryRunSystemCommand } from './command.ts';
import { parseListeningPorts } from './listening-ports.ts';

/** A network fault of one member: dropped packets in one or both directions, or limited bandwidth. */
export type NetworkFault = 'both' | 'in' | 'out' | 'slow';

/** The network that connects the members of a torture run, and that can inject network faults. */
export interface Network {
  /** Returns the IP address of a member. */
  getMemberAddress(id: number): string;
  /**
   * The IP address that the kubelet's probes are sent from. Network partitions let its packets through,
   * because a real kubelet runs on the pod's own node.
   */
  readonly kubeletAddress: string | undefined;
  /** Returns a command line that runs the given command in the member's network namespace. */
  wrapCommand(id: number, command: readonly string[]): string[];
  /** Injects a network fault into the member with the given id. */
  disrupt(id: number, fault: NetworkFault): void;
  /** Drops the member's packets in both directions for a time. */
  blip(id: number, durationMs: number): Promise<void>;
  /** Limits the rate of the packets to a member, until the returned function is called. */
  limitInbound(id: number, mbitPerSecond: number): () => void;
  /** Removes all network faults from the member with the given id. */
  heal(id: number): void;
  /** Returns the listening ports in the member's network namespace, or none if the members share a namespace. */
  listListeningPorts(id: number): number[];
}

const MEMBER_INTERFACE = 'eth0';

/** Gives each member its own loopback address. This network does not support network faults. */
export function createLoopbackNetwork(runId: number): Network {
  const throwUnsupported = (): never => {
    throw new Error('network faults need network namespaces');
  };
  return {
    getMemberAddress: (id) => `127.${100 + (runId % 100)}.${(runId >> 8) % 250}.${10 + id}`,
    kubeletAddress: undefined,
    wrapCommand: (_, command) => [...command],
    disrupt: throwUnsupported,
    blip: throwUnsupported,
    limitInbound: throwUnsupported,
    heal: throwUnsupported,
    listListeningPorts: () => [],
  };
}

/** Returns the prefix of the run's interfaces and namespaces. Interface names are limited to 15 characters. */
function formatNetworkName(runId: number): string {
  return `zkt-${runId.toString(16).padStart(4, '0')}`;
}

/** Creates a network namespace for each member, connected by a bridge. `removeNetwork` deletes them. */
export function createNamespaceNetwork(runId: number, memberCount: number): Network {
  const networkName = formatNetworkName(runId);
  const subnetPrefix = `10.${128 + ((runId >> 8) % 100)}.${runId & 0xff}`;
  const kubeletAddress = `${subnetPrefix}.2`;
  createBridge(networkName, subnetPrefix, kubeletAddress);
  for (let memberId = 1; memberId <= memberCount; memberId += 1)
    attachMember({ name: networkName, subnet: subnetPrefix, memberId });
  const buildNsenterArgs = (memberId: number) => ['nsenter', `--net=/run/netns/${networkName}-${memberId}`];
  const runInNamespace = (memberId: number, command: string) =>
    runSystemCommand('nsenter', ...buildNsenterArgs(memberId).slice(1), ...command.split(' '));
  return {
    getMemberAddress: (memberId) => `${subnetPrefix}.${10 + memberId}`,
    kubeletAddress,
    wrapCommand: (memberId, command) => [...buildNsenterArgs(memberId), ...command],
    disrupt(memberId, fault) {
      for (const command of buildFaultCommands(fault, kubeletAddress)) runInNamespace(memberId, command);
    },
    async blip(memberId, durationMs) {
      // One process of high priority runs all steps, because a busy machine would otherwise add seconds.
      const steps = [
        ...buildFaultCommands('both', kubeletAddress),
        `sleep ${durationMs / 1_000}`,
        'iptables -w -F',
      ];
      await execa('nice', ['-n', '-15', ...buildNsenterArgs(memberId), 'sh', '-ec', steps.join('\n')]);
    },
    limitInbound(memberId, mbitPerSecond) {
      const device = ['dev', `${networkName}-${memberId}`, 'root'];
      const limit = `tbf rate ${mbitPerSecond}mbit burst 128kb latency 50ms`;
      runSystemCommand('tc', 'qdisc', 'add', ...device, ...limit.split(' '));
      return () => void runSystemCommand('tc', 'qdisc', 'del', ...device);
    },
    heal(memberId) {
      runInNamespace(memberId, 'iptables -w -F');
      tryRunSystemCommand(
        'nsenter',
        ...buildNsenterArgs(memberId).slice(1),
        'tc',
        'qdisc',
        'del',
        'dev',
        MEMBER_INTERFACE,
        'root',
      );
    },
    listListeningPorts: (memberId) =>
      parseListeningPorts(runInNamespace(memberId, 'cat /proc/net/tcp /proc/net/tcp6')),
  };
}

function buildFaultCommands(fault: NetworkFault, kubeletAddress: string): string[] {
  if (fault === 'slow')
    return [`tc qdisc add dev ${MEMBER_INTERFACE} root tbf rate 256kbit burst 8k latency 400ms`];
  const incomingRules = [
    `iptables -w -A INPUT -i ${MEMBER_INTERFACE} -s ${kubeletAddress} -j ACCEPT`,
    `iptables -w -A INPUT -i ${MEMBER_INTERFACE} -j DROP`,
  ];
  const outgoingRules = [
    `iptables -w -A OUTPUT -o ${MEMBER_INTERFACE} -d ${kubeletAddress} -j ACCEPT`,
    `iptables -w -A OUTPUT -o ${MEMBER_INTERFACE} -j DROP`,
  ];
  return [...(fault === 'out' ? [] : incomingRules), ...(fault === 'in' ? [] : outgoingRules)];
}

function createBridge(networkName: string, subnetPrefix: string, kubeletAddress: string): void {
  runSystemCommand('ip', 'link', 'add', networkName, 'type', 'bridge');
  // The test clients connect from the first address of the bridge, and the probes are sent from the second.
  runSystemCommand('ip', 'address', 'add', `${subnetPrefix}.1/24`, 'dev', networkName);
  runSystemCommand('ip', 'address', 'add', `${kubeletAddress}/24`, 'dev', networkName);
  runSystemCommand('ip', 'link', 'set', networkName, 'up');
}

function attachMember({ name, subnet, memberId }: { name: string; subnet: string; memberId: number }): void {
  const namespace = `${name}-${memberId}`;
  runSystemCommand('ip', 'netns', 'add', namespace);
  runSystemCommand(
    'ip',
    'link',
    'add',
    namespace,
    'type',
    'veth',
    'peer',
    'name',
    MEMBER_INTERFACE,
    'netns',
    namespace,
  );
  runSystemCommand('ip', 'link', 'set', namespace, 'master', name, 'up');
  runSystemCommand(
    'ip',
    '-n',
    namespace,
    'address',
    'add',
    `${subnet}.${10 + memberId}/24`,
    'dev',
    MEMBER_INTERFACE,
  );
  runSystemCommand('ip', '-n', namespace, 'link', 'set', 'lo', 'up');
  runSystemCommand('ip', '-n', namespace, 'link', 'set', MEMBER_INTERFACE, 'up');
}

/** Deletes the namespaces and the bridge of a run, if they exist. */
export function removeNetwork(runId: number): void {
  const networkName = formatNetworkName(runId);
  for (let memberId = 1; memberId <= 9; memberId += 1) {
    tryRunSystemCommand('ip', 'link', 'del', `${networkName}-${memberId}`);
    tryRunSystemCommand('ip', 'netns', 'del', `${networkName}-${memberId}`);
  }
  tryRunSystemCommand('ip', 'link', 'del', networkName);
}
