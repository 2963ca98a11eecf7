/** Tests which ensembles get a generated password for SASL between their members. */
import { describe, expect, it } from 'vitest';
import { isNewEnsemble } from '../../../src/controller/hooks/protections.ts';
import { extractObjects, type KubernetesObject } from '../../../src/manifest/objects/objects.ts';
import { parseResources } from '../../../src/operations/cluster/resources.ts';
import { buildValuesFromPaths, HELM_PATH, tryRenderChart, type Values } from '../../support/helm.ts';
import { parseYamlDocuments } from '../../unit/manifest/manifests.ts';
import { readEnvironment, useApiServer } from './rendered.ts';

const SECRET = 'zoo-zookeeper-quorum-password';
const OWN = { 'auth.quorum.enabled': true, 'auth.quorum.user': 'zk', 'auth.quorum.existingSecret': 'mine' };
const JAAS = { jvmFlags: '-Djava.security.auth.login.config=/jaas.conf' };
const QUORUM_TLS = { 'tls.quorum.enabled': true, 'tls.quorum.existingSecret': 'tls' };

/** Without `live`, Helm has no cluster. */
async function render(values: Values, live?: KubernetesObject[], ...flags: string[]) {
  const extraArgs = [...(live ? await useApiServer(live) : []), ...flags];
  const { exitCode, stdout, stderr } = await tryRenderChart(buildValuesFromPaths(values), { extraArgs });
  if (exitCode !== 0) throw new Error(stderr);
  return extractObjects(parseYamlDocuments(stdout));
}

const listSecrets = (objects: KubernetesObject[]) => objects.filter(({ kind }) => kind === 'Secret');
const create = (kind: string, name: string) =>
  extractObjects([{ apiVersion: 'v1', kind, metadata: { name } }]);

describe.skipIf(HELM_PATH === '')("the members' password", () => {
  it('is random, and survives an upgrade, a rendering without a cluster and a reinstallation', async () => {
    const installed = await render({}, []);
    const { ZK_QUORUM_USER, ZK_QUORUM_PASSWORD } = readEnvironment(installed);
    expect([ZK_QUORUM_USER, ZK_QUORUM_PASSWORD]).toEqual(['zk', expect.stringMatching(/^\w{32}$/)]);
    expect(readEnvironment(await render({}, []))).not.toMatchObject({ ZK_QUORUM_PASSWORD });
    for (const later of [
      await render({ ...QUORUM_TLS, extraEnvVarsCM: 'more' }, installed, '--is-upgrade'),
      await render({}),
      await render({}, listSecrets(installed)),
    ]) {
      expect(listSecrets(later)).toEqual([]);
      expect(readEnvironment(later, installed)).toMatchObject({ ZK_QUORUM_USER, ZK_QUORUM_PASSWORD });
    }
  });

  it('is not generated for members that run without it, or that a rollback could return to', async () => {
    const claim = create('PersistentVolumeClaim', 'data-zoo-zookeeper-0');
    expect(listSecrets(await render({}, await render({}), '--is-upgrade'))).toEqual([]);
    expect(listSecrets(await render({}, create('Pod', 'zoo-zookeeper-2')))).toEqual([]);
    expect(listSecrets(await render({}, claim, '--is-upgrade'))).toEqual([]);
    expect(listSecrets(await render({}, claim))).toHaveLength(1);
  });

  it.each<Values>([
    { 'auth.quorum.generatePassword': false },
    OWN,
    JAAS,
    QUORUM_TLS,
    { extraConfig: 'fips-mode=true' },
    { extraEnvVars: [{ name: 'ZK_ENSEMBLE', value: 'a;b;c' }] },
    { extraEnvVarsSecret: 'mine' },
  ])('is not generated with %j', async (values) => {
    expect(listSecrets(await render(values, []))).toEqual([]);
    const objects = await render({ ...values, 'managedUpgrades.enabled': true });
    expect(readEnvironment(objects, objects, 'zoo-zookeeper-prepare')).not.toHaveProperty(
      'UPGRADE_QUORUM_SECRET',
    );
  });

  it('is left to the Job only without a cluster', async () => {
    const readJob = async (live?: KubernetesObject[]) => {
      const objects = await render({ 'managedUpgrades.enabled': true }, live);
      return readEnvironment(objects, objects, 'zoo-zookeeper-prepare');
    };
    expect(await readJob()).toHaveProperty('UPGRADE_QUORUM_SECRET');
    expect(await readJob([])).not.toHaveProperty('UPGRADE_QUORUM_SECRET');
  });

  it('is not taken from a leftover Secret while the members run without it', async () => {
    const without = { 'auth.quorum.generatePassword': false };
    const live = [...(await render(without)), ...listSecrets(await render({}, []))];
    await expect(render({}, live, '--is-upgrade')).rejects.toThrow('Delete that Secret');
    await render(without, live, '--is-upgrade');
  });

  it('does not replace the password of members whose values were forgotten', async () => {
    const live = [...(await render(OWN)), ...listSecrets(await render({}, []))];
    await expect(render({}, live, '--is-upgrade')).rejects.toThrow('--reuse-values');
  });

  it('can be dropped from a single member, unless others join it in the same upgrade', async () => {
    const installed = await render({ replicaCount: 1 }, []);
    const drop = (replicaCount: number) =>
      render({ replicaCount, 'auth.quorum.generatePassword': false }, installed, '--is-upgrade');
    await drop(1);
    await expect(drop(3)).rejects.toThrow('could not rejoin');
  });

  it('cannot be dropped while the members use it, but can be taken over', async () => {
    const installed = await render({}, []);
    for (const values of [
      { ...OWN, 'auth.quorum.existingSecret': SECRET, 'auth.quorum.mode': 'accept' },
      OWN,
      JAAS,
    ])
      await expect(render(values, installed, '--is-upgrade')).rejects.toThrow(`existingSecret: ${SECRET}`);
    await render({ ...OWN, 'auth.quorum.existingSecret': SECRET }, installed, '--is-upgrade');
    await render(OWN, await render({}), '--is-upgrade');
  });
});

it.each([
  [[], true],
  [
    [
      { kind: 'StatefulSet', spec: {}, metadata: { name: 'zk-copy' } },
      { kind: 'Pod', metadata: { name: 'zk-copy-0' } },
    ],
    true,
  ],
  [[{ kind: 'StatefulSet', spec: {}, metadata: { name: 'zk' } }], false],
  [[{ kind: 'Pod', metadata: { name: 'zk-1' } }], false],
  [[{ kind: 'Pod', metadata: { name: 'zk-observer-0' } }], false],
])('the Job before a sync takes zk beside %j for new: %s', async (items, isNew) => {
  const session = { cluster: { get: async () => parseResources({ items }) }, now: Date.now };
  expect(await isNewEnsemble(session as never, 'zk')).toBe(isNew);
});
