import { messageOf } from '@kiwi/kernel';
import { allShards } from '@kiwi/sharding';
import type { ReshardingCoordinatorHost } from './coordinator-host.ts';

type Host = Pick<ReshardingCoordinatorHost, 'slots' | 'shards'>;

export interface ShardStates {
  /** The shards with an open move, or with elements that they still have to return. */
  readonly busy: readonly number[];
  /** Why a shard has not answered, by its index. */
  readonly failures: ReadonlyMap<number, string>;
}

/** Asks all shards in use for their slots, and takes the answers into the table. */
export async function learnStates({ slots, shards }: Host): Promise<ShardStates> {
  const busy: number[] = [];
  const failures = new Map<number, string>();
  const ask = async (shard: number) => {
    try {
      const { ownership, isBusy } = await shards.stateOf(shard);
      slots.learn(shard, ownership);
      if (isBusy) busy.push(shard);
    } catch (error) {
      failures.set(shard, `shard ${shard} does not answer: ${messageOf(error)}`);
    }
  };
  // Shard 0 says how many there are.
  await ask(0);
  await Promise.all(allShards(slots.table.count).slice(1).map(ask));
  return { busy, failures };
}

/** @throws Error unless all shards have answered, and no move between them is open */
export function checkSettled({ slots }: Host, { failures }: ShardStates): void {
  const [failure] = failures.values();
  if (failure !== undefined) throw new Error(failure);
  if (!slots.table.isSettled) throw new Error('a move has not ended yet');
}

/** Lets the error of a call say which shard has failed to do what. */
export async function about<T>(what: string, call: Promise<T>): Promise<T> {
  try {
    return await call;
  } catch (cause) {
    throw new Error(`${what}: ${messageOf(cause)}`, { cause });
  }
}
