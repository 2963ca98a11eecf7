import { join } from 'node:path';
import { CONTROL_SOCKET, sendControlRequest } from '../../platform/process/control-socket.ts';
import { DROP_PRIVILEGES } from '../../supervisor/startup/drop-privileges.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import type { FlagsOf } from '../definitions.ts';
import { loadLocalConfig, requireValidConfig } from '../load-config.ts';
import { printLines } from '../output.ts';

/** Runs `zk-entrypoint log-level`, which returns once the level is in effect. */
export async function logLevel(level: string, flags: FlagsOf<'log-level'>): Promise<number> {
  const { logger, for: durationMs, ...configFlags } = flags;
  const { resolution } = await loadLocalConfig(configFlags, DROP_PRIVILEGES);
  const { settings } = requireValidConfig(resolution, 'parsed');
  let message = '';
  const response = await sendControlRequest(
    join(settings.confDir, CONTROL_SOCKET),
    { logLevel: level, logger, durationMs },
    (line) => {
      message = line;
    },
  );
  if (response.kind !== 'status')
    throw new CliError(ExitCode.noAnswer, 'no supervisor is running ZooKeeper in this container');
  if (response.status !== 0) throw new CliError(response.status, message);
  printLines([message]);
  return 0;
}
