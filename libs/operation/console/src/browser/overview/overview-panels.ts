import type { ConsoleSession, NodeState } from '../console-data.ts';
import { sum } from '../live/cluster-history.ts';
import type { ClusterHistory } from '../live/cluster-history.ts';
import { element } from '../view/dom.ts';
import { bytes, milliseconds, percent, shortCount } from '../view/format.ts';
import { BiggestKeys } from './biggest-keys.ts';
import { amountScale, bytesScale, latencyScale, latestOf } from './chart-paths.ts';
import { EventList } from './event-list.ts';
import { FindingList } from './finding-list.ts';
import { SlowCommands } from './slow-commands.ts';
import { TimeChart } from './time-chart.ts';

const writesAndReads = ['writes', 'reads'].map((label) => ({ label, className: label }));

/** The charts and lists that the overview has with and without shards. */
export class OverviewPanels {
  readonly root: HTMLElement;
  readonly #load = new TimeChart({
    title: 'Commands per second',
    series: writesAndReads,
    isStacked: true,
    scaleOf: amountScale,
    format: shortCount,
  });
  readonly #latency = new TimeChart({
    title: 'Latency, 99th percentile',
    series: writesAndReads,
    isStacked: false,
    scaleOf: latencyScale,
    format: milliseconds,
  });
  readonly memory = new TimeChart({
    title: 'Memory used',
    series: [{ label: 'memory', className: 'data' }],
    isStacked: true,
    scaleOf: bytesScale,
    format: bytes,
  });
  readonly keys = new TimeChart({
    title: 'Keys',
    series: [{ label: 'keys', className: 'data' }],
    isStacked: true,
    scaleOf: amountScale,
    format: shortCount,
  });
  readonly findings = new FindingList();
  readonly events = new EventList();
  /** These are null if the user may not run their commands. */
  readonly slow: SlowCommands | null;
  readonly biggest: BiggestKeys | null;

  /** @param tables they come between the charts and the lists */
  constructor({ commands }: ConsoleSession, tables: readonly { readonly root: HTMLElement }[]) {
    this.slow = commands.includes('slowlog|get') ? new SlowCommands() : null;
    const mayMeasure = commands.includes('scan') && commands.includes('memory|usage');
    this.biggest = mayMeasure ? new BiggestKeys() : null;
    const charts = [this.#load, this.#latency, this.memory, this.keys];
    const panels = [...tables, this.findings, this.events, this.slow, this.biggest];
    this.root = element(
      'div',
      { class: 'overview' },
      element('div', { class: 'charts' }, ...charts.map(({ root }) => root)),
      element('div', { class: 'panels' }, ...panels.flatMap((panel) => panel?.root ?? [])),
    );
  }

  /** Draws the commands of all nodes and their latency, whose note is the median by default. */
  showLoad(
    history: ClusterHistory,
    marksMs: readonly number[],
    loadNote: string,
    latencyNote = '',
  ): void {
    const { startMs } = history;
    const writes = history.combined((point) => point.writes, sum);
    const reads = history.combined((point) => point.reads + point.others, sum);
    this.#load.show({
      value: shortCount((writes.at(-1) ?? 0) + (reads.at(-1) ?? 0)),
      note: loadNote,
      series: [writes, reads],
      startMs,
      marksMs,
    });
    const slowWrites = history.combined((point) => point.writeMs?.p99 ?? null, Math.max);
    const slowReads = history.combined((point) => point.readMs?.p99 ?? null, Math.max);
    const latest = latestOf(slowWrites) ?? latestOf(slowReads);
    const series = [slowWrites, slowReads];
    const medians = history.combined(
      (point) => (point.writeMs ?? point.readMs)?.p50 ?? null,
      Math.max,
    );
    const note = latencyNote || `median ${milliseconds(latestOf(medians))}`;
    this.#latency.show({ value: milliseconds(latest), note, series, startMs, marksMs });
  }
}

/** @param limit null without one */
export const limitNote = (used: number, limit: number | null): string =>
  limit === null ? 'no limit' : `${percent(used / limit)} of ${bytes(limit)}`;

export function hitNote(figures: Pick<NodeState, 'hits' | 'misses' | 'evicted'>): string {
  const { hits, misses, evicted } = figures;
  return [
    ...(hits + misses > 0 ? [`hit rate ${percent(hits / (hits + misses))}`] : []),
    ...(evicted > 0 ? [`${shortCount(evicted)} evicted`] : []),
  ].join(', ');
}
