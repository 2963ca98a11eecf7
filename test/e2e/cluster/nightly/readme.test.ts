import { expect, it } from 'vitest';
import { readDocumentedBlocks, readDocumentedCommands } from '../../../support/cluster/documentation.ts';
import { useNamespace, useWriter } from '../../../support/cluster/fixtures.ts';
import { Ensemble } from '../../../support/cluster-ensemble/ensemble.ts';

it('the commands for kustomize start a three-member ensemble that loses no write during a rolling restart', async () => {
  const namespace = await useNamespace('readme');
  await namespace.shell(readDocumentedBlocks('docs/kustomize.md', 'Install').join(''));

  const ensemble = new Ensemble(namespace);
  await ensemble.waitUntilHealthy();
  const writer = await useWriter(ensemble);
  const before = await ensemble.pods();
  await namespace.shell('kubectl zk restart');
  await ensemble.waitUntilHealthy();
  const after = await ensemble.pods();
  expect(after.filter(({ uid }) => before.some((pod) => pod.uid === uid))).toEqual([]);
  expect(after.map(({ restarts }) => restarts)).toEqual([0, 0, 0]);
  await writer.verifyNoWriteLost();

  // Negative control: delete one written znode, to show that the check for lost writes reports it on every member.
  const path = writer.writes[0]?.path ?? '';
  await namespace.exec('zk-0', 'zkCli.sh', 'delete', path);
  expect(await writer.findMissing()).toEqual({ 'zk-0': [path], 'zk-1': [path], 'zk-2': [path] });
});

it("the README's laptop cluster runs on one node, without a registry", async () => {
  const namespace = await useNamespace('laptop');
  // The nodes already have the image, so only the commands that would build and load it are replaced.
  const writeScript = (path: string, body: string) =>
    namespace.writeFile(path, `#!/bin/sh\n${body}\n`, 0o755);
  writeScript('scripts/build-image', '[ "$*" = "--engine docker" ]');
  writeScript('bin/kind', '[ "$*" = "create cluster" ] || [ "$*" = "load docker-image zk-entrypoint:3.9" ]');
  const nodes = await namespace.get<{ items: { metadata: { name: string } }[] }>('nodes');
  const selector = JSON.stringify({ 'kubernetes.io/hostname': nodes.items.at(-1)?.metadata.name });
  const helm = (await namespace.shell('command -v helm')).trim();
  writeScript('bin/helm', `exec '${helm}' "$@" --set-json 'nodeSelector=${selector}'`);
  expect(await namespace.shell(readDocumentedCommands('README.md', 'A laptop cluster'))).toContain(
    '3 of 3 voters',
  );
});
