import {
  type LabeledMntrKey,
  parseJavaNumber,
  parseLabeledKey,
  parseQuotaKey,
} from '../../zookeeper/four-letter/mntr.ts';
import {
  BYTE_SIZE_SUMMARIES,
  isRegisteredAsCounter,
  MNTR_METRIC_NAMES,
  NORMALIZED_SUMMARY_NAMES,
} from '../../zookeeper/four-letter/mntr-names.ts';
import { defineMetrics, type MetricFamily, type MetricSample, toInfoSamples } from './exposition.ts';

type MntrValues = ReadonlyMap<string, string>;

/** One numeric line of `mntr`, with its key split into parts. */
interface MntrEntry {
  /**
   * The metric name: the `mntr` key without its `zk_` prefix, its statistic (such as `avg`) and its namespace or
   * learner id.
   */
  readonly name: string;
  /** The part of the key that follows the statistic, such as `fsynctime` in `zk_avg_fsynctime`. */
  readonly keyAfterStatistic?: string;
  readonly value: number;
  /** The statistic at the start of the key, such as `avg`, `sum` or `p99`. */
  readonly statistic?: string | undefined;
  /** The namespace (top-level znode) or learner (follower or observer) that the value belongs to, if any. */
  readonly labeledKey?: LabeledMntrKey | undefined;
}

/**
 * Splits an `mntr` key into its leading statistic, such as `avg` or `p99`, and the rest. ZooKeeper's AvgMinMaxCounter
 * and AvgMinMaxPercentileCounter write such keys. The corresponding `...Set` classes put a namespace or a learner id
 * right after the statistic.
 */
const STATISTIC_KEY_PATTERN = /^(avg|min|max|last|cnt|sum|p50|p90|p95|p99|p999)_(.+)$/;

function parseMntrEntry(key: string, value: number): MntrEntry {
  const quotaKey = parseQuotaKey(key);
  if (quotaKey !== undefined) return { name: quotaKey.name, value, labeledKey: quotaKey };
  const [, statistic, keyAfterStatistic = ''] = MNTR_METRIC_NAMES.has(key)
    ? []
    : (STATISTIC_KEY_PATTERN.exec(key) ?? []);
  if (statistic === undefined) return { name: key, value };
  const labeledKey = parseLabeledKey(keyAfterStatistic);
  return { name: labeledKey?.name ?? keyAfterStatistic, keyAfterStatistic, value, statistic, labeledKey };
}

/** The Prometheus series for an `mntr` entry: its family, suffix and labels, and a divisor that converts its unit. */
type PrometheusSeries = Pick<MetricFamily, 'name' | 'type'> &
  Omit<MetricSample, 'value'> & { readonly divisor?: number };

/**
 * Converts the numeric `mntr` entries to metric families. An entry is omitted if `toSeries` returns undefined for it.
 */
function convertEntries(
  mntr: MntrValues,
  toSeries: (entry: MntrEntry) => PrometheusSeries | undefined,
): MetricFamily[] {
  const convertedEntries = [...mntr].flatMap(([key, text]) => {
    const value = parseJavaNumber(text);
    if (value === undefined) return [];
    const series = toSeries(parseMntrEntry(key.slice('zk_'.length), value));
    if (series === undefined || !METRIC_NAME_PATTERN.test(series.name)) return [];
    const { name, type, divisor = 1, ...sample } = series;
    return [{ name, type, sample: { ...sample, value: value / divisor } }];
  });
  return [...Map.groupBy(convertedEntries, ({ name, type }) => `${type} ${name}`)].map(
    ([familyKey, familyEntries]) => {
      const [type, name] = familyKey.split(' ') as [MetricFamily['type'], string];
      return {
        name,
        type,
        help: 'Value reported by the mntr command.',
        samples: familyEntries.map(({ sample }) => sample),
      };
    },
  );
}

/** Matches valid Prometheus metric names. An `mntr` key that does not give a valid name is not exported. */
const METRIC_NAME_PATTERN = /^[a-zA-Z_][a-zA-Z0-9_]*$/;

