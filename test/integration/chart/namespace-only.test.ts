/** Tests whom the NetworkPolicy admits to the client ports by default. */
import { describe, expect, it } from 'vitest';
import { extractObjects, type KubernetesObject } from '../../../src/manifest/objects/objects.ts';
import { listAt, valueAt } from '../../../src/manifest/objects/yaml-value.ts';
import {
  buildValuesFromPaths,
  CHART_PATH,
  HELM_PATH,
  runHelm,
  tryRenderChart,
  type Values,
} from '../../support/helm.ts';
import { parseYamlDocuments } from '../../unit/manifest/manifests.ts';
import { useApiServer } from './rendered.ts';

const TLS = { 'tls.client.enabled': true, 'tls.client.existingSecret': 'tls' };
const MUTUAL_TLS = { ...TLS, 'tls.client.auth': 'need' };
const SASL = { 'auth.client.enabled': true, 'auth.client.existingSecret': 'users' };
const OPTIONAL_SASL = { ...SASL, 'auth.client.required': false };
const OPEN = { 'networkPolicy.allowExternal': true };

async function render(values: Values, extraArgs: readonly string[] = []) {
  const { exitCode, stdout, stderr } = await tryRenderChart(buildValuesFromPaths(values), { extraArgs });
  if (exitCode !== 0) throw new Error(stderr);
  return extractObjects(parseYamlDocuments(stdout));
}

function describeSources(objects: KubernetesObject[]) {
  const policy = objects.find(({ kind, name }) => kind === 'NetworkPolicy' && name === 'zoo-zookeeper');
  const names: Record<string, string> = { undefined: 'everyone', '[{"podSelector":{}}]': 'namespace' };
  const entries = listAt(policy?.tree, 'spec', 'ingress').flatMap((rule) => {
    // A rule without ports would open all of them.
    if (valueAt(rule, 'from') === undefined) expect(listAt(rule, 'ports')).not.toEqual([]);
    const source = names[String(JSON.stringify(valueAt(rule, 'from')))] ?? 'labeled';
    return listAt(rule, 'ports').map((port) => [valueAt(port, 'port'), source]);
  });
  return Object.fromEntries(entries.filter(([port]) => port !== 'health'));
}

describe.skipIf(HELM_PATH === '')('the client ports', () => {
  it.each<[Values, object]>([
    [{}, { client: 'namespace' }],
    [TLS, { client: 'namespace', tls: 'namespace' }],
    [OPTIONAL_SASL, { client: 'namespace' }],
    [MUTUAL_TLS, { client: 'namespace', tls: 'everyone' }],
    [{ ...MUTUAL_TLS, 'service.disableBaseClientPort': true }, { tls: 'everyone' }],
    [SASL, { client: 'everyone' }],
    [OPEN, { client: 'everyone' }],
    [{ 'networkPolicy.allowExternal': false }, { client: 'labeled' }],
    [{ 'service.type': 'LoadBalancer' }, { client: 'everyone' }],
    [{ 'service.perMember.enabled': true, 'service.perMember.type': 'NodePort' }, { client: 'everyone' }],
    [{ 'service.perMember.internal': true }, { client: 'namespace' }],
    [{ 'restore.from': 'latest' }, { client: 'namespace' }],
    [
      { ...MUTUAL_TLS, 'networkPolicy.allowExternal': 'namespace' },
      { client: 'namespace', tls: 'namespace' },
    ],
  ])('with %j admit %j', async (values, sources) => {
    expect(describeSources(await render(values))).toEqual(sources);
  });

  it('admit the same, whatever existed before', async () => {
    const claim = {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'data-zoo-zookeeper-0' },
    };
    for (const live of [
      [],
      extractObjects([claim]),
      await render(OPEN),
      await render({ 'networkPolicy.enabled': false }),
    ])
      for (const flags of [[], ['--is-upgrade']])
        expect(describeSources(await render({}, [...(await useApiServer(live)), ...flags]))).toEqual({
          client: 'namespace',
        });
  });

  it('are opened by the value that the notes name, and the notes claim no password', async () => {
    const { stdout } = await runHelm('install', 'zoo', CHART_PATH, '--no-hooks', ...(await useApiServer([])));
    const notes = stdout.split('NOTES:')[1] ?? '';
    const [, path = ''] = /admits only pods in the namespace default.*?--set (\S+)=true/s.exec(notes) ?? [];
    expect(describeSources(await render({ [path]: true }))).toEqual({ client: 'everyone' });
    expect(notes).not.toContain('password');
  });
});
