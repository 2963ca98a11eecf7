/**
 * Matches the multi-line error that DataTree.reportDigestMismatch logs. That error alone never makes the server exit,
 * so it is ignored when looking for the cause of an exit.
 */
const DIGEST_MISMATCH_PATTERN = /^First digest mismatch on txn.*?actual digest is [^\n]*$/ms;

/**
 * Returns the root cause of the last error in severe.log (config/render/logging.ts): the innermost exception
 * with its class name, or the message if there is no exception. Returns undefined if the log has no error.
 */
export function findLastRootCause(errorLog: string): string | undefined {
  const logWithoutDigestError = errorLog.replace(DIGEST_MISMATCH_PATTERN, '');
  // Stack frames are indented, and each exception is followed by its cause, so the last unindented line is
  // the root cause.
  const rootCauseLine = logWithoutDigestError.split(/\r?\n/).findLast((line) => /^\S/.test(line));
  return rootCauseLine?.replace(/^Caused by: /, '').trim();
}

/**
 * These patterns match the line that NIOServerCnxnFactory or ZooKeeperCriticalThread logs when a thread dies, and the
 * exception on the next line. Since Java 21, a thread's id precedes its name.
 */
const DEAD_THREAD_PATTERNS = [
  /^(Thread Thread\[(?:#\d+,)?main,.* died)\r?\n(\S.*)$/m,
  /^(Thread .* died|Severe unrecoverable error, from thread.*)\r?\n(java\.lang\.OutOfMemoryError.*)$/m,
];

/**
 * Finds a logged error that killed an essential thread but may have left the JVM running. That is the death of the main
 * thread, or an OutOfMemoryError in any thread. -XX:+ExitOnOutOfMemoryError does not make the JVM exit if it runs out
 * of native threads or direct buffers.
 */
export function findDeadThreadError(errorLog: string): string | undefined {
  for (const pattern of DEAD_THREAD_PATTERNS) {
    const [, threadMessage, error] = pattern.exec(errorLog) ?? [];
    if (threadMessage !== undefined) return `${threadMessage}: ${error}`;
  }
  return undefined;
}

/**
 * Returns why the server must be killed after it has logged `errorLine`. The text follows the word "because" in a
 * message.
 */
export function explainKillDecision(errorLine: string): string {
  return errorLine.includes('SyncThread')
    ? 'its transaction log has a torn record, and any writes that it acknowledged after that record would be lost at the next startup'
    : 'its process would keep running without serving clients';
}

/**
 * Matches the line that Java prints when the main thread dies. Other threads can keep the process alive after that. The
 * pattern requires the final newline, because Java writes the line in two parts.
 */
export const MAIN_THREAD_DIED_PATTERN = /^Exception in thread "main" .+(?=\n)/m;
