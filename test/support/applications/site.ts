/**
 * An ensemble as the applications in a Kubernetes cluster see it, with the names and ports of the manual. Each member has
 * its own network namespace, and the application's servers share another one. It needs root.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { runSystemCommand } from '../../torture/machine/command.ts';
import type { Command, Launcher } from '../local-ensemble/launch.ts';
import type { LocalMember } from '../local-ensemble/member.ts';
import { createNetworkedEnsemble } from '../local-ensemble/networked.ts';
import { reservePortBlock } from '../local-ensemble/ports.ts';

export const NAMESPACE = 'search';
export const HEADLESS_DOMAIN = `zk-headless.${NAMESPACE}.svc.cluster.local`;
export const SERVING_TIMEOUT_MS = 180_000;

const PORTS = { clientPort: 2181, serverPort: 2888, electionPort: 3888, healthPort: 8090 };
const INITIAL_MEMBERS = 3;
const MAX_MEMBERS = 5;
const APPLICATION_PORT_COUNT = 3;
const APPLICATION_HOST_ID = MAX_MEMBERS + 1;
/** No host has this address. As with a ClusterIP, only the rules of `routeServiceTo` give it a meaning. */
const SERVICE_HOST_ID = 100;

export type Site = Awaited<ReturnType<typeof createSite>>;

/** Creates the site without starting any member. */
export async function createSite(launch: Launcher) {
  const ensemble = await createNetworkedEnsemble({
    size: MAX_MEMBERS,
    extraHosts: 1,
    fixedPorts: PORTS,
    launch: (spec) => {
      const { file, args, env } = launch(spec);
      const serverList = spec.memberAddresses.map(({ id }) => `zk-${id - 1}.${HEADLESS_DOMAIN}`).join(';');
      // A pod listens on all addresses, and knows the other members by name.
      const podEnv = { ...env, ZK_ENSEMBLE: serverList, ZK_CLIENT_ADDRESS: '' };
      return withSiteFiles(dirname(spec.directory), { file, args, env: podEnv });
    },
  });
  const { directory, network } = ensemble;
  const reservation = await reservePortBlock(APPLICATION_PORT_COUNT);
  const members = ensemble.members.slice(0, INITIAL_MEMBERS);
  const applicationAddress = network.getMemberAddress(APPLICATION_HOST_ID);
  const serviceAddress = network.getMemberAddress(SERVICE_HOST_ID);

  /** Writes a file that all servers see under /etc. Call it before they start. */
  const writeEtcFile = (name: string, content: string | Buffer): void => {
    const path = join(directory, 'etc', name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
  };
  const hosts = [
    '127.0.0.1 localhost',
    `${serviceAddress} zk`,
    `${applicationAddress} application`,
    // A member's address never changes here, so it also stands for that of its Service.
    ...ensemble.members.map(({ host, name }) => `${host} ${name}.${HEADLESS_DOMAIN} ${name}`),
  ];
  writeEtcFile('hosts', `${hosts.join('\n')}\n`);
  writeEtcFile('nsswitch.conf', 'passwd: files\ngroup: files\nhosts: files\n');

  /** Returns a command that runs on the application's host. */
  const onApplicationHost = (command: Command): Command => {
    const { file, args, env } = withSiteFiles(directory, command);
    const named = ['unshare', '--uts', 'sh', '-ec', 'hostname application; exec "$@"', 'sh', file, ...args];
    const [nsenter = '', ...wrappedArgs] = network.wrapCommand(APPLICATION_HOST_ID, named);
    return { file: nsenter, args: wrappedArgs, env };
  };

  /** Sends each new connection to the Service `zk` to a random one of the members, as kube-proxy does. */
  const routeServiceTo = (endpoints: readonly LocalMember[]): void => {
    const rules = endpoints.map(({ host }, index) => {
      const choice = `-m statistic --mode random --probability ${1 / (endpoints.length - index)}`;
      return `-A OUTPUT -d ${serviceAddress} ${choice} -j DNAT --to-destination ${host}`;
    });
    for (const change of ['-F OUTPUT', ...rules]) {
      const iptables = `iptables -w -t nat ${change}`.split(' ');
      const [file = '', ...args] = network.wrapCommand(APPLICATION_HOST_ID, iptables);
      runSystemCommand(file, ...args);
    }
  };

  const startMember = (member: LocalMember): void =>
    member.start({ memberAddresses: ensemble.memberAddresses.slice(0, INITIAL_MEMBERS) });
  const waitUntilServing = (servingMembers: readonly LocalMember[] = members) =>
    ensemble.waitUntilServing({ members: servingMembers, timeoutMs: SERVING_TIMEOUT_MS });

  return {
    directory,
    /** All five members, two of which run only after a scale-up. */
    ensemble,
    /** The three members with which the ensemble starts. */
    members: members as readonly LocalMember[] as readonly [LocalMember, LocalMember, LocalMember],
    applicationAddress,
    /** No other site has these ports. Solr's script would find another site's node with `ps`, and refuse to start. */
    applicationPorts: reservation.ports,
    writeEtcFile,
    onApplicationHost,
    routeServiceTo,
    /** Starts one of the three members, with the server list of three. */
    startMember,
    waitUntilServing,
    async startMembers(): Promise<void> {
      for (const member of members) startMember(member);
      await waitUntilServing();
      routeServiceTo(members);
    },
    /** Also stops the application's servers and clients. */
    async close(): Promise<void> {
      await ensemble.close();
      reservation.release();
    },
  };
}

/** Lays the site's files over /etc, in a mount namespace that only the command sees. */
function withSiteFiles(directory: string, { file, args, env }: Command): Command {
  const script = 'mount -t overlay overlay -o "lowerdir=$0/etc:/etc" /etc; exec "$@"';
  return { file: 'unshare', args: ['--mount', 'sh', '-ec', script, directory, file, ...args], env };
}
