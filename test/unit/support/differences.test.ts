import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { listTreeDifferences } from '../../support/differences.ts';

const leaf = fc.constantFrom<unknown>('a', 'b', '1', 'a\nb', 'a\nc', '', 1, true, null);
const { tree } = fc.letrec((tie) => ({
  tree: fc.oneof({ maxDepth: 4 }, leaf, tie('list'), tie('mapping')),
  list: fc.array(
    fc.oneof(
      tie('tree'),
      fc.record({ name: fc.constantFrom('x', 'y', 'z'), of: leaf }, { noNullPrototype: true }),
    ),
    {
      maxLength: 4,
    },
  ),
  mapping: fc.dictionary(fc.constantFrom('name', 'p', 'q'), tie('tree'), { noNullPrototype: true }),
}));

it('listTreeDifferences loses no information: two objects give the same diff against a baseline only if they are equal', async () => {
  await fc.assert(
    fc.property(tree, tree, tree, (whole, one, other) => {
      const isSame = isDeepStrictEqual(listTreeDifferences(whole, one), listTreeDifferences(whole, other));
      return isSame === isDeepStrictEqual(one, other);
    }),
    { numRuns: 2_000 },
  );
});

it('listTreeDifferences reports each changed value, reordered list and removed field together with its path', () => {
  const whole = { spec: { replicas: 3, env: [{ name: 'A' }, { name: 'B' }], old: {} } };
  const other = { spec: { replicas: 5, env: [{ name: 'B' }, { name: 'A' }] } };
  expect(listTreeDifferences(whole, other)).toEqual([
    'spec.replicas: 5',
    'spec.env, in this order: [B] [A]',
    '-spec.old',
  ]);
});
