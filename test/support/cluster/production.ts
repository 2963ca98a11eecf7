import { expect } from 'vitest';
import type { Namespace } from '../cluster-ensemble/namespace.ts';
import { useCertManager } from './cert-manager.ts';
import { readDocumentedCommands, stubRegistry } from './documentation.ts';
import { MANAGED_FLAGS, ManagedRelease } from './managed-release.ts';

/** Follows the installation guide as printed, up to the application's pod that connects. */
export async function followInstallationGuide(namespace: Namespace): Promise<ManagedRelease> {
  const follow = (heading: string) => namespace.shell(readDocumentedCommands('docs/install.md', heading));
  await useCertManager(namespace);
  stubRegistry(namespace);
  await follow('Build the image');
  const output = await follow('Install with Helm');
  expect(output).toMatch(/^Phase:\s+Succeeded$/m);
  expect(output).toContain('3 of 3 voters');
  expect(output).not.toContain('WARNING');
  expect(await namespace.kubectl('logs', 'zk-sanity')).not.toContain('not tested');

  const release = new ManagedRelease(namespace);
  const uids = await release.uids();
  expect(await follow('Connect an application')).toContain('x509: CN=app');
  expect(await release.uids()).toEqual(uids);
  return release;
}

export async function installProduction(
  namespace: Namespace,
  ...flags: readonly string[]
): Promise<ManagedRelease> {
  await useCertManager(namespace);
  const values = '--values=chart/values-production.yaml';
  await namespace.helm('install', 'zk', 'chart', '--timeout=7m', values, ...MANAGED_FLAGS, ...flags);
  return new ManagedRelease(namespace);
}
