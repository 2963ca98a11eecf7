import { expect, it } from 'vitest';
import { explainLostPassword } from '../../../src/config/lost-password.ts';
import { type ConfiguredSteps, validateSecuritySteps } from '../../../src/config/security-rollout.ts';
import { formatFindingLine } from '../../../src/findings/finding.ts';

const HOLDER = { member: { host: 'zk-1.zk-headless' }, status: { quorumLogin: 'require' } } as const;
const SILENT = { member: { host: 'zk-0.zk-headless' } };

function start(quorumLogin: ConfiguredSteps['quorumLogin'], peers: (typeof SILENT)[], source?: string) {
  const steps = { quorumTls: 'plain', quorumLogin } as const;
  const findings = validateSecuritySteps(steps, { quorumLogin: 'require' }, [], 3);
  return explainLostPassword(findings, steps, peers, source).map(formatFindingLine).join();
}

it('a member without its password names the Secret, and a member that still has the password', () => {
  expect(start('off', [SILENT, HOLDER], 'db/zk-quorum-password')).toMatch(
    /Secret zk-quorum-password: it is missing.*-n db exec zk-1 .* && kubectl -n db create secret generic zk-quorum-password /,
  );
});

it('offers a new password only if no member has the old one', () => {
  expect(start('off', [SILENT], 'db/zk-quorum-password')).toMatch(/all members: password=\$\(openssl rand/);
});

it('a skipped step stays one if the chart names no Secret, or the member has credentials', () => {
  expect(start('off', [HOLDER])).toContain('skips a step');
  expect(start('accept', [HOLDER], 'db/zk-quorum-password')).toContain('skips a step');
  expect(start('require', [HOLDER], 'db/zk-quorum-password')).toBe('');
});
