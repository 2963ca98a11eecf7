import { type Logger, type LoggerOptions, pino } from 'pino';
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
  const outputQueue = new OutputQueue({
    descriptor,
    dropped: (lineCount) => {
      let notice = '';
      const write = (line: string) => {
        notice = line;
      };
      createPino(context, format, write).warn(
        `${lineCount} lines were dropped here: ${DROPPED_LINES_REASON}`,
      );
      return notice;
    },
  });
  const logger = createPino(context, format, (line) => outputQueue.enqueue(line));
  return {
    write(level, message, fields = {}) {
      const [, code] = ERROR_CODE_PATTERN.exec(message) ?? [];
      logger[level](code === undefined ? fields : { code, ...fields }, escapeControlChars(message));
    },
    flush: (idleTimeoutMs) => outputQueue.flush(idleTimeoutMs),
  };
}

function createPino(
  context: LogContext,
  format: () => 'text' | 'json',
  write: (line: string) => void,
): Logger {
  const mixin = () => ({ logger: LOGGER_NAME, thread: 'main', myid: context.myid(), role: context.role });
  return pino(
    { ...PINO_OPTIONS, mixin },
    { write: (record: string) => write(format() === 'json' ? record : formatAsText(JSON.parse(record))) },
  );
}

/** Formats one of pino's records in ZooKeeper's text layout. The error code is already part of the message. */
function formatAsText(record: Readonly<Record<string, string>>): string {
  const { time = '', level = '', myid = '', logger, message, thread, role, code, ...fields } = record;
  const keyValuePairs = Object.entries(fields).map(([key, value]) => escapeControlChars(` ${key}=${value}`));
  const prefix = `${formatLocalTime(new Date(time))} [myid:${myid}] - ${level.padEnd(5)} [${logger}]`;
  return `${prefix} - ${message}${keyValuePairs.join('')}\n`;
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
function formatLocalTime(time: Date): string {
  const localTime = new Date(time.getTime() - time.getTimezoneOffset() * 60_000);
  return localTime.toISOString().replace('T', ' ').replace('.', ',').replace('Z', '');
}
