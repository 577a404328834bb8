import { copied } from '@kiwi/datatypes';
import type { ListValue } from '@kiwi/datatypes';
import type { Database } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import type { CommandContext } from '../table/command-context.ts';
import type { KeySpec } from '../table/command-info.ts';
import { keyAt, listCommand } from '../table/definition.ts';
import { timeoutArgument } from '../table/arguments.ts';
import { deleteEmptyList, isList, listAt, listEnd, listForWrite, pop, pushAt } from './list-at.ts';
import type { ListEnd } from './list-at.ts';

export const keys: readonly KeySpec[] = [
  keyAt(1, 'RW', 'access', 'delete'),
  keyAt(2, 'RW', 'insert'),
];

export interface Move {
  readonly source: string;
  readonly target: string;
  readonly from: ListEnd;
  readonly to: ListEnd;
}

/** Moves an element of an existing list. */
function moveElement(db: Database, { source, target, from, to }: Move): string {
  listAt(db, target);
  const { changes } = db;
  const list = listForWrite(db, source) as ListValue;
  const element = copied(pop(list, from) ?? '');
  pushAt(db, target, to, element);
  db.notify('l', from === 'left' ? 'lpop' : 'rpop', source);
  deleteEmptyList(db, source, list);
  db.recountChanges(changes, 1);
  return element;
}

function moveOrNull({ db }: CommandContext, move: Move, reply: ReplySink): void {
  if (listAt(db, move.source) === undefined) reply.null();
  else reply.bulk(moveElement(db, move));
}

/** Moves an element, or waits for one when the source is empty. */
function moveOrWait(
  context: CommandContext,
  move: Move,
  timeoutMs: number,
  reply: ReplySink,
): void {
  const { db, blocking } = context;
  const value = db.borrow(move.source);
  const isWaiting =
    value === undefined ||
    (isList(value)
      ? blocking?.grant(move.source, '', 1, () => value.size, move.from === 'right') === 0
      : blocking?.isRetry === true);
  if (isWaiting && blocking !== null) {
    blocking.block([move.source], timeoutMs);
    return;
  }
  moveOrNull(context, move, reply);
  context.effects?.replace(['LMOVE', move.source, move.target, move.from, move.to]);
}

export const lmove = listCommand({
  name: 'lmove',
  syntax: 'source#0 destination#1 wherefrom(LEFT | RIGHT) whereto(LEFT | RIGHT)',
  arity: 5,
  flags: ['write', 'denyoom'],
  keys,
  since: '6.2.0',
  summary: 'Moves an element from an end of a list to an end of another.',
  complexity: 'O(1)',
  work: 'constant',
  handler: (context, args, reply) => {
    const source = args[1] as string;
    const target = args[2] as string;
    const from = listEnd(args[3]);
    moveOrNull(context, { source, target, from, to: listEnd(args[4]) }, reply);
  },
});

export const rpoplpush = listCommand({
  name: 'rpoplpush',
  syntax: 'source#0 destination#1',
  arity: 3,
  flags: ['write', 'denyoom'],
  keys,
  since: '1.2.0',
  summary: 'Moves the last element of a list to the beginning of another.',
  complexity: 'O(1)',
  deprecated: { since: '6.2.0', replacedBy: 'LMOVE with RIGHT and LEFT' },
  work: 'constant',
  handler: (context, [, source = '', target = ''], reply) => {
    moveOrNull(context, { source, target, from: 'right', to: 'left' }, reply);
  },
});

export const blmove = listCommand({
  name: 'blmove',
  syntax: 'source#0 destination#1 wherefrom(LEFT | RIGHT) whereto(LEFT | RIGHT) timeout:double',
  arity: 6,
  flags: ['write', 'denyoom', 'blocking'],
  keys,
  since: '6.2.0',
  summary: 'Moves an element like LMOVE. Blocks if there is none.',
  complexity: 'O(1)',
  waitsFor: { type: 'list' },
  work: 'constant',
  handler: (context, args, reply) => {
    const [, source = '', target = '', , , timeout = ''] = args;
    const from = listEnd(args[3]);
    const to = listEnd(args[4]);
    moveOrWait(context, { source, target, from, to }, timeoutArgument(timeout), reply);
  },
});

export const brpoplpush = listCommand({
  name: 'brpoplpush',
  syntax: 'source#0 destination#1 timeout:double',
  arity: 4,
  flags: ['write', 'denyoom', 'blocking'],
  keys,
  since: '2.2.0',
  summary: 'Moves an element like RPOPLPUSH. Blocks if there is none.',
  complexity: 'O(1)',
  history: [['6.0.0', 'The time-out may have a fraction.']],
  deprecated: { since: '6.2.0', replacedBy: 'BLMOVE with RIGHT and LEFT' },
  waitsFor: { type: 'list' },
  work: 'constant',
  handler: (context, [, source = '', target = '', timeout = ''], reply) => {
    const move = { source, target, from: 'right', to: 'left' } as const;
    moveOrWait(context, move, timeoutArgument(timeout), reply);
  },
});
