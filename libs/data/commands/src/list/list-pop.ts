import type { ReplySink } from '@kiwi/resp-protocol';
import type { Pop } from '../table/pop-first.ts';
import { popAt } from './list-at.ts';
import type { ListEnd } from './list-at.ts';

/** Pops from one end of a list. The reply is the key, and what `write` makes of the elements. */
export function listPop(
  end: ListEnd,
  write: (elements: readonly string[], reply: ReplySink) => void,
): Pop<string> {
  return {
    type: 'list',
    take: (db, key, count, reply) => {
      const elements = popAt(db, key, end, count);
      reply.array(2);
      reply.bulk(key);
      write(elements, reply);
      return elements;
    },
    // The element that was removed last returns first.
    putBack: (key, elements) => [end === 'left' ? 'LPUSH' : 'RPUSH', key, ...elements.toReversed()],
  };
}
