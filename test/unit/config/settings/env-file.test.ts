import { describe, expect, it } from 'vitest';
import { readEnvFile } from '../../../../src/config/settings/env-file.ts';
import { formatFindingLine } from '../../../../src/findings/finding.ts';

const formatFindings = (content: string) => readEnvFile('zk.env', content).findings.map(formatFindingLine);

describe('the --env-file parser', () => {
  it.each<[string, string, Record<string, string>]>([
    ['simple assignments', 'A=1\nB=2\n', { A: '1', B: '2' }],
    ['a file without a final newline', 'A=1', { A: '1' }],
    ['CRLF line endings', 'A=1\r\nB=2\r\n', { A: '1', B: '2' }],
    ['comments and empty lines', '# a\n\n  # b\nA=1 # c\n', { A: '1' }],
    ['the export prefix', 'export A=1\n export B = 2\n', { A: '1', B: '2' }],
    ['quoted values', `A='a # b'\nB="c=d"\nC=\`e\`\nD="it's"\n`, { A: 'a # b', B: 'c=d', C: 'e', D: "it's" }],
    ['a multiline value', 'A="x=1\ny=2" # c\nB=3', { A: 'x=1\ny=2', B: '3' }],
    ['an escaped quote', 'A="a \\" b"\nB=1', { A: 'a \\" b', B: '1' }],
    ['a line separator (U+2028) after a multiline value', 'A="x\ny"\u2028\nB=1', { A: 'x\ny', B: '1' }],
    ['empty values', 'A=\nB=""\n', { A: '', B: '' }],
    ['a colon as the separator', 'A: 1\n', { A: '1' }],
    ['an empty file', '', {}],
  ])('valid env file syntax is parsed without errors (case: %s)', (_, text, variables) => {
    expect([readEnvFile('zk.env', text).variables, formatFindings(text)]).toEqual([variables, []]);
  });

  it.each<[string, string, number[]]>([
    ['a line without a value', 'A=1\nhunter2\n', [2]],
    ['a line without a name', '=hunter2\n', [1]],
    ['a space in the name', 'MY NAME=hunter2\n', [1]],
    ['two invalid lines', 'hunter2\nA=1\r\nhunter2', [1, 3]],
    ['a # inside an unquoted value', 'A=hunter#2\n', [1]],
    ['an unterminated quote', "A='hunter2\nB=1\n", [1]],
    ['text after the closing quote', 'A="a" hunter2\nB="c\nd"hunter2\n', [1, 2, 3]],
    ['YAML', 'data:\n  A: 1\n- hunter2\n', [1, 3]],
    ['an invalid line after a multiline value', 'A="x\ny"\nhunter2', [3]],
  ])(
    'the error for an invalid line gives its line number but hides its content, which may be a secret (case: %s)',
    (_, text, numbers) => {
      const lines = formatFindings(text);
      expect(lines).toEqual(numbers.map((line) => expect.stringContaining(`line ${line} is not NAME=value`)));
      expect(lines.join()).not.toContain('hunter');
    },
  );
});

it('a file with many invalid lines gets an error for the first five, and a count of the rest', () => {
  const findings = formatFindings('not a line\n'.repeat(1_000));
  expect(findings).toHaveLength(6);
  expect(findings[4]).toContain('line 5 is not');
  expect(findings[5]).toContain('995 more lines');
});

it('blank lines are kept within quotes, and any number of them is skipped elsewhere', () => {
  const { variables, findings } = readEnvFile('zk.env', `${'\n'.repeat(300_000)}# note\nA="b\n\n  c"\n`);
  expect([variables, findings]).toEqual([{ A: 'b\n\n  c' }, []]);
});
