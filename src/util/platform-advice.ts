import type { Platform } from './mounts.ts';

/** Advice whose wording depends on where ZooKeeper runs. */
export interface PlatformAdvice {
  readonly kubernetes: string;
  /** For a Docker or Podman container, and for a Compose file. */
  readonly docker: string;
  /** Outside any container. The default is the Kubernetes text, because `render` and `check` preview a pod there. */
  readonly machine?: string;
}

/** Picks the advice that fits the platform, or the one for Kubernetes if the platform is unknown. */
export function selectPlatformAdvice(platform: Platform | undefined, advice: PlatformAdvice): string {
  if (platform === 'container') return advice.docker;
  return (platform === 'machine' && advice.machine) || advice.kubernetes;
}

/** Changes the advice for every platform in the same way. */
export function extendAdvice(
  advice: string | PlatformAdvice,
  extend: (text: string) => string,
): string | PlatformAdvice {
  if (typeof advice === 'string') return extend(advice);
  const { kubernetes, docker, machine = kubernetes } = advice;
  return { kubernetes: extend(kubernetes), docker: extend(docker), machine: extend(machine) };
}

/** How to make a mounted secret readable only by ZooKeeper. */
export const SECRET_PERMISSIONS_ADVICE: PlatformAdvice = {
  kubernetes: 'mount the Secret with defaultMode: 0440, and set fsGroup to the group of ZooKeeper',
  docker:
    'on the host, run chmod 0440 on the file and chgrp it to the group of the container (1000 by default)',
  machine: 'run chmod o-r on the file',
};

/** Returns the Kubernetes or Compose field that sets the container's memory limit, for use in messages. */
export function getMemoryLimitFieldName(platform: Platform | undefined): string {
  return selectPlatformAdvice(platform, { kubernetes: 'resources.limits.memory', docker: 'mem_limit' });
}

/** Returns the program that has the commands for a whole ensemble, such as `recover`. */
export function getEnsembleProgram(platform: Platform = 'kubernetes'): string {
  return platform === 'kubernetes' ? 'kubectl zk' : 'zk-entrypoint';
}

/** Returns the most likely flags with which `restore` and `recover` reach the given members outside Kubernetes. */
export function formatMemberFlags(platform: Platform | undefined, names: readonly string[]): string {
  return `--members ${names.join(',')} --exec ${platform === 'machine' ? 'ssh' : "'docker compose exec -T'"}`;
}

/** Returns the commands that make `zk-entrypoint` available on a Linux host that has only the image of a Compose service. */
export function listCopyCommands(service: string): string[] {
  return [
    `docker compose cp ${service}:/usr/local zk-tools`,
    'alias zk-entrypoint="zk-tools/bin/node -- zk-tools/lib/zk-entrypoint/bin/zk-entrypoint"',
  ];
}
