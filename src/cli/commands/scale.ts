import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicMs } from '../../platform/clock.ts';
import { detectPlatform } from '../../platform/detect-platform.ts';
import { CONTROL_SOCKET, sendControlRequest } from '../../platform/process/control-socket.ts';
import { formatScaleCommand, SCALE_GROUP_PATTERN } from '../../quorum/reconfig/scaling.ts';
import { DROP_PRIVILEGES } from '../../supervisor/startup/drop-privileges.ts';
import { escapeControlChars } from '../../util/escape.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { selectPlatformAdvice } from '../../util/platform-advice.ts';
import type { FlagsOf } from '../definitions.ts';
import { loadLocalConfig } from '../load-config.ts';
import { queryLocalSupervisor } from '../local-supervisor.ts';
import { print } from '../output.ts';

const STATIC_LIST_TIMEOUT_MESSAGE =
  'timed out waiting for the members to switch from their static server list to dynamic membership; check with zk-entrypoint status that every member is serving, with this version or later and ZK_MEMBERSHIP=dynamic, and try again';

/**
 * Runs `zk-entrypoint scale`, which asks the supervisor in this container to remove members from the
 * ensemble. It prints the supervisor's progress messages, and returns the exit code that the supervisor
 * sends.
 */
export async function scale(
  replicas: number,
  group: string | undefined,
  { timeout, ...configFlags }: FlagsOf<'scale'>,
): Promise<number> {
  const { settings } = (await loadLocalConfig(configFlags, DROP_PRIVILEGES)).resolution;
  if (settings.membership !== 'dynamic')
    throw new CliError(
      ExitCode.refused,
      'the scale command requires ZK_MEMBERSHIP=dynamic, but ZK_MEMBERSHIP is static; change ZK_REPLICAS as described in docs/operations.md, or switch to dynamic membership',
    );
  if (group !== undefined && !SCALE_GROUP_PATTERN.test(group))
    throw new CliError(
      ExitCode.wrongFlags,
      `"${group}" is neither the name of a StatefulSet nor "observers"`,
    );
  const socketPath = join(settings.confDir, CONTROL_SOCKET);
  const deadlineMs = monotonicMs() + timeout;
  let lastPrintedLine = '';
  const printProgress = (line: string) => {
    if (line !== lastPrintedLine) print(escapeControlChars(line));
    lastPrintedLine = line;
  };
  /**
   * True once the supervisor has replied that it must restart before it can remove members. Its control
   * socket is briefly unavailable during that restart.
   */
  let isRestarting = false;
  for (;;) {
    const remainingMs = Math.max(0, Math.round(deadlineMs - monotonicMs()));
    const response = await sendControlRequest(
      socketPath,
      { scale: replicas, group, timeoutMs: remainingMs },
      printProgress,
    );
    if (response.kind === 'status') return response.status;
    isRestarting ||= response.kind === 'again';
    if (isRestarting && remainingMs === 0) throw new CliError(ExitCode.noAnswer, STATIC_LIST_TIMEOUT_MESSAGE);
    // The supervisor accepts this request only after ZooKeeper has started serving.
    const isStarting = isRestarting || ['ENOENT', 'ECONNREFUSED'].includes(response.code ?? '');
    if (
      !isStarting ||
      remainingMs === 0 ||
      (!isRestarting && (await queryLocalSupervisor(settings)) === undefined)
    )
      throw new CliError(
        ExitCode.noAnswer,
        `cannot connect to the supervisor at ${socketPath} (${response.code}); run this command in a member that is serving: ${selectPlatformAdvice(detectPlatform(), { kubernetes: 'kubectl exec zk-0 --', docker: 'docker exec CONTAINER' })} zk-entrypoint ${formatScaleCommand({ replicas, group })}`,
      );
    if (!isRestarting) printProgress('waiting for this member to start serving');
    await sleep(250);
  }
}
