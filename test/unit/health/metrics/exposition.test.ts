import { describe, expect, it } from 'vitest';
import { formatExposition, type MetricFamily } from '../../../../src/health/metrics/exposition.ts';

function createGauge(samples: MetricFamily['samples'], name = 'a'): MetricFamily {
  return { name, type: 'gauge', help: 'What it is.', samples };
}

function formatSamples(...families: MetricFamily[]): string[] {
  return formatExposition(families)
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'));
}

describe('the Prometheus text format', () => {
  it('each metric is written as a HELP line, a TYPE line and its samples', () => {
    expect(formatExposition([createGauge([{ value: 1 }])])).toBe(
      '# HELP a What it is.\n# TYPE a gauge\na 1\n',
    );
  });

  it.each([
    ['a quote', 'a"b', 'a\\"b'],
    ['a backslash', 'a\\b', 'a\\\\b'],
    ['a line feed', 'a\nb', 'a\\nb'],
    ['a backslash before an n', 'a\\nb', 'a\\\\nb'],
    ['half a surrogate pair', 'a\ud800b', 'a\ufffdb'],
    ['no other special character', 'é ${x} {}', 'é ${x} {}'],
  ])(
    'special characters in a label value are escaped, and all others are kept (case: %s)',
    (_case, value, expected) => {
      expect(formatSamples(createGauge([{ labels: { label: value }, value: 1 }]))).toEqual([
        `a{label="${expected}"} 1`,
      ]);
    },
  );

  it.each([
    [0, '0'],
    [-1.5, '-1.5'],
    [0.018, '0.018'],
    [1e21, '1e+21'],
  ])('a sample with the value %d is written as %s', (value, expected) => {
    expect(formatSamples(createGauge([{ value }]))).toEqual([`a ${expected}`]);
  });

  it('a metric without samples is left out of the output', () => {
    expect(formatExposition([createGauge([])])).toBe('');
  });

  it('a series that occurs more than once is written only once', () => {
    expect(formatSamples(createGauge([{ value: 1 }, { value: 2 }]), createGauge([{ value: 3 }]))).toEqual([
      'a 1',
    ]);
  });

  it('if a gauge named a_count collides with the _count series of a summary named a, only the metric that comes first is written', () => {
    const summary: MetricFamily = {
      ...createGauge([
        { suffix: '_sum', value: 1 },
        { suffix: '_count', value: 2 },
      ]),
      type: 'summary',
    };
    expect(formatSamples(summary, createGauge([{ value: 3 }], 'a_count'))).toEqual(['a_sum 1', 'a_count 2']);
    expect(formatSamples(createGauge([{ value: 3 }], 'a_count'), summary)).toEqual(['a_count 3']);
  });
});
