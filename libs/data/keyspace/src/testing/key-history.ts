import { HashValue } from '@kiwi/datatypes';
import { hasType } from './has-type.ts';
import type { Database } from '../database.ts';
import type { Value } from '../value.ts';

/** The lengths of strings around the limits of an entry. */
const lengths = [0, 1, 20, 20, 20, 1024, 1025, 2000, 16_384, 16_385];

/** One random change of one of `keys` keys, most of which share a slot. */
export function changeSomeKey(db: Database, random: () => number, keys: number): void {
  const pick = (count: number): number => Math.floor(random() * count);
  const number = pick(keys);
  const key = `{${number % 7 === 0 ? number % 5 : 'tag'}}${number % 50 === 0 ? 'k'.repeat(300) : ''}${number}`;
  const value = (): Value => {
    const kind = pick(40);
    if (kind < 8) return pick(1000);
    if (kind > 12) return 'v'.repeat(lengths[pick(kind > 37 ? lengths.length : 5)] as number);
    const hash = new HashValue();
    hash.set('field', 'v'.repeat(pick(30)));
    return hash;
  };
  const deadlineMs = db.deadline(key) ?? 1 + pick(1000);
  const what = pick(10);
  if (what < 3) db.put(key, value());
  else if (what < 5) db.putKeepingTtl(key, value());
  else if (what === 5) db.putUntil(key, value(), deadlineMs + 1);
  else if (what === 6) db.setDeadline(key, deadlineMs + 1);
  else if (what === 7) db.clearDeadline(key);
  else if (what === 8) db.delete(key);
  else {
    const hash = db.lookupForWrite(key);
    if (!hasType(hash, 'hash')) return;
    hash.set(`f${pick(3)}`, 'v'.repeat(pick(30)));
    if (pick(4) === 0) hash.setDeadline('field', 2000 + pick(1000));
    db.fieldDeadlinesChanged(key);
  }
}
