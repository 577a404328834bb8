import { CommandError, syntaxError } from '@kiwi/commands';
import type { Step } from '@kiwi/coordinator';
import { sumOf } from '@kiwi/kernel';
import type { Session, SessionCommand } from '@kiwi/redis-server';
import { alteredArguments, checkFilter, parseDefinition } from '@kiwi/search';
import {
  aliasFrame,
  alterIndexFrame,
  catalogLimits,
  createIndexFrame,
  dropEmptiedFrame,
  dropIndexFrame,
  emptyIndexFrame,
  errorOfOutcome,
  unaliasFrame,
} from '@kiwi/state-machine';
import type { CatalogOutcome, StoredIndex } from '@kiwi/state-machine';
import type { Task } from '../calls/task.ts';
import { indexChanged, targetOf } from '../corpus/corpus.ts';
import type { FrameOf } from '../corpus/corpus.ts';
import { schemaOf } from '../upkeep/definitions.ts';
import {
  changing,
  checkAccess,
  namedIndex,
  ok,
  reading,
  searchCommand,
  unknownIndex,
} from './search-command.ts';
import type { Reply, Request } from './search-command.ts';

function refusalOf(outcome: Exclude<CatalogOutcome, 'done'>): CommandError {
  return new CommandError(errorOfOutcome(outcome) as string);
}

export function* change(request: Request, frameOf: FrameOf): Task<Reply> {
  checkSize(request.args);
  const outcome = yield* request.search.corpus.change(request.call, frameOf);
  if (outcome === 'changed') throw indexChanged;
  if (outcome !== 'done') throw refusalOf(outcome);
  return ok;
}

/** Apply would refuse a definition that is too large, but only after every member has logged it. */
function checkSize(args: readonly string[]): void {
  const isLarge = sumOf(args, (arg) => arg.length + 1) > catalogLimits.bytes;
  if (isLarge) throw refusalOf('full');
}

export function checkRoom({ session }: Request): void {
  const { memory } = session.context.coordinator;
  if (memory.refusal !== null) throw new CommandError(memory.refusal);
}

/** Each node builds an index from the keys alone, which do not tell when they were written. */
const cannotSkipScan = new CommandError(
  'ERR SKIPINITIALSCAN is not supported; an index always covers the keys that exist',
);

/** A definition that this release does not understand may cover any key, and can be dropped. */
export function prefixesOf(stored: StoredIndex): readonly string[] {
  try {
    return schemaOf(stored).prefixes;
  } catch (error) {
    if (error instanceof CommandError) return [''];
    throw error;
  }
}

export const growing = { ...changing, flags: [...changing.flags, 'denyoom'] } as const;
const schema =
  'field{identifier [AS alias] type(TEXT | TAG | NUMERIC | GEO | GEOSHAPE | VECTOR) [option...]}...';

/** Returns the values of its frame. */
function checkedCreation(session: Session, given: readonly string[], db: number) {
  const [, name = '', ...args] = given;
  if (db !== 0) throw new CommandError('Cannot create index on db != 0');
  checkSize(given);
  const definition = parseDefinition(name, args);
  checkFilter(definition);
  if (definition.flags.has('SKIPINITIALSCAN')) throw cannotSkipScan;
  checkAccess({ session, command: create, args: given }, definition.prefixes);
  return { name, args };
}

/** Unlike the other changes, it can be checked without the present definitions. */
function creationInMulti(session: Session, args: readonly string[], db: number): Step {
  try {
    return createIndexFrame.of(checkedCreation(session, args, db), 0, (outcome, reply) =>
      outcome === 'done' ? reply?.ok() : reply?.error(refusalOf(outcome).message),
    );
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return { action: () => session.reply.error(error.message) };
  }
}

const create: SessionCommand = searchCommand(
  {
    ...growing,
    name: 'ft.create',
    refusalInMulti: ({ context }) => (context.shards === null ? null : changing.refusalInMulti()),
    stepInMulti: creationInMulti,
    arity: -5,
    since: '1.0.0',
    syntax: `index [ON type(HASH | JSON)] [PREFIX prefixes{count:integer prefix...}] [FILTER filter] [LANGUAGE language] [LANGUAGE_FIELD language-field] [SCORE score:double] [SCORE_FIELD score-field] [STOPWORDS stopwords{count:integer [word...]}] SCHEMA ${schema}`,
    summary: 'Defines an index over hashes or JSON values. Queries wait until it has all keys.',
  },
  function* (request) {
    const { session, search, call } = request;
    const { name, args } = checkedCreation(session, request.args, session.db);
    // Programs create their indexes at each start, and must get this error from a full node too.
    if ((yield* search.corpus.catalog(call)).find(name) !== undefined) throw refusalOf('exists');
    checkRoom(request);
    return yield* change(request, (told) => createIndexFrame.of({ name, args }, 0, told));
  },
);

const alter = searchCommand(
  {
    ...growing,
    name: 'ft.alter',
    arity: -6,
    since: '1.0.0',
    syntax: `index SCHEMA ADD ${schema}`,
    summary: 'Adds fields to an index, which is then built anew.',
  },
  function* (request) {
    const { name, serial, args: former } = (yield* namedIndex(request, unknownIndex)).stored;
    const args = alteredArguments(name, former, request.args.slice(2));
    if (/^skipinitialscan$/i.test(request.args[2] as string)) throw cannotSkipScan;
    checkRoom(request);
    return yield* change(request, (told) => alterIndexFrame.of({ name, serial, args }, 0, told));
  },
);

