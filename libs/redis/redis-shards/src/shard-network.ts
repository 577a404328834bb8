import type { Shards } from '@kiwi/redis-server';
import type { Ownership, ShardStream, SlotTable } from '@kiwi/sharding';
import type { Siblings } from './loan-protocol.ts';

/** The shard of this process, and its way to the others. The application implements it. */
export interface ShardNetwork extends Shards {
  /** How long a command waits for a shard that cannot be reached. */
  readonly requestTimeoutMs: number;
  /** It is null if this is the only process of its machine. */
  readonly siblings: Siblings | null;
  /** From this number of busy clients on, they share lanes and their sockets are lent. */
  readonly busyClientsMin: number;
  /** Whether a member on this machine still loads its data. */
  readonly isStarting: boolean;
  /**
   * Opens a stream to the nearest voter of a shard. Later attempts try the other voters in turn.
   * Null when none is known. Just after a start, a subscriber tries this machine first.
   */
  open(
    shard: number,
    attempt: number,
    isSubscriber?: boolean,
  ): { stream: ShardStream; isRemote: boolean } | null;
  /**
   * Asks the shards what they own. Resolves as soon as `table` is another than `known`, and
   * otherwise after a moment.
   */
  tableAfter(known: SlotTable): Promise<void>;
  /** Enters what a shard has said into `table`. */
  learn(shard: number, ownership: Ownership): void;
  /**
   * Resolves when all shards have copied what shard 0 has applied of one kind of definitions.
   * Rejects with the reason after the time of a request.
   */
  spreadDefinitions(kind: string): Promise<void>;
  /** Whether a healthy voter of a shard runs on this machine. */
  isNear(shard: number): boolean;
}
