import { escapeAndJoinLines } from '../../util/escape.ts';

/** A Prometheus metric family: all series that share a name, a type and a help text. */
export interface MetricFamily {
  /** The full metric name, including `_total` for a counter. */
  readonly name: string;
  readonly type: 'counter' | 'gauge' | 'summary' | 'untyped';
  readonly help: string;
  readonly samples: readonly MetricSample[];
}

export interface MetricSample {
  /** The suffix to append to the metric name. Only the sum and the count of a summary have a suffix. */
  readonly suffix?: '_sum' | '_count';
  readonly labels?: Readonly<Record<string, string>>;
  readonly value: number;
}

/** The value of a metric: a single number or boolean, or a list of samples. Undefined and NaN values are omitted. */
type MetricValue =
  | number
  | boolean
  | undefined
  | readonly (Omit<MetricSample, 'value'> & { readonly value: number | undefined })[];

/**
 * Builds metric families from a table of names, values and help texts. A family is a summary if a sample has a suffix,
 * a counter if its name ends in `_total`, and otherwise a gauge.
 */
export function defineMetrics(
  definitions: Readonly<Record<string, readonly [MetricValue, string]>>,
): MetricFamily[] {
  return Object.entries(definitions).map(([name, [metricValue, help]]) => {
    const samples = typeof metricValue === 'object' ? metricValue : [{ value: Number(metricValue) }];
    const isSummary = samples.some((sample) => 'suffix' in sample);
    const hasValue = (sample: (typeof samples)[number]): sample is MetricSample =>
      !Number.isNaN(Number(sample.value ?? Number.NaN));
    return {
      name,
      type: isSummary ? 'summary' : name.endsWith('_total') ? 'counter' : 'gauge',
      help,
      samples: samples.filter(hasValue),
    };
  });
}

export function toSummarySamples(
  labels: MetricSample['labels'] & object,
  sum: number,
  count: number,
): MetricSample[] {
  return [
    { suffix: '_sum', labels, value: sum },
    { suffix: '_count', labels, value: count },
  ];
}

/**
 * Returns the single sample of a Prometheus info metric, whose value is always 1 and whose labels carry the
 * information. Undefined labels are omitted. If all labels are undefined, no sample is returned.
 */
export function toInfoSamples(labels: Readonly<Record<string, string | undefined>>): MetricSample[] {
  const definedLabels = Object.entries(labels).filter(
    (pair): pair is [string, string] => pair[1] !== undefined,
  );
  return definedLabels.length === 0 ? [] : [{ labels: Object.fromEntries(definedLabels), value: 1 }];
}

/**
 * Formats metric families in the Prometheus text format 0.0.4. If two families have the same series name, only the
 * first is written, because a duplicate makes Prometheus drop the whole scrape.
 * https://prometheus.io/docs/instrumenting/exposition_formats/
 */
export function formatExposition(families: readonly MetricFamily[]): string {
  const usedNames = new Set<string>();
  let text = '';
  for (const family of families) {
    const names = listSeriesNames(family);
    if (family.samples.length === 0 || names.some((name) => usedNames.has(name))) continue;
    for (const name of names) usedNames.add(name);
    text += formatFamily(family);
  }
  return text;
}

/** Returns the series names of a metric family. A summary has the `_sum` and `_count` series besides its own name. */
function listSeriesNames({ name, type }: MetricFamily): string[] {
  return type === 'summary' ? [name, `${name}_sum`, `${name}_count`] : [name];
}

function formatFamily({ name, type, help, samples }: MetricFamily): string {
  const helpAndTypeLines = `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n`;
  const linesBySeries = new Map<string, string>();
  for (const { suffix = '', labels, value } of samples) {
    const series = `${name}${suffix}${formatLabels(labels)}`;
    if (!linesBySeries.has(series)) linesBySeries.set(series, `${series} ${value}\n`);
  }
  return helpAndTypeLines + [...linesBySeries.values()].join('');
}

function formatLabels(labels: MetricSample['labels'] = {}): string {
  const labelPairs = Object.entries(labels).map(([name, value]) => `${name}="${escapeLabel(value)}"`);
  return labelPairs.length === 0 ? '' : `{${labelPairs.join(',')}}`;
}

const MAX_LABEL_LENGTH = 200;

/**
 * Truncates and escapes a label value for the Prometheus text format, in which only a line feed ends a line. Unpaired
 * UTF-16 surrogates are replaced, because they cannot be encoded as UTF-8.
 */
function escapeLabel(value: string): string {
  const lines = value.toWellFormed().slice(0, MAX_LABEL_LENGTH).split('\n');
  return escapeAndJoinLines(lines).replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');
}
