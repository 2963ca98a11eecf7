import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ResolvedConfig } from '../config/resolve.ts';
import { TLS_STEPS_PAGE } from '../config/security-rollout.ts';
import { getClientTlsMode, getQuorumTlsMode, getTlsStores } from '../config/settings/tls.ts';
import { createFinding } from '../findings/finding.ts';
import type { FindingStore } from '../findings/store.ts';
import { errorCode } from '../platform/errors.ts';
import { lookUpAddresses } from '../platform/network/hostname.ts';

/**
 * For `check --before-rollout`: judges the certificates that cert-manager can issue only after the upgrade. The chart names
 * their sides in UPGRADE_ISSUES_CERTIFICATES. A missing one is an error only if it would be mandatory at once in a running
 * ensemble, whose members and clients are not ready for it. Argo CD also runs the check before the first installation.
 */
export async function checkPendingCertificates(
  { settings, ensemble }: ResolvedConfig,
  findingStore: FindingStore,
  issuedSides: string = process.env['UPGRADE_ISSUES_CERTIFICATES'] ?? '',
  lookUp: typeof lookUpAddresses = lookUpAddresses,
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
  if (mandatory.length === 0) return;
  const headlessService = ensemble.self.host.replace(/^[^.]*\./, '');
  // Any other DNS error leaves open whether members are running.
  if ((await lookUp(headlessService).catch(errorCode)) === 'ENOTFOUND') return;
  findingStore.report(
    mandatory.map(({ side, directory }) =>
      createFinding('ZK-TLS-015', {
        subject: directory,
        problem: `cert-manager has not issued this certificate yet, but the ${side === 'client' ? 'clients' : 'members'} of a running ensemble would need it at once`,
        remedy: `enable TLS in steps (${TLS_STEPS_PAGE}); if TLS is already on, see kubectl describe certificate, and docs/security.md#rotate-the-ca`,
      }),
    ),
  );
}
