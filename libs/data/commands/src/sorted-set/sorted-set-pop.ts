import { formatDouble } from '@kiwi/datatypes';
import type { ScoredMember } from '@kiwi/datatypes';
import type { ReplySink } from '@kiwi/resp-protocol';
import type { Pop } from '../table/pop-first.ts';
import { popAt } from './zpopmin.ts';
import type { ScoreEnd } from './zpopmin.ts';

/** Pops from one end of a sorted set. `write` writes the reply. */
export function sortedSetPop(
  end: ScoreEnd,
  write: (key: string, elements: readonly ScoredMember[], reply: ReplySink) => void,
): Pop<ScoredMember> {
  return {
    type: 'zset',
    take: (db, key, count, reply) => {
      const elements = popAt(db, key, end, count);
      write(key, elements, reply);
      return elements;
    },
    putBack: (key, elements) => {
      // NX keeps a score that another client has set in the meantime.
      const args = ['ZADD', key, 'NX'];
      for (const [member, score] of elements) args.push(formatDouble(score), member);
      return args;
    },
  };
}
