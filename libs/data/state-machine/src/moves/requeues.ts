import type { Executor } from '../executor.ts';
import type { LoggedCommands } from '../entry/logged-commands.ts';
import { slotOfCall } from '../shards/call-slot.ts';
import type { OwnedSlots } from './owned-slots.ts';

interface RequeuesHost {
  readonly slots: OwnedSlots;
  readonly executor: Executor;
  readonly commands: LoggedCommands;
}

/**
 * Requeues what a pop has taken for a client that never got it. If the key has left this shard, or
 * is frozen, the requeue stays pending. The leader forwards one at a time: it logs the target shard
 * and a sequence number, that shard applies the requeue once, and the leader logs its removal.
 */
export class Requeues {
  readonly #host: RequeuesHost;

  constructor(host: RequeuesHost) {
    this.#host = host;
  }

  /** @param args the command that returns the elements */
  putBack(db: number, args: readonly string[]): void {
    const { slots, executor, commands } = this.#host;
    const command = commands.commandOf(args);
    if (slots.isOpenIn(db, slotOfCall(command, args), true)) {
      executor.runFor(command, args, db, null, true);
    } else slots.strays = [...slots.strays, { db, args, address: null }];
  }

  /**
   * Decides where the first requeue goes, which may be this very shard by now.
   * @param epoch this shard's own, for which that was decided
   * @param after an epoch of the receiver, so that a number is new to a shard with a former index
   */
  address(to: number, epoch: number, after: number): void {
    const { slots } = this.#host;
    const [first, ...rest] = slots.strays;
    if (first?.address !== null || epoch !== slots.epoch) return;
    const isHome = to === slots.index;
    const address = { to, number: slots.nextEpoch(after) };
    slots.strays = isHome ? rest : [{ ...first, address }, ...rest];
    slots.raise(after);
    if (isHome) this.putBack(first.db, first.args);
  }

  receive(from: number, number: number, db: number, args: readonly string[]): void {
    const { slots } = this.#host;
    if (number <= (slots.returned.get(from) ?? 0)) return;
    slots.returned.set(from, number);
    slots.follow(from, number);
    slots.raise(number);
    this.putBack(db, args);
  }

  /** @param after the epoch of the receiver once it had the requeue */
  forget(number: number, after: number): void {
    const { slots } = this.#host;
    const [first, ...rest] = slots.strays;
    if (first?.address?.number !== number) return;
    slots.follow(first.address.to, after);
    slots.strays = rest;
  }
}
