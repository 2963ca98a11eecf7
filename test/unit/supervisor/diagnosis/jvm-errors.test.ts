import { expect, it } from 'vitest';
import { findKnownRemedy } from '../../../../src/supervisor/diagnosis/remedies.ts';
import { extractJvmError } from '../../../../src/zookeeper/jvm-errors.ts';

// Each case has a name, the output of OpenJDK 17, and the error that should be extracted from that output.
// Some cases also have a pattern that the suggested fix must match.
it.each<[name: string, text: string, error: string | undefined, remedy?: RegExp]>([
  ['finds no error in empty output', '', undefined],
  [
    'ignores JVM warnings',
    'Picked up JAVA_TOOL_OPTIONS: -Xmx1g\nOpenJDK 64-Bit Server VM warning: Options failed\n',
    undefined,
  ],
  ['ignores SLF4J warnings', 'SLF4J: Class path contains multiple SLF4J bindings.', undefined],
  [
    'skips a class data sharing error and reports the exception after it',
    '[0.040s][error  ][cds] Not a valid shared archive file (/zookeeper.jsa)\njava.lang.Error: Enabling a Security Manager is not supported.\n',
    'java.lang.Error: Enabling a Security Manager is not supported.',
  ],
  [
    'reports a missing main class',
    'Error: Could not find or load main class org.apache.zookeeper.server.quorum.QuorumPeerMain\nCaused by: java.lang.ClassNotFoundException: org.apache.zookeeper.server.quorum.QuorumPeerMain\n',
    'Could not find or load main class org.apache.zookeeper.server.quorum.QuorumPeerMain',
    /ZK_HOME.*colon/,
  ],
  [
    'reports that the JMX port is in use',
    'Error: Exception thrown by the agent : java.rmi.server.ExportException: Port already in use: 5555; nested exception is: \n\tjava.net.BindException: Address already in use\njdk.internal.agent.AgentConfigurationError: java.rmi\n',
    'Exception thrown by the agent : java.rmi.server.ExportException: Port already in use: 5555',
    /JMXPORT to another port/,
  ],
  [
    'reports an unsupported class version behind a LinkageError',
    'Error: LinkageError occurred while loading main class a.B\n\tjava.lang.UnsupportedClassVersionError: a/B has been compiled by a more recent version\n',
    'java.lang.UnsupportedClassVersionError: a/B has been compiled by a more recent version',
    /newer JRE/,
  ],
  [
    'reports an unsupported class version behind a JNI error',
    'Error: A JNI error has occurred, please check your installation and try again\nException in thread "main" java.lang.UnsupportedClassVersionError: a/B\n\tat java.lang.ClassLoader.defineClass1(Native Method)\n',
    'java.lang.UnsupportedClassVersionError: a/B',
    /newer JRE/,
  ],
  [
    'reports a missing libjvm.so',
    'Error: dl failure on line 542\nError: failed /java/libjvm.so, because /java/libjvm.so: cannot open shared object file: No such file or directory\n',
    'failed /java/libjvm.so, because /java/libjvm.so: cannot open shared object file: No such file or directory',
    /complete JRE/,
  ],
  [
    'reports a missing Java agent jar',
    'Error opening zip file or JAR manifest missing : /no.jar\n',
    'Error opening zip file or JAR manifest missing : /no.jar',
    /agent in JVMFLAGS/,
  ],
  [
    'reports a missing native agent library',
    'Error occurred during initialization of VM\nCould not find agent library /no.so in absolute path, with error: no file\n',
    'Could not find agent library /no.so in absolute path, with error: no file',
    /agent in JVMFLAGS/,
  ],
  [
    'reports a GC log file that cannot be opened',
    "[0.001s][warning][gc] -Xloggc is deprecated.\n[0.001s][error  ][logging] Error opening log file '/no/gc.log': No such file or directory\n",
    "Error opening log file '/no/gc.log': No such file or directory",
  ],
  [
    'reports a missing Java module',
    'Error occurred during initialization of boot layer\njava.lang.module.FindException: Module java.gone not found\n',
    'java.lang.module.FindException: Module java.gone not found',
  ],
  [
    'reports conflicting garbage collectors',
    'Error occurred during initialization of VM\nMultiple garbage collectors selected\n',
    'Multiple garbage collectors selected',
  ],
  [
    'reports an initial heap size above the maximum',
    'Error occurred during initialization of VM\nInitial heap size set to a larger value than the maximum heap size\n',
    'Initial heap size set to a larger value than the maximum heap size',
    /^remove -Xms .* raise ZK_HEAP_SIZE/,
  ],
  [
    'reports a GC thread that cannot be created',
    '[0.063s][warning][os,thread] Failed to start thread "G1 Conc#0"\n#\n# There is insufficient memory for the Java Runtime Environment to continue.\n# Cannot create worker GC thread. Out of system resources.\n# An error report file with more information is saved as:\n',
    'Cannot create worker GC thread. Out of system resources.',
    /process limit/,
  ],
  [
    'extracts no error message from a crash report for SIGSEGV',
    '#\n# A fatal error has been detected by the Java Runtime Environment:\n#\n#  SIGSEGV (0xb) at pc=0x1, pid=7, tid=8\n',
    undefined,
  ],
  [
    'reports an unmatched quote in JAVA_TOOL_OPTIONS',
    'Unmatched quote in JAVA_TOOL_OPTIONS\n',
    'Unmatched quote in JAVA_TOOL_OPTIONS',
  ],
  [
    'reports an unrecognized VM option',
    "Unrecognized VM option 'UseG1GCC'\nDid you mean '(+/-)UseG1GC'? Error: Could not create the Java Virtual Machine.\n",
    "Unrecognized VM option 'UseG1GCC'",
  ],
  [
    'reports the root cause of an exception in a Java agent',
    `Exception in thread "main" java.lang.reflect.InvocationTargetException
\tat java.base/Method.invoke(Method.java:569)
Caused by: java.lang.IllegalArgumentException: no such file: a.yaml
\tat a.Agent.premain(Agent.java:3)
*** java.lang.instrument ASSERTION FAILED ***: "!errorOutstanding"
`,
    'java.lang.IllegalArgumentException: no such file: a.yaml',
  ],
  [
    'skips the banner of a Java agent',
    'Picked up JAVA_TOOL_OPTIONS: -javaagent:/a.jar\nTracer 1.0 is active\nError: Could not find or load main class a.B\n',
    'Could not find or load main class a.B',
  ],
  [
    'reports a native thread that cannot be created',
    'Exception in thread "main" java.lang.OutOfMemoryError: unable to create native thread: possibly out of memory\n',
    'java.lang.OutOfMemoryError: unable to create native thread: possibly out of memory',
    /process limit/,
  ],
  [
    'reports a thread failure during JVM initialization',
    '[0.2s][warning][os,thread] Failed to start thread "G1 Service" - pthread_create failed (EAGAIN)\nError occurred during initialization of VM\nCould not create G1ServiceThread\nError: Could not create the Java Virtual Machine.\n',
    'Could not create G1ServiceThread',
    /process limit/,
  ],
  [
    'reports a heap that cannot be reserved',
    'Error occurred during initialization of VM\nCould not reserve enough space for 104857600000KB object heap\n',
    'Could not reserve enough space for 104857600000KB object heap',
    /ZK_HEAP_SIZE/,
  ],
])(
  'when the JVM fails to start, only the fatal error is extracted from its output (case: the parser %s)',
  (_case, text, error, remedy) => {
    expect(extractJvmError(text)).toBe(error);
    if (remedy !== undefined) expect(findKnownRemedy(error)).toMatch(remedy);
  },
);

it.each([
  ['java.net.BindException: Address already in use, ZK_ADMIN_PORT 8080', /another port/],
  ['java.net.SocketException: Unsupported address type', /preferIPv4Stack/],
  ['JMX connector server communication error: service:jmx:rmi://zk-0:5555', /JMXPORT to another port/],
  ['java.io.IOException: No space left on device', /free space/],
  ['java.io.IOException: Read-only file system', /writable/],
  ['java.lang.OutOfMemoryError: Cannot reserve 8192 bytes of direct buffer memory', /MaxDirectMemorySize/],
])('a known JVM error message is matched with a suggested fix (error: "%s")', (error, remedy) => {
  expect(findKnownRemedy(error)).toMatch(remedy);
});
