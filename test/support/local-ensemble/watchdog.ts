import { cleanUpEnsemble } from './processes.ts';

// This watchdog kills the processes of an ensemble and removes its directory when stdin closes. Stdin is a
// pipe from the process that created the ensemble. The pipe closes whenever that process exits, even on
// SIGKILL.
const [ensembleDirectory] = process.argv.slice(2);
process.stdin.resume().once('close', () => {
  if (ensembleDirectory !== undefined) void cleanUpEnsemble(ensembleDirectory);
});
