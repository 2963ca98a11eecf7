import type { Variables } from '../../util/input.ts';
import { MIB } from '../../util/units.ts';
import { hasFeature } from '../../zookeeper/features.ts';
import { getExtensionJar } from '../extension.ts';
import { getSaslJvmFlags } from '../settings/sasl.ts';
import type { Settings } from '../settings/table.ts';
import { usesNetty } from '../settings/tls.ts';
import { formatBytes } from '../settings/types/numbers.ts';
import { getUserValue } from './entry.ts';
import { encodePath } from './logging.ts';
import type { PlanInput } from './plan-input.ts';
import { getServerConfigPath } from './zoo-cfg.ts';

export interface JavaCommand {
  /** The path of the `java` executable. */
  readonly file: string;
  readonly args: readonly string[];
  /** The environment variables that Java gets with another value than the container has. */
  readonly variables?: Variables;
}

const MAIN_CLASS = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
/** The main class of the Java extension. It takes ZooKeeper's main class as its first argument, to fall back on. */
const EXTENSION_MAIN_CLASS = 'zkentrypoint.QuorumPeerMain';

/**
 * Builds the Java command that starts ZooKeeper. It differs from `zkServer.sh start-foreground` in these ways:
 * - The JVM exits on OutOfMemoryError. With the script of ZooKeeper 3.4, it would keep running. Later scripts dump the
 *   heap into the working directory and kill the JVM through a shell.
 * - DNS results are cached for 1 second instead of 30.
 * - JMX is off by default.
 * - The class path contains only jars.
 *
 * The user's SERVER_JVMFLAGS and then JVMFLAGS come last, so that they override the generated flags. `paths` holds the
 * paths of the logging configuration and the java.security file.
 */
export function buildJavaCommand(
  input: PlanInput,
  paths: { readonly logging: string; readonly security: string | undefined },
): JavaCommand {
  const { settings, distribution, heapBytes, java } = input;
  const heap = formatBytes(heapBytes);
  const extensionJar = getExtensionJar(input);
  const variables = input.flagReplacements?.variables ?? {};
  return {
    ...(Object.keys(variables).length > 0 && { variables }),
    file: java,
    args: [
      `-Dzookeeper.log.dir=${settings.logDir}`,
      buildLoggingFlag(input, paths.logging),
      ...buildCacheFlags(input),
      ...buildDefaultJvmFlags(settings),
      ...(paths.security === undefined ? [] : [`-Djava.security.properties=${paths.security}`]),
      ...chooseGarbageCollectorFlags(input),
      ...(input.requestsHugePages === true ? ['-XX:+UseTransparentHugePages'] : []),
      ...buildExtensionFlags(input),
      '-cp',
      [...distribution.jars, ...(extensionJar === undefined ? [] : [extensionJar])].join(':'),
      `-Xmx${heap}`,
      `-Xms${heap}`,
      ...getSaslJvmFlags(settings),
      ...settings.serverJvmFlags,
      ...settings.jvmFlags,
      ...(extensionJar === undefined ? [] : [EXTENSION_MAIN_CLASS]),
      MAIN_CLASS,
      getServerConfigPath(input),
    ],
  };
}

function buildCacheFlags({ aotCache }: PlanInput): string[] {
  if (aotCache === undefined) return [];
  return [
    `-XX:AOTCache=${aotCache}`,
    // The cache is trained with these headers, which make the znodes smaller (JEP 519).
    '-XX:+UseCompactObjectHeaders',
    // At a random address, Java would have to copy the cache into anonymous memory. The options stay unlocked, because
    // the user may have unlocked them earlier, in JAVA_TOOL_OPTIONS.
    '-XX:+UnlockDiagnosticVMOptions',
    '-XX:ArchiveRelocationMode=0',
    // With the cache's profiles, the optimizing compiler would start on each method after 2,048 calls, which doubles the
    // CPU time of clients that reconnect. These flags raise that to 32,768. A longer wait costs throughput.
    '-XX:Tier2InvokeNotifyFreqLog=15',
    '-XX:Tier2BackedgeNotifyFreqLog=18',
    // Java logs errors if it cannot use the cache, as with another class path, although it then starts normally.
    '-Xlog:aot*=off,cds*=off',
  ];
}

function buildExtensionFlags(input: PlanInput): string[] {
  const { settings, distribution, extension, standaloneExtensionJar } = input;
  const tlsFlags = usesNetty(settings) ? ['-Dzkentrypoint.servesTls=true'] : [];
  if (standaloneExtensionJar !== undefined) return [...tlsFlags, '-Dzkentrypoint.standalone=true'];
  if (extension?.jar === undefined) return [];
  const liftsSizeFactor =
    hasFeature(distribution.version, 'persistsDiffSync') &&
    getUserValue('snapshotSizeFactor', input) === undefined;
  return [
    ...(liftsSizeFactor ? [] : ['-Dzkentrypoint.keepSizeFactor=true']),
    ...(settings.deadNodeDetection ? [`-Dzkentrypoint.deadNodeProbePort=${settings.healthPort}`] : []),
    ...tlsFlags,
  ];
}

/** Returns the arguments of a Java command that come before its main class. */
export function omitMainClass(args: readonly string[]): string[] {
  return args.slice(0, args.at(-3) === EXTENSION_MAIN_CLASS ? -3 : -2);
}

