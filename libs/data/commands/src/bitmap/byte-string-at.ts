import { decodeString } from '@kiwi/datatypes';
import type { ByteString } from '@kiwi/datatypes';
import type { Database } from '@kiwi/keyspace';
import { storedStringAt } from '../string/string-value.ts';

/**
 * The string at a key, or an empty one when the key does not exist. Throws WRONGTYPE for another
 * type.
 */
export function byteStringAt(db: Database, key: string): ByteString {
  const value = storedStringAt(db, key);
  if (value === undefined) return '';
  return typeof value === 'object' ? value : decodeString(value);
}
