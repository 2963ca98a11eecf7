import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { JsonLogConverter } from '../../../../src/supervisor/jvm/json-log-converter.ts';
import { arbitraryUnicodeText } from '../../../support/hostile-strings.ts';

const MARKER = 'b3f1c2d4e5a6978812345678';
const context = () => ({ myid: () => 1, role: undefined as string | undefined });

interface Event {
  readonly message: string;
  readonly stack?: string;
  readonly logger?: string;
}

/**
 * Formats a log event as ZooKeeper prints it when JSON logging is enabled. The logging pattern (see log-frames.ts) puts
 * a numbered marker before each field.
 */
function frameEvent({ message, stack = '', logger = 'o.a.z.Server' }: Event): string {
  const parts = ['2026-11-24T03:56:34.123Z', 'WARN', logger, 'main', message, stack];
  return `${parts.map((part, index) => `|${MARKER}${index}|${part}`).join('')}|${MARKER}6|\n`;
}

/**
 * Feeds `bytes` to the JSON log converter in chunks, which are split at the offsets in `cuts`. Returns the parsed
 * output lines.
 */
function convert(
  bytes: Buffer,
  cuts: readonly number[] = [],
  logContext = context(),
): Record<string, unknown>[] {
  const transform = new JsonLogConverter(logContext, MARKER).createTransform('stdout');
  const offsets = [0, ...cuts.map((cut) => cut % (bytes.length + 1)).toSorted((a, b) => a - b), bytes.length];
  let text = '';
  for (const [index, end] of offsets.slice(1).entries())
    text += transform(bytes.subarray(offsets[index], end));
  text += transform(undefined);
  return text
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line));
}

describe('converting JVM output to JSON', () => {
  it('the converter writes one JSON object per log event, including events with stack traces and the JVM’s own messages', () => {
    const text = `OpenJDK warning: x\n${frameEvent({ message: 'a\nb "c" \\ \u0007', stack: 'java.X\n\tat y\n' })}half`;
    expect(convert(Buffer.from(text))).toEqual([
      {
        level: 'INFO',
        time: expect.any(String),
        logger: 'java.stdout',
        thread: '',
        myid: 1,
        message: 'OpenJDK warning: x',
      },
      {
        level: 'WARN',
        time: '2026-11-24T03:56:34.123Z',
        logger: 'o.a.z.Server',
        thread: 'main',
        myid: 1,
        message: 'a\nb "c" \\ \u0007',
        stack: 'java.X\n\tat y',
      },
      expect.objectContaining({ message: 'half' }),
    ]);
  });

  it('the converter loses no event or character, whatever the content and wherever the input is split into chunks', async () => {
    const text = arbitraryUnicodeText().map((each) => each.toWellFormed());
    const event = fc.record({ message: text, stack: text.map((some) => some.trimEnd()) });
    await fc.assert(
      fc.property(
        fc.array(event, { minLength: 1, maxLength: 8 }),
        fc.array(fc.nat(5_000), { maxLength: 12 }),
        (events, cuts) => {
          const converted = convert(Buffer.from(events.map(frameEvent).join('')), cuts);
          expect(converted.map(({ message, stack = '' }) => [message, stack])).toEqual(
            events.map(({ message, stack }) => [message.toWellFormed(), stack.toWellFormed()]),
          );
        },
      ),
      { numRuns: 500 },
    );
  });

  it('each JSON line includes the member’s current role, which is taken from ZooKeeper’s own log messages', () => {
    const logger = 'org.apache.zookeeper.server.quorum.QuorumPeer';
    const text = [
      { message: 'LOOKING', logger },
      { message: 'x' },
      { message: 'LEADING', logger },
      { message: 'LOOKING' },
    ];
    expect(convert(Buffer.from(text.map(frameEvent).join(''))).map(({ role }) => role)).toEqual([
      'looking',
      'looking',
      'leader',
      'leader',
    ]);
  });

  it('a line that merely quotes the logging pattern is not mistaken for the start of a log event', () => {
    const text = `no conversion word in |${MARKER}0|%d|${MARKER}1|%p\n${frameEvent({ message: 'next' })}`;
    expect(convert(Buffer.from(text)).map(({ message }) => message)).toEqual([text.split('\n')[0], 'next']);
  });

  it('a log event that is cut off at the end of the output is still written, with its raw text as the message', () => {
    const [only, ...others] = convert(Buffer.from(frameEvent({ message: 'cut' }).slice(0, -10)));
    expect(others).toEqual([]);
    expect(only?.['message']).toContain('cut');
  });
});
