import { expect, it } from 'vitest';
import { MIB } from '../../../src/util/units.ts';
import { chooseToolHeapBytes } from '../../../src/zookeeper/memory-overhead.ts';

it.each<[string, number, number, number | undefined, boolean, number | undefined]>([
  ['a server that has not used its heap yet', 1_024, 900, 512, true, 231],
  ['other programs that use the memory', 1_024, 169, 512, true, 100],
  ['a limit that only just fits the server', 576, 400, 384, true, undefined],
  ['the same limit, and a tool that loads no snapshot', 576, 400, 384, false, 32],
  ['a member on hold', 576, 526, undefined, true, 440],
])(
  'a tool gets only the memory that the server cannot need (case: %s)',
  (_, limit, free, heap, loadsSnapshot, expected) => {
    const server = heap === undefined ? undefined : { heapBytes: heap * MIB, usesNetty: false };
    const heapBytes = chooseToolHeapBytes({
      limitBytes: limit * MIB,
      freeBytes: free * MIB,
      server,
      loadsSnapshot,
    });
    expect(heapBytes && Math.floor(heapBytes / MIB)).toBe(expected);
  },
);
