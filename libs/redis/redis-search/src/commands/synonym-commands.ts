import { CommandError } from '@kiwi/commands';
import type { SessionCommand } from '@kiwi/redis-server';
import { synonymUpdateOf } from '@kiwi/search';
import { synonymsFrame } from '@kiwi/state-machine';
import { change, checkRoom, growing, prefixesOf } from './definition-commands.ts';
import { checkAccess, namedIndex, reading, searchCommand, unknownIndex } from './search-command.ts';

const cannotSkipScan = new CommandError(
  'ERR SKIPINITIALSCAN is not supported; synonyms apply to all documents, and need no scan',
);

const details = { since: '1.2.0', complexity: 'O(N) in the number of synonyms' };

const update = searchCommand(
  {
    ...growing,
    ...details,
    name: 'ft.synupdate',
    logFeature: 'sixthRevision',
    arity: -4,
    syntax: 'index group term...',
    summary: 'Adds words to a group of synonyms.',
  },
  function* (request) {
    const { search, call, args } = request;
    const stored = (yield* search.corpus.catalog(call)).find(args[1] as string);
    if (stored === undefined) throw unknownIndex();
    checkAccess(request, prefixesOf(stored));
    const { group, words, skipsScan } = synonymUpdateOf(args.slice(2));
    if (skipsScan) throw cannotSkipScan;
    checkRoom(request);
    return yield* change(request, (told) => synonymsFrame.of({ ...stored, group, words }, 0, told));
  },
);

const dump = searchCommand(
  {
    ...reading,
    ...details,
    name: 'ft.syndump',
    arity: 2,
    syntax: 'index',
    summary: 'Returns each word that has synonyms, with its groups.',
  },
  function* (request) {
    const { synonyms } = (yield* namedIndex(request, unknownIndex)).definition;
    return (reply) => {
      reply.map(synonyms.size);
      for (const [word, groups] of synonyms) {
        reply.bulk(word);
        reply.array(groups.length);
        for (const group of groups) reply.bulk(group);
      }
    };
  },
);

export const synonymCommands: readonly SessionCommand[] = [update, dump];
