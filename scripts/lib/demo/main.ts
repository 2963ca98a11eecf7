import { basename, join, relative } from 'node:path';
import {
  type LocalEnsemble,
  type MemberRoles,
  startEnsemble,
} from '../../../test/support/local-ensemble/ensemble.ts';
import { createEntrypointLauncher } from '../../../test/support/local-ensemble/launch.ts';
import type { LocalMember } from '../../../test/support/local-ensemble/member.ts';
import { read, write } from '../../../test/support/local-ensemble/member-actions.ts';
import { sendSignal } from '../../../test/support/local-ensemble/processes.ts';
import { colorize, formatElapsed, printLine, printProgress, printQuoted, setMuted } from './output.ts';

const QUORUM_TIMEOUT_MS = 40_000;
/** The exit code of a container whose JVM was killed (128 + SIGKILL). */
const EXIT_KILLED = 137;
/** The exit code after Ctrl-C (128 + SIGINT). */
const EXIT_INTERRUPTED = 130;

const startMs = performance.now();
const { ZK_HOME: zkHome = '', JAVA_HOME: javaHome = '' } = process.env;
let runningEnsemble: LocalEnsemble | undefined;
let isAborting = false;
let onInterrupt = () => abort(EXIT_INTERRUPTED, 'the demo was interrupted');

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => onInterrupt());
// Exit if stdout is closed, as in `demo | head`. The watchdog process then kills the members and removes
// their directory.
process.stdout.on('error', () => process.exit(141));
runDemo().catch((error: Error) => abort(1, error.message));

async function runDemo(): Promise<void> {
  printLine(`three members of ${basename(zkHome)} on this machine`, 'demo');
  const entrypointPath = join(import.meta.dirname, '../../../bin/zk-entrypoint');
  const ensemble = await startEnsemble({
    size: 3,
    launch: createEntrypointLauncher({ zkHome, javaHome, program: entrypointPath }),
  });
  runningEnsemble = ensemble;
  printLine('bin/zk-entrypoint start runs once per member, configured by ZK_* variables', 'start');
  printLine(`working directory: ${ensemble.directory}`);
  const quorumTimeText = await waitForQuorum(ensemble);

  const [firstMember, , thirdMember] = ensemble.members;
  printLine(`bin/zk-entrypoint sanity --connect ${ensemble.connectString}`, 'sanity');
  const { exitCode, stdout, stderr } = await firstMember.run(['sanity', '--connect', ensemble.connectString]);
  printQuoted(stdout + stderr);
  if (exitCode !== 0) throw new Error(`zk-entrypoint sanity exited with code ${exitCode}`);
  await writeAndPrint(firstMember, '/demo', 'before the crash');
  await readAndVerify(thirdMember, '/demo', 'before the crash');

  const oldLeader = await killLeader(ensemble);
  const survivingMembers = ensemble.members.filter((member) => member !== oldLeader);
  printLine('the other two members elect a leader and keep serving', 'survive');
  const electionTimeText = await waitForQuorum(ensemble, survivingMembers);
  const valueWrittenDuringOutage = `while ${oldLeader.name} was down`;
  await writeAndPrint(survivingMembers[0] ?? firstMember, '/meanwhile', valueWrittenDuringOutage);
  printLine(`${oldLeader.name} starts again with the same variables and the same volume`, 'restart');
  await oldLeader.restart();
  const rejoinTimeText = await waitForQuorum(ensemble);
  await readAndVerify(oldLeader, '/meanwhile', valueWrittenDuringOutage);

  if (process.argv.includes('--keep')) await keepRunning(ensemble);
  await stopMembers(ensemble);
  const timingSummary = `quorum formed in ${quorumTimeText}, new leader elected in ${electionTimeText}, old leader rejoined in ${rejoinTimeText}`;
  printLine(colorize(`${timingSummary}; ${formatElapsed(startMs)} in total`, 'green'), 'done');
}

/** Shows progress until the members serve clients. Returns the elapsed time as text, such as `2.9 s`. */
async function waitForQuorum(ensemble: LocalEnsemble, members = ensemble.members): Promise<string> {
  const waitStartMs = performance.now();
  const formatRoles = (roles: MemberRoles) =>
    [...roles].map(([{ name }, mode]) => `${name} ${mode.replace('-', 'waiting').padEnd(8)}`).join('  ');
  const onPoll = (roles: MemberRoles) => {
    const rolesText = formatRoles(roles);
    if (rolesText.includes('waiting'))
      printProgress(`${rolesText}  ${formatElapsed(waitStartMs)}`, rolesText);
  };
  const roles = await ensemble.waitUntilServing({ timeoutMs: QUORUM_TIMEOUT_MS, members, onPoll });
  printLine(`${formatRoles(roles)}  after ${formatElapsed(waitStartMs)}`);
  return formatElapsed(waitStartMs);
}

