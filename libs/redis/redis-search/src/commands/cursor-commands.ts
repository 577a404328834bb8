import { CommandError, integerArgument, syntaxError } from '@kiwi/commands';
import type { Steps } from '@kiwi/keyspace';
import { container, helpCommand } from '@kiwi/redis-server';
import type { SessionCommand } from '@kiwi/redis-server';
import type { Answer, CursorOptions } from '@kiwi/search';
import type { Target } from '../corpus/corpus.ts';
import type { Cursor } from '../cursors/cursors.ts';
import { encoded } from './encoding.ts';
import { checkAccess, ok, reading, searchCommand } from './search-command.ts';
import type { Reply, Request } from './search-command.ts';

/** A page that fails ends its cursor, so that no later page hides the gap. */
function* page(
  request: Request,
  answer: Answer,
  start: number,
  cursor: Cursor | null,
): Steps<Reply> {
  const end = Math.min(cursor?.position ?? Infinity, answer.rowCount);
  const goesOn = cursor !== null && end < answer.rowCount;
  let isKept = false;
  try {
    const reply = yield* encoded(request, function* (sink) {
      sink.array(2);
      yield* answer.write(sink, Math.min(start, end), end);
      sink.integer(goesOn ? cursor.id : 0);
    });
    isKept = goesOn;
    return reply;
  } finally {
    if (cursor !== null && !isKept) request.search.openCursors.close(cursor);
  }
}

/** The reply to a query with WITHCURSOR. */
export function firstPage(
  request: Request,
  { stored, definition }: Target,
  answer: Answer,
  options: CursorOptions,
): Steps<Reply> {
  const { search, session } = request;
  const { prefixes } = definition;
  const origin = { indexName: stored.name, prefixes, userName: session.access.user.name };
  const isLong = answer.rowCount > options.count;
  return page(request, answer, 0, isLong ? search.openCursors.open(answer, options, origin) : null);
}

/** @param missing the text of RediSearch, which clients look for */
function namedCursor(request: Request, missing: string): Cursor {
  const { search, session, args } = request;
  const id = args[3] as string;
  if (!/^\d{1,20}$/.test(id)) throw new CommandError('Bad cursor ID');
  const cursor = search.openCursors.find(Number(id), session.access.user.name);
  if (cursor === undefined) throw new CommandError(missing);
  checkAccess(request, cursor.prefixes);
  return cursor;
}

function countOf([, , , , word, text, more]: readonly string[]): number | null {
  if (word === undefined) return null;
  if (word.toUpperCase() !== 'COUNT' || text === undefined || more !== undefined) throw syntaxError;
  const count = Number(integerArgument(text));
  if (count < 0) throw new CommandError('Bad value for COUNT');
  return count === 0 ? null : count;
}

const read = searchCommand(
  {
    ...reading,
    name: 'ft.cursor|read',
    arity: -4,
    since: '1.1.0',
    complexity: 'O(N) in the number of rows',
    syntax: 'index cursor:integer [COUNT count:integer]',
    summary: 'Returns the next rows of a cursor. Only the node that has opened it knows it.',
  },
  (request) => {
    const count = countOf(request.args);
    const cursor = namedCursor(request, `Cursor not found, id: ${request.args[3]}`);
    const start = cursor.position;
    cursor.count = count ?? cursor.count;
    cursor.position += cursor.count;
    cursor.usedMs = request.session.context.clock.now();
    return page(request, cursor.answer, start, cursor);
  },
);

const close = searchCommand(
  {
    ...reading,
    name: 'ft.cursor|del',
    arity: 4,
    since: '1.1.0',
    complexity: 'O(1)',
    syntax: 'index cursor:integer',
    summary: 'Deletes a cursor.',
  },
  function* (request) {
    request.search.openCursors.close(namedCursor(request, 'Cursor does not exist'));
    yield;
    return ok;
  },
);

export const cursorCommand: SessionCommand = container({
  name: 'ft.cursor',
  group: 'search',
  since: '1.1.0',
  summary: 'Commands about the cursors of FT.AGGREGATE.',
  subcommands: [
    read,
    close,
    helpCommand(
      { name: 'ft.cursor', group: 'search', categories: ['slow', 'search'] },
      {
        'READ <index> <cursor> [COUNT <count>]': 'Return the next rows.',
        'DEL <index> <cursor>': 'Delete the cursor.',
      },
    ),
  ],
});
