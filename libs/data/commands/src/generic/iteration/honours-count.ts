import { revision } from '@kiwi/keyspace';
import type { ReadonlyValue } from '@kiwi/keyspace';
import type { CommandContext } from '../../table/command.ts';
import { encodingOf } from '../object/encoding.ts';

/**
 * Whether a scan of a collection has pages of COUNT elements. Redis returns its compact encodings
 * whole and pages the others. At the first revision, up to 512 elements are always one page.
 */
export function honoursCount(context: CommandContext, collection: ReadonlyValue): boolean {
  if (context.keyspace.revision < revision.second) return false;
  const encoding = encodingOf(collection, context.encodingLimits);
  return encoding === 'hashtable' || encoding === 'skiplist';
}
