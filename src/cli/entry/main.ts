import { exitImmediately } from '../../platform/process/exit.ts';
import { execInitIfPid1 } from '../../platform/process/init.ts';

// If the `start` command runs as PID 1, it replaces itself with an init process before the rest of the
// program is loaded. The other commands exit too soon to need an init process.
const pid1Warning = process.argv[2] === 'start' ? execInitIfPid1() : undefined;

void import('../program.ts').then(({ runCli }) => runCli(process.argv, pid1Warning)).then(exitImmediately);
