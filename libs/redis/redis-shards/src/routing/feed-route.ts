import { feedAddress, feedKey, isFeedKey } from '@kiwi/keyspace';
import { spanningCommandOf } from '../spanning/spanning-commands.ts';
import { spanning } from './route.ts';

/** Where a stream command runs whose keys name feeds: in the shard of a part, or in all shards. */
export function placeOfFeeds(
  command: string,
  keys: readonly string[],
  shardCount: number,
  isInTransaction: boolean,
): number | string {
  if (isInTransaction) {
    return 'CROSSSLOT A transaction runs in one shard, and a feed is in all of them. Send the command outside MULTI';
  }
  const addresses = keys.map(feedAddress);
  const { name = '', part = null } = addresses[0] ?? {};
  if (!keys.every(isFeedKey) || addresses.some((one) => one.part !== part)) {
    return 'CROSSSLOT One call reads whole feeds, or parts of feeds in one shard, or other streams';
  }
  if (part === null && spanningCommandOf(command, true) !== undefined) return spanning;
  if (part !== null && part < shardCount) return part;
  const stem = feedKey({ name: name.slice(0, 64), part: null });
  return `ERR '${command}' needs the part of a feed in one shard, from '${stem}:0' to '${stem}:${shardCount - 1}'`;
}
