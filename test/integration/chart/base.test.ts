import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { listTreeDifferences } from '../../support/differences.ts';
import { fetchToolOrSkip, HELM_PATH, renderChartTemplates } from '../../support/helm.ts';
import { KUBERNETES_MANIFESTS_DIR, parseYamlDocuments } from '../../unit/manifest/manifests.ts';
import { nameOf } from './changes.ts';

const kubectl = fetchToolOrSkip('kubectl');

/** The expected differences between the chart and the kustomize base, each with its reason. */
const EXPECTED_DIFFERENCES: readonly (readonly [pattern: RegExp, reason: string])[] = [
  [/^-?NetworkPolicy\//, 'the chart builds its rules from its values and its own labels'],
  [/^Pod\/zk-sanity\b/, '`helm test` runs it; kustomize has no tests'],
  [
    /\.metadata\.namespace: default$/,
    'Helm renders the namespace, and the kustomize base gets it from kubectl -n',
  ],
  [
    /\.metadata\.labels\.(helm\.sh\/chart|app\.kubernetes\.io\/(managed-by|version|component|instance)): /,
    'Helm’s labels',
  ],
  [
    /(matchLabels|spec\.selector)\.app\.kubernetes\.io\/(instance|component): /,
    'a namespace can contain several releases, and observers have a separate StatefulSet',
  ],
  [
    /\.containers\[zookeeper\]\.(env\[ZK_\w+\]|envFrom)|^-ConfigMap\/zk-config\.metadata\.annotations|^-?ConfigMap\/zk-bootstrap/,
    'the settings of a revision are in the pod template of the chart, and in a generated ConfigMap of the base',
  ],
  [
    /\.labels\.zk-ensemble$/,
    'it tells the ensembles of kustomize apart, as the label `instance` does for Helm',
  ],
  [
    /\.annotations.*zk-entrypoint\/immutable-values/,
    'only the chart has guards, which compare the next upgrade with it',
  ],
  [/\.env\[ENSEMBLE_HAS_SERVED\]/, 'only the chart has the controller, which records it'],
  [/\.env\[QUORUM_LOGIN_SOURCE\]/, "only the chart generates the members' password"],
  [/\.imagePullPolicy: IfNotPresent$/, 'Kubernetes’ own default for a tag'],
  [/^Service\/zk\.metadata\.name: zk$/, 'the client Service is named after the release, as in other charts'],
];

it.skipIf(HELM_PATH === '' || kubectl === '')(
  'the Helm chart and the kustomize base render the same objects, apart from a list of expected differences',
  async () => {
    const base = spawnSync(kubectl, ['kustomize', join(KUBERNETES_MANIFESTS_DIR, 'base')], {
      encoding: 'utf8',
    });
    expect(base.status, base.stderr).toBe(0);
    const [baseObjects, chartObjects] = [
      base.stdout.replaceAll(/zk-config-\w+/g, 'zk-config'),
      await renderChartTemplates({
        fullnameOverride: 'zk',
        managedUpgrades: { enabled: false },
        safetyCheck: { enabled: false },
      }),
    ].map((text) =>
      Object.fromEntries(
        parseYamlDocuments(text).map((object) => [nameOf(object).replace('zk-client', 'zk'), object]),
      ),
    );
    const found = listTreeDifferences(baseObjects, chartObjects);
    expect(
      found.filter((difference) => !EXPECTED_DIFFERENCES.some(([pattern]) => pattern.test(difference))),
    ).toEqual([]);
    expect(
      EXPECTED_DIFFERENCES.filter(([pattern]) => !found.some((difference) => pattern.test(difference))),
    ).toEqual([]);
  },
);
