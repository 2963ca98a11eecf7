import { describe, expect, it } from 'vitest';
import { extractObjects } from '../../../../src/manifest/objects/objects.ts';
import { parseMemoryQuantity } from '../../../../src/manifest/objects/yaml-value.ts';
import { resolveContainerEnvironment } from '../../../../src/manifest/pods/environment.ts';

const objects = extractObjects([
  { kind: 'ConfigMap', metadata: { name: 'c' }, data: { A: 'a', B: 'b', n: 3 } },
  { kind: 'ConfigMap', metadata: { name: 'c', namespace: 'elsewhere' }, data: { A: 'foreign' } },
  { kind: 'Secret', metadata: { name: 's' }, data: { P: 'aMOkbGxv' }, stringData: { Q: 'q' } },
  { kind: 'StatefulSet', metadata: { name: 'zk' }, spec: { template: {} } },
]);

function resolveEnvironment(tree: object, line = '') {
  const object = objects.at(-1) as (typeof objects)[0];
  const { variables, findings } = resolveContainerEnvironment(
    { objects, object, container: tree, podName: 'zk-1' },
    line,
  );
  return { texts: Object.fromEntries([...variables].map(([name, { text }]) => [name, text])), findings };
}

const fieldRef = (fieldPath: string) => [{ name: 'X', valueFrom: { fieldRef: { fieldPath } } }];
const keyRef = (kind: string, name: string, keyName: string, optional?: boolean) => [
  { name: 'X', valueFrom: { [kind]: { name, key: keyName, optional } } },
];

describe('resolving the environment of a container', () => {
  it.each([
    ['a literal value', [{ name: 'X', value: 'x' }], 'x'],
    ['an omitted value as empty', [{ name: 'X' }], ''],
    ['an unquoted number', [{ name: 'X', value: 3 }], '3'],
    ['a duplicate name to its last value', ['1', '2'].map((value) => ({ name: 'X', value })), '2'],
    ['a ConfigMap key', keyRef('configMapKeyRef', 'c', 'A'), 'a'],
    ['a number in a ConfigMap', keyRef('configMapKeyRef', 'c', 'n'), '3'],
    ['a Secret key, decoded as UTF-8', keyRef('secretKeyRef', 's', 'P'), 'hällo'],
    ['a Secret’s stringData', keyRef('secretKeyRef', 's', 'Q'), 'q'],
    ['an optional key that is missing as unset', keyRef('configMapKeyRef', 'c', 'Z', true), undefined],
    ['an optional object that is missing as unset', keyRef('configMapKeyRef', 'z', 'Z', true), undefined],
    ['the pod’s name', fieldRef('metadata.name'), 'zk-1'],
    ['the pod’s ordinal', fieldRef("metadata.labels['apps.kubernetes.io/pod-index']"), '1'],
    ['the namespace', fieldRef('metadata.namespace'), 'default'],
  ])('an env entry gets the value that Kubernetes would give it (case: %s)', (_, env, expected) => {
    const { texts, findings } = resolveEnvironment({ env });
    expect([texts['X'], findings]).toEqual([expected, []]);
  });

  it.each([
    ['$(A)', 'a'],
    ['$(A)-$(B)', 'a-b'],
    ['$$(A)', '$(A)'],
    ['$(LATER) $A $', '$(LATER) $A $'],
  ])('references to other variables are expanded as Kubernetes does (%s gives %s)', (value, expected) => {
    const env = Object.entries({ X: value, LATER: 'l' }).map(([name, value]) => ({ name, value }));
    expect(resolveEnvironment({ envFrom: [{ configMapRef: { name: 'c' } }], env }).texts['X']).toBe(expected);
  });

  it('the prefix of an envFrom source is applied, and an env entry overrides an envFrom variable with the same name', () => {
    const envFrom = [
      { configMapRef: { name: 'c' } },
      { prefix: 'P_', configMapRef: { name: 'c' } },
      { secretRef: { name: 's' } },
    ];
    expect(resolveEnvironment({ envFrom, env: [{ name: 'A', value: 'own' }] }).texts).toMatchObject({
      A: 'own',
      P_A: 'a',
      Q: 'q',
    });
  });

  it.each([
    ['status.podIP', fieldRef('status.podIP')],
    [
      'a limit that is not set',
      [{ name: 'X', valueFrom: { resourceFieldRef: { resource: 'limits.memory' } } }],
    ],
    ['a key that the ConfigMap lacks', keyRef('configMapKeyRef', 'c', 'Z')],
    ['an object that is not in the input', keyRef('secretKeyRef', 'z', 'Z')],
    [
      'a downward API field with an empty value',
      [{ name: 'IP', ...fieldRef('status.podIP')[0], value: undefined }],
    ],
  ])(
    'a ZK_* variable is reported as unknown if its value cannot be determined from the manifest (source: %s)',
    (_, env) => {
      const asSettings = env.map((entry) => ({ ...entry, name: 'ZK_X' }));
      expect(resolveEnvironment({ env: asSettings }).findings.map(({ code }) => code)).toEqual([
        'ZK-MANIFEST-018',
      ]);
      // The same unknown value is not reported if the variable is not a zk-entrypoint setting.
      expect(resolveEnvironment({ env }).findings).toEqual([]);
    },
  );

  it.each<[string, string | undefined]>([
    ['zk-entrypoint start --x', 'old'],
    ['export ZK_X=1 && exec run', undefined],
    ['ZK_X=$((${HOSTNAME##*-}+1)) exec run', undefined],
    ['ZK_X=`hostname` run', undefined],
    ['ZK_X=$(echo $ZK_X | tr , " ") run', 'old'],
    ['if true; then export ZK_X=1; fi; run', undefined],
    ['java -DZK_X=1 run', 'old'],
  ])(
    'a variable is treated as unknown if the container’s shell command assigns it an unrelated new value (command: %s)',
    (line, expected) => {
      expect(resolveEnvironment({ env: [{ name: 'ZK_X', value: 'old' }] }, line).texts['ZK_X']).toBe(
        expected,
      );
    },
  );
});

describe('parseMemoryQuantity', () => {
  it.each([
    ['512Mi', 536_870_912],
    ['2G', 2e9],
    ['1.5Gi', 1_610_612_736],
    ['1e9', 1e9],
    ['1181116006400m', 1_181_116_006.4],
    ['', undefined],
    ['1GiB', undefined],
  ])(
    'a Kubernetes memory quantity is converted to bytes, and an invalid one gives undefined ("%s" gives %s)',
    (text, number) => {
      expect(parseMemoryQuantity(text)).toBe(number);
    },
  );
});

it('the manifest check treats ZOOKEEPER_SERVER_ID as unknown if the container’s shell command computes a new value for it', () => {
  const env = [{ name: 'ZOOKEEPER_SERVER_ID', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }];
  const line =
    'sh -c export ZOOKEEPER_SERVER_ID=$((${ZOOKEEPER_SERVER_ID#zk-} + 1)); exec /etc/confluent/docker/run';
  const { texts, findings } = resolveEnvironment({ env }, line);
  expect(texts).toEqual({});
  expect(findings).toMatchObject([
    { severity: 'note', problem: expect.stringContaining('the shell command sets the variable') },
  ]);
});
