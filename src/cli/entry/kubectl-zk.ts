import { exitImmediately } from '../../platform/process/exit.ts';
import { runPlugin } from '../../plugin/io/program.ts';

// The standalone executable has its own path in argv[1], also if it was started through a link.
const programPath = /kubectl[\w-]*zk$/.test(process.argv0) ? process.argv0 : (process.argv[1] ?? '');

void runPlugin(programPath, process.argv.slice(2)).then(exitImmediately);
