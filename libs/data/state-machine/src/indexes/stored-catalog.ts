import type { Synonyms } from '@kiwi/commands';

/**
 * The definition of a search index. Apply never parses it, so a later parser cannot change what an
 * old log means.
 */
export interface StoredIndex {
  readonly name: string;
  /** The version of the catalog that has created or last altered it. A centre leaves it alone. */
  readonly serial: number;
  /** The arguments of FT.CREATE behind the name, with the fields that FT.ALTER has added. */
  readonly args: readonly string[];
  /**
   * The centres of its vector fields, which are opaque here. A replaced one stays as an empty text,
   * because builds and shards notice a new one by the length of the list.
   */
  readonly centres: readonly (readonly [field: string, centre: string])[];
  /** They only grow, and leave the serial alone, because only queries use them. */
  readonly synonyms?: Synonyms;
}

/** All definitions of search indexes. No part of it ever changes: a change makes a new one. */
export interface StoredCatalog {
  /** Grows with every change, and is 0 before the first. */
  readonly version: number;
  /** In the order of their creation. */
  readonly indexes: readonly StoredIndex[];
  readonly aliases: readonly (readonly [alias: string, index: string])[];
}

export const emptyCatalog: StoredCatalog = { version: 0, indexes: [], aliases: [] };

/** They are part of the replicated behaviour. The whole catalog must fit into one frame. */
export const catalogLimits = {
  indexes: 1_000,
  aliases: 1_000,
  nameBytes: 1_024,
  /** A longer list of centres loses the replaced ones, and its index is built again. */
  centres: 1_000,
  /** The length of the catalog as JSON. */
  bytes: 4 * 1024 * 1024,
} as const;

export function isStoredCatalog(value: unknown): value is StoredCatalog {
  const { version, indexes, aliases } = (value ?? {}) as Record<string, unknown>;
  return isCount(version) && isListOf(indexes, isStoredIndex) && isListOf(aliases, isPair);
}

function isStoredIndex(value: unknown): boolean {
  const { name, serial, args, centres, synonyms = [] } = (value ?? {}) as Record<string, unknown>;
  return (
    isText(name) &&
    isCount(serial) &&
    isListOf(args, isText) &&
    isListOf(centres, isPair) &&
    isListOf(synonyms, isPair)
  );
}

function isListOf(value: unknown, isItem: (item: unknown) => boolean): value is unknown[] {
  return Array.isArray(value) && value.every(isItem);
}

const isText = (value: unknown): boolean => typeof value === 'string';
const isPair = (value: unknown): boolean => isListOf(value, isText) && value.length === 2;
const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) >= 0;
