/** Helmfile, Argo CD and Flux compare two renderings of a release, and pass its objects and hooks through kustomize. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { extractObjects } from '../../../src/manifest/objects/objects.ts';
import {
  CHART_PATH,
  CHART_VALUE_SETS,
  fetchToolOrSkip,
  HELM_PATH,
  tryRenderChart,
} from '../../support/helm.ts';
import { isLongTestRun } from '../../support/long.ts';
import { createTempDirectory } from '../../support/run-program.ts';
import { parseYamlDocuments } from '../../unit/manifest/manifests.ts';
import { KUBECTL_PATH, kustomize, useApiServer } from './rendered.ts';

const HELM_3_PATH = fetchToolOrSkip('helm3');
const VALUE_SETS = CHART_VALUE_SETS.filter((_, index) => isLongTestRun || index % 4 === 0);
const EVERY_HOOK = {
  managedUpgrades: { enabled: true },
  persistentVolumeClaimRetentionPolicy: { enabled: true, whenScaled: 'Delete' },
  extraEnvVarsSecret: 'mine',
  backup: { enabled: true },
  restore: { from: 'latest' },
};

describe.skipIf([HELM_PATH, HELM_3_PATH, KUBECTL_PATH].includes(''))(
  'the objects and hooks of a release',
  () => {
    it.each([
      ...VALUE_SETS.map(({ name, values }) => ({ name, values, helmPath: HELM_PATH })),
      { name: 'every hook', values: EVERY_HOOK, helmPath: HELM_PATH },
      { name: 'every hook, in Helm 3', values: EVERY_HOOK, helmPath: HELM_3_PATH },
    ])(
      'are the same in an upgrade with cluster access, and kustomize accepts them (values: $name)',
      async ({ values, helmPath }) => {
        const render = async (extraArgs: readonly string[]) => {
          const { exitCode, stdout, stderr } = await tryRenderChart(values, { extraArgs, helmPath });
          expect(exitCode, stderr).toBe(0);
          return `${stdout}\n`;
        };
        const installed = parseYamlDocuments(await render([]));
        // Only with a cluster does the check of the settings know that the members' account exists.
        const live = extractObjects(installed).filter(({ kind }) => kind !== 'ServiceAccount');
        const upgraded = await render([...(await useApiServer(live)), '--is-upgrade']);
        expect(parseYamlDocuments(upgraded)).toEqual(installed);

        const directory = createTempDirectory();
        writeFileSync(join(directory, 'all.yaml'), upgraded);
        writeFileSync(join(directory, 'kustomization.yaml'), 'resources: [all.yaml]\nnamespace: other\n');
        expect(extractObjects(kustomize(directory))).toHaveLength(extractObjects(installed).length);
      },
    );
  },
);

// `helm template` always renders the first revision.
it('no template reads the revision', () => {
  const directory = join(CHART_PATH, 'templates');
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.includes('.'),
  );
  const uses = files.flatMap((name) =>
    (readFileSync(join(directory, name), 'utf8').match(/.*\.Revision.*/g) ?? []).map(
      (line) => `${name}: ${line}`,
    ),
  );
  expect(uses).toEqual([]);
});
