import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { stringAt, valueAt } from '../../../src/manifest/objects/yaml-value.ts';
import {
  CHART_PATH,
  CHART_VERSION,
  HELM_PATH,
  renderChartTemplates,
  runHelm,
  tryRenderChart,
} from '../../support/helm.ts';
import { createParentChart } from '../../support/parent-chart.ts';
import { createTempDirectory } from '../../support/run-program.ts';
import { parseYamlDocuments } from '../../unit/manifest/manifests.ts';

describe.skipIf(HELM_PATH === '')('the Helm chart', () => {
  it('the chart passes `helm lint --strict`', async () => {
    const { exitCode, stdout, stderr } = await runHelm('lint', '--strict', CHART_PATH);
    expect(exitCode, stdout + stderr).toBe(0);
  });

  it('the chart renders the same objects after `helm package`', async () => {
    const directory = createTempDirectory();
    const packaged = await runHelm('package', CHART_PATH, '-d', directory);
    expect(packaged, packaged.stderr).toMatchObject({ exitCode: 0 });
    const { stdout } = await tryRenderChart(
      {},
      { chartPath: join(directory, `zookeeper-${CHART_VERSION}.tgz`) },
    );
    expect(`${stdout}\n`).toBe(await renderChartTemplates({}));
  });

  it('when it is a subchart, the chart reads its own values and the global values from the parent chart', async () => {
    const directory = createParentChart({
      global: { imageRegistry: 'registry.example', ofAnother: { a: 1 } },
      zookeeper: { enabled: true, replicaCount: 5, persistence: { size: '5Gi' } },
    });
    const { exitCode, stdout, stderr } = await tryRenderChart({}, { chartPath: directory });
    expect(exitCode, stderr).toBe(0);
    const set = parseYamlDocuments(stdout).find((each) => stringAt(each, 'kind') === 'StatefulSet');
    expect(valueAt(set, 'metadata', 'name')).toBe('zoo-zookeeper');
    expect(valueAt(set, 'spec', 'replicas')).toBe(5);
    expect(valueAt(set, 'spec', 'template', 'spec', 'containers', 0, 'image')).toBe(
      'registry.example/zk-entrypoint:3.9',
    );
  });

  it('when it is a subchart, the chart renders nothing with zookeeper.enabled=false', async () => {
    const without = await tryRenderChart(
      {},
      { chartPath: createParentChart({ zookeeper: { enabled: false } }) },
    );
    expect([without.exitCode, without.stdout.trim()]).toEqual([0, '']);
  });

  it('the chart renders the same objects when a parent chart defines its own templates named zookeeper.*', async () => {
    const directory = createParentChart({});
    const { stdout } = await tryRenderChart({}, { chartPath: directory });
    const names = [
      'name',
      'chart',
      'labels',
      'selectorLabels',
      'image',
      'imagePullSecrets',
      'serviceAccountName',
      'storageClass',
    ];
    const others = names.map((name) => `{{ define "zookeeper.${name}" }}other chart{{ end }}`);
    writeFileSync(join(directory, 'templates/_helpers.tpl'), others.join('\n'));
    expect(await tryRenderChart({}, { chartPath: directory })).toMatchObject({ stdout, stderr: '' });
  });

  it('values that only a parent chart reads, such as url and port, are accepted in a subchart but rejected in a direct installation', async () => {
    const address = {
      url: '',
      urlOverride: 'zk:2181/a',
      port: 2181,
      hostname: 'zk',
      server: 'zk',
      nodeList: 'zk-0,zk-1',
      deploy: { enabled: true },
      anyOtherKey: 5,
    };
    const { exitCode, stderr } = await tryRenderChart(
      {},
      { chartPath: createParentChart({ zookeeper: address }) },
    );
    expect(exitCode, stderr).toBe(0);
    const standalone = await tryRenderChart(address);
    expect([...standalone.stderr.matchAll(/^- (\w+) is not a value/gm)].map(([, name]) => name)).toEqual(
      Object.keys(address).toSorted(),
    );
  });

  it.each([
    [
      'how to connect and scale',
      'managedUpgrades.enabled=false',
      ['zoo-zookeeper.shop.svc.cluster.local:2181', 'replicaCount=5', 'scale 3'],
    ],
    [
      'how to add one member at a time to a static ensemble',
      'membership=static,managedUpgrades.enabled=false',
      ['replicaCount=4'],
    ],
    ['how to get the plugin', '', ['kubectl zk status zoo-zookeeper -n shop']],
    [
      'how to reach the observers',
      'service.perMember.internal=true,observers.replicaCount=1',
      ['observers:\n  zoo-zookeeper.shop.svc.cluster.local:2181'],
    ],
    ['how to change a managed ensemble', '', ['edit the values and upgrade']],
    ['that data is lost without a volume', 'persistence.enabled=false', ['WARNING: persistence.enabled']],
    [
      'that the API server must be reachable',
      'networkPolicy.allowExternalEgress=false',
      ['WARNING: the members need the Kubernetes API'],
    ],
  ])(
    'the notes that helm install prints give the advice that fits the chosen values (advice: %s)',
    async (_, values, facts) => {
      const args = ['install', 'zoo', CHART_PATH, '--dry-run=client', '-n', 'shop', '--set', values];
      const [, notes] = (await runHelm(...args)).stdout.split('NOTES:\n');
      for (const fact of facts) expect(notes).toContain(fact);
    },
  );
});
