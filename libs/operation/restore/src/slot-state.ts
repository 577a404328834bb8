import { foundingOwnership, unionOf } from '@kiwi/sharding';
import type { Groups, Shard, SlotRanges } from '@kiwi/sharding';
import type { StoredSlots, StoredState } from '@kiwi/state-machine';

/** What the log of a shard says at some entry about its slots and about the other shards. */
export interface SlotState extends Omit<StoredSlots, 'floor' | 'changes' | 'heldUntilMs'> {
  /** Only shard 0 has them, and only once they have changed. */
  readonly groups: Groups | null;
}

/** An entry that has changed the state. */
export interface SlotStep {
  readonly index: number;
  /** When the leader logged it, in Unix ms. */
  readonly timeMs: number;
  /** The state after it. */
  readonly state: SlotState;
}

/** @param shape the founding shape of the shard */
export function slotStateOf(
  { slots: stored, groups }: Pick<StoredState, 'slots' | 'groups'>,
  shape: Shard,
): SlotState {
  const { epoch, slots, count } = stored ?? foundingOwnership(shape, []);
  const { follows = [], outgoing = null, incoming = null, strays = [] } = stored ?? {};
  const returned = stored?.returned ?? [];
  return { epoch, slots, count, follows, outgoing, incoming, strays, returned, groups };
}

export function isBusy({ outgoing, incoming, strays }: SlotState): boolean {
  return outgoing !== null || incoming !== null || strays.length > 0;
}

/** The generation of the group that has an index according to the state of shard 0. */
export function generationAt({ groups }: Pick<SlotState, 'groups'>, index: number): number | null {
  if (groups === null || index < groups.original) return 0;
  return groups.later[index - groups.original]?.generation ?? null;
}

/** The states of the shards at a consistent cut, by index. */
type Cut = ReadonlyMap<number, SlotState>;

/** The slots of a shard once its open move has ended: done after RELEASE, and else cancelled. */
export function settledSlots(index: number, cut: Cut): SlotRanges {
  const { slots, incoming } = cut.get(index) as SlotState;
  if (incoming?.phase !== 'complete') return slots;
  const outgoing = cut.get(incoming.from)?.outgoing;
  const isSame = outgoing?.to === index && outgoing.number === incoming.number;
  if (!isSame || outgoing.phase !== 'released') return slots;
  return unionOf(slots, [{ first: incoming.first, last: incoming.last }]);
}

/** The elements that a shard has yet to return, without those that have arrived elsewhere. */
export function undeliveredRequeues(index: number, cut: Cut): SlotState['strays'] {
  return (cut.get(index) as SlotState).strays.filter(({ address }) => {
    if (address === null) return true;
    return (new Map(cut.get(address.to)?.returned).get(index) ?? 0) < address.number;
  });
}
