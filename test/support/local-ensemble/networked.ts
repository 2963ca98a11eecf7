/** An ensemble whose members each have a network namespace, so that their packets can be dropped. It needs root. */
import { randomInt } from 'node:crypto';
import { runSystemCommand, tryRunSystemCommand } from '../../torture/machine/command.ts';
import { createNamespaceNetwork, type NetworkFault, removeNetwork } from '../../torture/machine/network.ts';
import { createLocalEnsemble, type MemberPorts } from './ensemble.ts';
import type { Launcher } from './launch.ts';
import type { LocalMember } from './member.ts';
import { cutPower } from './member-actions.ts';
import { startWatchdog } from './start-watchdog.ts';

export const canFilterPackets = (): boolean =>
  tryRunSystemCommand('unshare', '--net', 'iptables', '-w', '-L');

type Members = readonly LocalMember[];

export type NetworkedEnsemble = Awaited<ReturnType<typeof createNetworkedEnsemble>>;

/** Creates the ensemble without starting any member. */
export async function createNetworkedEnsemble(options: {
  size: number;
  launch: Launcher;
  observers?: number;
  fixedPorts?: MemberPorts;
  /** How many more hosts the network has. Their ids follow those of the members. */
  extraHosts?: number;
}) {
  const { size, launch, extraHosts = 0 } = options;
  const runId = randomInt(0x1_0000);
  const network = createNamespaceNetwork(runId, size + extraHosts);
  const wrapLaunch =
    (unwrapped: Launcher): Launcher =>
    (spec) => {
      const { file, args, env } = unwrapped(spec);
      const [nsenter = '', ...wrappedArgs] = network.wrapCommand(spec.id, [file, ...args]);
      return { file: nsenter, args: wrappedArgs, env };
    };
  const launchInNamespace = wrapLaunch(launch);
  const ensemble = await createLocalEnsemble({
    ...options,
    launch: launchInNamespace,
    getHost: network.getMemberAddress,
  });
  const watchdogScript = new URL('../../torture/machine/watchdog.ts', import.meta.url);
  const stopWatchdog = startWatchdog(ensemble.directory, watchdogScript, String(runId));
  const configure = ({ id }: LocalMember, command: string): void => {
    const [file = '', ...args] = network.wrapCommand(id, command.split(' '));
    runSystemCommand(file, ...args);
  };
  const changeRule = (member: LocalMember, change: '-A' | '-D', rule: string) =>
    configure(member, `iptables -w ${change} INPUT ${rule}`);
  const changeLinks = (change: '-A' | '-D', ...sides: [Members, Members]) => {
    for (const [receivers, senders] of [sides, [sides[1], sides[0]]] as const)
      for (const member of senders.length > 0 ? receivers : [])
        changeRule(member, change, `-s ${senders.map(({ host }) => host).join()} -j DROP`);
  };
  return {
    ...ensemble,
    network,
    /** Builds the command that starts a member in its network namespace. */
    launch: launchInNamespace,
    /** Makes another start command run in the member's network namespace. */
    wrapLaunch,
    /** Runs a command such as `tc` in the member's network namespace. */
    configure,
    /** Adds an iptables rule to the member's INPUT chain. */
    filter: (member: LocalMember, rule: string): void => changeRule(member, '-A', rule),
    /** Drops all packets between two groups of members, but not those of this process. */
    cut: (some: Members, others: Members): void => changeLinks('-A', some, others),
    /** Undoes one cut. */
    join: (some: Members, others: Members): void => changeLinks('-D', some, others),
    /** Cuts the given members off from the rest. */
    isolate(...group: Members): void {
      const rest = ensemble.members.filter((member) => !group.includes(member));
      changeLinks('-A', group, rest);
    },
    /** Drops the member's packets in one or both directions, also those of its clients. */
    disrupt({ id }: LocalMember, fault: NetworkFault): void {
      network.disrupt(id, fault);
    },
    /** Drops all of the member's packets for a time. */
    blip: ({ id }: LocalMember, durationMs: number): Promise<void> => network.blip(id, durationMs),
    /** Turns off the member's node. Its packets are dropped first, so that nobody sees a FIN or RST. */
    async turnOff(member: LocalMember): Promise<void> {
      network.disrupt(member.id, 'both');
      await cutPower(member);
    },
    /** Lets all packets through again. */
    heal(): void {
      for (const { id } of ensemble.members) network.heal(id);
    },
    async close(): Promise<void> {
      await ensemble.close();
      removeNetwork(runId);
      stopWatchdog();
    },
  };
}
