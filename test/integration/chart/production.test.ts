import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { extractObjects, type KubernetesObject } from '../../../src/manifest/objects/objects.ts';
import { listAt, valueAt } from '../../../src/manifest/objects/yaml-value.ts';
import { CHART_PATH, HELM_PATH, runHelm, tryRenderChart } from '../../support/helm.ts';
import { createParentChart } from '../../support/parent-chart.ts';
import { checkManifestDocuments, parseYamlDocuments } from '../../unit/manifest/manifests.ts';

const FILE = join(CHART_PATH, 'values-production.yaml');
const WITH_APP = '--set=tls.certManager.clients={app}';

async function render(release: string, ...flags: string[]) {
  const { exitCode, stdout, stderr } = await runHelm('template', release, CHART_PATH, '-f', FILE, ...flags);
  if (exitCode !== 0) throw new Error(stderr);
  return extractObjects(parseYamlDocuments(stdout));
}

const listNames = (objects: KubernetesObject[]) => objects.map(({ kind, name }) => `${kind}/${name}`);
const listIssuers = (objects: KubernetesObject[]) =>
  Object.fromEntries(
    objects
      .filter(({ kind }) => kind === 'Certificate')
      .map(({ name, tree }) => [name, valueAt(tree, 'spec', 'issuerRef', 'name')]),
  );

function findTlsSources(objects: KubernetesObject[], side: string) {
  const { tree } = objects.find(({ kind }) => kind === 'StatefulSet') ?? {};
  const volumes = listAt(tree, 'spec', 'template', 'spec', 'volumes');
  const volume = volumes.find((entry) => valueAt(entry, 'name') === `tls-${side}`);
  return valueAt(volume, 'projected', 'sources');
}

