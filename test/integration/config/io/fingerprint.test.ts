import { describe, expect, it } from 'vitest';
import { computeConfigFingerprint } from '../../../../src/config/io/fingerprint.ts';

const plan = (zooCfg: string, args: readonly string[], logback = '') => ({
  files: [
    { path: '/conf/zoo.cfg', mode: 0o644, content: zooCfg, onlyIfAbsent: false },
    { path: '/conf/logback.xml', mode: 0o644, content: logback, onlyIfAbsent: false },
  ],
  java: { file: '/usr/bin/java', args },
});
const baseline = plan('tickTime=2000\n', ['-Xmx1G', 'Main']);

describe('the fingerprint (hash) of the generated configuration', () => {
  it('the fingerprint has twelve hexadecimal digits and is stable for the same configuration', () => {
    expect(computeConfigFingerprint(baseline)).toMatch(/^[0-9a-f]{12}$/);
    expect(computeConfigFingerprint(plan('tickTime=2000\n', ['-Xmx1G', 'Main']))).toBe(
      computeConfigFingerprint(baseline),
    );
  });

  it('the fingerprint does not change when only the logging configuration changes', () => {
    expect(computeConfigFingerprint(plan('tickTime=2000\n', ['-Xmx1G', 'Main'], '[myid:2]'))).toBe(
      computeConfigFingerprint(baseline),
    );
  });

  it.each([
    ['a zoo.cfg value', plan('tickTime=3000\n', ['-Xmx1G', 'Main'])],
    ['a JVM flag', plan('tickTime=2000\n', ['-Xmx2G', 'Main'])],
    ['the boundary between two arguments', plan('tickTime=2000\n', ['-Xmx1GMain'])],
  ])('the fingerprint changes when zoo.cfg or the JVM arguments change (changed: %s)', (_what, other) => {
    expect(computeConfigFingerprint(other)).not.toBe(computeConfigFingerprint(baseline));
  });
});
