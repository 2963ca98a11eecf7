let isDocker = false;

/**
 * Selects whether the advice in error messages is written for Docker or for Kubernetes. This function is
 * called when the settings are resolved. It changes only the wording of messages.
 */
export function setUsesDockerAdvice(shouldUseDockerAdvice: boolean): void {
  isDocker = shouldUseDockerAdvice;
}

/**
 * Picks the advice that fits the platform. The Docker text is used in a Docker or Podman container, and when
 * a Compose file is checked. The Kubernetes text is used everywhere else.
 */
export function selectPlatformAdvice(advice: {
  readonly kubernetes: string;
  readonly docker: string;
}): string {
  return isDocker ? advice.docker : advice.kubernetes;
}

/** Returns advice on how to make a mounted secret readable only by ZooKeeper. */
export function getSecretPermissionsAdvice(): string {
  return selectPlatformAdvice({
    kubernetes: 'mount the Secret with defaultMode: 0440, and set fsGroup to the group of ZooKeeper',
    docker:
      'on the host, run chmod 0440 on the file and chgrp it to the group of the container (1000 by default)',
  });
}

/** Returns the Kubernetes or Compose field that sets the container's memory limit, for use in messages. */
export function getMemoryLimitFieldName(): string {
  return selectPlatformAdvice({ kubernetes: 'resources.limits.memory', docker: 'mem_limit' });
}
