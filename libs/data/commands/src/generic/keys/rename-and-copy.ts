import type { Database, Keyspace, ReadonlyValue, Value } from '@kiwi/keyspace';
import { holdingAll } from '../../limits/huge-value-checks.ts';
import { reservedBytesOf } from '../../limits/reserving.ts';
import { perElement } from '../../limits/work.ts';
import { noSuchKey, syntaxError } from '../../table/command-error.ts';
import type { CommandContext } from '../../table/command-context.ts';
import type { KeyFlag, KeySpec } from '../../table/command-info.ts';
import type { DataCommand } from '../../table/command.ts';
import { genericCommand, keyAt, oneKey } from '../../table/definition.ts';
import { usesExtraWord } from '../../table/later-commands.ts';
import { databaseArgument, sameObject } from '../databases.ts';

/** Moves a visible key and its deadline to another name or database, and replaces the target. */
function moveKey(from: Database, source: string, to: Database, target: string): void {
  const deadlineMs = from.deadline(source);
  const value = from.take(source);
  if (value !== undefined) putWithDeadline(to, target, value, deadlineMs);
}

/** Inserts or replaces a key together with its deadline. */
function putWithDeadline(db: Database, key: string, value: Value, deadlineMs: number | null): void {
  if (deadlineMs === null) db.put(key, value);
  else db.putUntil(key, value, deadlineMs);
}

function sourceAndTarget(targetFlag: KeyFlag): readonly KeySpec[] {
  return [keyAt(1, 'RW', 'access', 'delete'), keyAt(2, 'OW', targetFlag)];
}

/**
 * Renames a key, unless `target` exists and `replace` is false. Returns whether `target` now has
 * the value. Throws when the source does not exist.
 */
function renameKey(
  { db, capacity }: CommandContext,
  source: string,
  target: string,
  replace: boolean,
): boolean {
  if (!db.has(source)) throw noSuchKey;
  if (source === target) return replace;
  if (!replace && db.has(target)) return false;
  capacity?.move(db, source, db, target);
  const former = db.typeForEvents(target);
  // Delete the old target first, so that the key counts as new.
  db.delete(target);
  moveKey(db, source, db, target);
  db.notify('g', 'rename_from', source);
  db.notify('g', 'rename_to', target);
  db.notifyOverwritten(target, former);
  return true;
}

const moving = {
  arity: 3,
  since: '1.0.0',
  complexity: 'O(1)',
  work: 'constant',
  transfer: 'move',
} as const;

export const rename = genericCommand({
  ...moving,
  name: 'rename',
  syntax: 'key newkey#1',
  flags: ['write'],
  keys: sourceAndTarget('update'),
  summary: 'Renames a key and replaces an existing key with the new name.',
  handler: (context, args, reply) => {
    renameKey(context, args[1] as string, args[2] as string, true);
    reply.ok();
  },
});

export const renamenx = genericCommand({
  ...moving,
  name: 'renamenx',
  syntax: 'key newkey#1',
  history: [['3.2.0', 'The two names may be the same.']],
  flags: ['write', 'fast'],
  keys: sourceAndTarget('insert'),
  summary: 'Renames a key unless the new name exists.',
  handler: (context, args, reply) => {
    reply.integer(renameKey(context, args[1] as string, args[2] as string, false) ? 1 : 0);
  },
});

export const move: DataCommand = genericCommand({
  ...moving,
  name: 'move',
  syntax: 'key db:integer [REPLACE@9.2.0]',
  extraWord: 'REPLACE',
  flags: ['write', 'fast'],
  keys: oneKey('RW', 'access', 'update'),
  summary: 'Moves a key to another database. Only with REPLACE may a key of that name exist there.',
  databasesOf: (args) => args.slice(2, 3),
  sizeCheck: holdingAll,
  handler: ({ db, keyspace, capacity, effects }, args, reply) => {
    const key = args[1] as string;
    const mayReplace = usesExtraWord(keyspace, move, args);
    const target = databaseArgument(keyspace, args[2] as string);
    if (target === db) throw sameObject;
    if (!db.has(key) || (!mayReplace && target.has(key))) return reply.integer(0);
    capacity?.move(db, key, target, key);
    const former = mayReplace ? target.typeForEvents(key) : undefined;
    if (mayReplace) target.delete(key);
    moveKey(db, key, target, key);
    db.notify('g', 'move_from', key);
    target.notify('g', 'move_to', key);
    if (mayReplace) {
      target.notifyOverwritten(key, former);
      const here = String(db.index);
      const there = String(target.index);
      effects?.replace(['SELECT', there], ['DEL', key], ['SELECT', here], ['MOVE', key, there]);
    }
    reply.integer(1);
  },
});

interface CopyOptions {
  readonly target: Database;
  readonly replace: boolean;
}

/** Reads `[DB index] [REPLACE]`. The last of repeated options wins. */
function copyOptions(keyspace: Keyspace, db: Database, args: readonly string[]): CopyOptions {
  let target = db;
  let replace = false;
  for (let i = 3; i < args.length; i++) {
    const option = (args[i] as string).toLowerCase();
    if (option === 'replace') replace = true;
    else if (option === 'db' && i + 1 < args.length) {
      target = databaseArgument(keyspace, args[++i] as string);
    } else throw syntaxError;
  }
  return { target, replace };
}

/** A copy that shares no mutable part with the original. */
export function copyOf(value: ReadonlyValue): Value {
  return typeof value === 'object' ? value.clone() : value;
}

export const copy = genericCommand({
  name: 'copy',
  syntax: 'source#0 destination#1 [DB destination-db:integer] [REPLACE]',
  arity: -3,
  flags: ['write', 'denyoom'],
  keys: [keyAt(1, 'RO', 'access'), keyAt(2, 'OW', 'update')],
  since: '6.2.0',
  summary: 'Copies a key with its time to live to another name or database.',
  complexity: 'O(N) where N is the number of elements; O(1) for strings.',
  work: perElement(40),
  databasesOf: (args) => args.filter((_, i) => i > 3 && args[i - 1]?.toLowerCase() === 'db'),
  sizeCheck: holdingAll,
  transfer: 'copy',
  handler: ({ db, keyspace, capacity }, args, reply) => {
    const source = args[1] as string;
    const key = args[2] as string;
    const { target, replace } = copyOptions(keyspace, db, args);
    if (target === db && source === key) throw sameObject;
    const value = db.lookup(source);
    if (value === undefined || (!replace && target.has(key))) return reply.integer(0);
    capacity?.reserve(target, key, reservedBytesOf(value));
    // The lookup of the target may have moved the source out of memory.
    const copied = copyOf(db.peek(source) as ReadonlyValue);
    const deadlineMs = db.deadline(source);
    const former = target.typeForEvents(key);
    target.delete(key);
    putWithDeadline(target, key, copied, deadlineMs);
    target.countFieldTtlsOf(copied);
    target.notify('g', 'copy_to', key);
    target.notifyOverwritten(key, former);
    reply.integer(1);
  },
});
