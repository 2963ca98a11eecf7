import { describe, expect, it } from 'vitest';
import { checkStatusClaim, parseStatusClaim } from '../../torture/checker/check-status.ts';

describe('checkStatusClaim', () => {
  it.each([
    [0, 'same', false, undefined],
    [0, 'same', true, 'says Healthy'],
    [0, 'unknown', true, 'says Healthy'],
    [1, 'different', true, undefined],
    [1, 'different', false, 'the trees are identical: zk-0: 5 znodes'],
    [1, 'unknown', false, undefined],
  ])(
    'judges exit code %i with the result %s, if "the trees differ" is %s',
    (exitCode, result, differ, text) => {
      const stdout = JSON.stringify({ members: [{ name: 'zk-0', data: { result, detail: '5 znodes' } }] });
      expect(checkStatusClaim(parseStatusClaim(exitCode, stdout), differ)).toEqual(
        text === undefined ? [] : [{ guarantee: 'wrong status', text: expect.stringContaining(text) }],
      );
    },
  );
});
