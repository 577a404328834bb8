import { createHistogram } from 'node:perf_hooks';
import type { Histogram } from 'node:perf_hooks';
import { collectDefaultMetrics, Registry } from '@prometheus-io/client';
import type { Gauge, Metric } from '@prometheus-io/client';
import { watchSharedTimer } from '@kiwi/kernel';

const neverMs = 2 ** 31 - 1;

/** By the middle part of the metric's name. The histogram counts microseconds. */
const lagFigures: Readonly<Record<string, (lags: Histogram) => number>> = {
  min: (lags) => lags.min,
  max: (lags) => lags.max,
  mean: (lags) => lags.mean,
  stddev: (lags) => lags.stddev,
  p50: (lags) => lags.percentile(50),
  p90: (lags) => lags.percentile(90),
  p99: (lags) => lags.percentile(99),
};

let shared: Registry | undefined;

/**
 * Registers the library's metrics of this process. All nodes of a process share them, because their
 * observers cannot be stopped, and would keep each node's registry, and so the node, in memory.
 */
export function registerProcessMetrics(registry: Registry): void {
  shared ??= collectProcessMetrics();
  for (const { name } of shared.getMetricsAsArray())
    registry.registerMetric(shared.getSingleMetric(name) as Metric);
}

/**
 * The library's monitors of the event loop would wake the process a hundred times a second. So the
 * delays come from the shared timer, when the process wakes up anyway, and utilization is left out.
 */
function collectProcessMetrics(): Registry {
  const registry = new Registry();
  collectDefaultMetrics({
    register: registry,
    eventLoopMonitoringPrecision: neverMs,
    eventLoopUtilizationTimeout: neverMs,
  });
  for (const type of ['summary', 'histogram'])
    registry.removeSingleMetric(`nodejs_eventloop_utilization_${type}`);
  const lags = createHistogram();
  watchSharedTimer((lateMs) => lags.record(Math.max(1, Math.round(1000 * lateMs))));
  const gauge = (name: string) => registry.getSingleMetric(`nodejs_eventloop_${name}`) as Gauge;
  // The library sets all these gauges when a scrape collects the first one.
  const first: Gauge & { collect?: () => void } = gauge('lag_seconds');
  const collect = first.collect;
  first.collect = () => {
    collect?.();
    for (const [name, read] of Object.entries(lagFigures)) {
      gauge(`lag_${name}_seconds`).set(lags.count === 0 ? 0 : read(lags) / 1e6);
    }
    lags.reset();
  };
  return registry;
}
