import { recordOfPayload } from '@kiwi/rdb';
import type { RdbRecord } from '@kiwi/rdb';

/** A type of Redis, Valkey or one of their modules that Kiwi does not hold. */
export interface LackingType {
  /** Names one value in messages. */
  readonly what: string;
  /** Names the type in messages. */
  readonly plural: string;
  /** Its names in RDB files, if it belongs to a module. */
  readonly modules: readonly string[];
  /** Matches the names of its commands, in lower case. */
  readonly commands: RegExp;
}

/** An RDB file holds indexes in a format that only their module knows. */
export const storedIndexes = "search indexes in their module's own format";

/** Indexes belong to no key. Those who can carry a definition over ask no further here. */
const searchIndexes: LackingType = {
  what: storedIndexes,
  plural: 'this command of search',
  modules: ['ft_index0', 'Vk-Search'],
  commands: /^_?ft\.(?!sug)/,
};

const ofModule = (what: string, plural: string, module: string, commands: RegExp): LackingType => ({
  what,
  plural,
  commands,
  modules: [module],
});

const lackingTypes: readonly LackingType[] = [
  {
    what: 'an array',
    plural: 'arrays',
    modules: [],
    commands:
      /^ar(?:count|del|delrange|get|getrange|grep|info|insert|lastitems|len|mget|mset|next|op|ring|scan|seek|set)$/,
  },
  {
    what: 'a path hash',
    plural: 'path hashes',
    modules: [],
    commands: /^ph(?:card|del|exists|get|len|longest|m[gs]et|prefix|scan|set)[a-z]*$/,
  },
  ofModule(
    'a vector set',
    'vector sets',
    'vectorset',
    /^v(?:add|card|dim|emb|getattr|info|ismember|links|randmember|range|rem|setattr|sim)$/,
  ),
  ofModule('a time series', 'time series', 'TSDB-TYPE', /^ts\./),
  ofModule('a cuckoo filter', 'cuckoo filters', 'MBbloomCF', /^cf\./),
  ofModule('a count-min sketch', 'count-min sketches', 'CMSk-TYPE', /^cms\./),
  ofModule('a top-k list', 'top-k lists', 'TopK-TYPE', /^topk\./),
  ofModule('a t-digest', 't-digests', 'TDIS-TYPE', /^tdigest\./),
  // Kiwi lacks only their other encodings, and the calls within a cluster.
  ofModule('a list of suggestions', 'lists of suggestions', 'trietype0', /^_ft\.sug/),
  searchIndexes,
  ofModule('a Bloom filter of Valkey', 'Bloom filters of Valkey', 'bloomfltr', /^bf\.load$/),
];

/** The type that a command belongs to, if Kiwi lacks it. */
export function lackingTypeOf(commandName: string): LackingType | undefined {
  const name = commandName.toLowerCase();
  return lackingTypes.find(({ commands }) => commands.test(name));
}

/** Names a value of a module in messages. */
function valueOfModule(module: string): string {
  const type = lackingTypes.find(({ modules }) => modules.includes(module));
  return type?.what ?? `data of the module ${module}`;
}

/** Kiwi has commands for the values of these modules, but cannot read every form of them. */
const commandPrefixes: ReadonlyMap<string, string> = new Map([
  [valueOfModule('bloomfltr'), 'bf.'],
  [valueOfModule('MBbloom--'), 'bf.'],
  [valueOfModule('ReJSON-RL'), 'json.'],
  [valueOfModule('trietype0'), 'ft.sug'],
]);

/** Whether a command of Kiwi works on such a value on the server that has it. */
export function isCommandFor(what: string, commandName: string): boolean {
  const prefix = commandPrefixes.get(what);
  return prefix !== undefined && commandName.startsWith(prefix);
}

/** Whether such a value may be of one of Kiwi's types, in an encoding that Kiwi cannot read. */
export function mayBeOfAnyType(what: string): boolean {
  return what.startsWith('a value ');
}

/** Data of another server that Kiwi cannot hold. */
export interface LackingData {
  /** Names the value in messages: `an array`. */
  readonly what: string;
  /** Empty for data that are no key. */
  readonly keys: readonly string[];
  /** What lets Kiwi take the data after all, as a sentence without its full stop. */
  readonly remedy?: string | undefined;
}

/** Longer keys are cut off in messages. */
const shownKeyBytesMax = 100;
/** The first byte of a payload with a value of a module, and the last that Kiwi always reads. */
const moduleType = 7;
const lastKnownType = 27;

export function describeLacking({ what, keys: [key] }: LackingData): string {
  if (key === undefined) return what;
  return `${what} in the key ${JSON.stringify(key.slice(0, shownKeyBytesMax))}`;
}

/** What Kiwi lacks of a record of an RDB file, or null. */
export function lackingDataOfRecord(record: RdbRecord): LackingData | null {
  if (record.kind === 'unsupported') {
    const { what, key } = record;
    // The key itself has a record of its own.
    return { what, keys: what.startsWith('metadata') ? [] : [key] };
  }
  if (record.kind !== 'module') return null;
  const what = valueOfModule(record.module);
  if (record.key !== null) return { what, keys: [record.key] };
  // Other modules write a record without a key although nobody uses them.
  return what === searchIndexes.what ? { what, keys: [] } : null;
}

/** What a replicated call writes that Kiwi lacks. Null if it may write anything else. */
export function lackingDataOfCall(args: readonly string[]): LackingData | null {
  const name = (args[0] ?? '').toLowerCase();
  if (name === 'restore') return lackingDataOfPayload(args[1] ?? '', args[3] ?? '');
  if (name === 'bf.insert' && hasSeed(args)) {
    return { what: valueOfModule('bloomfltr'), keys: args.slice(1, 2) };
  }
  // Most calls need no search.
  const type = /^(?:ar|ph|v)|\./.test(name) ? lackingTypeOf(name) : undefined;
  if (type === undefined) return null;
  if (type === searchIndexes) {
    const what = `the effect of ${name.toUpperCase().slice(0, shownKeyBytesMax)}`;
    return changesDocuments(args) ? null : { what, keys: [] };
  }
  const keys = name === 'ts.madd' ? args.filter((_, i) => i % 3 === 1) : args.slice(1, 2);
  return { what: type.what, keys };
}

function lackingDataOfPayload(key: string, payload: string): LackingData | null {
  const type = payload.charCodeAt(0);
  if (type !== moduleType && !(type > lastKnownType)) return null;
  try {
    return lackingDataOfRecord(recordOfPayload(0, key, Buffer.from(payload, 'latin1')));
  } catch {
    // RESTORE itself reports a damaged payload.
    return null;
  }
}

/**
 * Valkey replicates a new filter with the seed of its hash function, and later only the items that
 * have changed a bit. With another hash function, a filter would miss the other items.
 */
function hasSeed(args: readonly string[]): boolean {
  const word = args.find((one, i) => i > 1 && /^(?:seed|items)$/i.test(one));
  return word?.toLowerCase() === 'seed';
}

/** Whether a command of search may also write or delete the indexed keys. */
function changesDocuments([name = '', , ...options]: readonly string[]): boolean {
  if (/\.(?:add|safeadd|del)$/i.test(name)) return true;
  if (/\._?drop(?:ifx)?$/i.test(name)) return !options.some((word) => /keepdocs$/i.test(word));
  return /\._?dropindex/i.test(name) && options.some((word) => /^dd$/i.test(word));
}
