/** An ensemble whose members each have a network namespace, so that their packets can be dropped. It needs root. */
import { randomInt } from 'node:crypto';
import { runSystemCommand, tryRunSystemCommand } from '../../torture/machine/command.ts';
import { createNamespaceNetwork, type NetworkFault, removeNetwork } from '../../torture/machine/network.ts';
import { createLocalEnsemble } from './ensemble.ts';
import type { Launcher } from './launch.ts';
import type { LocalMember } from './member.ts';
import { cutPower } from './member-actions.ts';
import { startWatchdog } from './start-watchdog.ts';

export const canFilterPackets = (): boolean =>
  tryRunSystemCommand('unshare', '--net', 'iptables', '-w', '-L');

export type NetworkedEnsemble = Awaited<ReturnType<typeof createNetworkedEnsemble>>;

/** Creates the ensemble without starting any member. */
export async function createNetworkedEnsemble({ size, launch }: { size: number; launch: Launcher }) {
  const runId = randomInt(0x1_0000);
  const network = createNamespaceNetwork(runId, size);
  const launchInNamespace: Launcher = (spec) => {
    const { file, args, env } = launch(spec);
    const [nsenter = '', ...wrappedArgs] = network.wrapCommand(spec.id, [file, ...args]);
    return { file: nsenter, args: wrappedArgs, env };
  };
  const ensemble = await createLocalEnsemble({
    size,
    launch: launchInNamespace,
    getHost: network.getMemberAddress,
  });
  const watchdogScript = new URL('../../torture/machine/watchdog.ts', import.meta.url);
  const stopWatchdog = startWatchdog(ensemble.directory, watchdogScript, String(runId));
  return {
    ...ensemble,
    /** Adds an iptables rule to the member's INPUT chain. */
    filter({ id }: LocalMember, rule: string): void {
      const [file = '', ...args] = network.wrapCommand(id, `iptables -w -A INPUT ${rule}`.split(' '));
      runSystemCommand(file, ...args);
    },
    /** Drops all packets between the member and the others, but not those of this process. */
    isolate(member: LocalMember): void {
      for (const other of ensemble.members.filter((it) => it !== member)) {
        this.filter(member, `-s ${other.host} -j DROP`);
        this.filter(other, `-s ${member.host} -j DROP`);
      }
    },
    /** Drops the member's packets in one or both directions, also those of its clients. */
    disrupt({ id }: LocalMember, fault: NetworkFault): void {
      network.disrupt(id, fault);
    },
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
