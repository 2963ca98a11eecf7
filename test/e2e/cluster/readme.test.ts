import { expect, it } from 'vitest';
import { Ensemble } from '../../../scripts/lib/cluster-ensemble/ensemble.ts';
import { readDocumentedCommands, stubRegistry } from '../../support/cluster/documentation.ts';
import { useNamespace, useWriter } from '../../support/cluster/fixtures.ts';

it('the commands in the README start a three-member ensemble that loses no write during a rolling restart', async () => {
  const namespace = await useNamespace('readme');
  stubRegistry(namespace);
  const output = await namespace.shell(readDocumentedCommands('README.md', 'Three members with kustomize'));
  expect(output).toContain('3 of 3 voters');

  const ensemble = new Ensemble(namespace);
  const writer = await useWriter(ensemble);
  const before = await ensemble.pods();
  await ensemble.rollingRestart();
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
