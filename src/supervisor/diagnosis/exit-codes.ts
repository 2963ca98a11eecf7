import { escapeControlChars } from '../../util/escape.ts';
import type { Platform } from '../../util/mounts.ts';
import { selectPlatformAdvice } from '../../util/platform-advice.ts';
import { formatSize } from '../../util/units.ts';
import { NOTABLE_COMMIT_LOG_SHARE } from '../../zookeeper/commit-log.ts';
import type { JvmExit } from '../lifecycle/exit-reason.ts';
import { adviseAfterHeapExhaustion, adviseAfterOomKill, type JvmExitContext } from './memory-advice.ts';
import { findKnownRemedy } from './remedies.ts';
import { explainKillDecision } from './zookeeper-errors.ts';

/** The cause of a JVM exit, and what to do about it. */
interface ExitExplanation {
  readonly explanation: string;
  readonly remedy: string;
}

const SIGNAL_EXIT_BASE = 128;
const MAX_SIGNAL_NUMBER = 64;
const SIGNAL_NAMES: Readonly<Record<number, string>> = {
  1: 'SIGHUP',
  2: 'SIGINT',
  3: 'SIGQUIT',
  15: 'SIGTERM',
};
const MAX_QUOTED_ERROR_LENGTH = 300;

/**
 * Explains a JVM exit that zk-entrypoint did not request. The explanation is based on the exit code if that code has a
 * specific meaning. Otherwise it quotes the error that ZooKeeper or Java reported. An exit code above 128 means that
 * the JVM was ended by a signal that zk-entrypoint did not send.
 */
export function explainExit({ exitCode }: JvmExit, context: JvmExitContext): ExitExplanation {
  const { reportedError, hasResponded = false, platform } = context;
  if (exitCode === 137) return explainSigkill(context);
  // Exit code 3 has two causes. With -XX:+ExitOnOutOfMemoryError, the JVM exits with it and logs no error. ZooKeeper
  // also uses it for UNABLE_TO_ACCESS_DATADIR, but logs an error in that case.
  if (exitCode === 3 && (hasResponded || reportedError === undefined)) return explainOutOfMemory(context);
  if (exitCode === 0 && !hasResponded && reportedError === undefined)
    return {
      explanation:
        'java exited without starting the server, because a flag made it do something else, such as print its version',
      remedy: 'remove flags such as -version, --help and --dry-run from JVMFLAGS and SERVER_JVMFLAGS',
    };
  const knownExit = KNOWN_EXIT_CODES[exitCode];
  if (knownExit !== undefined) return { explanation: knownExit[0], remedy: knownExit[1] };
  const signalNumber = exitCode - SIGNAL_EXIT_BASE;
  if (signalNumber > 0 && signalNumber <= MAX_SIGNAL_NUMBER)
    return {
      explanation: `${SIGNAL_NAMES[signalNumber] ?? `signal ${signalNumber}`} was sent directly to the JVM instead of zk-entrypoint`,
      remedy: selectPlatformAdvice(platform, {
        kubernetes:
          'to stop the container, delete the pod or signal zk-entrypoint; look for kill in preStop hooks and exec sessions',
        docker: 'to stop the container, use docker stop; look for kill in exec sessions',
      }),
    };
  return {
    explanation:
      reportedError === undefined
        ? 'the ZooKeeper log has the reason'
        : `the server failed with "${escapeControlChars(reportedError, MAX_QUOTED_ERROR_LENGTH)}"`,
    remedy:
      findKnownRemedy(reportedError, platform, context.agentVariables) ??
      `read the last ERROR in the log (${selectPlatformAdvice(platform, { kubernetes: 'kubectl logs --previous', docker: 'docker logs', machine: 'the output of zk-entrypoint start' })})`,
  };
}

const NATIVE_CRASH_EXPLANATION = [
  'native code in the JVM crashed, for example because of a corrupt library, faulty memory or a mapped file on a full disk',
  'update the JRE, check the free space on the volumes, and check that the image was built for this CPU architecture',
] as const;

/**
 * The meaning and the remedy of specific JVM exit codes. For these codes, the exit code says more about the cause than
 * the error in the ZooKeeper log does.
 */
