import { keySlot } from '@kiwi/keyspace';
import { shardOfSlot } from '@kiwi/sharding';

/** A key that begins with `name` and belongs to one of `count` shards. */
export function keyOfShard(shard: number, count: number, name: string): string {
  for (let i = 0; ; i++) {
    if (shardOfSlot(keySlot(`${name}:${i}`), count) === shard) return `${name}:${i}`;
  }
}
