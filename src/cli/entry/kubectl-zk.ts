import { exitImmediately } from '../../platform/process/exit.ts';
import { addSetUnion } from '../../plugin/io/node20.ts';

addSetUnion();

// The standalone executable has its own path in argv[1], also if it was started through a link.
const programPath = /kubectl[\w-]*zk$/.test(process.argv0) ? process.argv0 : (process.argv[1] ?? '');

void import('../../plugin/io/program.ts')
  .then(({ runPlugin }) => runPlugin(programPath, process.argv.slice(2)))
  .then(exitImmediately);
