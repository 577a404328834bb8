import type { ConsoleSession } from '../console-data.ts';
import { ClusterHistory } from '../live/cluster-history.ts';
import type { Verdict } from '../live/verdict.ts';
import { FeedTable } from '../overview/feed-table.ts';
import { hitNote, limitNote, OverviewPanels } from '../overview/overview-panels.ts';
import { StorageTable } from '../overview/storage-table.ts';
import { shardEventsMax } from '../shards-data.ts';
import type { ShardEvent, ShardsUpdate } from '../shards-data.ts';
import { bytes, count, plural, unknown } from '../view/format.ts';
import { sumOf, totalOf } from './data-totals.ts';
import type { DataTotal } from './data-totals.ts';
import { MachineTable } from './machine-table.ts';
import { MoveList } from './move-list.ts';
import { named } from './names.ts';
import { ReshardPanel } from './reshard-panel.ts';
import { ShardGrid } from './shard-grid.ts';
import { electionsIn, tellShards } from './shard-events.ts';
import { processRows, witnessesOf } from './shard-facts.ts';
import { shardsVerdictOf } from './shards-verdict.ts';

/** A cluster with shards at a glance. Each total says when a part of it is missing. */
export class ShardsOverview {
  readonly root: HTMLElement;
  /** Whether the page links to other consoles. */
  hasOthers = false;
  readonly #history = new ClusterHistory<ShardEvent>(shardEventsMax);
  readonly #resharding = new ReshardPanel();
  readonly #moves = new MoveList();
  readonly #grid = new ShardGrid();
  readonly #machines = new MachineTable();
  readonly #storage = new StorageTable();
  readonly #feeds = new FeedTable();
  readonly #panels: OverviewPanels;

  constructor(session: ConsoleSession) {
    this.#panels = new OverviewPanels(session, [
      this.#resharding,
      this.#moves,
      this.#grid,
      this.#machines,
      this.#storage,
      this.#feeds,
    ]);
    this.root = this.#panels.root;
  }

  show(update: ShardsUpdate): Verdict {
    const history = this.#history;
    const { atMs, shards, machines } = update;
    history.add(update);
    this.hasOthers = machines.some(({ isSelf }) => !isSelf);
    const states = processRows(update).flatMap(({ processes }) =>
      processes.map(({ state }) => state),
    );
    const silent = states.filter((state) => state === null).length;
    const gap = silent === 0 ? '' : `without ${silent} of ${states.length} processes`;
    const clients = sumOf(states, (state) => state.clients);
    const marksMs = electionsIn(history.events).map((event) => event.atMs);
    this.#panels.showLoad(history, marksMs, gap || plural(clients, 'client'), gap);
    this.#showData(update);
    this.#resharding.show(update);
    this.#moves.show(update);
    this.#grid.show(update, history);
    this.#machines.show(update, history);
    this.#storage.show(
      shards.flatMap(({ index, processes }) =>
        processes
          .filter(({ role }) => role !== 'forwarder')
          .map(({ machine, state }) => [`Shard ${index} on machine ${machine}`, state] as const),
      ),
    );
    this.#feeds.show(
      shards.map(({ processes }) => processes.find(({ role }) => role === 'leader')?.state),
    );
    this.#panels.findings.show(update);
    this.#panels.events.show(tellShards(history.events, shards.length), atMs);
    const slowCalls = [
      ...states.map((state) => state?.slowCallId),
      ...shards.map(({ condition }) => condition),
    ].join();
    void this.#panels.slow?.show(slowCalls, atMs, gap || 'in all shards', silent > 0);
    return shardsVerdictOf(update);
  }

  #showData({ shards }: ShardsUpdate): void {
    const history = this.#history;
    const content = (total: DataTotal, format: (value: number) => string, note: string) => {
      const { now, missing, series } = total;
      const isComplete = missing.length === 0;
      const partial = missing.length === shards.length ? unknown : `≥ ${format(now)}`;
      return {
        value: isComplete ? format(now) : partial,
        note: isComplete ? note : `without ${named('shard', missing)}`,
        series: [series],
        startMs: history.startMs,
      };
    };
    const oneOfEach = shards.map((shard) => witnessesOf(shard)[0]?.state);
    const limit = sumOf(oneOfEach, (state) => state.memoryBytesMax ?? Infinity);
    const memory = totalOf('memoryBytes', shards, history);
    const ofLimit = limitNote(memory.now, limit === Infinity ? null : limit);
    this.#panels.memory.show(content(memory, bytes, ofLimit));
    const all = shards.flatMap(({ processes }) => processes.map(({ state }) => state));
    const hits = hitNote({
      hits: sumOf(all, (state) => state.hits),
      misses: sumOf(all, (state) => state.misses),
      evicted: sumOf(oneOfEach, (state) => state.evicted),
    });
    const keys = totalOf('keys', shards, history);
    this.#panels.keys.show(content(keys, count, hits));
    if (keys.missing.length === 0) this.#panels.biggest?.show(keys.now);
  }
}