/** Returns the summary series for a sum, a count or a quantile such as p999. Returns undefined for other statistics. */
function toSummarySeries(
  name: string,
  statistic: string,
  labels: MetricSample['labels'] = {},
): PrometheusSeries | undefined {
  const type = 'summary';
  if (statistic === 'sum') return { name, type, suffix: '_sum', labels };
  if (statistic === 'cnt') return { name, type, suffix: '_count', labels };
  const quantile = String(Number(statistic.replace('p', '0.')));
  return statistic.startsWith('p') ? { name, type, labels: { ...labels, quantile } } : undefined;
}

/** Converts `mntr` to `zookeeper_*` metrics that follow the Prometheus naming conventions. */
export function buildConventionalMetrics(mntr: MntrValues): MetricFamily[] {
  const toSeries = ({
    name,
    keyAfterStatistic,
    value,
    statistic,
    labeledKey,
  }: MntrEntry): PrometheusSeries | undefined => {
    const labels = labeledKey && { [labeledKey.of]: labeledKey.key };
    const knownName = statistic === undefined ? MNTR_METRIC_NAMES.get(name) : undefined;
    // Omit the metric if its value is -1, which `mntr` reports for a value that does not exist yet.
    if (value === -1) return undefined;
    if (knownName !== undefined) {
      const divisor = /_seconds(_total)?$/.test(knownName) ? 1_000 : 1;
      const type = knownName.endsWith('_total') ? 'counter' : 'gauge';
      return { name: `zookeeper_${knownName}`, type, divisor, ...(labels && { labels }) };
    }
    const baseName =
      labeledKey?.of === 'namespace' ? `namespace_${name.replace('_per_namespace', '_bytes')}` : name;
    const derivedMetric = deriveMetricName(baseName);
    // These counters of ZooKeeper 3.10 get no `_total`, so that they keep the names under which b4e852d7 exported them.
    if (statistic === undefined && /^(op_count_|ttl_node_\w+_count$)/.test(name))
      return { ...derivedMetric, type: 'counter' };
    // A single-valued key that is not in MNTR_METRIC_NAMES comes from a newer ZooKeeper version. Export it as
    // untyped, because it could be a counter or a gauge.
    if (statistic === undefined) return { ...derivedMetric, type: 'untyped' };
    const series = toSummarySeries(derivedMetric.name, statistic, labels);
    if (series !== undefined) return { ...series, divisor: statistic === 'cnt' ? 1 : derivedMetric.divisor };
    // Omit the average if the sum is exported, because rate(sum) / rate(count) gives the average for any time range.
    if (statistic === 'avg' && mntr.has(`zk_sum_${keyAfterStatistic}`)) return undefined;
    return {
      ...derivedMetric,
      name: `${derivedMetric.name}_${statistic}`,
      type: 'gauge',
      ...(labels && { labels }),
    };
  };
  // The first version of zk-entrypoint exported zk_watch_bytes as the gauge zookeeper_watches_bytes. That name is kept
  // for existing dashboards.
  const watchBytes = parseJavaNumber(mntr.get('zk_watch_bytes') ?? '');
  return [
    ...convertEntries(mntr, toSeries),
    ...defineMetrics({
      zookeeper_watches_bytes: [watchBytes, 'The watch_bytes value reported by the mntr command.'],
    }),
  ];
}

/**
 * Derives a conventional metric name from an `mntr` key. Durations are converted from milliseconds to seconds, the
 * Prometheus base unit. The `_count` suffix is removed, because it is reserved for summaries.
 */
function deriveMetricName(key: string): { readonly name: string; readonly divisor: number } {
  const knownSpelling = Object.hasOwn(NORMALIZED_SUMMARY_NAMES, key)
    ? NORMALIZED_SUMMARY_NAMES[key]
    : undefined;
  const normalizedKey = (knownSpelling ?? key)
    .toLowerCase()
    .replace(/[^a-z0-9_]/g, '_')
    .replace(/_count$/, '');
  if (DURATION_KEY_PATTERN.test(normalizedKey))
    return { name: `zookeeper_${normalizedKey.replace(/_ms$/, '')}_seconds`, divisor: 1_000 };
  return { name: `zookeeper_${normalizedKey}${BYTE_SIZE_SUMMARIES.has(key) ? '_bytes' : ''}`, divisor: 1 };
}

