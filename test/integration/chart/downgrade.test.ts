/** Tests the guard against an upgrade that lets clients in without TLS or a login. */
import { describe, expect, it } from 'vitest';
import { extractObjects } from '../../../src/manifest/objects/objects.ts';
import {
  buildValuesFromPaths,
  HELM_PATH,
  renderChartTemplates,
  tryRenderChart,
  type Values,
} from '../../support/helm.ts';
import { parseYamlDocuments } from '../../unit/manifest/manifests.ts';
import { useApiServer } from './rendered.ts';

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