const KNOWN_EXIT_CODES: Readonly<Record<number, readonly [meaning: string, remedy: string]>> = {
  12: [
    'the leader committed a transaction that this follower did not expect next',
    'the member resynchronizes when it restarts; if this repeats, move its version-2 directories away so that it syncs from the leader',
  ],
  13: [
    'the leader sent an unexpected packet, or the transaction log could not be truncated to match the leader',
    'check that all members run compatible versions; if this repeats, empty the volume of this member so that it syncs from the leader',
  ],
  14: [
    'UNABLE_TO_BIND_QUORUM_PORT: the name of this pod does not resolve to its address yet, or the election port is in use',
    'set publishNotReadyAddresses: true on the headless Service, or ZK_QUORUM_LISTEN_ON_ALL_IPS=true; a restart often fixes it',
  ],
  // setpriv, env and shells exit with 126 or 127 when they cannot execute a program. Neither code means that java is
  // missing, because the supervisor has checked that the file exists.
  126: [
    'java exists but could not be executed; see the reason in the line above',
    'check that the file is complete, is not being written, and was built for this CPU architecture',
  ],
  127: [
    'java exists, but a library or program that it needs is missing; see the line above',
    'install the missing dependency in the image, or point JAVA_HOME to a complete JRE',
  ],
  132: NATIVE_CRASH_EXPLANATION,
  134: [
    'the JVM itself crashed; hs_err_pid*.log in its working directory or on stdout shows where',
    'update the JRE and remove native agents from JVMFLAGS and JAVA_TOOL_OPTIONS; if -XX:+CrashOnOutOfMemoryError is set, raise ZK_HEAP_SIZE',
  ],
  135: NATIVE_CRASH_EXPLANATION,
  136: NATIVE_CRASH_EXPLANATION,
  139: NATIVE_CRASH_EXPLANATION,
  159: [
    'a seccomp profile forbids a system call of the JVM',
    'use seccompProfile: RuntimeDefault, or allow the call that the node’s audit log names',
  ],
};

/**
 * Explains why the JVM received SIGKILL. Both the OOM killer and the kubelet send this signal, so the cgroup's OOM kill
 * counter is used to tell them apart.
 */
function explainSigkill(context: JvmExitContext): ExitExplanation {
  const { oomKilled, memoryLimitBytes, heapBytes } = context;
  const limitText = memoryLimitBytes === undefined ? '' : `, limit ${formatSize(memoryLimitBytes)}`;
  const memorySizesText = `${limitText}${heapBytes === undefined ? '' : `, heap ${formatSize(heapBytes)}`}`;
  if (oomKilled === false)
    return {
      explanation: `the JVM was killed from outside, since the container has had no OOM kill${memorySizesText}`,
      remedy:
        'look for kill -9 in hooks and exec sessions and for -XX:OnOutOfMemoryError in JVMFLAGS, and check the log of the node',
    };
  const cause = oomKilled
    ? 'the kernel killed the JVM because the container ran out of memory'
    : 'the JVM was killed, most likely because the container ran out of memory';
  return { explanation: `${cause}${memorySizesText}`, remedy: adviseAfterOomKill(context) };
}

const METASPACE_LIMIT_FLAG_PATTERN = /-XX:(?:MaxMetaspaceSize|CompressedClassSpaceSize)=\S+/g;

/**
 * Explains an exit by -XX:+ExitOnOutOfMemoryError. The JVM names the exhausted memory area on stdout, which the
 * supervisor does not read. The heap is therefore assumed, and Metaspace is mentioned only if a flag limits its size.
 */
function explainOutOfMemory(context: JvmExitContext): ExitExplanation {
  const { heapBytes, jvmFlags = [], commitLogBytes = 0 } = context;
  const heapSizeText = heapBytes === undefined ? '' : ` of ${formatSize(heapBytes)}`;
  const metaspaceLimits = jvmFlags.join(' ').match(METASPACE_LIMIT_FLAG_PATTERN)?.join(' and ');
  if (metaspaceLimits !== undefined)
    return {
      explanation: `the JVM ran out of Metaspace (limited by ${metaspaceLimits}) or of its heap${heapSizeText}; the log line "Terminating due to java.lang.OutOfMemoryError" says which`,
      remedy: `for Metaspace or class space, raise or remove that limit; for the heap, ${adviseAfterHeapExhaustion(context)}`,
    };
  if (heapBytes !== undefined && commitLogBytes > heapBytes * NOTABLE_COMMIT_LOG_SHARE)
    return {
      explanation: `the JVM's heap${heapSizeText} is exhausted (java.lang.OutOfMemoryError); ZooKeeper caches its recent transactions whatever their size, and writes like the last ones make that ${formatSize(commitLogBytes)}, which take twice as much heap`,
      remedy: `${adviseAfterHeapExhaustion(context)}, or write smaller values; the Java extension bounds this cache in an ensemble on ZooKeeper 3.8 to 3.10`,
    };
  return {
    explanation: `the JVM's heap${heapSizeText} is exhausted (java.lang.OutOfMemoryError)`,
    remedy: `${adviseAfterHeapExhaustion(context)}, or find out what has grown: inspect shows the znodes, and top the watches (commands of kubectl zk and zk-entrypoint)`,
  };
}

/**
 * Explains why zk-entrypoint killed the JVM after a critical ZooKeeper thread failed. `errorLine` is the log line that
 * reported the failure.
 */
export function explainCriticalThreadFailure(errorLine: string, platform?: Platform): ExitExplanation {
  return {
    explanation: `zk-entrypoint killed the JVM, because ${explainKillDecision(errorLine)}; the error was "${escapeControlChars(errorLine, MAX_QUOTED_ERROR_LENGTH)}"`,
    remedy:
      findKnownRemedy(errorLine, platform) ??
      'see the first ERROR above for the cause; most often the volume is full, so free space or expand it',
  };
}
