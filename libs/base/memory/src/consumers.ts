import { mebibyte } from './limits.ts';

/** Something that takes memory besides the data. Its fractions are of the node's capacity. */
export interface Consumer {
  /** What errors and the manual call it. */
  readonly description: string;
  /** Whether it lives on the heap, so that only the heap's capacity limits it. */
  readonly isOnHeap?: boolean;
  /** Whether the node drops it to make room, so that it never counts against the data. */
  readonly givesWay?: boolean;
  /** The most that it may take. */
  readonly share?: number;
  /** How far beyond its capacity it may take the node. A cache is at its capacity all the time. */
  readonly overshoot?: number;
  /** What it may take however full the node is, so that an operator can still work. */
  readonly reserve?: number;
  /** The least reserve, where that fraction of a small heap is less than ordinary use needs. */
  readonly reserveBytesMin?: number;
  /** Only for replicated state, which every member must hold, and loads in one step. */
  readonly bytesMax?: number;
}

/**
 * - A `new` index stops short of the capacity, so that it never causes refusals or evictions.
 * - A `rebuilt` one did fit before, perhaps into a node that was then filled to the brim.
 * - A `built` one grows only by writes, which end when the node is full.
 */
export const indexOvershoot = { new: -1 / 64, rebuilt: 1 / 16, built: 1 / 8 } as const;

/** Eviction cannot free what clients create besides data, so each kind has its own limit. */
function clientState(description: string, share: number, bytesMax = Infinity): Consumer {
  return { description, isOnHeap: true, share, overshoot: 1 / 16, reserve: 1 / 128, bytesMax };
}

function droppable(description: string): Consumer {
  return { description, givesWay: true, share: 1 / 4, overshoot: 1 / 16, reserve: 1 / 32 };
}

const table = {
  startup: { description: 'the program' },
  connections: { description: 'connections and their input' },
  output: droppable('unread output'),
  log: { description: 'recent log entries' },
  backlog: { description: 'the backlog for Redis replicas' },
  published: {
    description: 'messages kept for other members',
    givesWay: true,
    share: 1 / 8,
    reserve: 1 / 64,
  },
  indexes: { description: 'search indexes', overshoot: indexOvershoot.built },
  cursors: droppable('search cursors and snapshots'),
  scriptCache: { description: 'cached scripts', isOnHeap: true },
  receipts: { description: 'replies kept for retries', isOnHeap: true },
  scripts: clientState('scripts and functions', 1 / 8, 128 * mebibyte),
  users: clientState('users', 1 / 16, 64 * mebibyte),
  watches: clientState('watched keys and waiting commands', 1 / 8, 384 * mebibyte),
  subscriptions: clientState('subscriptions and tracked prefixes', 1 / 4),
  tracking: clientState('tracked keys', 1 / 8),
  transactions: {
    ...clientState('open transactions and unfinished commands', 1 / 2),
    // A refusal ends the connection, which must not depend on where TCP splits an ordinary command.
    reserveBytesMin: mebibyte,
  },
};

export const consumers: Readonly<Record<keyof typeof table, Consumer>> = table;
