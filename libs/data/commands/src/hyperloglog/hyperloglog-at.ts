import { CorruptHyperLogLog, isHyperLogLog } from '@kiwi/datatypes';
import type { Database } from '@kiwi/keyspace';
import { stringAt } from '../string/string-value.ts';
import { CommandError } from '../table/command-error.ts';

const notHyperLogLog = new CommandError('WRONGTYPE Key is not a valid HyperLogLog string value.');
const corrupted = new CommandError('INVALIDOBJ Corrupted HLL object detected');

/**
 * The bytes of the HyperLogLog at a key, or undefined when the key does not exist. Throws WRONGTYPE
 * for anything else.
 */
export function hyperLogLogAt(db: Database, key: string): string | undefined {
  const text = stringAt(db, key);
  if (text !== undefined && !isHyperLogLog(text)) throw notHyperLogLog;
  return text;
}

/** Translates an error about corrupt registers to Redis's reply. Returns other errors unchanged. */
export function registerError(error: unknown): unknown {
  return error instanceof CorruptHyperLogLog ? corrupted : error;
}
