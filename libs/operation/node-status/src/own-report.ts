import { readinessJson, statusJson } from '@kiwi/admin-api';
import type { AdminPort, Condition } from '@kiwi/admin-api';
import { metricsOf } from '@kiwi/admin-api/health';
import type { ProcessReport, Series } from '@kiwi/admin-api/health';
import type { Clock } from '@kiwi/kernel';
import type { KiwiMetrics } from '@kiwi/observability';
import type { Readiness } from './readiness.ts';

/** An open console asks every second. */
const probeAgeMsMax = 3_000;
/** Counting them lists a directory with an entry for each client. */
const descriptorsEveryMs = 10_000;

interface Sources {
  readonly admin: Pick<AdminPort, 'status' | 'members'>;
  readonly readiness: Pick<Readiness, 'probe' | 'estimate'>;
  readonly metrics: Pick<KiwiMetrics, 'figures' | 'descriptors'>;
  readonly clock: Pick<Clock, 'now'>;
}

/**
 * The report of this process, as `kiwi doctor` would collect it. It must be there at once, so the
 * parts that take time come from a probe that the previous report has started.
 */
export class OwnReport {
  readonly #sources: Sources;
  #probed: { atMs: number; condition: Condition } | null = null;
  #descriptors: { atMs: number; series: readonly Series[] } = { atMs: -Infinity, series: [] };
  #isProbing = false;

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  take(): ProcessReport {
    const { admin, readiness, metrics, clock } = this.#sources;
    const isFresh = this.#probed !== null && clock.now() - this.#probed.atMs < probeAgeMsMax;
    const probed = isFresh ? this.#probed : null;
    if (!this.#isProbing) void this.#probe();
    const estimate = readiness.estimate();
    return {
      status: statusJson(admin.status(), admin.members()),
      readiness: readinessJson(estimate.ok ? (probed?.condition ?? estimate) : estimate),
      metrics: metricsOf([...metrics.figures(), ...this.#descriptors.series]),
      refusal: null,
    };
  }

  async #probe(): Promise<void> {
    const { readiness, metrics, clock } = this.#sources;
    this.#isProbing = true;
    try {
      if (clock.now() - this.#descriptors.atMs >= descriptorsEveryMs)
        this.#descriptors = { atMs: clock.now(), series: await metrics.descriptors() };
      const condition = await readiness.probe();
      this.#probed = { atMs: clock.now(), condition };
    } catch {
      // The report then has the estimate. A page must not be able to stop its node.
      this.#probed = null;
    } finally {
      this.#isProbing = false;
    }
  }
}
