import { join } from 'node:path';
import { tryReadText } from '../../platform/fs/read.ts';
import { DEFAULT_HEALTH_PORT } from '../health-port.ts';

/**
 * Returns the path of the file in which the supervisor records its health port, if it had to use a fallback port
 * because the default one was in use. The script image/bin/ask-supervisor.sh also reads this file.
 */
export function getHealthPortFilePath(confDir: string): string {
  return join(confDir, 'zk-entrypoint.health-port');
}

/** Returns the health port on which the local supervisor actually listens, which may be a fallback port. */
export function readLocalHealthPort({
  healthPort,
  confDir,
}: {
  healthPort: number;
  confDir: string;
}): number {
  if (healthPort !== DEFAULT_HEALTH_PORT) return healthPort;
  const [, port] = /^(\d{4})\n$/.exec(tryReadText(getHealthPortFilePath(confDir)) ?? '') ?? [];
  return port === undefined ? healthPort : Number(port);
}
