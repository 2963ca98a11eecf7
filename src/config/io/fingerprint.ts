import { computeShortDigest } from '../../platform/crypto.ts';
import type { Plan } from '../render/plan.ts';

/**
 * Returns a short digest of the Java arguments and of the whole zoo.cfg, including comments. Members with different
 * configurations have different digests. The secrets in the input must already be masked, because an attacker could
 * otherwise test password guesses against the digest.
 */
export function computeConfigFingerprint({ files, java }: Pick<Plan, 'files' | 'java'>): string {
  const zooCfgContents = files.filter(({ path }) => path.endsWith('/zoo.cfg')).map(({ content }) => content);
  return computeShortDigest(zooCfgContents.join('') + java.args.join('\0'), 12);
}
