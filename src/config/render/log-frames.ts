/**
 * The Java system property that holds a random string, the marker. With ZK_LOG_FORMAT=json, ZooKeeper writes the marker
 * between the fields of each log event. The supervisor splits the JVM's output at the markers and writes the fields as
 * JSON. Output without markers, such as the JVM's own messages, is converted to JSON too.
 *
 * The logging library cannot write the JSON itself, because log4j 1 and some logback versions cannot escape text. Each
 * process uses a new marker, so that clients cannot forge log records.
 */
export const LOG_MARKER_PROPERTY = 'zkEntrypoint.frame';

/** The fields of a log event, in the order in which ZooKeeper writes them for JSON logging. */
export const LOG_EVENT_FIELDS = ['time', 'level', 'logger', 'thread', 'message', 'stack'] as const;

/**
 * Returns the delimiter that precedes the log field with this index. The index after the last field ends the event.
 * Without the `|` characters, the logging library could read the marker as part of a conversion specifier such as `%p`.
 */
export function formatLogFieldDelimiter(marker: string, index: number): string {
  return `|${marker}${index}|`;
}

/** Returns the log4j or logback pattern that writes the fields of each log event with delimiters between them. */
export function buildDelimitedLogPattern(backend: 'log4j' | 'logback'): string {
  const dateFormat = "yyyy-MM-dd'T'HH:mm:ss.SSS'Z'";
  const fieldPatterns =
    backend === 'log4j'
      ? [`%d{${dateFormat}}{UTC}`, '%p', '%c', '%t', '%m', '%throwable']
      : [`%d{${dateFormat}, UTC}`, '%p', '%c', '%t', '%m', '%ex'];
  const markerReference = `\${${LOG_MARKER_PROPERTY}}`;
  return `${fieldPatterns.map((fieldPattern, index) => `${formatLogFieldDelimiter(markerReference, index)}${fieldPattern}`).join('')}${formatLogFieldDelimiter(markerReference, fieldPatterns.length)}%n`;
}
