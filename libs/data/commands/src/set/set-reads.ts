import { countedPage } from '@kiwi/datatypes';
import { fittingPage } from '../limits/gathering.ts';
import {
  beginPage,
  honoursCount,
  scanCursor,
  scanOptions,
} from '../generic/iteration/scan-arguments.ts';
import { perPage } from '../limits/work.ts';
import type { DataCommand } from '../table/command.ts';
import { oneKey, setCommand } from '../table/definition.ts';
import { ElementReply } from '../table/element-reply.ts';
import { usesExtraWord } from '../table/later-commands.ts';
import { lengthReader } from '../table/length-reader.ts';
import { setAt } from './set-at.ts';

export const smembers = setCommand({
  name: 'smembers',
  syntax: 'key',
  arity: 2,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  since: '1.0.0',
  summary: 'Lists the members of a set.',
  complexity: 'O(N) where N is the number of members.',
  tips: ['nondeterministic_output_order'],
  work: 'constant',
  prefetch: 'wholeValues',
  handler: ({ db }, args, reply) => {
    const set = setAt(db, args[1] as string);
    reply.set(set?.size ?? 0);
    set?.writeAll(new ElementReply(reply));
  },
});

export const scard = setCommand({
  name: 'scard',
  syntax: 'key',
  arity: 2,
  flags: ['readonly', 'fast'],
  keys: oneKey('RO'),
  since: '1.0.0',
  summary: 'Returns the number of members of a set.',
  complexity: 'O(1)',
  work: 'constant',
  ...lengthReader('set'),
});

const common = {
  flags: ['readonly', 'fast'],
  since: '1.0.0',
  work: 'constant',
} as const;

export const sismember: DataCommand = setCommand({
  ...common,
  name: 'sismember',
  syntax: 'key member [XX@9.2.0]',
  arity: 3,
  extraWord: 'XX',
  keys: oneKey('RO'),
  summary: 'Returns whether a set has a member.',
  complexity: 'O(1)',
  handler: ({ db, keyspace }, args, reply) => {
    const ofMissingKey = usesExtraWord(keyspace, sismember, args) ? -1 : 0;
    const set = setAt(db, args[1] as string);
    reply.integer(set === undefined ? ofMissingKey : Number(set.has(args[2] as string)));
  },
});

export const smismember = setCommand({
  ...common,
  name: 'smismember',
  syntax: 'key member...',
  arity: -3,
  keys: oneKey('RO', 'access'),
  since: '6.2.0',
  summary: 'Returns for each of several members whether a set has it.',
  complexity: 'O(N) where N is the number of members asked for.',
  handler: ({ db }, args, reply) => {
    const set = setAt(db, args[1] as string);
    reply.array(args.length - 2);
    for (let i = 2; i < args.length; i++) {
      reply.integer(set?.has(args[i] as string) === true ? 1 : 0);
    }
  },
});

export const sscan = setCommand({
  name: 'sscan',
  syntax: 'key cursor:integer [MATCH pattern:pattern] [COUNT count:integer]',
  arity: -3,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  since: '2.8.0',
  summary: 'Lists the members of a set page by page.',
  complexity: 'O(1) for each page, O(N) for all where N is the number of members.',
  tips: ['nondeterministic_output'],
  work: perPage,
  handler: (context, args, reply) => {
    const cursor = scanCursor(args[2] as string);
    const set = setAt(context.db, args[1] as string);
    // As in Redis, the options are not checked when the key does not exist.
    if (set === undefined) return beginPage(reply, 0, 0);
    const { count: asked, pattern, matches } = scanOptions(context, args, 3, false);
    const count = fittingPage(context, args[1] as string, set, asked);
    const isCounted = honoursCount(context, set);
    if (!isCounted && pattern === '*' && set.isPacked) {
      beginPage(reply, 0, set.size);
      return set.writeAll(new ElementReply(reply));
    }
    const scan = (from: number, wanted: number) => {
      const { next, members } = set.scan(from, wanted);
      return { next, entries: members };
    };
    const page = isCounted
      ? countedPage(scan, (member) => member, cursor, count)
      : scan(cursor, count);
    const found = page.entries.filter((member) => matches(member));
    beginPage(reply, page.next, found.length);
    for (const member of found) reply.bulk(member);
  },
});
