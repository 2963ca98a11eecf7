import { dirname } from 'node:path';
import type { ResolvedConfig } from '../../config/resolve.ts';
import { createFinding, type Finding } from '../../findings/finding.ts';
import { nearestExistingPath } from '../../platform/fs/paths.ts';
import { probeFileMode } from '../../platform/fs/probe-write.ts';
import { formatMode } from '../../util/units.ts';

const OWNER_ONLY = 0o600;
const OTHERS_MAY_READ = 0o004;

/** Checks that the generated files with secrets can be kept from other users. A volume with a fixed mode may not allow that. */
export function checkSecretFiles({ plan, settings }: ResolvedConfig): Finding[] {
  const privateFiles = plan.files.filter(({ mode }) => mode === OWNER_ONLY).map(({ path }) => path);
  // The zoo.cfg for dynamic membership adds only the digest of a random password to the one in ZK_CONF_DIR.
  const hasSecretKey = privateFiles.includes(`${settings.confDir}/zoo.cfg`);
  const directories = [
    ...privateFiles.filter((path) => hasSecretKey || !path.endsWith('/zoo.cfg')).map(dirname),
    ...((settings.tlsDir ?? settings.quorumTlsDir) === undefined ? [] : [settings.tlsWorkDir]),
  ];
  return [...new Set(directories.map(nearestExistingPath))].flatMap((directory) => {
    const { mode = OWNER_ONLY, refusesChmod } = probeFileMode(directory) ?? {};
    if ((mode & OTHERS_MAY_READ) === 0) return [];
    // Earlier versions started where chmod is merely ignored, so an upgrade must not stop those members.
    return createFinding(refusesChmod ? 'ZK-VOLUME-077' : 'ZK-VOLUME-078', {
      subject: directory,
      problem: `the volume ${refusesChmod ? 'refuses' : 'ignores'} chmod and gives each file the mode ${formatMode(mode)}, so every user could read the secrets in the configuration there`,
      remedy: `mount it with the options uid=${process.getuid?.()},file_mode=0600,dir_mode=0700 (mountOptions of the StorageClass or PersistentVolume), or use another volume for this directory`,
    });
  });
}
