import { messageOf, sumOf } from '@kiwi/kernel';
import {
  differenceOf,
  intersectionOf,
  parallelTransfers,
  plannedTransfers,
  slotCountOf,
  slotsText,
  unionOf,
} from '@kiwi/sharding';
import type { SlotRanges, Transfer } from '@kiwi/sharding';
import { progressFrame } from '@kiwi/state-machine';
import type { Plan } from '@kiwi/state-machine';
import type { ReshardingCoordinatorHost } from './coordinator-host.ts';
import { checkSettled, learnStates } from './shard-states.ts';

interface Outcome {
  readonly keys: number;
  readonly bytes: number;
  readonly heavy: SlotRanges;
  /** Why no slot has moved, or null. */
  readonly failure: string | null;
}

const pairOf = ({ from, to }: Transfer) => `${from}>${to}`;

/** Moves the slots of a plan. Each round begins with what the shards say that they own. */
export class MoveRounds {
  readonly #host: ReshardingCoordinatorHost;
  /** The round in which a pair of shards has failed. It lets the others go first. */
  readonly #failedIn = new Map<string, number>();
  #round = 0;
  #slotsLeft = 0;

  constructor(host: ReshardingCoordinatorHost) {
    this.#host = host;
  }

  /**
   * Returns false when nothing is left to move.
   * @throws Error that says why no slot has moved
   */
  async next(serial: number, plan: Plan): Promise<boolean> {
    const { slots, log } = this.#host;
    const states = await learnStates(this.#host);
    const transfers = plannedTransfers(slots.table, plan.to, plan.heavy);
    // A request that has failed may have moved slots first.
    const slotsLeft = slotCountOf(transfers.flatMap((transfer) => transfer.slots));
    const hasMoved = slotsLeft < this.#slotsLeft;
    this.#slotsLeft = slotsLeft;
    const rank = (transfer: Transfer) => this.#failedIn.get(pairOf(transfer)) ?? 0;
    const possible = transfers
      .filter(({ from, to }) => !states.failures.has(from) && !states.failures.has(to))
      .sort((a, b) => rank(a) - rank(b));
    if (possible.length === 0) {
      checkSettled(this.#host, states);
      return false;
    }
    this.#round++;
    const moves = parallelTransfers(possible).map((transfer) => this.#move(transfer, plan));
    const outcomes = await Promise.all(moves);
    const keys = sumOf(outcomes, (one) => one.keys);
    const bytes = sumOf(outcomes, (one) => one.bytes);
    const heavy = differenceOf(unionOf(...outcomes.map((one) => one.heavy)), plan.heavy);
    if (keys > 0 || heavy.length > 0) {
      await log.commit(progressFrame.of({ serial, keys, bytes, heavy }));
    }
    const failures = outcomes.flatMap(({ failure }) => failure ?? []);
    if (hasMoved || heavy.length > 0 || failures.length < outcomes.length) return true;
    throw new Error(failures[0]);
  }

  async #move(transfer: Transfer, plan: Plan): Promise<Outcome> {
    const outcome = await this.#try(transfer, plan);
    const { from, to } = transfer;
    if (outcome.failure === null) {
      this.#failedIn.delete(pairOf(transfer));
      return outcome;
    }
    this.#failedIn.set(pairOf(transfer), this.#round);
    const failure = `shard ${from} cannot move slots to shard ${to}: ${outcome.failure}`;
    return { ...outcome, failure };
  }

  async #try(transfer: Transfer, plan: Plan): Promise<Outcome> {
    const { shards, slots } = this.#host;
    try {
      // A shard that stays gives away heavy slots only once it keeps some; see `planHeavy`.
      const kept = intersectionOf(plan.heavy, slots.table.slotsOf(transfer.from));
      const mustGive = transfer.from >= plan.to || kept.length > 0;
      const moved = await shards.move(transfer, plan.allowsPause && mustGive);
      slots.learn(transfer.from, moved.ownership);
      const heavy = unionOf(moved.heavy.map((slot) => ({ first: slot, last: slot })));
      const hasMoved = differenceOf(transfer.slots, moved.ownership.slots).length > 0;
      const reason =
        heavy.length === 0
          ? 'it is busy'
          : `the slots ${slotsText(heavy.slice(0, 10))} are heavy. Make them smaller, or run "kiwi reshard ${plan.to} --allow-pause"`;
      return { keys: moved.keys, bytes: moved.bytes, heavy, failure: hasMoved ? null : reason };
    } catch (error) {
      return { keys: 0, bytes: 0, heavy: [], failure: messageOf(error) };
    }
  }
}