describe.skipIf(HELM_PATH === '')('the production values', () => {
  it('pass the manifest check without a finding', async () => {
    const results = await checkManifestDocuments((await render('zk')).map(({ tree }) => tree));
    expect(results.map(({ findings }) => findings)).toEqual([[]]);
  });

  it("keep the members' CA apart from the clients' issuer", async () => {
    const members = { 'zk-quorum-ca': 'zk-self-signed', 'zk-quorum-tls': 'zk-quorum-ca' };
    expect(listIssuers(await render('zk', WITH_APP))).toEqual({
      ...members,
      'zk-clients-ca': 'zk-self-signed',
      'zk-server-tls': 'zk-clients-ca',
      'zk-client-app': 'zk-clients-ca',
    });
    expect(listIssuers(await render('zk', WITH_APP, '--set=tls.certManager.issuerRef.name=company'))).toEqual(
      {
        ...members,
        'zk-server-tls': 'company',
        'zk-client-app': 'company',
      },
    );
  });

  it('name no host twice, which cert-manager refuses', async () => {
    const names = ['zk.example.org', 'zk.default.svc.cluster.local', 'zk.example.org'];
    const objects = await render('zk', `--set=tls.certManager.extraDnsNames={${names}}`);
    const dnsNames = listAt(objects.find(({ name }) => name === 'zk-server-tls')?.tree, 'spec', 'dnsNames');
    expect(dnsNames).toEqual(expect.arrayContaining(names));
    expect(dnsNames).toEqual([...new Set(dnsNames)]);
  });

  it('add only a Certificate for an application', async () => {
    const before = (await render('zk')).map(({ tree }) => JSON.stringify(tree));
    const changed = (await render('zk', WITH_APP)).filter(
      ({ tree }) => !before.includes(JSON.stringify(tree)),
    );
    expect(listNames(changed)).toEqual(['Certificate/zk-client-app']);
  });

  it.each([
    ['client', 'zk-server-tls', 'quorum'],
    ['quorum', 'zk-quorum-tls', 'client'],
  ])('apply the trust bundle of tls.%s to that side only', async (side, secret, otherSide) => {
    const before = await render('zk');
    const objects = await render('zk', `--set=tls.${side}.trustBundle.configMapName=cas`);
    expect(findTlsSources(objects, side)).toEqual([
      { secret: { name: secret, items: ['tls.crt', 'tls.key'].map((key) => ({ key, path: key })) } },
      { configMap: { name: 'cas', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
    ]);
    expect(findTlsSources(objects, otherSide)).toEqual(findTlsSources(before, otherSide));
    expect(JSON.stringify(objects)).not.toContain('ZK_TLS_CA');
    const results = await checkManifestDocuments(objects.map(({ tree }) => tree));
    expect(results.map(({ findings }) => findings)).toEqual([[]]);
  });

  it('give key stores only to the applications', async () => {
    const keystores = { jks: { create: true, passwordSecretRef: { name: 'stores', key: 'password' } } };
    const flag = `--set-json=tls.certManager.keystores=${JSON.stringify(keystores)}`;
    const found = (await render('zk', WITH_APP, flag)).filter(({ tree }) =>
      valueAt(tree, 'spec', 'keystores'),
    );
    expect(found).toMatchObject([{ name: 'zk-client-app', tree: { spec: { keystores } } }]);
  });

  it("order the CAs for Argo CD, unless the user has chosen the release's wave", async () => {
    const WAVE = 'argocd.argoproj.io/sync-wave';
    const listWaves = async (...flags: string[]) =>
      (await render('zk', ...flags)).flatMap(({ kind, name, tree }) => {
        const wave = valueAt(tree, 'metadata', 'annotations', WAVE);
        return wave === undefined ? [] : [[`${kind}/${name}`, wave]];
      });
    expect(Object.fromEntries(await listWaves())).toEqual({
      'Issuer/zk-self-signed': '-3',
      'Certificate/zk-clients-ca': '-2',
      'Certificate/zk-quorum-ca': '-2',
      'Issuer/zk-clients-ca': '-1',
      'Issuer/zk-quorum-ca': '-1',
    });
    const waves = await listWaves(`--set-json=commonAnnotations={"${WAVE}":"-5"}`);
    expect(new Set(waves.map(([, wave]) => wave))).toEqual(new Set(['-5']));
  });

  it.each([
    'duration=1h',
    'renewBefore=2159h',
    'duration=010h,tls.certManager.renewBefore=9h',
    'duration=4000h,tls.certManager.renewBefore=2160h',
  ])('accept tls.certManager.%s', async (flag) => {
    expect(listNames(await render('zk', `--set=tls.certManager.${flag}`))).toContain(
      'Certificate/zk-server-tls',
    );
  });

  it('give two releases no common object', async () => {
    const first = listNames(await render('zk', WITH_APP));
    expect(listNames(await render('orders', WITH_APP)).filter((name) => first.includes(name))).toEqual([]);
  });

  it('work in a parent chart', async () => {
    const zookeeper = { ...parse(readFileSync(FILE, 'utf8')), fullnameOverride: '' };
    const { stdout, stderr } = await tryRenderChart({}, { chartPath: createParentChart({ zookeeper }) });
    expect(stdout, stderr).toContain('secretName: zoo-zookeeper-quorum-tls');
  });

  it('work without cert-manager if the Secrets exist', async () => {
    const flag =
      '--set=tls.certManager.enabled=false,tls.client.existingSecret=a,tls.quorum.existingSecret=b';
    expect(listNames(await render('zk', flag)).join()).not.toMatch(/Certificate|Issuer/);
  });

  it.each([
    ['--api-versions=apps/v1/StatefulSet', 'cert-manager is not installed'],
    ['--set=tls.certManager.clients={zk}', 'could not tell that application from the members'],
    ['--set=tls.certManager.clients={My App}', 'pattern'],
    [`${WITH_APP},tls.client.existingSecret=mine`, 'tls.certManager.clients requires'],
    ['--set=tls.certManager.issuerRef.kind=ClusterIssuer', 'issuerRef.name is not set'],
    ['--set=tls.trustBundle.configMapName=a,tls.quorum.trustBundle.configMapName=b', 'are both set'],
    [
      '--set=tls.quorum.trustBundle.configMapName=a,tls.quorum.enabled=false',
      'tls.quorum.trustBundle.configMapName has no effect',
    ],
    [
      '--set=tls.client.trustBundle.configMapName=a,tls.client.existingSecretKeystoreKey=store.jks',
      'tls.client.trustBundle.configMapName has no effect',
    ],
    ['--set=tls.certManager.privateKey.size=4096', 'does not fit the algorithm ECDSA'],
    ['--set=tls.certManager.duration=0h', 'duration is 0h'],
    ['--set=tls.certManager.duration=00h', 'duration is 00h'],
    ['--set=tls.certManager.duration=2562048h', 'duration is 2562048h'],
    [`--set=tls.certManager.duration=${'9'.repeat(30)}h`, 'duration is 999'],
    ['--set=tls.certManager.renewBefore=0h', 'renewBefore is 0h'],
    ['--set=tls.certManager.renewBefore=2160h', 'renewBefore is 2160h'],
    ['--set=tls.certManager.duration=24h,tls.certManager.renewBefore=360h', 'renewBefore is 360h'],
    ['--set=tls.certManager.keystores.jks.create=true', 'passwordSecretRef'],
    ['--set=tls.certManager.keystores.pkcs12.passwordSecretRef.name=stores', 'missing propert'],
    [`--set=tls.certManager.commonName=${'z'.repeat(65)}`, 'at most 64'],
  ])('are refused with %s', async (flag, message) => {
    await expect(render('zk', flag)).rejects.toThrow(message);
  });
});
