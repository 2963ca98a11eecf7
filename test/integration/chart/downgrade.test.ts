/** Tests the safety check with the values that decide who gets in. */
import { describe, expect, it } from 'vitest';
import { CHART_VALUE_SETS, HELM_PATH, renderChartTemplates, type Values } from '../../support/helm.ts';
import { deploy, orphan, runSafetyCheck } from '../../unit/controller/namespace.ts';
import { parseYamlDocuments } from '../../unit/manifest/manifests.ts';
import { renderPaths } from './rendered.ts';

const TLS = { 'tls.client.enabled': true, 'tls.client.existingSecret': 'tls' };
const MUTUAL = { 'tls.client.auth': 'need' };
const ONLY_TLS = { 'service.disableBaseClientPort': true };
const KEY_STORE = { 'tls.client.existingSecretKeystoreKey': 'keys.jks' };
const SASL = { 'auth.client.enabled': true, 'auth.client.existingSecret': 'users' };
const OPTIONAL = { 'auth.client.required': false };
const QUORUM_TLS = { 'tls.quorum.enabled': true, 'tls.quorum.existingSecret': 'tls' };
const QUORUM_SASL = {
  'auth.quorum.enabled': true,
  'auth.quorum.user': 'a',
  'auth.quorum.existingSecret': 'a',
};
const BALANCER = { 'service.type': 'LoadBalancer' };
const RANGES = { 'service.loadBalancerSourceRanges': ['192.0.2.0/24'] };
const INTERNAL = {
  service: { type: 'LoadBalancer', annotations: { 'networking.gke.io/load-balancer-type': 'Internal' } },
};
const allow = (value: unknown) => ({ 'networkPolicy.allowExternal': value });

/** Returns the refusal, which must be the same without the StatefulSet. */
async function upgrade(before: Values, after: Values): Promise<string> {
  const [live, rendered] = [deploy(await renderPaths(before)), await renderPaths(after)];
  const { refusal } = await runSafetyCheck(rendered, live);
  expect((await runSafetyCheck(rendered, orphan(live))).refusal).toBe(refusal);
  return refusal;
}

describe.skipIf(HELM_PATH === '')('an upgrade', () => {
  it.each<[Values, Values, string]>([
    [SASL, { logLevel: 'DEBUG' }, 'auth.client.enabled'],
    [{ ...SASL, extraEnvVarsCM: 'more' }, {}, 'auth.client.enabled'],
    [SASL, { ...SASL, ...OPTIONAL }, 'auth.client.required'],
    [TLS, {}, 'tls.client.enabled'],
    [{ ...TLS, ...KEY_STORE }, {}, 'tls.client.enabled'],
    [{ ...TLS, ...MUTUAL }, TLS, 'tls.client.auth'],
    [{ ...TLS, ...KEY_STORE, ...MUTUAL }, { ...TLS, ...KEY_STORE }, 'tls.client.auth'],
    [{ ...TLS, ...ONLY_TLS }, TLS, 'service.disableBaseClientPort'],
    [{ ...TLS, ...KEY_STORE, ...ONLY_TLS }, { ...TLS, ...KEY_STORE }, 'service.disableBaseClientPort'],
    [QUORUM_TLS, {}, 'tls.quorum.enabled'],
    [{ ...QUORUM_TLS, 'tls.quorum.existingSecretKeystoreKey': 'keys.jks' }, {}, 'tls.quorum.enabled'],
    [QUORUM_SASL, {}, 'auth.quorum.enabled'],
    [allow(false), {}, 'networkPolicy.allowExternal'],
    [{ ...SASL, ...allow('namespace') }, SASL, 'networkPolicy.allowExternal'],
    [{ ...BALANCER, ...allow(false) }, BALANCER, 'networkPolicy.allowExternal'],
    [INTERNAL, BALANCER, 'service.loadBalancerSourceRanges'],
    [{ 'networkPolicy.healthFrom': [] }, {}, 'networkPolicy.healthFrom'],
    [{ ...BALANCER, ...RANGES }, BALANCER, 'service.loadBalancerSourceRanges'],
    [
      { 'service.perMember.enabled': true, ...RANGES },
      { 'service.perMember.enabled': true },
      'service.loadBalancerSourceRanges',
    ],
  ])('from %j to %j is refused until a value confirms it', async (before, after, value) => {
    expect(await upgrade(before, after)).toMatch(
      new RegExp(`\\(${value}\\).*allowSecurityDowngrade=true`, 's'),
    );
    expect(await upgrade(before, { ...after, allowSecurityDowngrade: true })).not.toContain('protection');
  });

  it.each<[Values, Values]>([
    [allow(true), {}],
    [{ 'networkPolicy.enabled': false }, {}],
    [{ 'service.type': 'NodePort' }, {}],
    [SASL, { ...SASL, ...OPTIONAL, allowSecurityDowngrade: true }],
    [{ 'networkPolicy.extraIngress': [{ ports: [{ port: 2181 }], from: [{ namespaceSelector: {} }] }] }, {}],
  ])('from %j to %j is refused until a value says who may connect', async (before, after) => {
    expect(await upgrade(before, after)).toMatch(/allowExternal=true.*allowExternal=namespace/s);
    for (const value of [true, 'namespace'])
      expect(await upgrade(before, { ...after, ...allow(value) })).toBe('');
  });

  it.each<[Values, Values]>([
    [{}, { ...TLS, ...SASL, ...OPTIONAL }],
    [{}, BALANCER],
    [{ ...BALANCER, ...RANGES }, INTERNAL],
    [{}, allow(false)],
    [allow(false), allow(true)],
    [allow(false), { 'networkPolicy.enabled': false }],
    [allow('namespace'), {}],
    [{ 'containerPorts.client': 2182 }, {}],
    [{ ...SASL, ...OPTIONAL }, SASL],
    [SASL, { ...SASL, extraEnvVarsCM: 'more' }],
    [SASL, { extraEnvVars: [{ name: 'ZK_CLIENT_LOGIN', value: 'require' }], ...allow(true) }],
    [TLS, { ...TLS, ...MUTUAL, ...ONLY_TLS }],
    [{ ...QUORUM_TLS, 'tls.quorum.mode': 'accept' }, {}],
    [{ ...QUORUM_SASL, 'auth.quorum.mode': 'accept' }, {}],
    [QUORUM_SASL, { ...QUORUM_SASL, 'auth.quorum.mode': 'both' }],
    [
      { ...TLS, ...MUTUAL, ...KEY_STORE },
      { ...TLS, ...MUTUAL, ...ONLY_TLS },
    ],
    [
      { ...TLS, ...MUTUAL, ...ONLY_TLS },
      { ...TLS, ...MUTUAL, ...ONLY_TLS, ...KEY_STORE, existingSecret: 'config' },
    ],
  ])('from %j to %j needs no confirmation', async (before, after) => {
    expect(await upgrade(before, after)).toBe('');
  });

  it.each(CHART_VALUE_SETS)('with the unchanged values of $name is accepted', async ({ values }) => {
    const rendered = parseYamlDocuments(await renderChartTemplates(values));
    expect(await runSafetyCheck(rendered, deploy(rendered))).toEqual({ refusal: '', created: [] });
  });
});
