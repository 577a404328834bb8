import { StorageError } from '@kiwi/kernel';
import { clientDatabaseOf, keySlot } from '@kiwi/keyspace';
import type { KiwiServer, NodeComponents } from '@kiwi/kiwi-server/processes';
import {
  allShards,
  allSlots,
  differenceOf,
  intersectionOf,
  SlotTable,
  slotsText,
  unionOf,
} from '@kiwi/sharding';
import type { SlotRange, SlotRanges } from '@kiwi/sharding';
import { digestOfSlots } from '@kiwi/state-machine';
import type { KiwiStateMachine } from '@kiwi/state-machine';
import type { MoveStep } from '../machines/slot-history.ts';
import type { Stage } from '../stage/stage.ts';
import { eventually } from '../stage/waiting.ts';
import { Violation } from '../violation.ts';

type Slots = KiwiStateMachine['slots'];
type State = Pick<Slots, 'ownership' | 'outgoing' | 'incoming'>;

const stateOf = ({ ownership, outgoing, incoming }: Slots): State => ({
  ownership,
  outgoing,
  incoming,
});

/** Checks each step of each move, inside the apply of the first member that gets there. */
export class MoveWatch {
  readonly #stage: Pick<Stage, 'plan' | 'scheduler' | 'cluster' | 'note' | 'reached'>;
  /** The newest state of each shard. */
  readonly #states = new Map<number, State>();
  /** By source and number: the first digest of a move, and where it was taken. */
  readonly #digests = new Map<string, { readonly digest: string; readonly step: MoveStep }>();

  constructor(stage: Pick<Stage, 'plan' | 'scheduler' | 'cluster' | 'note' | 'reached'>) {
    this.#stage = stage;
  }

