import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { planRollOut, type RollOutInput } from '../../../src/controller/plan-roll-out.ts';
import { extractObjects, type KubernetesObject } from '../../../src/manifest/objects/objects.ts';
import { listAt, valueAt, type YamlValue } from '../../../src/manifest/objects/yaml-value.ts';
import { parseResources } from '../../../src/operations/cluster/resources.ts';
import { formatDeclaredSteps } from '../../../src/operations/upgrade-status/ca-steps.ts';
import { describeAuthorities } from '../../../src/operations/upgrade-status/controller-state.ts';
import { CHART_PATH, HELM_PATH, runHelm } from '../../support/helm.ts';
import { CA_EXTENSION, createOpensslWorkspace } from '../../support/openssl.ts';
import { createSecret, runSafetyCheck } from '../../unit/controller/namespace.ts';
import { checkManifestDocuments, parseYamlDocuments } from '../../unit/manifest/manifests.ts';

const openssl = createOpensslWorkspace();

const rendered = new Map<string, Promise<KubernetesObject[]>>();

/** Renders the production values at a step such as `clientsCa 2 trust`. */
function render(step: string, ...flags: string[]): Promise<KubernetesObject[]> {
  return flags.length > 0
    ? renderAgain(step, flags)
    : rendered.getOrInsertComputed(step, () => renderAgain(step, []));
}

async function renderAgain(step: string, flags: readonly string[]) {
  const [key, generation, stage] = step.split(' ');
  const { exitCode, stdout, stderr } = await runHelm(
    ...['template', 'zk', CHART_PATH, '-f', join(CHART_PATH, 'values-production.yaml')],
    `--set=tls.certManager.clients={app},tls.certManager.${key}.generation=${generation},tls.certManager.${key}.stage=${stage}`,
    ...flags,
  );
  if (exitCode !== 0) throw new Error(stderr);
  return extractObjects(parseYamlDocuments(stdout));
}

const find = (objects: KubernetesObject[], kind: string, name: string) =>
  objects.find((object) => object.kind === kind && object.name === name)?.tree;

function listSecrets(workload: YamlValue | undefined, side: string) {
  const volumes = listAt(workload, 'spec', 'template', 'spec', 'volumes');
  const volume = volumes.find((entry) => valueAt(entry, 'name') === `tls-${side}`);
  return listAt(volume, 'projected', 'sources').map((source) => valueAt(source, 'secret'));
}

function listPods(objects: KubernetesObject[]) {
  const template = valueAt(find(objects, 'StatefulSet', 'zk'), 'spec', 'template') as { spec: object };
  const ownerReferences = [{ kind: 'StatefulSet', name: 'zk' }];
  return [0, 1, 2].map((ordinal) => ({
    spec: { ...template.spec, subdomain: 'zk-headless' },
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: `zk-${ordinal}`, ownerReferences },
  }));
}

/** Returns what the controller and the Jobs see while the StatefulSet has one step, and each pod has its own. */
async function observe(declared: string, running: readonly string[]): Promise<RollOutInput['release']> {
  const items = [find(await render(declared), 'StatefulSet', 'zk')];
  for (const [ordinal, step] of running.entries()) items.push(listPods(await render(step))[ordinal] as never);
  const { statefulsets: sets, pods } = parseResources({ items });
  return { voters: sets[0], sets, pausedSets: [], ensemble: { pods } } as never;
}

/** Runs the safety check of the revision `to`. `updatedReplicas` pods have the step `running`, and the others the first one. */
async function check(
  event: string,
  from: string,
  to: string,
  { updatedReplicas = 3, secrets = {}, running = from } = {},
) {
  const [updated, outdated] = [listPods(await render(running)), listPods(await render('quorumCa 1 done'))];
  const live = [
    ...(await render(from))
      .filter(({ kind }) => /^(StatefulSet|Service|NetworkPolicy)$/.test(kind))
      .map(({ tree }) => tree),
    ...updated.slice(0, updatedReplicas),
    ...outdated.slice(updatedReplicas),
    ...Object.entries(secrets).map(([name, text]) =>
      createSecret(name, { 'ca.crt': String(text), 'tls.key': String(text) }),
    ),
  ];
  const rendered = (await render(to)).map(({ tree }) => tree);
  const { refusal } = await runSafetyCheck(rendered, live, { event });
  if (refusal !== '') throw new Error(refusal);
}

