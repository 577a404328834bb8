import { randomId } from '../commands.ts';
import type { Command } from '../commands.ts';
import type { ConsoleCommand } from '../console-data.ts';
import type { Check, Edit } from '../edit-data.ts';
import { hasType } from './send-edit.ts';

/** An element of a collection, as the user saw it. All texts are byte strings. */
export interface SeenElement {
  /** A field, member, index or id. */
  readonly name: string;
  readonly value: string;
  /** They hold while the element is unchanged. */
  readonly checks: readonly Check[];
}

interface Action<Args extends readonly unknown[]> {
  /** The commands that the user must be allowed. */
  readonly needs: readonly ConsoleCommand[];
  readonly edit: (key: string, ...args: Args) => Edit;
}

export interface ElementEdits {
  /** It neither replaces an element, nor brings back a key that has gone. */
  readonly add: Action<string[]>;
  readonly remove: Action<[SeenElement]>;
  /** Absent where elements cannot change. */
  readonly change?: Action<[SeenElement, string]>;
}

const removal = (name: ConsoleCommand, ...reads: ConsoleCommand[]): ElementEdits['remove'] => ({
  needs: [name, ...reads],
  edit: (key, seen) => conditional([name.toUpperCase(), key, seen.name], seen.checks),
});

/** A command that replies 0 if it does nothing. */
const conditional = (command: Command, checks: readonly Check[] = []): Edit => ({
  checks,
  commands: [command],
  declined: 0,
});

export const hashEdits: ElementEdits = {
  add: {
    needs: ['hsetnx'],
    edit: (key, ...pair) => conditional(['HSETNX', key, ...pair], [hasType(key, 'hash')]),
  },
  change: {
    needs: ['hsetex', 'hget'],
    edit: (key, { name, checks }, value) =>
      conditional(['HSETEX', key, 'FXX', 'KEEPTTL', 'FIELDS', '1', name, value], checks),
  },
  remove: removal('hdel', 'hget'),
};

export const listEdits: Required<ElementEdits> = {
  add: { needs: ['rpushx'], edit: (key, value) => conditional(['RPUSHX', key, value]) },
  change: {
    needs: ['lset'],
    edit: (key, { name, checks }, value) => ({ checks, commands: [['LSET', key, name, value]] }),
  },
  remove: {
    needs: ['lset', 'lrem'],
    edit: (key, { name, checks }) => {
      // LREM finds elements by their value, so the element first gets one that no other has.
      const mark = `removed-${randomId()}`;
      const commands = [
        ['LSET', key, name, mark],
        ['LREM', key, '1', mark],
      ];
      return { checks, commands, declined: 0 };
    },
  },
};

export const setEdits: ElementEdits = {
  add: {
    needs: ['sadd'],
    edit: (key, member) => conditional(['SADD', key, member], [hasType(key, 'set')]),
  },
  remove: removal('srem'),
};

export const sortedSetEdits: ElementEdits = {
  add: {
    needs: ['zadd'],
    edit: (key, member, score) =>
      conditional(['ZADD', key, 'NX', score.trim(), member], [hasType(key, 'zset')]),
  },
  change: {
    needs: ['zadd', 'zscore'],
    edit: (key, { name, checks }, score) => ({
      checks,
      commands: [['ZADD', key, 'XX', score.trim(), name]],
    }),
  },
  remove: removal('zrem', 'zscore'),
};

export const streamEdits: ElementEdits = {
  add: {
    needs: ['xadd'],
    edit: (key, ...pair) => ({
      checks: [],
      commands: [['XADD', key, 'NOMKSTREAM', '*', ...pair]],
      declined: null,
    }),
  },
  remove: removal('xdel'),
};
