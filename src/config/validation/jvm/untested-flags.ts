import { createFinding, type Finding } from '../../../findings/finding.ts';
import { formatShortList } from '../../../util/escape.ts';
import type { ValidationInput } from '../input.ts';
import { formatJvmArgument, listArgumentsToTest } from './command-line.ts';

const COLLECTOR_FLAG = /^-XX:\+Use(G1|Z|Serial|Parallel|Shenandoah)GC$/;

/** Matches the common flags, which Java is known to accept. An argument without a dash is the value of an option. */
const KNOWN_FLAGS = [
  /^(-D|-javaagent:|-Xlog(gc)?:|-verbose:gc$|-(server|ea|da)$|--add-(opens|exports)\b|[^-@])/,
  /^-X(mx|ms|mn|ss)\d+[kmgKMG]?$/,
  /^-XX:[+-](AlwaysPreTouch|(Crash|Exit|HeapDump)OnOutOfMemoryError|DisableExplicitGC|ExplicitGCInvokesConcurrent|ParallelRefProcEnabled|PerfDisableSharedMem|PrintGC(Details)?|Unlock(Diagnostic|Experimental)VMOptions|Use(CompressedOops|ContainerSupport|StringDeduplication|TransparentHugePages))$/,
  /^-XX:(ActiveProcessorCount|(Conc|Parallel)GCThreads|G1HeapRegionSize|InitiatingHeapOccupancyPercent|Max(DirectMemorySize|GCPauseMillis|InlineLevel|MetaspaceSize)|MetaspaceSize|ReservedCodeCacheSize|TieredStopAtLevel)=\d+[kmgKMG]?$/,
  /^-XX:((Initial|Max|Min)RAMPercentage=\d+(\.\d+)?$|(ErrorFile|HeapDumpPath)=)/,
];

/** Names the flags that only the member's own Java can judge, if the configuration is checked on another machine. */
export function* checkUntestedFlags(input: ValidationInput): Generator<Finding> {
  if (input.machine !== undefined) return;
  const flags = listArgumentsToTest(input);
  const collectors = new Set(flags.map(({ argument }) => argument).filter((it) => COLLECTOR_FLAG.test(it)));
  const known = collectors.size > 1 ? KNOWN_FLAGS : [...KNOWN_FLAGS, COLLECTOR_FLAG];
  const untested = flags.filter(({ argument }) => !known.some((pattern) => pattern.test(argument)));
  for (const [subject, flagsOfSource] of Map.groupBy(untested, ({ source }) => source))
    yield createFinding('ZK-JVM-016', {
      subject,
      problem: `only the member's own Java can tell whether it accepts ${formatShortList(flagsOfSource.map(formatJvmArgument))}`,
      remedy: 'check the spelling, or run zk-entrypoint check with these flags in a container of the image',
    });
}
