import { ArenaKey, prefetchPage } from '@kiwi/keyspace';
import { writeBulkBytes } from '@kiwi/resp-protocol';
import { needMemory, WorkingMemory, stringOverheadBytes } from '../../limits/reserving.ts';
import { ReplyBudget } from '../../limits/size-budget.ts';
import { chargeScript } from '../../limits/work-limit.ts';
import { perPage, unitsPerKey } from '../../limits/work.ts';
import { genericCommand } from '../../table/definition.ts';
import { literalPrefix } from '../../table/glob-match.ts';
import { nameMatcher } from './name-matcher.ts';
import { permittedKeys, randomPermittedKey } from './permitted-keys.ts';
import { beginPage, scanCursor, scanOptions } from './scan-arguments.ts';

/**
 * The cursor is a position in the order of keys (see `Database.scan`), so it stays valid when a
 * client continues on another node.
 */
export const scan = genericCommand({
  name: 'scan',
  syntax: 'cursor:integer [MATCH pattern:pattern] [COUNT count:integer] [TYPE type@6.0.0]',
  history: [['6.0.0', 'Accepts TYPE.']],
  arity: -2,
  flags: ['readonly'],
  keys: [],
  since: '2.8.0',
  summary: 'Lists the keys of the selected database page by page.',
  complexity: 'O(1) for each page, O(N) for all where N is the number of keys.',
  tips: ['nondeterministic_output', 'request_policy:special', 'response_policy:special'],
  work: perPage,
  prefetch: (db, args) => prefetchPage(db, Number(args[1]), countOf(args)),
  wholeDatabases: 'selected',
  isAddedUp: true,
  listsKeys: true,
  handler: (context, args, reply) => {
    const { db } = context;
    const cursor = scanCursor(args[1] as string);
    const { count, pattern, matches, type } = scanOptions(context, args, 2, true);
    needMemory(context, Math.min(count, db.size) * stringOverheadBytes);
    const isPermitted = permittedKeys(context);
    const prefix = isPermitted === null ? literalPrefix(pattern) : '';
    const page = db.scanInPlace(cursor, count, prefix, isPermitted !== null);
    let found = page.keys;
    if (isPermitted !== null) found = found.filter(({ key }) => isPermitted(key));
    if (pattern !== `${prefix}*`) found = found.filter(({ key }) => matches(key));
    if (type !== null) found = found.filter(({ key }) => db.typeOf(key)?.toLowerCase() === type);
    beginPage(reply, page.next, found.length);
    for (const one of found) {
      if (one instanceof ArenaKey) writeBulkBytes(reply, one.view, one.from, one.to);
      else reply.bulk(one.key);
    }
  },
});

/** The count of a call whose arguments have not been checked yet. */
function countOf(args: readonly string[]): number {
  let count = 10;
  for (let i = 2; i + 1 < args.length; i += 2) {
    if (args[i]?.toLowerCase() === 'count') count = Number(args[i + 1]) || count;
  }
  return count;
}

/** A page that ends within a slot reads a part of it twice, so KEYS takes long pages. */
const keysPerPage = 2048;

export const keys = genericCommand({
  name: 'keys',
  syntax: 'pattern:pattern',
  arity: 2,
  flags: ['readonly'],
  categories: ['keyspace', 'read', 'slow', 'dangerous'],
  keys: [],
  since: '1.0.0',
  summary: 'Lists all keys that match a glob pattern.',
  complexity: 'O(N) where N is the number of keys in the database.',
  tips: ['request_policy:all_shards', 'nondeterministic_output_order'],
  work: ({ db }) => (unitsPerKey / 2) * db.size,
  wholeDatabases: 'selected',
  isAddedUp: true,
  listsKeys: true,
  handler: (context, args, reply) => {
    const pattern = args[1] as string;
    const found: string[] = [];
    const budget = new ReplyBudget(context, 'Use SCAN.');
    const memory = new WorkingMemory(context);
    const isPermitted = permittedKeys(context);
    const prefix = isPermitted === null ? literalPrefix(pattern) : '';
    const matches = nameMatcher(context, pattern);
    let cursor = 0;
    do {
      const page = context.db.scan(cursor, keysPerPage, prefix);
      for (const key of page.keys) {
        if (isPermitted?.(key) === false || !matches(key)) continue;
        found.push(budget.spend(key));
        memory.hold(key.length + stringOverheadBytes);
      }
      cursor = page.next;
    } while (cursor !== 0);
    reply.array(found.length);
    for (const key of found) reply.bulk(key);
  },
});

export const randomkey = genericCommand({
  name: 'randomkey',
  arity: 1,
  flags: ['readonly'],
  keys: [],
  since: '1.0.0',
  summary: 'Returns any key of the selected database.',
  complexity: 'O(1), or up to O(N) for a user who may access only a few of the N keys.',
  tips: ['request_policy:all_shards', 'response_policy:special', 'nondeterministic_output'],
  work: 'constant',
  wholeDatabases: 'selected',
  listsKeys: true,
  handler: (context, _args, reply) => {
    const { db } = context;
    const onSearch = () => chargeScript(context, (unitsPerKey / 2) * db.size);
    const draw = () => db.randomKey(() => context.random(), onSearch);
    const isPermitted = permittedKeys(context);
    reply.bulkOrNull(
      isPermitted === null ? draw() : randomPermittedKey(context, isPermitted, draw),
    );
  },
});