async function writeAndPrint(member: LocalMember, path: string, value: string): Promise<void> {
  await write(member, path, value);
  printLine(`${path} = "${value}" through ${member.name}`, 'write');
}

/** Reads a znode and checks that it has the value that was written through another member. */
async function readAndVerify(member: LocalMember, path: string, expectedValue: string): Promise<void> {
  const value = await read(member, path);
  printLine(`${path} = "${value}" from ${member.name}`, 'read');
  if (value !== expectedValue)
    throw new Error(`${member.name} has "${value}" but "${expectedValue}" was written`);
}

/** Kills the leader's JVM, and shows the exit code and last log line of its supervisor. */
async function killLeader(ensemble: LocalEnsemble): Promise<LocalMember> {
  const leader = await ensemble.leader();
  const pid = leader.jvmPid() ?? 0;
  printLine(`SIGKILL to the JVM of the leader, ${leader.name} (pid ${pid})`, 'kill');
  sendSignal(pid, 'SIGKILL');
  const { status } = await leader.exited;
  const exitCodeText = colorize(String(status), 'bold');
  printLine(`zk-entrypoint exits with code ${exitCodeText}, so a kubelet would restart the container:`);
  printQuoted(readLastLogLine(leader));
  if (status !== EXIT_KILLED) throw new Error(`expected exit code ${EXIT_KILLED}`);
  return leader;
}

/** Prints how to connect, and waits for Ctrl-C, which then leads to a normal shutdown. */
async function keepRunning({ connectString, members: [first] }: LocalEnsemble): Promise<void> {
  const { promise: interrupted, resolve } = Promise.withResolvers<void>();
  onInterrupt = async () => resolve();
  printLine(`running until Ctrl-C at ${colorize(connectString, 'bold')}`, 'keep');
  // If scripts/fetch-java downloaded Java into .cache, that Java is not on PATH. The printed zkCli.sh command
  // must then set JAVA_HOME.
  const javaHomePrefix = relative('.', javaHome).startsWith('.cache')
    ? `JAVA_HOME=${relative('.', javaHome)} `
    : '';
  printLine(`${javaHomePrefix}${relative('.', zkHome)}/bin/zkCli.sh -server ${connectString}`);
  printLine(`npx zk-entrypoint sanity --connect ${connectString}`);
  printLine(`http://${first?.host}:${first?.healthPort}/ shows all members in a browser`);
  // Start a timer, because Node.js would exit if it had only a pending promise to wait for.
  const keepAliveTimer = setInterval(() => {}, 60_000);
  await interrupted;
  clearInterval(keepAliveTimer);
  onInterrupt = () => abort(EXIT_INTERRUPTED, 'the demo was interrupted');
}

/** Stops all members as a kubelet does and prints their exit codes. Throws if a process is still running. */
async function stopMembers(ensemble: LocalEnsemble): Promise<void> {
  printLine('SIGTERM to all members, as when their pods are deleted', 'stop');
  for (const member of ensemble.members) member.kill('SIGTERM');
  for (const member of ensemble.members) {
    const { status, signal } = await member.exited;
    printLine(`${member.name} exited with ${colorize(String(status ?? signal), 'bold')}`);
    printQuoted(readLastLogLine(member));
  }
  const leakedProcesses = ensemble.processes().map(({ pid, name }) => `${name} ${pid}`);
  if (leakedProcesses.length > 0) throw new Error(`these processes are still running: ${leakedProcesses}`);
  await ensemble.close();
  printLine('all processes have exited, and the working directory is removed', 'clean');
}

/** Returns the member's last log line without the timestamp. */
function readLastLogLine(member: LocalMember): string {
  const lastLine = member.readLog().trimEnd().split('\n').at(-1) ?? '';
  return lastLine.replace(/^\S+ \S+ (?=\[myid)/, '');
}

/** Aborts the demo: prints the reason, kills all processes and removes the directory. Later calls do nothing. */
async function abort(exitCode: number, reason: string): Promise<void> {
  if (isAborting) return;
  isAborting = true;
  printLine(colorize(reason, 'red'), exitCode === EXIT_INTERRUPTED ? 'stopped' : 'FAILED');
  setMuted(true);
  await runningEnsemble?.close();
  setMuted(false);
  printLine('all processes were killed, and the working directory is removed', 'clean');
  process.exit(exitCode);
}
