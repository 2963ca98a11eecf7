import { expect, it } from 'vitest';
import { markEnd } from '../../../src/operations/end-marker.ts';

function receive(createStream: (marker: string) => string, chunkBytes: number) {
  let output = '';
  const marked = markEnd(['true'], (chunk) => {
    output += chunk.toString('latin1');
  });
  const stream = Buffer.from(createStream(`\x1e${marked.command[3]} 078\n`), 'latin1');
  for (let start = 0; start < stream.length; start += chunkBytes)
    marked.write(stream.subarray(start, start + chunkBytes));
  return { exitCode: marked.end(), output };
}

const OUTPUTS = ['', 'line\n', '\x00\xff\x1e', '\x1e'.repeat(40), '\x1eend-00000000 000\n'];

it.each(OUTPUTS)('separates the output %j from the exit code, wherever the stream is split', (output) => {
  for (let chunkBytes = 1; chunkBytes < 70; chunkBytes += 1)
    expect(receive((marker) => output + marker, chunkBytes)).toEqual({ exitCode: 78, output });
});

it.each(OUTPUTS)('reports no exit code if the stream with the output %j is cut anywhere', (output) => {
  for (let missing = 1; missing < 60; missing += 1)
    expect(receive((marker) => (output + marker).slice(0, -missing), 7).exitCode).toBeUndefined();
});
