import { formatDouble } from '@kiwi/datatypes';
import type { Database } from '@kiwi/keyspace';
import { sortedSetAt } from './sorted-set-at.ts';

const wordsPerCommand = 1000;

/** Commands that store the sorted set at a key, for a replica that cannot compute it. */
export function storeEffects(db: Database, key: string): string[][] {
  const commands = [['DEL', key]];
  const set = sortedSetAt(db, key);
  let zadd: string[] | null = null;
  set?.forRange(0, set.size, (member, score) => {
    if (zadd === null || zadd.length >= wordsPerCommand) commands.push((zadd = ['ZADD', key]));
    zadd.push(formatDouble(score), member);
  });
  return commands;
}
