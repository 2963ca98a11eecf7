import { describe, expect, it } from 'vitest';
import { parseBenchFlags } from '../../benchmark/flags.ts';
import { formatJson, formatTable, ratioAtLeast } from '../../benchmark/report.ts';

describe('the arguments of scripts/bench', () => {
  it('without arguments, every benchmark except the "size" benchmark is selected', () => {
    const { names } = parseBenchFlags([]);
    expect(names).toContain('restore');
    expect(names).not.toContain('size');
  });

  it.each([
    ['--output yaml', '--output'],
    ['steady --without gc', '--without'],
    ['size --without xms', 'only to these benchmarks: steady'],
    ['sizes', 'unknown name'],
    ['size --znodes 3m', '--znodes'],
    ['size --set JVMFLAGS', '--set'],
    ['start --znodes 5000', 'only to these benchmarks: size'],
  ])(
    'invalid arguments are rejected with a message that names the mistake (arguments: "%s")',
    (args, message) => {
      expect(() => parseBenchFlags(args.split(' '))).toThrow(message);
    },
  );
});

describe('the report of scripts/bench', () => {
  const machine = { cores: 2, memoryGiB: 8, node: '26', java: '17', zookeeper: '3.9.6' };
  const reference = { what: 'baseline', value: 100 };
  const rows = [
    { what: 'writes', unit: 'per s', value: 50, reference, target: ratioAtLeast(1), runs: 3 },
    { what: 'image', why: 'there is no image' },
  ] as const;

  it('a row of the JSON report includes the ratio to the baseline and whether the target was met', () => {
    expect(JSON.parse(formatJson(machine, rows))).toEqual({
      machine,
      rows: [{ ...rows[0], ratio: 0.5, met: false }, rows[1]],
    });
  });

  it('the table shows when a target was missed and when a value could not be measured', () => {
    expect(formatTable(machine, rows)).toMatch(
      /at least 1: MISSED.*\nimage: not measured: there is no image$/,
    );
  });
});
