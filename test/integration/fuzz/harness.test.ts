import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { fuzz } from './harness.ts';

// These tests prove that the harness fails for a parser that crashes, hangs or leaks memory.
describe('the fuzz harness', () => {
  const inputs = fc.string({ maxLength: 40 });

  it('the harness fails and prints the input if a parser throws', async () => {
    const read = (text: string) => {
      if (text.startsWith('zk')) throw new Error('crashed');
    };
    const withTrigger = fc.oneof(inputs, fc.constant('zk_'));
    await expect(fuzz({ inputs: withTrigger, read, seed: 1 })).rejects.toThrow(
      /^input \d+ of seed 1: "zk_": crashed$/,
    );
  });

  it('the harness fails if a parser loops forever', async () => {
    const read = (text: string) => {
      for (let index = 0; index < text.length;) index += text[index] === 'q' ? 0 : 1;
    };
    await expect(fuzz({ inputs, read, hangMs: 300 })).rejects.toThrow(/Script execution timed out/);
  });

  it('the harness tolerates a machine that keeps the parser waiting', async () => {
    const cell = new Int32Array(new SharedArrayBuffer(4));
    let count = 0;
    const read = () => {
      Atomics.wait(cell, 0, 0, 100);
      count += 1;
    };
    await fuzz({ inputs, read, runs: 10, hangMs: 500 });
    expect(count).toBeGreaterThanOrEqual(10);
  });

  it('the harness fails if a parser leaks memory', async () => {
    const leaked: string[] = [];
    const read = (text: string) => leaked.push(text.padEnd(1_000, String(leaked.length)));
    await expect(fuzz({ inputs, read, runs: 10_000 })).rejects.toThrow(/the heap has grown by \d+ bytes$/);
  });
});
