import { type LoggerOptions, pino } from 'pino';
import { escapeControlChars } from '../../util/escape.ts';
import { OutputQueue } from './output-queue.ts';

/** The fields that are added to every log line of the supervisor. */
export interface LogContext {
  myid(): number | undefined;
  /** The server's role, such as leader or follower, as last seen in ZooKeeper's log. */
  role: string | undefined;
}

const LOGGER_NAME = 'zk-entrypoint';

type LogFields = Readonly<Record<string, string | number>>;

type LogLevel = 'info' | 'warn' | 'error';

/** The supervisor's logger. It writes to stderr, where its lines are interleaved with ZooKeeper's. */
export interface Log {
  write(level: LogLevel, message: string, fields?: LogFields): void;
  /**
   * Waits until all queued log lines are written. Gives up if nothing could be written for `idleTimeoutMs`.
   */
  flush(idleTimeoutMs: number): Promise<void>;
}

interface LogOptions {
  /** The fields to add to every log line. `myid` returns undefined until the server id has been derived. */
  readonly context: LogContext;
  /**
   * Returns the format for the next log line: ZooKeeper's text layout (`… [myid:1] - INFO [zk-entrypoint] -
   * …`) or JSON.
   */
  format?(): 'text' | 'json';
  readonly descriptor?: number;
}

const STDERR_DESCRIPTOR = 2;
const DROPPED_LINES_REASON = 'standard error was full, or no process read it';

/** Creates the logger. Lines are queued, so logging never blocks the caller. */
export function createLogger({
  context,
  format = () => 'text',
  descriptor = STDERR_DESCRIPTOR,
}: LogOptions): Log {
  const getCommonFields = () => ({
    logger: LOGGER_NAME,
    thread: 'main',
    myid: context.myid(),
    role: context.role,
  });
  // pino only formats the JSON lines, and writes them to this array. It does so synchronously, so a line can
  // be taken from the array right after the logging call.
  const pinoLines: string[] = [];
  const logger = pino(
    { ...PINO_OPTIONS, mixin: getCommonFields },
    { write: (line: string) => pinoLines.push(line) },
  );
  const formatLine = (level: LogLevel, message: string, fields: LogFields): string => {
    if (format() === 'text') {
      const keyValuePairs = Object.entries(fields).map(([key, value]) =>
        escapeControlChars(` ${key}=${value}`),
      );
      const prefix = `${formatLocalTime()} [myid:${context.myid() ?? ''}] - ${level.toUpperCase().padEnd(5)}`;
      return `${prefix} [${LOGGER_NAME}] - ${message}${keyValuePairs.join('')}\n`;
    }
    const [, code] = ERROR_CODE_PATTERN.exec(message) ?? [];
    logger[level](code === undefined ? fields : { code, ...fields }, message);
    return pinoLines.pop() ?? '';
  };
  const outputQueue = new OutputQueue({
    descriptor,
    dropped: (lineCount) =>
      formatLine('warn', `${lineCount} lines were dropped here: ${DROPPED_LINES_REASON}`, {}),
  });
  return {
    write: (level, message, fields = {}) =>
      outputQueue.enqueue(formatLine(level, escapeControlChars(message), fields)),
    flush: (idleTimeoutMs) => outputQueue.flush(idleTimeoutMs),
  };
}

/** Extracts the error code from a message that starts like `warning ZK-VOLUME-018`. */
const ERROR_CODE_PATTERN = /^(?:error|warning|note) (ZK-[A-Z]+-\d{3})\b/;

/**
 * Makes the supervisor's JSON log lines use the same keys as ZooKeeper's converted lines
 * (supervisor/jvm/json-log-converter.ts).
 */
const PINO_OPTIONS: LoggerOptions = {
  base: null,
  messageKey: 'message',
  timestamp: () => `,"time":"${new Date().toISOString()}"`,
  formatters: { level: (label) => ({ level: label.toUpperCase() }) },
};

/** Returns the local time in log4j's ISO8601 format: `2026-11-24 03:56:34,123`. */
function formatLocalTime(): string {
  const now = new Date();
  const localTime = new Date(now.getTime() - now.getTimezoneOffset() * 60_000);
  return localTime.toISOString().replace('T', ' ').replace('.', ',').replace('Z', '');
}
