import type { Clock } from '@kiwi/kernel';
import { allShards } from '@kiwi/sharding';
import type { Ownership, SlotTable } from '@kiwi/sharding';
import type { ShardPeers } from '../shard-peers.ts';
import type { KnownSlots } from './known-slots.ts';
import { awaitSlots } from './move-calls.ts';

/** Who waits for news goes on after this time, and who is asked for news answers after that. */
const waitingMs = 50;
const answeringMs = 1_000;

/**
 * Brings the news of moves to the commands that wait for them, sooner than gossip does. A process
 * asks only while it has such commands, and has at most one question open at each shard.
 */
export class SlotNews {
  readonly #slots: KnownSlots;
  readonly #peers: Pick<ShardPeers, 'votersOf' | 'call'>;
  readonly #clock: Clock;
  readonly #asked = new Set<number>();
  /** How often each shard has had no news. The member that is asked may be cut off. */
  readonly #attempts: number[] = [];
  readonly #waiting = new Set<() => void>();

  constructor(slots: KnownSlots, peers: Pick<ShardPeers, 'votersOf' | 'call'>, clock: Clock) {
    this.#slots = slots;
    this.#peers = peers;
    this.#clock = clock;
    slots.onChanged(() => [...this.#waiting].forEach((wake) => wake()));
  }

  /** See `ShardNetwork.tableAfter`. */
  async tableAfter(known: SlotTable): Promise<void> {
    for (const shard of allShards(this.#slots.table.count)) void this.#ask(shard);
    if (known === this.#slots.table) await this.#change(waitingMs);
  }

  /** Answers `awaitSlots` at a member. */
  async ownershipAfter(epoch: number, own: { readonly ownership: Ownership }): Promise<Ownership> {
    const endMs = this.#clock.now() + answeringMs;
    while (own.ownership.epoch <= epoch && this.#clock.now() < endMs) {
      await this.#change(endMs - this.#clock.now());
    }
    return own.ownership;
  }

  #change(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        cancel();
        this.#waiting.delete(wake);
        resolve();
      };
      const cancel = this.#clock.schedule(Math.max(1, timeoutMs), wake);
      this.#waiting.add(wake);
    });
  }

  async #ask(shard: number): Promise<void> {
    if (this.#asked.has(shard)) return;
    const voters = this.#peers.votersOf(shard);
    const attempt = this.#attempts[shard] ?? 0;
    const voter = voters[attempt % voters.length];
    if (voter === undefined) return;
    this.#asked.add(shard);
    const epoch = this.#slots.table.epochOf(shard);
    const answer = await this.#peers.call(voter, awaitSlots, { epoch }).catch(() => null);
    this.#asked.delete(shard);
    this.#attempts[shard] = answer !== null && answer.epoch > epoch ? attempt : attempt + 1;
    if (answer !== null) this.#slots.learn(shard, answer);
  }
}
