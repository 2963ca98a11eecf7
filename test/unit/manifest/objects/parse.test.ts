import { describe, expect, it } from 'vitest';
import { extractObjects } from '../../../../src/manifest/objects/objects.ts';
import { explainUnsupportedDocuments, parseManifest } from '../../../../src/manifest/objects/parse.ts';

const POD = { kind: 'Pod', name: 'a', namespace: 'default' };

function parseObjectNames(text: string) {
  const parsed = parseManifest(text);
  return parsed.ok ? extractObjects(parsed.documents).map(({ tree: _, ...title }) => title) : parsed.problem;
}

describe('parseManifest', () => {
  it.each([
    ['one document', 'kind: Pod\nmetadata: { name: a }', [POD]],
    [
      'several documents',
      'kind: Pod\nmetadata: { name: a }\n---\n---\nkind: Pod\nmetadata: { name: a }\n',
      [POD, POD],
    ],
    ['a List, as kubectl get writes', 'kind: List\nitems:\n- kind: Pod\n  metadata: { name: a }\n', [POD]],
    ['a typed list', 'kind: PodList\nitems: [{ kind: Pod, metadata: { name: a } }]', [POD]],
    ['a namespace', 'kind: Pod\nmetadata: { name: a, namespace: b }', [{ ...POD, namespace: 'b' }]],
    ['anchors', 'kind: Pod\nmetadata: &m { name: a }\nother: *m', [POD]],
    ['a duplicate key, using the last value', 'kind: Job\nkind: Pod\nmetadata: { name: a }', [POD]],
    ['a bare dash in a flow sequence', 'kind: Pod\nmetadata: { name: a }\nx: [wget, -O, -, a, -]', [POD]],
    ['a merge as yq writes it', 'x: &x { kind: Pod }\n!!merge <<: *x\nmetadata: { name: a }', [POD]],
    ['CRLF line endings', 'kind: Pod\r\nmetadata:\r\n  name: a\r\n', [POD]],
    ['Unicode line separators', 'kind: Pod\u2028metadata:\u2028  name: a', [POD]],
    ['a quoted string that continues with less indentation', 'kind: Pod\nmetadata:\n  name: "\\\na"', [POD]],
    [
      'a closing quote with less indentation',
      "kind: Pod\nmetadata:\n  namespace: 'b''\n\n  c\n  '\n  name: a",
      [{ ...POD, namespace: "b'\nc " }],
    ],
    [
      'a hundred aliases of one string',
      `kind: Pod\nmetadata: { name: &a a }\nx: [${Array(101).fill('*a').join()}]`,
      [POD],
    ],
    ['CR line endings', '# a\rkind: Pod\rmetadata:\r  name: a\r', [POD]],
    ['an empty file', '', []],
    ['a scalar', 'hello', []],
    ['a List that contains itself', 'kind: List\nitems: &a [{ kind: List, items: *a }]', []],
  ])('the Kubernetes objects in a YAML file are extracted correctly (case: %s)', (_, text, expected) => {
    expect(parseObjectNames(text)).toEqual(expected);
  });

  it.each([
    ['a template', 'kind: {{ .Values.kind }}\n', 'line 1, column 8: a mapping'],
    ['an unclosed quote', 'kind: Pod\nname: "a\n', 'line '],
    ['a tab', 'a:\n\tb: 1\n', 'line 2, column 1: '],
    ['an undefined alias', 'a: *b\n', 'Unresolved alias'],
    [
      'exponentially expanding aliases',
      `a: &a [x,x,x,x,x,x,x,x,x]\n${[...'bcdefgh'].map((n, i) => `${n}: &${n} [${Array(9).fill(`*${'abcdefg'[i]}`).join()}]`).join('\n')}\n`,
      'Excessive alias count',
    ],
    ['excessive nesting', '['.repeat(20_000), 'nested too deeply'],
    ['excessive block nesting', '- '.repeat(20_000), 'nested too deeply'],
    ['too many anchors', `[${'&a 1,'.repeat(10_001)}]`, 'more than 10,000 anchors and aliases'],
    ['an error after a tolerated one', 'a: [-, -]\nb: "c\nd"\ne:\n\tf: 1\n', 'line 5, column 1: '],
  ])(
    'parseManifest returns an error message for YAML that it cannot parse (case: %s)',
    (_, text, problem) => {
      expect(parseObjectNames(text)).toEqual(expect.stringContaining(problem));
    },
  );

  it('a document that would exhaust the heap is refused', () => {
    expect(parseObjectNames(`[${'1,'.repeat(7_000_000)}]`)).toContain('more than 1,000,000 YAML tokens');
  });

  it('the limits apply to each document, not to the file', () => {
    expect(parseManifest(`---\n[${'&a 1,'.repeat(6_000)}]\n`.repeat(2)).ok).toBe(true);
  });

  it('thousands of tolerated syntax errors are read in one pass', () => {
    const services = Array.from({ length: 2_000 }, (_, index) => `s${index}`);
    const text = services.map((name) => `  ${name}:\n    test: [wget, -O, -, a]\n    x: 'b\n'\n`).join('');
    const service = { test: ['wget', '-O', '-', 'a'], x: 'b ' };
    expect(parseManifest(`services:\n${text}`)).toEqual({
      ok: true,
      documents: [{ services: Object.fromEntries(services.map((name) => [name, service])) }],
    });
  });
});

it.each([
  [{ kind: 'Pod' }, []],
  [null, []],
  [{ kind: 'Template', objects: [{ kind: 'Pod' }] }, ['document 1 is an OpenShift template']],
  [{ replicas: 3 }, [expect.stringContaining('neither')]],
])(
  'explainUnsupportedDocuments gives a reason only for a YAML document that is not a supported manifest (document: %j)',
  (tree, expected) => {
    expect(explainUnsupportedDocuments([tree])).toEqual(expected);
  },
);
