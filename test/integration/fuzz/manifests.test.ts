import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkKubernetesObjects } from '../../../src/manifest/check-manifest.ts';
import { extractObjects } from '../../../src/manifest/objects/objects.ts';
import { parseManifest } from '../../../src/manifest/objects/parse.ts';
import { formatCheckResults } from '../../../src/manifest/report.ts';
import { loadBaseManifest, loadTutorialManifest, readManifestFiles } from '../../unit/manifest/manifests.ts';
import { RUNS } from './harness.ts';
import { textLike } from './inputs.ts';

async function checkManifestText(text: string): Promise<string> {
  const parsed = parseManifest(text);
  if (!parsed.ok) return parsed.problem;
  return formatCheckResults(
    await checkKubernetesObjects(extractObjects(parsed.documents), { kind: 'newest' }),
  ).join('\n');
}

/** Fragments of YAML syntax and Kubernetes manifests, from which the fuzzer builds its inputs. */
const tokens = [
  'kind: StatefulSet',
  'kind: List',
  'items:',
  'spec:',
  'metadata:',
  'name: zk',
  'data:',
  '- ',
  '  ',
  '\n',
  '\n  ',
  '---\n',
  '...',
  '{',
  '}',
  '[',
  ']',
  '&a ',
  '*a',
  '<<: ',
  '!!binary ',
  '|\n',
  '>-\n',
  '"',
  "'",
  '? ',
  ': ',
  '# ',
  '%YAML 1.2\n',
  '\t',
  'null',
  '1e999',
  '__proto__: ',
];

/**
 * Generates copies of real manifests in which one to four fields are replaced with random values. This imitates a
 * file that has not been validated against a schema.
 */
function withRandomFields(documents: readonly unknown[]): fc.Arbitrary<unknown[]> {
  const paths = documents.flatMap((document, index) => pathsOf(document).map((path) => [index, ...path]));
  const change = fc.tuple(fc.constantFrom(...paths), fc.jsonValue({ maxDepth: 2 }));
  return fc.array(change, { minLength: 1, maxLength: 4 }).map((changes) => {
    const copies = structuredClone([...documents]);
    for (const [path, value] of changes) setAtPath(copies, path, value);
    // The changes can leave holes in arrays, which never occur in a parsed YAML file. A round trip through JSON
    // replaces the holes with null.
    return JSON.parse(JSON.stringify(copies)) as unknown[];
  });
}

function pathsOf(tree: unknown): (string | number)[][] {
  if (typeof tree !== 'object' || tree === null) return [[]];
  return [
    [],
    ...Object.entries(tree).flatMap(([key, value]) => pathsOf(value).map((path) => [key, ...path])),
  ];
}

function setAtPath(tree: unknown, path: readonly (string | number)[], value: unknown): void {
  const parent = path
    .slice(0, -1)
    .reduce<unknown>((node, key) => (node as Record<string, unknown> | null | undefined)?.[key], tree);
  if (typeof parent === 'object' && parent !== null)
    (parent as Record<string | number, unknown>)[path.at(-1) ?? ''] = value;
}

describe('checking a manifest', () => {
  const realManifests = [
    readManifestFiles('tutorial.yaml'),
    readManifestFiles('base/services.yaml', 'base/config.yaml'),
    readManifestFiles('base/stateful-set.yaml'),
  ];

  it.each([
    ['text that is almost YAML', textLike([''], tokens), 0.92],
    ['a real manifest with a corrupted range', textLike(realManifests, tokens), 0.06],
  ])('the manifest check never throws on malformed text (input: %s)', async (_, texts, share) => {
    const numRuns = Math.ceil(RUNS * share);
    await fc.assert(
      fc.property(texts, async (text) => void (await checkManifestText(text))),
      { numRuns },
    );
  });

  it.each([
    ['the base manifests', loadBaseManifest()],
    ['the tutorial manifest', loadTutorialManifest()],
  ])(
    'the manifest check never throws when fields of a real manifest are replaced with random values (input: %s)',
    async (_, documents) => {
      const property = fc.property(withRandomFields(documents), async (changed) => {
        const results = await checkKubernetesObjects(extractObjects(changed), { kind: 'newest' });
        for (const { findings } of results) for (const { subject } of findings) expect(subject).not.toBe('');
      });
      await fc.assert(property, { numRuns: Math.ceil(RUNS * 0.03) });
    },
  );

  // Without this test, a parser that rejects every manifest would pass the tests above.
  it('the manifest check reports that the pods of a valid manifest would start', async () => {
    expect(await checkManifestText(readManifestFiles('tutorial.yaml'))).toContain(
      'StatefulSet/zk: 3 pods would start',
    );
  });
});
