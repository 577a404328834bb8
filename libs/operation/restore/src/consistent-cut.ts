/**
 * Each shard's log is first cut by its own clock, or where its backup ends. While slots move, such
 * cuts may have a slot twice or not at all. So they are lowered until no included step follows an
 * excluded one. The cut of shard 0 says which groups there are. The others are never read, so
 * neither a retired group nor a future one holds a restore back.
 *
 * Invariant: every slot of the result has exactly one owner. Otherwise there is no result.
 */
import { KiwiError, operationError } from '@kiwi/kernel';
import {
  allShards,
  allSlots,
  differenceOf,
  intersectionOf,
  slotCountOf,
  unionOf,
} from '@kiwi/sharding';
import type { SlotRanges } from '@kiwi/sharding';
import type { Route } from './locate.ts';
import type { RestorePoint } from './restore-point.ts';
import { ShardCut } from './shard-cut.ts';
import type { ShardLog } from './shard-log.ts';
import { generationAt, settledSlots, undeliveredRequeues } from './slot-state.ts';
import type { SlotState } from './slot-state.ts';
import type { StoredCluster } from './stored-cluster.ts';

/** A shard of a backup, the way to the wanted moment in it, and what a restore takes from it. */
export interface LocatedShard {
  readonly log: ShardLog;
  readonly route: Route;
  /** The state at the end of the route. */
  readonly state: SlotState;
  /** Its slots once the open moves have ended. */
  readonly slots: SlotRanges;
  /** The elements that it has yet to return to their keys. */
  readonly strays: SlotState['strays'];
}

/** By index. A shard without a cut has the reason instead. */
type Cuts = readonly (ShardCut | KiwiError)[];

export class ConsistentCut {
  readonly #cluster: StoredCluster;
  readonly #pointOf: (log: ShardLog) => Promise<RestorePoint>;
  readonly #cuts = new Map<ShardLog, ShardCut | KiwiError>();

  /** @param pointOf the wanted moment in each log */
  constructor(cluster: StoredCluster, pointOf: (log: ShardLog) => Promise<RestorePoint>) {
    this.#cluster = cluster;
    this.#pointOf = pointOf;
  }

  /**
   * Returns the shards in use, from shard 0 on. One without slots may be left out.
   * @param orEarlier accept a moment before a new shard of which the backup has nothing
   * @throws KiwiError when a slot would be missing or there twice
   */
  async find(orEarlier: boolean): Promise<LocatedShard[]> {
    let first = await this.#cutOf(await this.#cluster.firstLog());
    for (;;) {
      if (first instanceof KiwiError) throw first;
      const cuts = await this.#cutsInUse(first);
      if (await lowerOne(first, cuts)) continue;
      const present = cuts.filter((cut) => cut instanceof ShardCut);
      for (const { matters, shortfall } of present) if (matters && shortfall) throw shortfall;
      const shards = located(present);
      const fault = faultOf(shards);
      if (fault === null) return shards;

      const missing = cuts.findIndex((cut) => cut instanceof KiwiError);
      if (missing >= 0) {
        const isNew = generationAt(first.state, missing) !== 0;
        if (!isNew || !orEarlier) throw missingError(cuts[missing] as KiwiError, isNew);
        await first.lowerUntil(({ count }) => count <= missing);
        continue;
      }
      // A shard that ends early may have shared its slots with one that is retired by now.
      const timeMs = Math.min(...shards.map(({ route }) => route.completeMs));
      if (timeMs >= first.route.completeMs) throw fault;
      const earlier: ShardCut | KiwiError = await ShardCut.at(first.log, { type: 'time', timeMs });
      if (earlier instanceof KiwiError || !first.endsAfter(earlier)) throw fault;
      earlier.route = { ...earlier.route, isShort: true };
      first = earlier;
    }
  }

  async #cutsInUse(first: ShardCut): Promise<Cuts> {
    const cuts: (ShardCut | KiwiError)[] = [first];
    for (const index of allShards(first.state.count).slice(1)) {
      const generation = generationAt(first.state, index);
      if (generation === null)
        throw operationError(`Shard 0 uses shard ${index}, but has retired it.`);
      const log = await this.#cluster.logOf({ index, generation });
      cuts.push(log instanceof KiwiError ? log : await this.#cutOf(log));
    }
    return cuts;
  }

  async #cutOf(log: ShardLog): Promise<ShardCut | KiwiError> {
    const cut = this.#cuts.get(log) ?? (await ShardCut.at(log, await this.#pointOf(log)));
    this.#cuts.set(log, cut);
    return cut;
  }
}

/** Lowers a cut that includes a step without the one that it follows. Returns whether one did. */
async function lowerOne(first: ShardCut, cuts: Cuts): Promise<boolean> {
  const present = cuts.filter((cut) => cut instanceof ShardCut);
  // A new group comes into use after its first step, which raises it above its index's old epochs.
  const unborn = present.find(({ log, state }) => log.group.generation > 0 && state.epoch === 0);
  if (unborn !== undefined) {
    if (unborn.shortfall !== null) throw unborn.shortfall;
    await first.lowerUntil(({ count }) => count <= unborn.log.group.index);
    return true;
  }
  const isAhead = ([shard, epoch]: readonly [number, number]): boolean => {
    // Shard 0 has gone above all epochs of a retired shard, and is below those of a future one.
    const cut = cuts[shard] ?? first;
    return cut instanceof ShardCut && epoch > cut.state.epoch;
  };
  for (const cut of present) {
    const ahead = cut.state.follows.filter(isAhead);
    if (ahead.length === 0) continue;
    for (const [shard] of ahead) ((cuts[shard] ?? first) as ShardCut).isAwaited = true;
    await cut.lowerUntil(({ follows }) => !follows.some(isAhead));
    return true;
  }
  return false;
}

function located(cuts: readonly ShardCut[]): LocatedShard[] {
  const states = new Map(cuts.map(({ log, state }) => [log.group.index, state]));
  return cuts.map(({ log, route, state, matters }) => ({
    log,
    route: matters ? route : { ...route, completeMs: Infinity, isShort: false },
    state,
    slots: settledSlots(log.group.index, states),
    strays: undeliveredRequeues(log.group.index, states),
  }));
}

/** Null if each slot has exactly one owner. */
function faultOf(shards: readonly LocatedShard[]): KiwiError | null {
  let owned: SlotRanges = [];
  let shared: SlotRanges = [];
  for (const { slots } of shards) {
    shared = unionOf(shared, intersectionOf(owned, slots));
    owned = unionOf(owned, slots);
  }
  const [lost, twice] = [differenceOf(allSlots, owned), shared].map(slotCountOf);
  if (lost === 0 && twice === 0) return null;
  return operationError(
    `The shards do not fit together at this moment: ${lost} slots have no owner, and ${twice} ` +
      'have several. The clocks of the machines may have differed while slots were moving. ' +
      'Restore another moment.',
  );
}

/** @param isNew whether the shard was added to the running cluster */
function missingError(reason: KiwiError, isNew: boolean): KiwiError {
  if (!isNew) return reason;
  const text =
    `${reason.message} That shard had slots at this moment. ` +
    'Add --or-earlier to restore the time before it came into use.';
  return new KiwiError(reason.kind, reason.code, text, { cause: reason });
}
