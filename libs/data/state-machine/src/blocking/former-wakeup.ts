import { isFeedKey, revision, typeOf } from '@kiwi/keyspace';
import type { ValueType } from '@kiwi/keyspace';
import type { KeyWaiters } from './key-waiters.ts';
import type { Waiter } from './waiters.ts';

/**
 * Up to the eighth revision, each change of a stream runs all its waiters. A run that finds nothing
 * still moves a seen-time, may create a consumer, and counts among the commands of its entry.
 *
 * @param run returns whether the waiter has replied or has got a reservation
 */
export function runAllWaiters(
  { host: { keyspace }, db, key, all, groups }: KeyWaiters,
  run: (waiter: Waiter) => boolean,
): void {
  const typeNow = (): ValueType | null => {
    const value = keyspace.databases[db]?.peek(key);
    return value === undefined ? null : typeOf(value);
  };
  // No stream reports its changes under these rules, so any of them may make a CLAIM due.
  groups?.allGroupsChanged();
  let type = typeNow();
  const wasThere = type !== null;
  const isFeed = isFeedKey(key) && keyspace.revision >= revision.fourth;
  for (const waiter of all) {
    const { command, want, reservation } = waiter;
    const waitsFor = command?.waitsFor;
    if (reservation !== undefined) continue;
    // A feed is no key, and a reader of one that was dropped must get its error.
    const isThere = waitsFor?.type === type || (isFeed && waitsFor?.type === 'stream');
    if (waitsFor !== undefined && !isThere && want.kind !== 'consumer') continue;
    const hasFound = run(waiter);
    // All elements are reserved. Only the readers of a stream do not compete for the same.
    const isUsedUp = !hasFound && want.kind === 'elements' && want.exactCount === null;
    if (isUsedUp && waitsFor?.type === type && !isFeed) break;
    type = typeNow();
    // Nothing is left for the other waiting commands. If the deletion ends their wait, it has
    // marked the key as ready again.
    if (wasThere && type === null) break;
  }
}
