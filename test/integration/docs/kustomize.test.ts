/** Checks what docs/kustomize.md says about the overlay `production`, and builds the kustomization that it prints. */
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { listAt, stringAt, valueAt, type YamlValue } from '../../../src/manifest/objects/yaml-value.ts';
import { readDocumentedBlocks } from '../../support/cluster/documentation.ts';
import { createTempDirectory } from '../../support/run-program.ts';
import { KUBERNETES_MANIFESTS_DIR, listManifestFindingLines } from '../../unit/manifest/manifests.ts';
import { KUBECTL_PATH, kustomize } from '../chart/rendered.ts';

const identify = (object: YamlValue) => `${stringAt(object, 'kind')}/${stringAt(object, 'metadata', 'name')}`;
const ADDED_OBJECTS = ['Certificate/zk', 'CronJob/zk-backup', 'Service/zk-0', 'Service/zk-1', 'Service/zk-2'];

function buildPrintedOverlay(): YamlValue[] {
  const root = createTempDirectory();
  cpSync(KUBERNETES_MANIFESTS_DIR, root, { recursive: true });
  const directory = join(root, 'overlays/mine');
  mkdirSync(directory);
  const [text] = readDocumentedBlocks('docs/kustomize.md', 'Match the production values', 'yaml');
  writeFileSync(join(directory, 'kustomization.yaml'), text);
  return kustomize(directory);
}

describe.skipIf(KUBECTL_PATH === '')('the kustomization that matches the production values', () => {
  it('adds TLS, backups and member Services, which the overlay production lacks', () => {
    const production = kustomize(join(KUBERNETES_MANIFESTS_DIR, 'overlays/production')).map(identify);
    expect(production.filter((name) => ADDED_OBJECTS.includes(name))).toEqual([]);
    // The hash in the name of the ConfigMap follows the settings.
    const kept = production.filter((name) => !name.startsWith('ConfigMap/zk-config-'));
    expect(buildPrintedOverlay().map(identify)).toEqual(
      expect.arrayContaining([...kept, ...ADDED_OBJECTS, 'NetworkPolicy/zk', 'Job/zk-upgrade']),
    );
  });

  it('passes the check, uses only the pushed images, and offers clients the TLS port', async () => {
    const objects = buildPrintedOverlay();
    const find = (name: string) => objects.find((object) => identify(object) === name);
    expect(await listManifestFindingLines(objects)).toEqual([]);
    const images = JSON.stringify(objects).match(/(?<="image":")[^"]+/g);
    expect(new Set(images)).toEqual(
      new Set(['registry.example/zk-entrypoint:3.9', 'registry.example/zk-entrypoint:3.9-backup']),
    );
    for (const name of ['zk-client', 'zk-0', 'zk-1', 'zk-2']) {
      const ports = listAt(find(`Service/${name}`), 'spec', 'ports').map((port) => valueAt(port, 'port'));
      expect(ports, name).toContain(2182);
      expect(listAt(find('Certificate/zk'), 'spec', 'dnsNames')).toContain(name);
    }
    expect(stringAt(find('Certificate/zk'), 'spec', 'issuerRef', 'name')).toBe('my-issuer');
  });
});
