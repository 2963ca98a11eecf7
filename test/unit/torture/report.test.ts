import { describe, expect, it } from 'vitest';
import { type Flags, readFlags } from '../../torture/flags.ts';
import { printHarnessError } from '../../torture/report/print.ts';

it('on an internal error, the fault-injection test runner exits with code 70 and prints the command that reproduces the run', () => {
  const lines: string[] = [];
  const flags = readFlags(['--each-kind', '--tls', '--seed', '3']) as Flags;
  expect(printHarnessError(new Error('no disk'), { ...flags, print: (line) => lines.push(line) })).toBe(70);
  expect(lines.join()).toMatch(/no disk[\s\S]*npm run torture -- --each-kind --members 3 --tls --seed 3/);
});

describe('the command line of the fault-injection test', () => {
  it.each<[string[], RegExp]>([
    [['--members', '4'], /--members must be 1, 3 or 5/],
    [['--faults', '-1'], /faults/],
    [['--seed', 'x'], /--seed must be a non-negative integer/],
    [['--only', 'flood'], /"flood" is not a known fault; expected one of: jvm KILL,/],
    [['--znodes', '5'], /--znodes must be from 1000/],
    [['--znodes', '5000', '--elastic'], /--znodes cannot be combined with --elastic/],
    [['--tls', '--operator'], /--tls cannot be combined with --operator/],
    [['--nonsense'], /--nonsense/],
  ])(
    'invalid arguments are rejected with a message that names the mistake (arguments: %j)',
    (args, message) => expect(readFlags(args)).toMatch(message),
  );
});

it.each([
  [['--seed', '3'], { hasPassword: false, hasTls: false }],
  [['--seed', '4'], { hasPassword: true, hasTls: false }],
  [['--seed', '5', '--elastic'], { hasPassword: true, hasTls: true }],
  [['--seed', '3', '--tls'], { hasPassword: true, hasTls: true }],
  [['--out', 'reports'], { out: 'reports' }],
])('the flags %j choose %j', (args, chosen) => expect(readFlags(args)).toMatchObject(chosen));
