import { Gauge, Registry } from '@prometheus-io/client';
import type { Metric } from '@prometheus-io/client';
import { anonymous, registerSourced } from './sourced-metric.ts';
import { metricTable } from './table/metric-table.ts';
import type { MetricsSample } from './table/metric-definition.ts';
import type { MetricsSource } from './metrics-source.ts';
import { registerProcessMetrics } from './process-metrics.ts';

export interface KiwiMetricsOptions {
  readonly source: MetricsSource;
  /** Release, shown in `kiwi_build_info`. */
  readonly version: string;
  /** Added to every metric. */
  readonly labels?: Readonly<Record<string, string | number>>;
  /** Also expose CPU, memory, garbage collection and event loop of the process. Default: true. */
  readonly processMetrics?: boolean;
}

/**
 * Kiwi's metrics in their own registry. Nothing is counted here: each scrape takes one
 * sample of the source and renders it. The source is not used before the first scrape.
 *
 * @example
 * const metrics = new KiwiMetrics({ source, version: '0.1.0' });
 * response.setHeader('content-type', metrics.contentType);
 * response.end(await metrics.scrape({ showsNames: false }));
 */
export class KiwiMetrics {
  readonly #registry = new Registry();
  /** It has the same metrics, but no text that users have chosen. */
  readonly #anonymous = new Registry();
  readonly #source: MetricsSource;
  #sample: MetricsSample | null = null;

  constructor(options: KiwiMetricsOptions) {
    this.#source = options.source;
    this.#registry.setDefaultLabels(options.labels ?? {});
    for (const definition of metricTable) {
      registerSourced(definition, this.#registry, () => this.#current());
    }
    new Gauge({
      name: 'kiwi_build_info',
      help: 'Constant 1, labelled with the release.',
      labelNames: ['version'],
      registers: [this.#registry],
    }).set({ version: options.version }, 1);
    if (options.processMetrics ?? true) registerProcessMetrics(this.#registry);

    this.#anonymous.setDefaultLabels(options.labels ?? {});
    for (const { name } of this.#registry.getMetricsAsArray()) {
      const named = metricTable.find((one) => one.name === name && one.withoutNames !== undefined);
      if (named === undefined)
        this.#anonymous.registerMetric(this.#registry.getSingleMetric(name) as Metric);
      else registerSourced(anonymous(named), this.#anonymous, () => this.#current());
    }
  }

  /** The content type of the result of `scrape`. */
  get contentType(): string {
    return this.#registry.contentType;
  }

  /**
   * All metrics at one moment, in the Prometheus text format. Without `showsNames`, no label holds
   * text that users have chosen.
   */
  async scrape({ showsNames } = { showsNames: false }): Promise<string> {
    // Before rendering, so that an error of the source is an error of the scrape.
    this.#sample = this.#take();
    return (showsNames ? this.#registry : this.#anonymous).metrics();
  }

  /** The gauges and counters, without those of feeds, indexes and shards, which take long. */
  *figures(): Generator<readonly [name: string, labels: string, value: number]> {
    const sample = this.#takeQuickly();
    for (const { name, type, labels, read } of metricTable) {
      if (type === 'histogram') continue;
      for (const [values, value] of read(sample)) {
        const pairs = labels.map((label, i) => `${label}="${values[i]}"`);
        yield [name, `{${pairs.join()}}`, value];
      }
    }
  }

  /** The open and the allowed file descriptors of the process, where the system tells them. */
  async descriptors(): Promise<(readonly [name: string, labels: string, value: number])[]> {
    const gauges = ['process_open_fds', 'process_max_fds'].flatMap(
      (name) => this.#registry.getSingleMetric(name) ?? [],
    );
    const all = await Promise.all(gauges.map((gauge) => gauge.get()));
    return all.flatMap(({ name, values }) => values.map(({ value }) => [name, '', value] as const));
  }

  /** The sample of the current scrape. */
  #current(): MetricsSample {
    this.#sample ??= this.#take();
    return this.#sample;
  }

  #take(): MetricsSample {
    const source = this.#source;
    return {
      ...this.#takeQuickly(),
      feeds: source.feeds?.(),
      indexes: source.indexes?.(),
      shards: source.shards?.(),
    };
  }

  #takeQuickly(): MetricsSample {
    return {
      raft: this.#source.raft(),
      clients: this.#source.clients(),
      commands: this.#source.commands(),
      log: this.#source.log(),
      persistence: this.#source.persistence?.(),
      backup: this.#source.backup?.(),
      following: this.#source.following?.(),
      clocks: this.#source.clocks?.(),
      comparison: this.#source.comparison?.(),
      access: this.#source.access?.(),
      data: this.#source.data?.(),
      storage: this.#source.storage?.(),
      feeds: undefined,
      indexes: undefined,
      shards: undefined,
    };
  }
}
