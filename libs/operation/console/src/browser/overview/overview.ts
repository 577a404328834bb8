import type { ConsoleSession, ConsoleUpdate } from '../console-data.ts';
import { sum } from '../live/cluster-history.ts';
import type { ClusterHistory } from '../live/cluster-history.ts';
import { element } from '../view/dom.ts';
import { bytes, count, milliseconds, percent, shortCount, unknown } from '../view/format.ts';
import { BiggestKeys } from './biggest-keys.ts';
import { amountScale, bytesScale, latencyScale, latestOf } from './chart-paths.ts';
import { EventList } from './event-list.ts';
import { MemberTable } from './member-table.ts';
import { SlowCommands } from './slow-commands.ts';
import { TimeChart } from './time-chart.ts';

/** The cluster at a glance. */
export class Overview {
  readonly root: HTMLElement;
  readonly #load = new TimeChart({
    title: 'Commands per second',
    series: [
      { label: 'writes', className: 'writes' },
      { label: 'reads', className: 'reads' },
    ],
    isStacked: true,
    scaleOf: amountScale,
    format: shortCount,
  });
  readonly #latency = new TimeChart({
    title: 'Latency, 99th percentile',
    series: [
      { label: 'writes', className: 'writes' },
      { label: 'reads', className: 'reads' },
    ],
    isStacked: false,
    scaleOf: latencyScale,
    format: milliseconds,
  });
  readonly #memory = new TimeChart({
    title: 'Memory used',
    series: [{ label: 'memory', className: 'data' }],
    isStacked: true,
    scaleOf: bytesScale,
    format: bytes,
  });
  readonly #keys = new TimeChart({
    title: 'Keys',
    series: [{ label: 'keys', className: 'data' }],
    isStacked: true,
    scaleOf: amountScale,
    format: shortCount,
  });
  readonly #members = new MemberTable();
  readonly #events = new EventList();
  readonly #slow: SlowCommands | null;
  readonly #biggest: BiggestKeys | null;

  constructor({ commands }: ConsoleSession) {
    this.#slow = commands.includes('slowlog|get') ? new SlowCommands() : null;
    const mayMeasure = commands.includes('scan') && commands.includes('memory|usage');
    this.#biggest = mayMeasure ? new BiggestKeys() : null;
    const charts = [this.#load, this.#latency, this.#memory, this.#keys];
    const panels = [this.#members, this.#events, this.#slow, this.#biggest];
    this.root = element(
      'div',
      { class: 'overview' },
      element('div', { class: 'charts' }, ...charts.map(({ root }) => root)),
      element('div', { class: 'panels' }, ...panels.flatMap((panel) => panel?.root ?? [])),
    );
  }

  show(update: ConsoleUpdate, history: ClusterHistory): void {
    const { startMs } = history;
    const changes = history.events.filter(
      ({ name, fields }) => name === 'leader_changed' && fields['leader'] !== null,
    );
    const marksMs = changes.map(({ atMs }) => atMs);
    const writes = history.combined((point) => point.writes, sum);
    const reads = history.combined((point) => point.reads + point.others, sum);
    this.#load.show({
      value: shortCount((writes.at(-1) ?? 0) + (reads.at(-1) ?? 0)),
      note: traffic(history),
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
    const note = `median ${milliseconds(latestOf(medians))}`;
    this.#latency.show({ value: milliseconds(latest), note, series, startMs, marksMs });
    this.#showData(update, history);
    this.#members.show(update, history);
    this.#events.show(history, update.atMs);
    void this.#slow?.show(update);
  }

  /** Every node has all the data, so the one of this page speaks for the others. */
  #showData({ members }: ConsoleUpdate, history: ClusterHistory): void {
    const self = members.find(({ isSelf }) => isSelf);
    const id = String(self?.id ?? '');
    const memory = history.series(id, (point) => point.memoryBytes);
    const keys = history.series(id, (point) => point.keys);
    const state = self?.state ?? null;
    if (state === null) return;
    const { memoryBytes, memoryBytesMax, hits, misses, evicted } = state;
    this.#memory.show({
      value: bytes(memoryBytes),
      note:
        memoryBytesMax === null
          ? 'no limit'
          : `${percent(memoryBytes / memoryBytesMax)} of ${bytes(memoryBytesMax)}`,
      series: [memory],
      startMs: history.startMs,
    });
    const latest = keys.at(-1) ?? null;
    this.#keys.show({
      value: latest === null ? unknown : count(latest),
      note: [
        ...(hits + misses > 0 ? [`hit rate ${percent(hits / (hits + misses))}`] : []),
        ...(evicted > 0 ? [`${shortCount(evicted)} evicted`] : []),
      ].join(', '),
      series: [keys],
      startMs: history.startMs,
    });
    if (latest !== null) this.#biggest?.show(latest);
  }
}

/** What the clients of all nodes send and receive. */
function traffic(history: ClusterHistory): string {
  const received = latestOf(history.combined((point) => point.bytesIn, sum)) ?? 0;
  const sent = latestOf(history.combined((point) => point.bytesOut, sum)) ?? 0;
  return `${bytes(received)}/s in, ${bytes(sent)}/s out`;
}
