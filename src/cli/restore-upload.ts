/**
 * The `restore-step` subcommands with which the restore Job sends an archive to a new member that has
 * ZK_RESTORE_FROM=upload.
 */
import type { Socket } from 'node:net';
import { connectForUpload, sendUpload } from '../backup/io/upload.ts';
import type { LocalMember } from '../backup/local-member.ts';
import { CliError, ExitCode } from '../util/exit-codes.ts';
import { printToStderr } from './output.ts';

/**
 * Checks that this member is waiting for an archive, so that the restore job downloads one only when it is needed.
 * @throws CliError if the member is not waiting
 */
export async function assertUploadWanted(localMember: LocalMember): Promise<void> {
  (await connectToSupervisor(localMember)).end();
}

/**
 * Sends the archive on standard input to the supervisor, and waits until the archive is restored.
 * @throws CliError if the restore fails
 */
export async function upload(localMember: LocalMember): Promise<void> {
  const result = await sendUpload(await connectToSupervisor(localMember), process.stdin);
  if (result?.isRestored) printToStderr(result.message);
  else
    throw new CliError(
      ExitCode.noAnswer,
      result?.message ??
        'standard input is empty, or this member stopped waiting for an archive; see its log',
    );
}

async function connectToSupervisor({ config }: LocalMember): Promise<Socket> {
  const socket = await connectForUpload(config.settings.confDir);
  if (socket === undefined)
    throw new CliError(ExitCode.noAnswer, 'this member is not waiting for an archive');
  return socket;
}
