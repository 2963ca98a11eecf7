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

async function render(values: Values, extraArgs: readonly string[]) {
  const { exitCode, stdout, stderr } = await tryRenderChart(buildValuesFromPaths(values), { extraArgs });
  if (exitCode !== 0) throw new Error(stderr);
  return extractObjects(parseYamlDocuments(stdout));
}

const install = async (values: Values, live: KubernetesObject[] = []) =>
  render(values, await useApiServer(live));
const upgrade = async (live: KubernetesObject[], values: Values) =>
  render(values, [...(await useApiServer(live)), '--is-upgrade']);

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
  ])('of a new installation with %j admit %j, also after an upgrade', async (values, sources) => {
    const installed = await install(values);
    expect(describeSources(installed)).toEqual(sources);
    expect(describeSources(await upgrade(installed, values))).toEqual(sources);
  });

  it.each<[string, Values, Values]>([
    ['was open', OPEN, {}],
    ['had no policy', { 'networkPolicy.enabled': false }, {}],
    ['required a login', SASL, { ...OPTIONAL_SASL, allowSecurityDowngrade: true }],
  ])('of a release that %s stay open', async (_, before, after) => {
    expect(describeSources(await upgrade(await install(before), after))).toEqual({ client: 'everyone' });
  });

  it('stay open if the installation adopts running members, or cannot see the cluster', async () => {
    expect(describeSources(await install({}, await install(OPEN)))).toEqual({ client: 'everyone' });
    expect(describeSources(await render({}, []))).toEqual({ client: 'everyone' });
  });

  it.each<[Values, Values, object]>([
    [
      { ...MUTUAL_TLS, 'service.disableBaseClientPort': true },
      MUTUAL_TLS,
      { client: 'namespace', tls: 'everyone' },
    ],
    [MUTUAL_TLS, TLS, { client: 'namespace', tls: 'everyone' }],
    [OPEN, TLS, { client: 'everyone', tls: 'everyone' }],
    [{}, TLS, { client: 'namespace', tls: 'namespace' }],
  ])('after an upgrade from %j to %j admit %j', async (before, after, sources) => {
    const upgraded = await upgrade(await install(before), { ...after, allowSecurityDowngrade: true });
    expect(describeSources(upgraded)).toEqual(sources);
  });

  it('stay open if the installation brings back an ensemble', async () => {
    const claim = {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'data-zoo-zookeeper-0' },
    };
    for (const objects of [
      await install({}, extractObjects([claim])),
      await install({ 'restore.from': 'latest' }),
    ])
      expect(describeSources(objects)).toEqual({ client: 'everyone' });
  });

  it('of an installation that may not list objects admit the namespace', async () => {
    const flags = await useApiServer([], { mayList: false });
    expect(describeSources(await render({ listObjects: false }, flags))).toEqual({ client: 'namespace' });
  });

  it('are opened by the value that the notes name', async () => {
    const flags = await useApiServer([]);
    const { stdout } = await runHelm('install', 'zoo', CHART_PATH, ...flags);
    const [, path = ''] = /admits only pods in the namespace default.*?--set (\S+)=true/s.exec(stdout) ?? [];
    expect(describeSources(await upgrade(await install({}), { [path]: true }))).toEqual({
      client: 'everyone',
    });
  });
});
