import { describe, expect, it } from 'vitest';
import { createFinding } from '../../../src/findings/finding.ts';
import { formatCheckResults } from '../../../src/manifest/report.ts';
import type { CheckResult, PodFinding } from '../../../src/manifest/result.ts';

const createWarning = (...pods: readonly string[]): PodFinding => ({
  ...createFinding('ZK-PURGE-001', { subject: 'X', problem: 'is y', remedy: 'set z' }),
  ...(pods.length === 0 ? {} : { pods }),
});
const error: PodFinding = createFinding('ZK-VOLUME-001', { subject: 'V', problem: 'is w', remedy: 'set u' });

const createResult = (findings: readonly PodFinding[], ours = true) =>
  ({
    title: 'StatefulSet/zk',
    ours,
    checked: ours,
    access: [],
    pods: ['zk-0', 'zk-1'],
    findings,
  }) as unknown as CheckResult;
const format = (...results: readonly CheckResult[]) => formatCheckResults(results);

describe('the text report of check --manifest', () => {
  it('the summary says that the pods would start if there are no errors or warnings', () => {
    expect(format(createResult([]))).toEqual(['StatefulSet/zk: 2 pods would start (0 errors, 0 warnings)']);
  });

  it('a warning that applies to every pod is printed once, and a pod-specific warning is printed below the names of the affected pods', () => {
    expect(
      format(
        createResult([
          createWarning('zk-0', 'zk-1'),
          createWarning(),
          createWarning('zk-1'),
          createWarning('zk-1'),
        ]),
      ),
    ).toEqual([
      'warning ZK-PURGE-001 X: is y; set z',
      'zk-0, zk-1:',
      '  warning ZK-PURGE-001 X: is y; set z',
      'zk-1:',
      '  warning ZK-PURGE-001 X: is y; set z',
      '  warning ZK-PURGE-001 X: is y; set z',
      'StatefulSet/zk: 2 pods would start (0 errors, 4 warnings)',
    ]);
  });

  it('the summary says that the pods would not work if there is an error', () => {
    expect(format(createResult([error]))).toEqual([
      'error ZK-VOLUME-001 V: is w; set u',
      'StatefulSet/zk: 2 pods would not work (1 error, 0 warnings)',
    ]);
  });

  it('the report marks a skipped workload as "not checked" and separates workloads with an empty line', () => {
    expect(format(createResult([], false), createResult([]))).toEqual([
      'StatefulSet/zk: not checked',
      '',
      'StatefulSet/zk: 2 pods would start (0 errors, 0 warnings)',
    ]);
  });
});
