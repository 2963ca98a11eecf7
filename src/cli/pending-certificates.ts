import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ResolvedConfig } from '../config/resolve.ts';
import { TLS_STEPS_PAGE } from '../config/security-rollout.ts';
import { getClientTlsMode, getQuorumTlsMode, getTlsStores } from '../config/settings/tls.ts';
import { createFinding } from '../findings/finding.ts';
import type { FindingStore } from '../findings/store.ts';
import { discoverPeersByDns } from '../quorum/io/query-peers.ts';

const DISCOVERY_TIMEOUT_MS = 5_000;

/**
 * For `check --before-rollout`: judges the certificates that cert-manager can issue only after the upgrade. The chart names
 * their sides in UPGRADE_ISSUES_CERTIFICATES. A missing one is an error only if it would be mandatory at once in a running
 * ensemble, whose members and clients are not ready for it. Argo CD also runs the check before the first installation.
 */
export async function checkPendingCertificates(
  { settings, ensemble }: ResolvedConfig,
  findingStore: FindingStore,
  issuedSides: string = process.env['UPGRADE_ISSUES_CERTIFICATES'] ?? '',
  isRunning: () => Promise<boolean> = async () =>
    (await discoverPeersByDns(ensemble.self, settings, DISCOVERY_TIMEOUT_MS, DISCOVERY_TIMEOUT_MS)).length >
    0,
): Promise<void> {
  const pending = getTlsStores(settings).filter(
    ({ side, directory }) => issuedSides.split(',').includes(side) && !existsSync(join(directory, 'tls.crt')),
  );
  const missingFiles = findingStore.findings.filter(
    ({ code, subject }) => code === 'ZK-TLS-015' && pending.some(({ directory }) => directory === subject),
  );
  if (missingFiles.length === 0) return;
  findingStore.replace(missingFiles, []);
  const mandatory = pending.filter(({ side }) =>
    side === 'client'
      ? getClientTlsMode(settings) === 'tls'
      : getQuorumTlsMode(settings) !== 'accept' && ensemble.members.length > 1,
  );
  if (mandatory.length === 0 || !(await isRunning())) return;
  findingStore.report(
    mandatory.map(({ side, directory }) =>
      createFinding('ZK-TLS-015', {
        subject: directory,
        problem: `cert-manager has not issued this certificate yet, but the ${side === 'client' ? 'clients' : 'members'} of the running ensemble would need it at once`,
        remedy: `enable TLS in steps (${TLS_STEPS_PAGE}); if TLS is already on, see kubectl describe certificate, and docs/security.md#rotate-the-ca`,
      }),
    ),
  );
}
