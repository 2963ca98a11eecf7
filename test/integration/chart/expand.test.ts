/** Tests `persistence.expandTo` in the rendered objects and in the safety check. */
import { describe, expect, it } from 'vitest';
import { listAt, stringAt, stringsAt, valueAt } from '../../../src/manifest/objects/yaml-value.ts';
import { HELM_PATH, type Values } from '../../support/helm.ts';
import { changePods, createClaim, deploy, runSafetyCheck } from '../../unit/controller/namespace.ts';
import { renderPaths } from './rendered.ts';

const BASE = { fullnameOverride: 'zk', 'observers.replicaCount': 1, 'persistence.dataLogDir.enabled': true };
const PODS = ['zk-0', 'zk-1', 'zk-2', 'zk-observer-100'];
const TO_40 = { 'persistence.expandTo': '40Gi' };

const render = (values: Values) => renderPaths({ ...BASE, ...values });
const select = async (values: Values, kind: string) =>
  (await render(values)).filter((tree) => stringAt(tree, 'kind') === kind);
const claims = (request: string, capacity = request, storageClass = 'standard', template = 'data') =>
  PODS.map((pod) => createClaim(`${template}-${pod}`, request, capacity, storageClass));

describe.skipIf(HELM_PATH === '')('persistence.expandTo', () => {
  it('changes no spec of a StatefulSet', async () => {
    const listSpecs = async (values: Values) =>
      (await select(values, 'StatefulSet')).map((set) => valueAt(set, 'spec'));
    expect(await listSpecs(TO_40)).toEqual(await listSpecs({}));
  });

  it("lets the Roles patch only the members' PVCs, and only if it is set", async () => {
    const listPatchable = async (values: Values) =>
      (await select(values, 'Role'))
        .flatMap((role) => listAt(role, 'rules'))
        .filter((rule) => /persistentvolumeclaims.*patch/.test(JSON.stringify(rule)))
        .map((rule) => stringsAt(rule, 'resourceNames').join(' '));
    const own = expect.stringMatching(/^data-zk-0( data-zk-(observer-10)?\d)+$/);
    expect(await listPatchable(TO_40)).toEqual([own, own]);
    expect(await listPatchable({})).toEqual([]);
  });

  it('needs the controller', async () => {
    await expect(render({ ...TO_40, 'managedUpgrades.enabled': false })).rejects.toThrow(
      'require managedUpgrades.enabled',
    );
  });

  it.each<[string, Values, Values, object[], RegExp]>([
    ['a larger size', {}, TO_40, claims('20Gi'), /^$/],
    ['a smaller size', {}, TO_40, claims('50Gi'), /expandTo is 40Gi.*cannot shrink. Set at least 50Gi/],
    ['a size that the provider has exceeded', {}, TO_40, claims('20Gi', '50Gi', 'fixed'), /^$/],
    ['an unchanged size after a patch by hand', TO_40, TO_40, claims('50Gi'), /^$/],
    ['a corrected typo', { 'persistence.expandTo': '40Ti' }, TO_40, claims('40Ti', '20Gi'), /^$/],
    ['a removed size', TO_40, {}, claims('40Gi'), /^$/],
    [
      'log volumes that cannot expand',
      {},
      { ...TO_40, 'persistence.dataLogDir.expandTo': '9Gi' },
      [...claims('20Gi'), ...claims('8Gi', '8Gi', 'fixed', 'data-log')],
      /PVCs data-log-zk-0.*data-log-zk-observer-100.*does not allow expansion.*Move to another StorageClass/s,
    ],
  ])('is checked while the members are down: %s', async (_, before, after, existing, refusal) => {
    const live = changePods(deploy(await render(before)), () => ({ status: { phase: 'Pending' } }));
    expect((await runSafetyCheck(await render(after), [...live, ...existing])).refusal).toMatch(refusal);
  });
});
