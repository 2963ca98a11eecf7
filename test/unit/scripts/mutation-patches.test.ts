import { existsSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { listMutationNames, readMutation } from '../../mutations/mutation.ts';

it.each(listMutationNames())(
  'each mutation-testing patch still applies to the source, and CI runs the test files that it names (patch: %s)',
  (name) => {
    const { path, applyPatch, tests, title = '' } = readMutation(name);
    const text = readFileSync(path, 'utf8');
    expect(applyPatch(text)).not.toBe(text);
    expect(tests.filter((test) => !existsSync(test) || /\/(nightly|long)\//.test(test))).toEqual([]);
    expect(tests.some((test) => readFileSync(test, 'utf8').includes(title))).toBe(true);
  },
);
