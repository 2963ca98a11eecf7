/**
 * Matches lines of JVM output that do not say why the JVM failed. These are generic follow-up errors, warnings,
 * messages about an unusable class archive or ahead-of-time cache, and "Picked up" notices about flags from the
 * environment.
 */
const IRRELEVANT_LINE_PATTERN =
  /^(?:\s|.* VM warning: |WARNING|\[(?!.*\]\[error *\]\[(?!aot|cds))|NOTE:|Picked up |Listening for |Error: Could not create the Java Virtual Machine|Error: A JNI error has occurred|Error: dl failure|Error: A fatal exception has occurred|Error occurred during initialization of (?:VM|boot layer)|jdk\.internal\.agent\.|\*\*\*|FATAL ERROR in native method|# There is insufficient memory|# A fatal error|#?$)/;

/**
 * Matches the first line of the error for a class that Java cannot load. The actual reason follows on the next,
 * indented line.
 */
const LINKAGE_ERROR_PREFIX = /^Error: LinkageError .*\n\s+/m;

/** Matches an uncaught exception. The last "Caused by" in its stack trace is the root cause. */
const UNCAUGHT_EXCEPTION_PATTERN = /^Exception in thread "[^"]*" /;

/** Matches the generic error that the JVM prints when it rejects its command line. */
const JVM_CREATION_FAILED_PATTERN =
  /^Error(?:: Could not create the Java Virtual Machine| occurred during initialization)/m;
const ERROR_KEYWORD_PATTERN = /error|exception|\bnot\b|cannot|unable|fail|invalid|unmatched|unrecognized/i;

/**
 * Extracts the first error from the output of a JVM that failed to start. Returns undefined if there is none.
 */
export function extractJvmError(text: string): string | undefined {
  const lines = text.replace(LINKAGE_ERROR_PREFIX, '').split(/\r?\n/);
  const relevantLines = lines.filter((line) => !IRRELEVANT_LINE_PATTERN.test(line));
  // A Java agent may print other lines before the error.
  const errorLine =
    relevantLines.find((line) => ERROR_KEYWORD_PATTERN.test(line)) ??
    (JVM_CREATION_FAILED_PATTERN.test(text) ? relevantLines[0] : undefined);
  if (errorLine === undefined) return undefined;
  const rootCauseLine = UNCAUGHT_EXCEPTION_PATTERN.test(errorLine)
    ? lines.findLast((line) => line.startsWith('Caused by: '))
    : undefined;
  return (rootCauseLine ?? errorLine)
    .replace(UNCAUGHT_EXCEPTION_PATTERN, '')
    .replace(/^(?:# |Caused by: |Error: |(?:\[[^\]]*\])+ )/, '')
    .replace(/; nested exception is: *$/, '')
    .trim();
}
