import { revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';

/** The rules that Lua follows at a revision. They last changed with the second. */
export function luaRevision(rules: Revision): 1 | 2 {
  return rules === revision.first ? 1 : 2;
}
