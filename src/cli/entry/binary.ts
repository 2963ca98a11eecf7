import { exitImmediately } from '../../platform/process/exit.ts';
import { ignoreEarlySignals } from '../../supervisor/signals.ts';

/**
 * The entry point of the single-executable build, in which it replaces the bin/zk-entrypoint script. Like
 * that script, it runs `start`, `live` and `ready` without loading the full CLI where possible. Under the name
 * kubectl-zk or kubectl_complete-zk, it is the kubectl plugin.
 */
async function runBinary(args: readonly string[]): Promise<void> {
  if (/(^|\/)kubectl(_complete)?-zk$/.test(process.argv0)) return void (await import('./kubectl-zk.ts'));
  const [command] = args;
  if (command === 'start') ignoreEarlySignals();
  const exitCode = await runFastPath(args);
  if (exitCode !== undefined) exitImmediately(exitCode);
  await import('./main.ts');
}

/**
 * Runs `start`, `live` or `ready` without the full CLI. Returns undefined if the arguments need the full CLI.
 */
async function runFastPath(args: readonly string[]): Promise<number | undefined> {
  const [command] = args;
  if (command === 'start') return (await import('./start.ts')).run(args);
  if (command === 'live' || command === 'ready') return (await import('./probe.ts')).run(args);
  return undefined;
}

void runBinary(process.argv.slice(2));
