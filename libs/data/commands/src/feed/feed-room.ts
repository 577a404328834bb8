import { revision } from '@kiwi/keyspace';
import type { DataCommand } from '../table/command.ts';

/** The leader logs `FEEDROOM bytes`, because the free memory differs between members. */
export const feedRoom: DataCommand = {
  name: 'feedroom',
  arity: 2,
  group: 'server',
  flags: ['noscript'],
  categories: [],
  keys: [],
  since: '8.8.0',
  summary: 'Limits the records of all feeds together.',
  complexity: 'O(1)',
  isLogged: true,
  revision: revision.fifth,
  work: 'constant',
  handler: ({ keyspace: { feeds } }, args, reply) => {
    if (feeds.list.length > 0) feeds.roomBytes = Number(args[1]);
    reply.ok();
  },
};