const DURATION_KEY_PATTERN = /_ms$|(?:^|_)time(?:_|$)|latency$|uptime$/;

/** For these metrics, ZooKeeper's Prometheus provider exports the avg, last, max and min values as separate gauges. */
const METRICS_WITH_STATISTIC_GAUGES: readonly string[] = ['latency', 'client_response_size', 'proposal_size'];

/**
 * Matches the JVM metrics that `mntr` includes if ZooKeeper's Prometheus provider is enabled, such as
 * `jvm_threads_state{state="RUNNABLE"}`.
 */
const JVM_METRIC_KEY_PATTERN = /^(jvm_\w+)\{(\w+)="([^"]*)"\}$/;

/**
 * Converts `mntr` to the metric names of ZooKeeper's PrometheusMetricsProvider, which existing dashboards use. Gauges
 * and counters keep their names. A distribution becomes a summary with `_sum` and `_count`. A value per namespace or
 * learner gets the label `key`. Some quantiles and the JVM metrics are missing, because `mntr` does not report them.
 */
export function buildProviderMetrics(mntr: MntrValues): MetricFamily[] {
  return convertEntries(mntr, ({ name, keyAfterStatistic, statistic, labeledKey }) => {
    const labels = labeledKey && { key: labeledKey.key };
    const [, jvmName, label = '', text = ''] = JVM_METRIC_KEY_PATTERN.exec(name) ?? [];
    if (jvmName !== undefined) return { name: jvmName, type: 'gauge', labels: { [label]: text } };
    if (statistic === undefined)
      return { name, type: isRegisteredAsCounter(name) ? 'counter' : 'gauge', ...(labels && { labels }) };
    const summarySeries = toSummarySeries(name, statistic, labels);
    if (METRICS_WITH_STATISTIC_GAUGES.includes(name) && summarySeries === undefined)
      return { name: `${statistic}_${name}`, type: 'gauge' };
    const series = ['p95', 'p999'].includes(statistic) ? undefined : summarySeries;
    // A quantile has no meaningful value if nothing was observed. `mntr` reports 0 then, whereas ZooKeeper's
    // Prometheus provider reports NaN. Dividing by NaN gives the provider's result.
    const isEmptyQuantile = statistic.startsWith('p') && mntr.get(`zk_cnt_${keyAfterStatistic}`) === '0';
    return series && { ...series, divisor: isEmptyQuantile ? Number.NaN : 1 };
  });
}

/**
 * Converts `mntr` to the metric names of common third-party exporters. Each key is exported unchanged and untyped,
 * along with the extra metrics that widely used alerts rely on (`zk_up == 0`, `sum(zk_server_leader) == 0`).
 */
export function buildExporterMetrics(mntr: MntrValues, hasResponded: boolean): MetricFamily[] {
  const state = mntr.get('zk_server_state');
  const version = mntr.get('zk_version');
  return [
    ...defineMetrics({
      zk_up: [mntr.size > 0, 'Whether ZooKeeper is serving, based on its response to mntr.'],
      zk_ruok: [hasResponded, 'Whether ZooKeeper responds to four-letter commands.'],
      zk_server_leader: [
        state === undefined ? undefined : state === 'leader',
        'Whether this member is the leader.',
      ],
      zk_server_state: [toInfoSamples({ state }), 'The mode of this member.'],
      zk_version: [toInfoSamples({ version }), 'The ZooKeeper version.'],
    }),
    ...[...mntr].flatMap(([name, text]): MetricFamily[] => {
      const value = parseJavaNumber(text);
      if (value === undefined || !METRIC_NAME_PATTERN.test(name)) return [];
      return [{ name, type: 'untyped', help: 'Value reported by the mntr command.', samples: [{ value }] }];
    }),
  ];
}
