import {
  formatLogFieldDelimiter,
  LOG_EVENT_FIELDS,
  LOG_MARKER_PROPERTY,
} from '../../config/render/log-frames.ts';
import { randomHexDigits } from '../../platform/crypto.ts';
import type { LogContext } from '../../platform/logging/logger.ts';
import { formatUnicodeEscape } from '../../util/escape.ts';

/**
 * The size limit for a log event whose end has not arrived yet. Beyond this size, the buffered text is written as plain
 * lines.
 */
const MAX_EVENT_BYTES = 1024 * 1024;

/** Maps the messages that QuorumPeer.run logs on a state change to the new role of the member. */
const ROLE_BY_LOG_MESSAGE: Readonly<Record<string, string>> = {
  LOOKING: 'looking',
  FOLLOWING: 'follower',
  LEADING: 'leader',
  OBSERVING: 'observer',
};

/**
 * The length of the random string (the marker) that delimits log events in the output of the JVM. The string is random,
 * so that client input that ZooKeeper logs cannot forge an event.
 */
const MARKER_DIGITS = 24;

/** Converts the output of the JVM to one JSON object per log event, without dropping any output. */
export class JsonLogConverter {
  /** The JVM flag that passes the random event delimiter (the marker) to ZooKeeper's logging pattern. */
  readonly flag: string;
  readonly #context: LogContext;
  readonly #eventStartPattern: RegExp;
  readonly #eventPattern: RegExp;

  constructor(context: LogContext, marker = randomHexDigits(MARKER_DIGITS)) {
    this.#context = context;
    this.flag = `-D${LOG_MARKER_PROPERTY}=${marker}`;
    const [firstDelimiter = '', ...otherDelimiters] = [...LOG_EVENT_FIELDS, 'end'].map((_, index) =>
      formatLogFieldDelimiter(marker, index).replaceAll('|', '\\|'),
    );
    // A log event starts with the random marker string followed by a timestamp. The timestamp is required, because the
    // marker also appears when Logback cannot parse the logging pattern and prints the pattern itself.
    this.#eventStartPattern = new RegExp(`${firstDelimiter}(?=\\d)`);
    this.#eventPattern = new RegExp(
      `${this.#eventStartPattern.source}([^]*?)${otherDelimiters.join('([^]*?)')}\\n`,
    );
  }

  /**
   * Returns a function that converts the chunks of one output stream to JSON lines. A chunk may end anywhere in a line.
   * Call the function with `undefined` at the end of the stream.
   */
  createTransform(stream: 'stdout' | 'stderr'): (chunk: Buffer | undefined) => string {
    // Buffer the input as latin1, because a chunk may end in the middle of a UTF-8 character.
    let bufferedText = '';
    /**
     * Converts the buffered text before `endIndex` to one JSON event per line, and removes it from the buffer. It is
     * used for output that did not go through the logger, such as JVM warnings.
     */
    const flushPlainOutput = (endIndex: number) => {
      const text = decodeUtf8(bufferedText.slice(0, endIndex)).replace(/\r?\n$/, '');
      bufferedText = bufferedText.slice(endIndex);
      const fields = { level: stream === 'stderr' ? 'ERROR' : 'INFO', logger: `java.${stream}`, thread: '' };
      const time = new Date().toISOString();
      const lines = endIndex === 0 ? [] : text.split(/\r?\n/);
      return lines.map((message) => this.#formatLine({ ...fields, time, message })).join('');
    };
    return (chunk) => {
      if (chunk === undefined) return flushPlainOutput(bufferedText.length);
      bufferedText += chunk.toString('latin1');
      let lines = '';
      for (
        let event = this.#eventPattern.exec(bufferedText);
        event !== null;
        event = this.#eventPattern.exec(bufferedText)
      ) {
        lines += flushPlainOutput(event.index);
        bufferedText = bufferedText.slice(event[0].length);
        const [time = '', level = '', logger = '', thread = '', message = '', stack = ''] = event
          .slice(1)
          .map(decodeUtf8);
        if (logger.endsWith('.QuorumPeer'))
          this.#context.role = ROLE_BY_LOG_MESSAGE[message] ?? this.#context.role;
        lines += this.#formatLine({ time, level, logger, thread, message, stack: stack.trimEnd() });
      }
      const partialEventStart = bufferedText.search(this.#eventStartPattern);
      lines += flushPlainOutput(
        partialEventStart < 0 ? bufferedText.lastIndexOf('\n') + 1 : partialEventStart,
      );
      return bufferedText.length > MAX_EVENT_BYTES ? lines + flushPlainOutput(bufferedText.length) : lines;
    };
  }

  /**
   * Formats an event as a JSON line and omits missing values. `time` is RFC 3339 in UTC, with milliseconds.
   */
  #formatLine({
    time,
    level,
    logger,
    thread,
    message,
    stack,
  }: Readonly<Partial<Record<LogEventField, string>>>): string {
    const { myid, role } = this.#context;
    const event = { level, time, logger, thread, myid: myid(), role, message, stack: stack || undefined };
    // Unicode's line separators are escaped. JSON allows them, but many log readers treat them as the end of a line.
    return `${JSON.stringify(event).replace(/[\u2028\u2029\u0085]/g, formatUnicodeEscape)}\n`;
  }
}

type LogEventField = (typeof LOG_EVENT_FIELDS)[number];

function decodeUtf8(latin1Text: string): string {
  return Buffer.from(latin1Text, 'latin1').toString();
}
