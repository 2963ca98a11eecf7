import { ownStatus } from '../exit-status.ts';
import { asStart } from '../host/account/leave-root.ts';
import { thisMachine } from '../host/machine/machine.ts';
import { prepare } from '../preparation/prepare.ts';
import type { Waiting } from '../start/waiting.ts';
import { live } from '../supervision/life.ts';
import type { FlagsOf } from './definitions.ts';
import { prepareOptions } from './prepared.ts';

/** Lives as long as the JVM: prepares, starts it, supervises it, and ends with its status and a reason. */
export function start(flags: FlagsOf<'start'>, pid1: string | undefined): Promise<number> {
  // If Node ends because nothing is left to wait for, the status must not be 0.
  process.exitCode = ownStatus.bug;
  const prepareHere = async (waiting: Waiting) =>
    prepare(thisMachine(), {
      ...(await prepareOptions(flags)),
      assume: { kind: 'nothing' },
      awaitVolumes: (directories) => waiting.forVolumes(directories),
      ...asStart,
    });
  return live(prepareHere, pid1);
}