  watch({ components }: KiwiServer): void {
    const { slots } = components.coordinator.applier as KiwiStateMachine;
    let isLoading = false;
    const replaceWith = slots.replaceWith.bind(slots);
    slots.replaceWith = (stored) => {
      isLoading = true;
      replaceWith(stored);
      isLoading = false;
    };
    let former = stateOf(slots);
    const look = (): void => {
      const state = stateOf(slots);
      this.#take(components, slots.index, state, isLoading ? null : stepBetween(former, state));
      former = state;
    };
    slots.onChanged(look);
    slots.onTurnedBack(() => this.#stage.reached('a logged command is turned back'));
    this.#take(components, slots.index, former, null);
  }

  #take(components: NodeComponents, shard: number, state: State, step: Step | null): void {
    const { cluster, note, reached } = this.#stage;
    const { ownership } = state;
    if (ownership.epoch <= (this.#states.get(shard)?.ownership.epoch ?? 0)) return;
    this.#states.set(shard, state);
    const name = step?.name ?? 'a change';
    const { epoch, count, slots } = ownership;
    const range = step?.move ? ` of ${slotsText([step.move])}` : '';
    note(
      `shard ${shard}`,
      `${name}${range}: epoch ${epoch}, ${count} shards, owns ${slotsText(slots)}`,
    );
    if (step !== null) reached(`step ${step.name}`);
    this.#checkOwners(`after ${name}${range} in shard ${shard}`);
    if (step?.move) this.#compareDigests(components, step.name, step.move);
    cluster.slots.learn(shard, ownership);
    if (step !== null) cluster.slots.announce({ shard, ...step });
  }

  /** Each slot has one owner, or is on its way from a source that has released it. */
  #checkOwners(when: string): void {
    const founding = SlotTable.founding(this.#stage.plan.shards);
    const shards = new Set([...allShards(founding.count), ...this.#states.keys()]);
    let owned: SlotRanges = [];
    for (const shard of shards) {
      const slots = this.#states.get(shard)?.ownership.slots ?? founding.slotsOf(shard);
      const twice = intersectionOf(owned, slots);
      if (twice.length > 0)
        this.#fail(`${when}, shard ${shard} and another own ${slotsText(twice)}`);
      owned = unionOf(owned, slots);
    }
    const released = [...this.#states.values()].flatMap(({ outgoing }) =>
      outgoing?.phase === 'released' ? [outgoing] : [],
    );
    const lost = differenceOf(allSlots, unionOf(owned, released));
    if (lost.length > 0) this.#fail(`${when}, nobody has ${slotsText(lost)}`);
  }

  #compareDigests({ keyspace, shard }: NodeComponents, step: MoveStep, move: Move): void {
    // A clock that is set back deletes the due keys, also among the staged ones.
    if (step === 'ACTIVATE' && this.#stage.plan.hasWrongClocks) return;
    if (step !== 'PIECE' && step !== 'RELEASE' && step !== 'ACTIVATE') return;
    let digest: string;
    try {
      digest = digestOfSlots(keyspace, move);
    } catch (error) {
      if (error instanceof StorageError) return;
      throw error;
    }
    const name = `move ${move.number} of shard ${move.from ?? shard?.index}`;
    const first = this.#digests.getOrInsert(name, { digest, step });
    if (first.digest === digest) return;
    this.#fail(
      `in ${name}, the keys of ${slotsText([move])} differ between ${first.step} and ${step}`,
    );
  }

  #fail(evidence: string): void {
    this.#stage.scheduler.abort(new Violation('sound moves', evidence));
  }
}

interface Move extends SlotRange {
  readonly number: number;
  /** It is missing at the source. */
  readonly from?: number;
}

interface Step {
  readonly name: MoveStep;
  readonly move: Move | null;
}

/** The step that has raised the epoch of a shard. */
function stepBetween(former: State, { ownership, outgoing, incoming }: State): Step | null {
  const isNew = (one: keyof State & ('outgoing' | 'incoming'), move: State[typeof one]) =>
    move?.number !== former[one]?.number || move?.phase !== former[one]?.phase;
  if (ownership.count !== former.ownership.count) return { name: 'SHARDS', move: null };
  if (outgoing !== null && outgoing.phase !== 'dropping' && isNew('outgoing', outgoing)) {
    const names = { frozen: 'FREEZE', released: 'RELEASE', cancelled: 'CANCEL' } as const;
    return { name: names[outgoing.phase], move: outgoing };
  }
  if (incoming?.phase === 'complete' && isNew('incoming', incoming))
    return { name: 'PIECE', move: incoming };
  const isGained = differenceOf(ownership.slots, former.ownership.slots).length > 0;
  return isGained ? { name: 'ACTIVATE', move: former.incoming } : null;
}

/** Checks that nothing of any move is left, and that every process knows where the slots are. */
export async function checkMovesHaveEnded(stage: Stage): Promise<void> {
  const { cluster } = stage;
  await eventually(stage, () => {
    const { table } = cluster.slots;
    for (const { name, server } of cluster.processes) {
      const known = server?.components.shard?.table ?? table;
      const isStale =
        known.count !== table.count ||
        allShards(table.count).some(
          (shard) => slotsText(known.slotsOf(shard)) !== slotsText(table.slotsOf(shard)),
        );
      if (isStale || !known.isSettled) return `${name} does not know where the slots are`;
    }
    for (let shard = 0; shard < cluster.groups; shard++) {
      const leader = cluster.leaderOf(shard)?.server?.components;
      if (leader === undefined) return `shard ${shard} has no leader`;
      const { slots } = leader.coordinator.applier as KiwiStateMachine;
      if (slots.isBusy) return `shard ${shard} still has ${JSON.stringify(slots.stored())}`;
      checkKeys(leader, slots);
    }
    return null;
  });
}

function checkKeys({ keyspace }: NodeComponents, slots: Slots): void {
  const broken = (what: string) => new Violation('sound moves', `shard ${slots.index} ${what}`);
  if (keyspace.moving.resting !== null || keyspace.moving.shownSlots !== null)
    throw broken('still guards keys');
  for (const database of keyspace.slottedDatabases) {
    for (const key of database.keys()) {
      if (slots.isOpenIn(clientDatabaseOf(database.index), keySlot(key), true)) continue;
      throw broken(`has ${key} in database ${database.index}, which belongs to another shard`);
    }
  }
}