const upgrade = check.bind(null, 'pre-upgrade');
const rollBack = (from: string, to: string, running = from) => check('pre-rollback', from, to, { running });

describe.skipIf(HELM_PATH === '')('the replacement of a private CA', () => {
  it.each([
    ['clientsCa 2 create', 'zk-server-tls', 'zk-clients-ca'],
    ['clientsCa 2 trust', 'zk-server-tls-2-cross,zk-server-tls-2', 'zk-clients-ca'],
    ['clientsCa 2 issue', 'zk-server-tls-2-cross,zk-server-tls-2', 'zk-clients-ca-2'],
    ['clientsCa 2 done', 'zk-server-tls-2', 'zk-clients-ca-2'],
    ['clientsCa 3 trust', 'zk-server-tls-3-cross,zk-server-tls-3', 'zk-clients-ca-2'],
    ['quorumCa 2 trust', 'zk-quorum-tls,zk-quorum-tls-2', 'zk-clients-ca'],
    ['quorumCa 2 issue', 'zk-quorum-tls-2,zk-quorum-tls', 'zk-clients-ca'],
    ['quorumCa 2 done', 'zk-quorum-tls-2', 'zk-clients-ca'],
  ])('at %s, the members mount %s, and %s issues for applications', async (step, mounted, issuer) => {
    const objects = await render(step);
    const side = step.startsWith('clients') ? 'client' : 'quorum';
    const names = mounted.split(',');
    expect(listSecrets(find(objects, 'StatefulSet', 'zk'), side)).toMatchObject(
      names.map((name) => ({ name })),
    );
    // They may not exist before the upgrade.
    expect(listSecrets(find(objects, 'Job', 'zk-check'), side)).toMatchObject(
      names.map(() => ({ optional: true })),
    );
    const readIssuer = (name: string) =>
      valueAt(find(objects, 'Certificate', name), 'spec', 'issuerRef', 'name');
    expect(readIssuer('zk-client-app')).toBe(issuer);
    for (const name of [...names, 'zk-client-app'])
      expect(find(objects, 'Issuer', String(readIssuer(name))), name).toBeDefined();
    const results = await checkManifestDocuments(objects.map(({ tree }) => tree));
    expect(results.map(({ findings }) => findings)).toEqual([[]]);
  });

  it('gives each generation its own subject, which the previous one cross-signs', async () => {
    const authorities = (await render('clientsCa 3 trust'))
      .filter(({ kind, name }) => kind === 'Certificate' && name.startsWith('zk-clients-ca'))
      .map(({ name, tree }) => [
        name,
        valueAt(tree, 'spec', 'commonName'),
        valueAt(tree, 'spec', 'issuerRef', 'name'),
      ]);
    expect(authorities).toEqual([
      ['zk-clients-ca-2', 'zk-clients-ca-2', 'zk-self-signed'],
      ['zk-clients-ca-3-cross', 'zk-clients-ca-3', 'zk-clients-ca-2'],
      ['zk-clients-ca-3', 'zk-clients-ca-3', 'zk-self-signed'],
    ]);
  });

  it.each([
    ['clientsCa 1 done', 'clientsCa 2 create', 0],
    ['clientsCa 2 done', 'clientsCa 3 create', 3],
    ['clientsCa 2 create', 'clientsCa 1 done', 3],
    ['quorumCa 2 trust', 'quorumCa 2 issue', 3],
    ['quorumCa 2 issue', 'quorumCa 2 issue', 1],
    ['quorumCa 2 issue', 'quorumCa 2 trust', 1],
  ])('allows going from %s to %s with %i updated pods', async (from, to, updatedReplicas) => {
    await expect(upgrade(from, to, { updatedReplicas })).resolves.toBeUndefined();
  });

  it.each([
    ['clientsCa 1 done', 'clientsCa 2 done', 3, /beginning with \S+generation=2,\S+stage=create\./],
    ['quorumCa 2 trust', 'quorumCa 2 done', 3, /beginning with \S+generation=2,\S+stage=issue\./],
    ['quorumCa 2 done', 'quorumCa 1 done', 3, /Upgrade with \S+generation=2,\S+stage=done, which/],
    ['quorumCa 2 trust', 'quorumCa 2 issue', 2, /repeat the upgrade with \S+generation=2,\S+stage=trust/],
  ])('refuses going from %s to %s with %i updated pods', async (from, to, updatedReplicas, message) => {
    await expect(upgrade(from, to, { updatedReplicas })).rejects.toThrow(message);
  });

  it('goes back from the last stage only while the old CA exists', async () => {
    await expect(upgrade('quorumCa 2 done', 'quorumCa 2 issue')).rejects.toThrow(
      'previous CA has been deleted',
    );
    await upgrade('quorumCa 2 done', 'quorumCa 2 issue', { secrets: { 'zk-quorum-ca': 'key' } });
  });

  it.each([
    ['clientsCa 2 done', 'clientsCa 2 create'],
    ['clientsCa 2 done', 'clientsCa 2 issue'],
    ['quorumCa 2 issue', 'quorumCa 1 done'],
    ['quorumCa 1 done', 'quorumCa 2 done'],
    ['quorumCa 2 trust', 'quorumCa 2 issue', 'quorumCa 1 done'],
  ])('refuses a rollback from %s to %s', async (from, to, running = from) => {
    await expect(rollBack(from, to, running)).rejects.toThrow(
      /(skips a stage|cannot go back|let it finish).*status=pending-rollback/s,
    );
  });

  it.each([
    ['quorumCa 1 done', 'quorumCa 1 done', undefined],
    ['clientsCa 2 done', 'clientsCa 2 done', undefined],
    ['clientsCa 2 issue', 'clientsCa 2 trust', undefined],
    ['quorumCa 2 trust', 'quorumCa 2 issue', undefined],
    ['quorumCa 2 done', 'quorumCa 2 issue', 'quorumCa 2 issue'],
  ])('allows a rollback from %s to %s (pods: %s)', async (from, to, running) => {
    await expect(rollBack(from, to, running)).resolves.toBeUndefined();
  });

  /** The controller has last rolled out `accepted`. */
  const plan = async (declared: string, running: readonly string[], accepted?: string) =>
    planRollOut({
      release: await observe(declared, running),
      history: [],
      hasRunningPods: false,
      acceptedCaSteps: accepted && formatDeclaredSteps((await observe(accepted, [])).voters),
    } as never);

  it.each([
    ['2 trust', '1 done'],
    ['2 done', '2 trust'],
    ['2 create', '2 issue'],
    ['2 issue', '3 create'],
  ])(
    'does not roll out clientsCa %s after %s, although the skipped stage changes no pod',
    async (declared, before) => {
      const running = `clientsCa ${before}`;
      expect(await plan(`clientsCa ${declared}`, Array(3).fill(running), running)).toEqual({
        kind: 'fail',
        message: expect.stringMatching(`Upgrade with \\S+generation=${before.replace(' ', ',\\S+stage=')},`),
      });
    },
  );

  it.each([
    ['clientsCa 1 done', 'clientsCa 1 done', /^$/],
    ['clientsCa 2 trust', 'clientsCa 2 create', /clientsCa by generation 2 is at the stage trust/],
    ['quorumCa 1 done', 'quorumCa 2 issue', /skips a stage.*Upgrade with \S+generation=2,\S+stage=issue/],
  ])('at %s with the pods of %s, status says %s', async (declared, running, expected) => {
    const { sets, ensemble } = await observe(declared, Array(3).fill(running));
    const session = { cluster: { get: async () => ({ configmaps: [] }) } };
    const lines = await describeAuthorities(session as never, { ...ensemble, statefulSet: 'zk' }, sets);
    expect(lines.join()).toMatch(expected);
  });

  it.each([
    ['quorumCa 1 done', ['quorumCa 1 done', 'quorumCa 2 issue', 'quorumCa 2 issue']],
    ['quorumCa 2 done', Array(3).fill('quorumCa 2 trust')],
    ['clientsCa 2 create', Array(3).fill('clientsCa 2 done')],
    ['clientsCa 2 done', Array(3).fill('clientsCa 1 done')],
  ])('does not roll out %s to the pods of %j, and accepts the way back', async (declared, running) => {
    const [key, generation, stage] = running[2].split(' ');
    const message = expect.stringMatching(
      `Upgrade with \\S+${key}.generation=${generation},\\S+stage=${stage},`,
    );
    expect(await plan(declared, running)).toEqual({ kind: 'fail', message });
    await upgrade(declared, running[2], { running: running[2] });
    expect(await plan(running[2], running)).toMatchObject({ kind: 'replace' });
  });

  it.each([
    ['clientsCa', ['1 done', '2 create', '2 trust', '2 issue', '2 done', '3 create', '3 trust']],
    ['quorumCa', ['1 done', '2 trust', '2 issue', '2 done', '3 trust']],
  ])('rolls out each step of %s, in both directions', async (key, steps) => {
    for (let index = 1; index < steps.length; index += 1) {
      const [before = '', after = ''] = steps.slice(index - 1).map((step) => `${key} ${step}`);
      for (const accepted of [undefined, before])
        for (const running of [
          [before, before, after],
          [before, after, after],
        ])
          for (const declared of [before, after])
            expect(await plan(declared, running, accepted)).toMatchObject({ kind: 'replace' });
      expect(await plan(before, [after, after, after], after)).toMatchObject({ kind: 'replace' });
    }
  });

  it('refuses to go on until the key has been copied', async () => {
    const trust = (secrets: object) =>
      upgrade('clientsCa 2 create', 'clientsCa 2 trust', {
        secrets: { 'zk-clients-ca-2-cross': 'key', ...secrets },
      });
    await expect(trust({})).rejects.toThrow('must have the key of zk-clients-ca-2-cross');
    await expect(trust({ 'zk-clients-ca-2': 'other' })).rejects.toThrow('must have the key');
    await trust({ 'zk-clients-ca-2': 'key' });
  });

  it('refuses to start from a CA that was lost, but not from one that was renewed', async () => {
    for (const name of ['first', 'lost']) openssl.issue(name, { extensions: [CA_EXTENSION] });
    openssl.issue('renewed', { extensions: [CA_EXTENSION], existingKeyFile: 'first.key' });
    const create = (name: string) =>
      upgrade('clientsCa 1 done', 'clientsCa 2 create', {
        secrets: { 'zk-server-tls': openssl.text('first.crt'), 'zk-clients-ca': openssl.text(`${name}.crt`) },
      });
    await expect(create('lost')).rejects.toThrow('no longer has the CA that the applications trust');
    await create('renewed');
  });

  it.each([
    ['clientsCa 1 trust', 'replicaCount=3', 'no earlier CA'],
    ['clientsCa 2 create', 'tls.certManager.issuerRef.name=mine', 'does not create this CA'],
    ['quorumCa 2 trust', 'tls.trustBundle.configMapName=all', 'tls.trustBundle would keep'],
    ['quorumCa 2 trust', 'tls.quorum.trustBundle.configMapName=old', 'tls.quorum.trustBundle would keep'],
    ['clientsCa 2 create', 'tls.client.trustBundle.configMapName=old', 'tls.client.trustBundle would keep'],
  ])('refuses %s with %s', async (step, flag, message) => {
    await expect(render(step, `--set=${flag}`)).rejects.toThrow(message);
  });
});
