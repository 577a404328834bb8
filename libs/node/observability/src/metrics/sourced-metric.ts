import type { Metric, MetricValueWithName, Registry } from '@prometheus-io/client';
import type { HistogramSource } from './histogram.ts';
import type { MetricDefinition, MetricsSample } from './table/metric-definition.ts';

/** The metric as a caller without a login gets it. */
export function anonymous(definition: MetricDefinition): MetricDefinition {
  if (definition.type === 'histogram' || definition.withoutNames === undefined) return definition;
  const { read, withoutNames } = definition;
  return { ...definition, read: (sample: MetricsSample) => withoutNames(read(sample)) };
}

/**
 * Registers a metric that is kept elsewhere. A registry only calls `get`. The library's own classes
 * take no complete histogram, and confuse series whose labels contain `|`.
 */
export function registerSourced(
  definition: MetricDefinition,
  registry: Registry,
  sample: () => MetricsSample,
): void {
  const { name, help, type } = definition;
  const get = () => Promise.resolve({ name, help, type, values: valuesOf(definition, sample()) });
  registry.registerMetric({ name, get } as unknown as Metric);
}

/** Prometheus refuses series with equal labels, so a counter adds them up. */
function valuesOf(
  { name, type, labels, read }: MetricDefinition,
  sample: MetricsSample,
): MetricValueWithName<string>[] {
  if (type === 'histogram')
    return read(sample).flatMap(([values, counts]) => rows(name, labelled(labels, values), counts));
  const series = new Map<string, MetricValueWithName<string>>();
  for (const [values, value] of read(sample)) {
    const key = JSON.stringify(values);
    const earlier = type === 'counter' ? (series.get(key)?.value ?? 0) : 0;
    series.set(key, { labels: labelled(labels, values), value: earlier + value });
  }
  return [...series.values()];
}

/** Accumulated buckets as Prometheus expects them, then sum and count. */
function rows(
  name: string,
  labels: Record<string, string>,
  histogram: HistogramSource,
): MetricValueWithName<string>[] {
  const buckets: MetricValueWithName<string>[] = [];
  let count = 0;
  for (let i = 0; i <= histogram.bounds.length; i += 1) {
    count += histogram.counts[i] ?? 0;
    const le = histogram.bounds[i] ?? '+Inf';
    buckets.push({ metricName: `${name}_bucket`, labels: { ...labels, le }, value: count });
  }
  return [
    ...buckets,
    { metricName: `${name}_sum`, labels, value: histogram.sum },
    { metricName: `${name}_count`, labels, value: count },
  ];
}

function labelled(names: readonly string[], values: readonly string[]): Record<string, string> {
  return Object.fromEntries(names.map((name, i) => [name, values[i] ?? '']));
}
