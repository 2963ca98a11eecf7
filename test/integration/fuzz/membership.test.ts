import * as fc from 'fast-check';
import { describe, it } from 'vitest';
import {
  formatServerLines,
  listConfigVoterIds,
  parseDynamicConfig,
} from '../../../src/config/ensemble/dynamic-config.ts';
import { readJuteString, splitFrames } from '../../../src/zookeeper/io/protocol.ts';
import { assertInvariant, fuzz, RUNS } from './harness.ts';
import { textLike } from './inputs.ts';

const configurations = [
  'server.1=zk-0.zk:2888:3888:participant;2181\nserver.2=[fd00::1]:2888:3888:observer;0.0.0.0:2181\nversion=10000000a',
  'server.1=a:1:2|b:3:4:participant;5\ngroup.1=1:2\nweight.1=3\nversion=0',
];
const tokens = [
  'server.',
  '=',
  ':',
  ';',
  '|',
  'participant',
  'observer',
  'version=',
  '\n',
  '[',
  ']',
  '255',
  'group.',
];

describe('parsing ZooKeeper’s dynamic configuration file', () => {
  it('random text is either rejected, or parsed into a configuration that stays the same when it is formatted and parsed again', async () => {
    const read = (text: string) => {
      const parsed = parseDynamicConfig(text);
      if (parsed.kind === 'invalid') return;
      const { configuration } = parsed;
      const ids = configuration.members.map(({ id }) => id);
      assertInvariant(new Set(ids).size === ids.length, ids);
      assertInvariant(
        listConfigVoterIds(configuration).every((id) => ids.includes(id)),
        ids,
      );
      // Formatting and parsing again must not change the configuration.
      const reparsed = parseDynamicConfig(formatServerLines(configuration).join('\n'), configuration.version);
      assertInvariant(
        reparsed.kind === 'read' &&
          formatServerLines(reparsed.configuration).join() === formatServerLines(configuration).join(),
        text,
      );
    };
    await fuzz({ inputs: textLike(configurations, tokens), read });
  });
});

describe('parsing the ZooKeeper client protocol', () => {
  it('random bytes are either split into complete frames or rejected', async () => {
    const inputs = fc.uint8Array({ maxLength: 200 });
    await fc.assert(
      fc.property(inputs, (bytes) => {
        try {
          const { frames, rest } = splitFrames(Buffer.from(bytes));
          const consumedBytes = frames.reduce((sum, frame) => sum + 4 + frame.length, 0);
          assertInvariant(consumedBytes + rest.length === bytes.length, bytes);
          for (const frame of frames) readJuteString(frame);
        } catch (error) {
          if (!(error instanceof RangeError)) throw error;
        }
      }),
      { numRuns: Math.min(RUNS, 100_000) },
    );
  });
});
