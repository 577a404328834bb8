import type { Divisible } from '@kiwi/commands';
import { keySlot } from '@kiwi/keyspace';
import type { SlotTable } from '@kiwi/sharding';

/** The same command with only the keys of one shard, in their order and with their repetitions. */
interface Subcall {
  readonly shard: number;
  readonly args: readonly string[];
}

/** A command as one subcall for each shard that has any of its keys. */
export interface Division {
  readonly subcalls: readonly Subcall[];
  /** For each key of the command, the position of its subcall in `subcalls`. */
  readonly subcallOfKey: readonly number[];
  readonly replyKind: Divisible['reply'];
}

/**
 * Divides a call that has at least one key. A call whose last key lacks its value stays in one
 * subcall, so that its shard refuses all of it.
 */
export function divide(
  divisible: Divisible,
  args: readonly string[],
  table: Pick<SlotTable, 'ownerOf'>,
): Division {
  const { width, trailing = 0, reply: replyKind } = divisible;
  const end = args.length - trailing;
  const shardAt = (at: number) => table.ownerOf(keySlot(args[at] as string));
  if ((end - 1) % width !== 0) {
    return { subcalls: [{ shard: shardAt(1), args }], subcallOfKey: [], replyKind };
  }
  const subcalls: { shard: number; args: string[] }[] = [];
  const subcallOfShard: number[] = [];
  const subcallOfKey: number[] = [];
  for (let at = 1; at < end; at += width) {
    const shard = shardAt(at);
    const position = (subcallOfShard[shard] ??=
      subcalls.push({ shard, args: args.slice(0, 1) }) - 1);
    subcallOfKey.push(position);
    for (let i = at; i < at + width; i++) subcalls[position]?.args.push(args[i] as string);
  }
  for (const subcall of subcalls) subcall.args.push(...args.slice(end));
  return { subcalls, subcallOfKey, replyKind };
}
