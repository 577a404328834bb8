import type { CurrentCheckpoint } from '@kiwi/checkpoint-storage';
import { countersOfHeader } from '@kiwi/keyspace/testing';
import type { KiwiServer, NodeComponents } from '@kiwi/kiwi-server/processes';
import { generationOf } from '@kiwi/sharding';
import { ageBoundaries } from '@kiwi/simulation';
import type { KiwiStateMachine } from '@kiwi/state-machine';
import type { SimulatedDisk } from '../disk/simulated-disk.ts';
import type { SimulatedProcess } from '../machines/simulated-process.ts';
import { ownBoundaries } from '../plan/ages.ts';
import type { Ages, Counter } from '../plan/ages.ts';

type Readings = Partial<Record<Counter, number>>;

const numberedFile = /\/(?:(\d+)\.seg|manifest-(\d+)\.tmp|segment-(\d+)\.seg)$/;

/**
 * Reads the counters from the product, and counts a rare path for each one that a run takes over a
 * boundary or beyond an age of years. So the soak shows which ages are really in force.
 */
export class Crossings {
  readonly #ages: Ages | null;
  readonly #reached: (path: string) => void;
  readonly #counted = new Set<string>();
  readonly #disks = new Set<SimulatedDisk>();

  constructor(ages: Ages | null, reached: (path: string) => void) {
    this.#ages = ages;
    this.#reached = reached;
  }

  /** Reads the counters of a node when its process ends. */
  watch({ components }: KiwiServer, { machine, loop }: SimulatedProcess): void {
    if (this.#ages === null) return;
    this.watchFiles(machine.disk);
    loop.onEnd(() => this.read(readingsOf(components)));
  }

  watchFiles(disk: SimulatedDisk): void {
    if (this.#disks.has(disk)) return;
    this.#disks.add(disk);
    disk.intercept(({ kind, path }) => {
      const match = kind === 'sync' ? numberedFile.exec(path) : null;
      if (match === null) return false;
      const [logSegment = 0, checkpoint = 0, checkpointSegment = 0] = match
        .slice(1)
        .map((digits = '0') => Number(digits));
      this.read({ logSegment, checkpoint, checkpointSegment });
      return false;
    });
  }

  loaded({ header }: CurrentCheckpoint): void {
    if (this.#ages !== null) this.read(countersOfHeader(header));
  }

  read(readings: Readings): void {
    for (const [counter, value] of Object.entries(readings) as [Counter, number][]) {
      const age = this.#ages?.[counter] ?? 0;
      if (age === 0 || value <= age || this.#counted.has(counter)) continue;
      const boundaries = [...(ownBoundaries[counter] ?? []), ...ageBoundaries];
      const next = boundaries.find((boundary) => age < boundary && boundary < 1.01 * age + 2);
      if (next !== undefined && value < next) continue;
      this.#counted.add(counter);
      this.#reached(
        `age: ${counter} ${next === undefined ? 'is years old' : 'crosses a boundary'}`,
      );
    }
  }
}

function readingsOf({ raft, coordinator, redis, shard }: NodeComponents): Readings {
  const machine = coordinator.applier as KiwiStateMachine;
  const { origins, receipts, slots, resharding, taken, catalog } = machine;
  const { clock } = redis.context;
  const tickets = receipts.stored()?.senders.map(([, [sequence]]) => sequence) ?? [];
  return {
    index: raft.status.commitIndex,
    term: raft.status.term,
    batchSequence: origins.lastSequence(coordinator.node, coordinator.incarnation),
    loggedSerial: Math.max(receipts.serial, taken.stored()?.serial ?? 0),
    definitionVersion: Math.max(
      catalog.version,
      machine.feedCatalog.version,
      machine.scripts?.functions.changes.version ?? 0,
    ),
    slotEpoch: slots.epoch,
    reshardingSerial: resharding.serial,
    generation: generationOf(coordinator.node),
    mapVersion: Math.max(0, ...(shard?.map.shards.map(({ version }) => version) ?? [])),
    serial: Math.max(coordinator.nextWatcher() - 1, ...tickets),
    uptimeMs: clock.now(),
    wallClockMs: clock.wallClock(),
  };
}
