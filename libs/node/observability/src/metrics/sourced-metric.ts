import { Counter, Gauge, Histogram } from 'prom-client';
import type { MetricObjectWithValues, MetricValueWithName, Registry } from 'prom-client';
import type { HistogramSource } from './histogram.ts';
import type { MetricDefinition, MetricsSample, Series } from './table/metric-definition.ts';

type HistogramDefinition = Extract<MetricDefinition, { type: 'histogram' }>;

/** The metric as a caller without a login gets it. A counter adds up series with equal labels. */
export function anonymous(definition: MetricDefinition): MetricDefinition {
  if (definition.type === 'histogram' || definition.withoutNames === undefined) return definition;
  const { read, withoutNames } = definition;
  return { ...definition, read: (sample: MetricsSample) => withoutNames(read(sample)) };
}

/** Registers a metric that is kept elsewhere. Each scrape replaces prom-client's own values. */
export function registerSourced(
  definition: MetricDefinition,
  registry: Registry,
  sample: () => MetricsSample,
): void {
  if (definition.type === 'histogram') {
    return registry.registerMetric(
      new SourcedHistogram(definition, () => definition.read(sample())),
    );
  }
  const { name, help, labels, read } = definition;
  const collect = (): void => {
    metric.reset();
    // `reset` alone would leave a zero for a metric without labels.
    if (labels.length === 0) metric.remove();
    for (const [values, value] of read(sample())) {
      if (metric instanceof Gauge) metric.set(labelled(labels, values), value);
      else metric.inc(labelled(labels, values), value);
    }
  };
  const options = { name, help, labelNames: labels, registers: [registry], collect };
  const metric: Gauge | Counter =
    definition.type === 'gauge' ? new Gauge(options) : new Counter(options);
}

/** prom-client can only observe single values, so complete counts are added when it renders. */
class SourcedHistogram extends Histogram {
  readonly #definition: HistogramDefinition;
  readonly #read: () => Series<HistogramSource>;

  constructor(definition: HistogramDefinition, read: () => Series<HistogramSource>) {
    const { name, help, labels } = definition;
    super({ name, help, labelNames: labels, registers: [] });
    this.#definition = definition;
    this.#read = read;
  }

  override get(): Promise<MetricObjectWithValues<MetricValueWithName<string>>> {
    const { name, help, labels } = this.#definition;
    const values = this.#read().flatMap(([labelValues, histogram]) =>
      rows(name, labelled(labels, labelValues), histogram),
    );
    const data = { name, help, type: 'histogram', aggregator: 'sum', values };
    // prom-client declares `type` as a numeric enum that does not exist at run time, where it is
    // this string.
    return Promise.resolve(data as unknown as MetricObjectWithValues<MetricValueWithName<string>>);
  }

  /** A registry calls this for the text format. */
  getForPromString(): Promise<MetricObjectWithValues<MetricValueWithName<string>>> {
    return this.get();
  }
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
