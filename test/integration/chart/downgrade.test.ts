/** Tests the guard against an upgrade that lets clients in without TLS or a login. */
import { describe, expect, it } from 'vitest';
import { checkProtections } from '../../../src/controller/hooks/protections.ts';
import { extractObjects } from '../../../src/manifest/objects/objects.ts';
import { parseResources } from '../../../src/operations/cluster/resources.ts';
import {
  buildValuesFromPaths,
  HELM_PATH,
  renderChartTemplates,
  tryRenderChart,
  type Values,
} from '../../support/helm.ts';
import { parseYamlDocuments } from '../../unit/manifest/manifests.ts';
import { readEnvironment, useApiServer } from './rendered.ts';

const TLS = { 'tls.client.enabled': true, 'tls.client.existingSecret': 'tls' };
const MUTUAL = { 'tls.client.auth': 'need' };
const ONLY_TLS = { 'service.disableBaseClientPort': true };
const KEY_STORE = { 'tls.client.existingSecretKeystoreKey': 'keys.jks' };
const SASL = { 'auth.client.enabled': true, 'auth.client.existingSecret': 'users' };
const OPTIONAL = { 'auth.client.required': false };

async function upgrade(before: Values, after: Values) {
  const live = extractObjects(parseYamlDocuments(await renderChartTemplates(buildValuesFromPaths(before))));
  const extraArgs = [...(await useApiServer(live, { mayList: false })), '--is-upgrade'];
  return tryRenderChart(buildValuesFromPaths({ ...after, listObjects: false }), { extraArgs });
}

describe.skipIf(HELM_PATH === '')('an upgrade', () => {
  it.each<[Values, Values, string]>([
    [SASL, { logLevel: 'DEBUG' }, 'SASL'],
    [{ ...SASL, extraEnvVarsCM: 'more' }, {}, 'SASL'],
    [SASL, { ...SASL, ...OPTIONAL }, 'the required SASL login'],
    [TLS, {}, 'TLS'],
    [{ ...TLS, ...KEY_STORE }, {}, 'TLS'],
    [{ ...TLS, ...MUTUAL }, TLS, 'the required certificate'],
    [{ ...TLS, ...KEY_STORE, ...MUTUAL }, { ...TLS, ...KEY_STORE }, 'the required certificate'],
    [{ ...TLS, ...ONLY_TLS }, TLS, 'the closed plaintext port'],
  ])('from %j to %j is refused until a value confirms it', async (before, after, lost) => {
    expect((await upgrade(before, after)).stderr).toMatch(
      new RegExp(`protection of the clients: ${lost}.*--reuse-values.*allowSecurityDowngrade=true`, 's'),
    );
    expect(await upgrade(before, { ...after, allowSecurityDowngrade: true })).toMatchObject({ exitCode: 0 });
  });

  it.each<[Values, Values]>([
    [{}, { ...TLS, ...SASL, ...OPTIONAL }],
    [{ ...SASL, ...OPTIONAL }, SASL],
    [SASL, { ...SASL, extraEnvVarsCM: 'more' }],
    [SASL, { extraEnvVars: [{ name: 'ZK_CLIENT_LOGIN', value: 'require' }] }],
    [
      { ...TLS, ...MUTUAL, ...KEY_STORE },
      { ...TLS, ...MUTUAL, ...ONLY_TLS },
    ],
    [
      { ...TLS, ...MUTUAL, ...ONLY_TLS },
      { ...TLS, ...MUTUAL, ...ONLY_TLS, ...KEY_STORE, existingSecret: 'config' },
    ],
  ])('from %j to %j needs no confirmation', async (before, after) => {
    expect(await upgrade(before, after)).toMatchObject({ exitCode: 0, stderr: '' });
  });
});

describe.skipIf(HELM_PATH === '')('a sync that renders the chart without a cluster', () => {
  const render = async (values: Values) =>
    extractObjects(
      parseYamlDocuments(
        await renderChartTemplates(buildValuesFromPaths({ ...values, 'managedUpgrades.enabled': true })),
      ),
    );
  const readWanted = async (values: Values) => {
    const objects = await render(values);
    return readEnvironment(objects, objects, 'zoo-zookeeper-prepare')['UPGRADE_PROTECTIONS'];
  };
  const sync = async (before: Values, after: Values) => {
    const items = (await render(before)).filter(({ kind }) => kind === 'StatefulSet').map(({ tree }) => tree);
    const session = { cluster: { get: async () => parseResources({ items }) }, now: Date.now };
    return checkProtections(session as never, 'zoo-zookeeper', String(await readWanted(after)));
  };

  it('is refused by the Job before it, until a value confirms it', async () => {
    await expect(sync({ ...TLS, ...SASL }, TLS)).rejects.toThrow(
      /clients: SASL.*allowSecurityDowngrade=true/,
    );
    await expect(sync(TLS, {})).rejects.toThrow('clients: TLS');
    expect(await readWanted({ allowSecurityDowngrade: true })).toBeUndefined();
  });

  it('may keep and add protections', async () => {
    await expect(sync({}, {})).resolves.toBeUndefined();
    await expect(sync(TLS, { ...TLS, ...SASL })).resolves.toBeUndefined();
  });
});
