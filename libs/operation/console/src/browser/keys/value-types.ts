import { pairsOf } from '../commands.ts';
import type { Command } from '../commands.ts';
import type { CommandReply, ConsoleCommand } from '../console-data.ts';
import {
  hashEdits,
  listEdits,
  setEdits,
  sortedSetEdits,
  streamEdits,
} from '../edits/element-edits.ts';
import type { ElementEdits, SeenElement } from '../edits/element-edits.ts';
import { byteStringOf, shown } from '../view/byte-text.ts';
import { shownValue } from '../view/value-text.ts';

interface Page {
  readonly elements: readonly SeenElement[];
  /** Where the next page begins, or null. */
  readonly next: string | null;
}

/** How the page reads and changes the values of one type. */
export interface CollectionType extends ElementEdits {
  readonly nouns: readonly [one: string, several: string];
  readonly columns: readonly [name: string, value?: string];
  /** What the user enters for a new element. */
  readonly entered: readonly string[];
  readonly length: ConsoleCommand;
  /** The command that reads the value of one element by its name. */
  readonly lookup?: string;
  readonly first: string;
  readonly read: (key: string, from: string) => Command;
  readonly page: (reply: CommandReply, key: string, from: string) => Page;
}

export const pageSize = 100;
/** A long value is shown in part; the dialog that edits it has all of it. */
export const charactersMax = 2_000;

export const collectionTypes: Readonly<Record<string, CollectionType>> = {
  hash: {
    ...hashEdits,
    nouns: ['field', 'fields'],
    columns: ['Field', 'Value'],
    entered: ['Field', 'Value'],
    length: 'hlen',
    lookup: 'HGET',
    first: '0',
    read: (key, from) => ['HSCAN', key, from, 'COUNT', String(pageSize)],
    page: (reply, key) =>
      scanned(reply, (items) => textPairsOf(items).map((pair) => lookedUp('HGET', key, ...pair))),
  },
  list: {
    ...listEdits,
    nouns: ['element', 'elements'],
    columns: ['Index', 'Element'],
    entered: ['Element'],
    length: 'llen',
    lookup: 'LINDEX',
    first: '0',
    read: (key, from) => ['LRANGE', key, ...rangeAt(from)],
    page: (reply, key, from) => {
      const indexOf = (i: number): string => String(Number(from) + i);
      const elements = (reply as readonly string[]).map((value, i, all) => {
        // The neighbors reveal a shift that has brought an equal element to this index.
        const start = Math.max(0, i - 1);
        const end = Math.min(all.length - 1, i + 1);
        const command = ['LRANGE', key, indexOf(start), indexOf(end)];
        return { name: indexOf(i), value, checks: [{ command, reply: all.slice(start, end + 1) }] };
      });
      return ranged(elements, from);
    },
  },
  set: {
    ...setEdits,
    nouns: ['member', 'members'],
    columns: ['Member'],
    entered: ['Member'],
    length: 'scard',
    first: '0',
    read: (key, from) => ['SSCAN', key, from, 'COUNT', String(pageSize)],
    page: (reply) =>
      scanned(reply, (items) => items.map((name) => ({ name, value: '', checks: [] }))),
  },
  zset: {
    ...sortedSetEdits,
    nouns: ['member', 'members'],
    columns: ['Member', 'Score'],
    entered: ['Member', 'Score'],
    length: 'zcard',
    lookup: 'ZSCORE',
    first: '0',
    read: (key, from) => ['ZRANGE', key, ...rangeAt(from), 'WITHSCORES'],
    page: (reply, key, from) =>
      ranged(
        textPairsOf(reply as readonly string[]).map((pair) => lookedUp('ZSCORE', key, ...pair)),
        from,
      ),
  },
  stream: {
    ...streamEdits,
    nouns: ['entry', 'entries'],
    columns: ['ID', 'Fields'],
    entered: ['Field', 'Value'],
    length: 'xlen',
    first: '+',
    read: (key, from) => ['XREVRANGE', key, from, '-', 'COUNT', String(pageSize)],
    page: (reply, key) => {
      const entries = (reply ?? []) as readonly (readonly [string, readonly string[]])[];
      const elements = entries.map(([id, fields]) => {
        const lines = textPairsOf(fields).map(
          ([name, value]) => `${shown(name)}: ${shownValue(value, charactersMax)}`,
        );
        const check = { command: ['XREVRANGE', key, id, id], reply: [[id, fields]] };
        return { name: id, value: byteStringOf(lines.join('\n')), checks: [check] };
      });
      return { elements, next: afterIds(entries) };
    },
  },
};

export const lookedUp = (
  lookup: string,
  key: string,
  name: string,
  value: string,
): SeenElement => ({
  name,
  value,
  checks: [{ command: [lookup, key, name], reply: value }],
});

/** Where the page after these rows begins, each of which starts with the ID of a stream's entry. */
export const afterIds = (rows: readonly (readonly [string, ...unknown[]])[]): string | null =>
  rows.length < pageSize ? null : `(${rows.at(-1)?.[0]}`;

const textPairsOf = (items: readonly string[]) => pairsOf(items) as [string, string][];

function scanned(reply: CommandReply, parse: (items: readonly string[]) => SeenElement[]): Page {
  const [cursor, items] = reply as readonly [string, readonly string[]];
  return { elements: parse(items), next: cursor === '0' ? null : cursor };
}

const rangeAt = (from: string): readonly string[] => [from, String(Number(from) + pageSize - 1)];

const ranged = (elements: readonly SeenElement[], from: string): Page => ({
  elements,
  next: elements.length < pageSize ? null : String(Number(from) + pageSize),
});