function* drop(request: Request, withDocuments: boolean): Task<Reply> {
  const { search, call, args } = request;
  try {
    const stored = (yield* search.corpus.catalog(call)).find(args[1] as string);
    // Only this command has the capital, which Redis OM .NET looks for.
    if (stored === undefined) throw new CommandError('Unknown Index name');
    checkAccess(request, prefixesOf(stored));
    if (!withDocuments) return yield* change(request, (told) => dropIndexFrame.of(stored, 0, told));
    const target = targetOf(stored);
    yield* change(request, (told) => emptyIndexFrame.of(stored, 0, told));
    yield* search.corpus.deleteDocuments(call, target);
    return yield* change(request, (told) => dropEmptiedFrame.of(stored, 0, told));
  } catch (error) {
    if (!call.hasDeleted) throw error;
    const cause = error instanceof CommandError ? error.message : String(error);
    throw new CommandError(
      `INDETERMINATE Documents may have been deleted, and the index may still exist. The cause: ${cause}`,
    );
  }
}

/** Whether the last argument is this word. Some clients send an empty one instead of none. */
function hasWord({ args }: Request, word: string): boolean {
  const given = (args[2] ?? '').toUpperCase();
  if (args.length > 3 || (given !== '' && given !== word)) throw syntaxError;
  return given === word;
}

const dropping = {
  ...changing,
  arity: -2,
  categories: ['write', 'slow', 'dangerous', 'search'],
  complexity: 'O(1), or O(N) in the number of keys if it deletes the documents',
} as const;

const dropIndex = searchCommand(
  {
    ...dropping,
    name: 'ft.dropindex',
    since: '2.0.0',
    syntax: 'index [DD]',
    summary: 'Deletes an index. DD first deletes its documents, in several steps.',
  },
  (request) => drop(request, hasWord(request, 'DD')),
);

const formerDrop = searchCommand(
  {
    ...dropping,
    name: 'ft.drop',
    since: '1.0.0',
    syntax: 'index [KEEPDOCS]',
    summary: 'Deletes an index, and without KEEPDOCS its documents.',
    deprecated: { since: '2.0.0', replacedBy: '`FT.DROPINDEX`' },
  },
  (request) => drop(request, !hasWord(request, 'KEEPDOCS')),
);

function* setAlias(request: Request, mayExist: boolean): Task<Reply> {
  const [, alias = '', name = ''] = request.args;
  const catalog = yield* request.search.corpus.catalog(request.call);
  const stored = catalog.find(name);
  if (stored === undefined) throw unknownIndex();
  checkAccess(request, prefixesOf(stored));
  const former = mayExist ? catalog.find(alias) : undefined;
  if (former !== undefined) checkAccess(request, prefixesOf(former));
  return yield* change(request, (told) => aliasFrame.of({ alias, name, mayExist }, 0, told));
}

const aliasing = { ...changing, arity: 3, since: '1.0.0', syntax: 'alias index' } as const;

const aliasAdd = searchCommand(
  { ...aliasing, name: 'ft.aliasadd', summary: 'Gives an index a further name.' },
  (request) => setAlias(request, false),
);

const aliasUpdate = searchCommand(
  { ...aliasing, name: 'ft.aliasupdate', summary: 'Adds an alias, or moves it to another index.' },
  (request) => setAlias(request, true),
);

const aliasDelete = searchCommand(
  { ...aliasing, name: 'ft.aliasdel', arity: 2, syntax: 'alias', summary: 'Deletes an alias.' },
  function* (request) {
    const alias = request.args[1] as string;
    const stored = (yield* request.search.corpus.catalog(request.call)).find(alias);
    if (stored === undefined) throw refusalOf('noAlias');
    checkAccess(request, prefixesOf(stored));
    return yield* change(request, (told) => unaliasFrame.of({ alias }, 0, told));
  },
);

const list = searchCommand(
  {
    ...reading,
    name: 'ft._list',
    categories: ['admin', 'slow', 'search'],
    arity: 1,
    since: '2.0.0',
    complexity: 'O(N) in the number of indexes',
    summary: 'Names the indexes that the user may query.',
  },
  function* ({ search, call, session, command, args }) {
    const { indexes } = (yield* search.corpus.catalog(call)).current;
    const { check } = session.context.access;
    const { user } = session.access;
    const isShown = (stored: StoredIndex) =>
      user.isUnrestricted ||
      check.prefixDenialOf(user, { command, args, prefixes: prefixesOf(stored), writes: false }) ===
        null;
    return setOf(indexes.filter(isShown).map(({ name }) => name));
  },
);

const aliasList = searchCommand(
  {
    ...reading,
    name: 'ft.aliaslist',
    arity: 2,
    since: '8.10.0',
    complexity: 'O(N) in the number of aliases',
    syntax: 'index',
    summary: 'Names the aliases of an index.',
  },
  function* (request) {
    const catalog = yield* request.search.corpus.catalog(request.call);
    const name = request.args[1] as string;
    const stored = catalog.find(name);
    if (stored?.name !== name) throw unknownIndex();
    checkAccess(request, prefixesOf(stored));
    const own = catalog.current.aliases.filter(([, target]) => target === name);
    return setOf(own.map(([alias]) => alias));
  },
);

function setOf(names: readonly string[]): Reply {
  return (reply) => {
    reply.set(names.length);
    for (const name of names) reply.bulk(name);
  };
}

export const definitionCommands: readonly SessionCommand[] = [
  create,
  alter,
  dropIndex,
  formerDrop,
  aliasAdd,
  aliasUpdate,
  aliasDelete,
  aliasList,
  list,
];
