import { join } from 'node:path';
import { CONTROL_SOCKET, sendControlRequest } from '../../platform/process/control-socket.ts';
import { DROP_PRIVILEGES } from '../../supervisor/startup/drop-privileges.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import type { FlagsOf } from '../definitions.ts';
import { loadLocalConfig, requireValidConfig } from '../load-config.ts';
import { printLines } from '../output.ts';

/**
 * Runs `zk-entrypoint consent`, with which an operator overrides the safety check that blocks this member's
 * startup. The waiting member logs a one-time token, and this command passes that token to the supervisor.
 * Exits with code 64 if the token does not match the member's current state, and with 69 if the supervisor refuses it.
 */
export async function consent(token: string, flags: FlagsOf<'consent'>): Promise<number> {
  const { settings } = requireValidConfig(
    (await loadLocalConfig(flags, DROP_PRIVILEGES)).resolution,
    'valid',
  );
  let message = '';
  const response = await sendControlRequest(
    join(settings.confDir, CONTROL_SOCKET),
    { consent: token.toLowerCase(), allowsEmptyMajority: flags.allowEmptyMajority === true },
    (line) => {
      message = line;
    },
  );
  if (response.kind === 'status' && response.status === 0) {
    printLines(message.split('\n'));
    return 0;
  }
  if (response.kind === 'status') throw new CliError(response.status, message);
  if (response.code === 'ENOENT' || response.code === 'ECONNREFUSED')
    throw new CliError(
      ExitCode.wrongFlags,
      `this member is not waiting for the token "${token}"; copy the token from the last lines of its log`,
    );
  throw new CliError(
    ExitCode.noAnswer,
    `the supervisor did not answer (${response.code}); its log says whether it still waits`,
  );
}
