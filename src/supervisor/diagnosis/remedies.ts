import { findSystemErrorRemedy } from '../../storage/write-errors.ts';
import type { Platform } from '../../util/mounts.ts';
import { selectPlatformAdvice } from '../../util/platform-advice.ts';

/** Returns patterns for errors of Java and ZooKeeper, each with its remedy. The first match applies. */
const listKnownRemedies = (
  platform: Platform | undefined,
  agentVariables: readonly string[],
): readonly (readonly [pattern: RegExp, remedy: string])[] => [
  [
    /(?:Bind|Socket)Exception: Permission denied/,
    'use ports from 1024 up, because this user is not permitted to bind lower ports',
  ],
  [
    /Permission denied/,
    `give the ZooKeeper user access to that path: set ${selectPlatformAdvice(platform, { kubernetes: "fsGroup in the pod's securityContext", docker: 'user: in the service', machine: 'its permissions' })}, or change the owner`,
  ],
  [
    /unable to create (?:new )?native thread|Could not create \w*Thread|Cannot create [\w ]+ thread/,
    `raise the process limit: ${selectPlatformAdvice(platform, { kubernetes: 'podPidsLimit of the kubelet', docker: 'pids_limit' })}, or pids.max or ulimit -u where the container is started`,
  ],
  [
    /Port already in use: |JMX connector server communication error/,
    'set JMXPORT to another port, or unset it',
  ],
  [
    /Unsupported ?address ?type|Protocol family unavailable/i,
    'remove -Djava.net.preferIPv4Stack=true from JVMFLAGS, or use IPv4 addresses',
  ],
  [
    /Address already in use/,
    'another process uses that port; configure another port for ZooKeeper or for that process',
  ],
  [
    /Could not find or load main class|ClassNotFoundException|NoClassDefFoundError/,
    'put the missing jar in the lib directory of ZK_HOME, whose path must not contain a colon (the CLASSPATH variable is not used)',
  ],
  [
    /agent|zip file or JAR manifest/i,
    `correct the path and the options of the agent in ${agentVariables.join(' or ') || 'JVMFLAGS'}, or remove it`,
  ],
  [/UnsupportedClassVersionError/, 'install a newer JRE in the image, or point JAVA_HOME to one'],
  [
    /shared object file|libjava\.so|version `GLIBC/,
    'install the missing library in the image, or point JAVA_HOME to a complete JRE for this system',
  ],
  [/direct buffer memory/i, 'raise or remove -XX:MaxDirectMemorySize in JVMFLAGS'],
  [
    /initial heap size|minimum and maximum heap/i,
    'remove -Xms from JVMFLAGS, or raise ZK_HEAP_SIZE to its value',
  ],
  [/object heap|heap size/i, 'lower ZK_HEAP_SIZE, or -Xmx and -Xms in JVMFLAGS'],
];

/**
 * Returns the remedy for an error message of Java, ZooKeeper or the system, or undefined if the error is not
 * known.
 */
export function findKnownRemedy(
  message = '',
  platform?: Platform,
  agentVariables: readonly string[] = [],
): string | undefined {
  return (
    listKnownRemedies(platform, agentVariables).find(([pattern]) => pattern.test(message))?.[1] ??
    findSystemErrorRemedy(message)
  );
}
