/**
 * Parses a `mntr` response into a map. Lines that are not `zk_KEY<TAB>VALUE` are skipped, so an error or another
 * program's response gives an empty map. If a key appears more than once, its last value is used. Never throws.
 *
 * With PrometheusMetricsProvider, ZooKeeper uses other keys, such as `zk_fsynctime_sum` for `zk_sum_fsynctime`. This
 * function converts such keys to the keys of the default metrics provider.
 */
export function parseMntr(text: string): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  const summaryNames = new Set<string>();
  for (const line of text.split('\n')) {
    const tabIndex = line.indexOf('\t');
    if (tabIndex <= 3 || !line.startsWith('zk_')) continue;
    values.set(
      normalizeKey(line.slice(0, tabIndex), summaryNames),
      normalizeNumber(line.slice(tabIndex + 1).trim()),
    );
  }
  return values;
}

/**
 * Converts an `mntr` key from the format of PrometheusMetricsProvider to the format of the default provider. A key
 * that ends in `_sum` or `_count` is converted only if it belongs to a summary. `summaryNames` collects the names of
 * the summaries from their quantile keys, which PrometheusMetricsProvider.dump writes before the sum and the count.
 */
function normalizeKey(key: string, summaryNames: Set<string>): string {
  if (key.endsWith('"}')) return normalizeLabeledKey(key, summaryNames);
  const [, baseName = '', suffix] = summaryNames.size === 0 ? [] : (SUMMARY_KEY_PATTERN.exec(key) ?? []);
  return summaryNames.has(baseName)
    ? `zk_${STATISTIC_PREFIX_BY_SUFFIX[suffix as SummarySuffix]}_${baseName}`
    : key;
}

type SummarySuffix = 'sum' | 'count';
const SUMMARY_KEY_PATTERN = /^zk_(.+)_(sum|count)$/;
const STATISTIC_PREFIX_BY_SUFFIX: Readonly<Record<SummarySuffix, string>> = { sum: 'sum', count: 'cnt' };

function normalizeLabeledKey(key: string, summaryNames: Set<string>): string {
  const [, name = '', label, quantile] =
    /^zk_(\w+)\{(?:key="(.*)",)?quantile="0\.(\d{1,3})"\}$/.exec(key) ??
    /^zk_(\w+)\{key="(.*)"\}$/.exec(key) ??
    [];
  if (name === '') return key;
  const labelPrefix = label === undefined ? '' : `${label}_`;
  if (quantile !== undefined) {
    summaryNames.add(name);
    return `zk_p${quantile.padEnd(2, '0')}_${labelPrefix}${name}`;
  }
  const [, baseName = '', suffix] = SUMMARY_KEY_PATTERN.exec(`zk_${name}`) ?? [];
  return summaryNames.has(baseName)
    ? `zk_${STATISTIC_PREFIX_BY_SUFFIX[suffix as SummarySuffix]}_${labelPrefix}${baseName}`
    : `zk_${labelPrefix}${name}`;
}

/**
 * Removes the floating-point notation that PrometheusMetricsProvider uses for every number. `3.0` becomes `3`, and
 * `1.2E7` becomes `12000000`.
 */
function normalizeNumber(text: string): string {
  return /^-?\d{1,17}\.\d{1,17}(?:E-?\d{1,3})?$/.test(text) ? String(Number(text)) : text;
}

/** Parses the output of Java's Long.toString or Double.toString. Returns undefined for any other text. */
export function parseJavaNumber(text: string): number | undefined {
  return /^-?\d{1,20}(?:\.\d{1,20})?(?:[eE][-+]?\d{1,3})?$/.test(text) ? Number(text) : undefined;
}

/**
 * The parts of an `mntr` key for a metric that ZooKeeper keeps per learner (follower or observer) or per namespace
 * (top-level znode).
 */
export interface LabeledMntrKey {
  /** The metric name, without `zk_` and without a statistic prefix such as `avg_`. */
  readonly name: string;
  /** The name of the Prometheus label whose value is `key`. */
  readonly of: 'namespace' | 'learner';
  /** The namespace, or the server id of the learner. */
  readonly key: string;
}

const PER_NAMESPACE_KEY_PATTERN =
  /^(.*)_((?:read|write|quota_(?:count|bytes)_(?:limit|usage)|quota_exceeded_error)_per_namespace)$/;
const PER_LEARNER_KEY_PATTERN =
  /^(\d{1,20})_(learner_handler_qp_size|learner_handler_qp_time_ms|ack_latency)$/;

/**
 * Splits a per-learner or per-namespace key into its metric name and its label (see the metric sets in ServerMetrics,
 * QuotaMetricsUtils). A namespace is the first component of a znode path. Clients choose the namespace, so it must be
 * used only as a label value, never in a metric name.
 */
export function parseLabeledKey(key: string): LabeledMntrKey | undefined {
  const [, namespace, namespaceMetric] = PER_NAMESPACE_KEY_PATTERN.exec(key) ?? [];
  if (namespace !== undefined && namespaceMetric !== undefined)
    return { name: namespaceMetric, of: 'namespace', key: namespace };
  const [, learnerId, learnerMetric] = PER_LEARNER_KEY_PATTERN.exec(key) ?? [];
  return learnerId === undefined || learnerMetric === undefined
    ? undefined
    : { name: learnerMetric, of: 'learner', key: learnerId };
}

/**
 * Splits the `mntr` key of a quota metric into the metric name and the namespace. Returns undefined for any other
 * key. A quota metric is never a summary, so a leading `sum_` in such a key is part of the namespace's name.
 */
export function parseQuotaKey(key: string): LabeledMntrKey | undefined {
  const metric = parseLabeledKey(key);
  return metric?.name.startsWith('quota_') ? metric : undefined;
}

/**
 * Removes the per-namespace lines from a `mntr` response. ZooKeeper writes up to 14 such lines for each top-level
 * znode, so a thousand such znodes would crowd out all other metrics.
 */
export function removePerNamespaceLines(response: string): string {
  const lines = response.split('\n');
  return lines.filter((line) => !line.includes('_per_namespace')).join('\n');
}