/** Returns the default JVM flags that can be derived from the settings alone. The user's flags can override them. */
export function buildDefaultJvmFlags(settings: PlanInput['settings']): readonly string[] {
  return [
    '-XX:+ExitOnOutOfMemoryError',
    '-Dsun.net.inetaddr.ttl=1',
    ...(usesNetty(settings)
      ? [NETTY_CHUNK_SIZE_FLAG, NETTY_LEAK_DETECTION_FLAG, ...LATE_COMPILATION_FLAGS]
      : []),
    ...buildJmxFlags(settings),
  ];
}

/**
 * Lowers the size of Netty's memory chunks to 2 MiB (8 KiB × 2^8), from 16 MiB before Netty 4.1.76. Netty zeroes a
 * whole chunk before it sends the first response, so a large chunk delays that response. 2 MiB still fits ZooKeeper's
 * default maximum message size of 1 MiB.
 */
const NETTY_CHUNK_SIZE_FLAG = '-Dio.netty.allocator.maxOrder=8';

/**
 * Turns off a debugging aid that records stack traces for a sample of the buffers, which every request pays for. This is
 * the older name of the property, so a user's io.netty.leakDetection.level wins even from JAVA_TOOL_OPTIONS.
 */
const NETTY_LEAK_DETECTION_FLAG = '-Dio.netty.leakDetectionLevel=disabled';

/**
 * Makes the optimizing compiler wait for three times as many calls as usual. Otherwise, it takes a quarter of the CPU
 * time while the TLS clients reconnect, for code that is idle again a few seconds later. The flags apply to all code, so
 * a longer wait slows down the first tens of thousands of writes. They matter if Java cannot use its cache.
 */
const LATE_COMPILATION_FLAGS = [
  '-XX:Tier4InvocationThreshold=15000',
  '-XX:Tier4MinInvocationThreshold=1800',
  '-XX:Tier4CompileThreshold=45000',
  '-XX:Tier4BackEdgeThreshold=120000',
];

function buildLoggingFlag({ distribution }: PlanInput, path: string): string {
  const property = distribution.logging === 'logback' ? 'logback.configurationFile' : 'log4j.configuration';
  // log4j requires a file URL.
  return `-D${property}=file:${encodePath(path)}`;
}

/**
 * Builds the JMX flags from JMXPORT and the other JMX variables that bin/zkServer.sh supports. That script enables JMX
 * by default, whereas here JMX is off unless a variable enables it.
 */
function buildJmxFlags(settings: Settings): string[] {
  const { jmxDisable, jmxPort, jmxLocalOnly, jmxAuth, jmxSsl, jmxLog4j, jmxHostname } = settings;
  const jmxFlag = '-Dcom.sun.management.jmxremote';
  const isJmxEnabled = jmxPort !== undefined || jmxLocalOnly !== undefined || jmxDisable === false;
  if (jmxDisable === true || !isJmxEnabled) return [];
  if (jmxPort === undefined) return [jmxFlag, `${jmxFlag}.local.only=${jmxLocalOnly ?? false}`];
  return [
    jmxFlag,
    `${jmxFlag}.port=${jmxPort}`,
    // Use the same port for RMI. By default RMI picks a random port, which a Service or NetworkPolicy cannot name.
    `${jmxFlag}.rmi.port=${jmxPort}`,
    `${jmxFlag}.authenticate=${jmxAuth}`,
    `${jmxFlag}.ssl=${jmxSsl}`,
    `-Dzookeeper.jmx.log4j.disable=${!jmxLog4j}`,
    ...(jmxHostname === undefined ? [] : [`-Djava.rmi.server.hostname=${jmxHostname}`]),
  ];
}

/**
 * The smallest heap for which the G1 garbage collector is selected. Below this size, the serial collector pauses only
 * briefly and needs less memory than G1.
 */
const MIN_G1_HEAP_BYTES = 512 * MIB;
/**
 * Matches the JVM flags that select a garbage collector, and the flags that load an options file, which may select one.
 * The JVM refuses to start if two collectors are selected.
 */
const GC_SELECTION_FLAG_PATTERN =
  /^-XX:([+-](Use\w+GC|AggressiveHeap|NeverActAsServerClassMachine)$|(Flags|VMOptionsFile)=)/;
/** Matches the JVM flags that size the young generation, or replace the heap size that its limit is derived from. */
const GENERATION_SIZE_FLAG_PATTERN = /^(-Xm[nx]|-XX:\w*(NewSize|NewRatio|MaxHeapSize))/;

/**
 * Selects the G1 garbage collector, unless the heap is small or the user has chosen a collector. With fewer than 2 CPUs
 * or less than 2 GiB of memory, the JVM would default to the serial collector. With a large data set, its pauses last
 * seconds and come close to syncLimit (docs/performance.md).
 *
 * The young generation is limited to a quarter of the heap. With -Xms equal to -Xmx, G1 would grow it to 60%, and the
 * JVM would soon use its whole heap, however little data it has.
 */
function chooseGarbageCollectorFlags({ heapBytes, flags = [] }: PlanInput): string[] {
  const isChosenByUser = flags.some((flag) => GC_SELECTION_FLAG_PATTERN.test(flag));
  if (isChosenByUser || heapBytes < MIN_G1_HEAP_BYTES) return [];
  const isSizedByUser = flags.some((flag) => GENERATION_SIZE_FLAG_PATTERN.test(flag));
  return ['-XX:+UseG1GC', ...(isSizedByUser ? [] : [`-XX:MaxNewSize=${Math.floor(heapBytes / 4 / MIB)}m`])];
}
