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

/** Indexes belong to no key. */
export const searchIndexes: LackingType = {
  what: 'a search index',
  plural: 'search indexes',
  modules: ['ft_index0', 'Vk-Search'],
  commands: /^_?ft\./,
};

const ofModule = (what: string, plural: string, module: string, commands: RegExp): LackingType => ({
  ...{ what, plural, commands },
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
  ofModule('a list of suggestions', 'lists of suggestions', 'trietype0', /^_?ft\.sug/),
  searchIndexes,
  ofModule('a Bloom filter of Valkey', 'Bloom filters of Valkey', 'bloomfltr', /^bf\.load$/),
];

/** The type that a command belongs to, if Kiwi lacks it. */
export function lackingTypeOf(commandName: string): LackingType | undefined {
  const name = commandName.toLowerCase();
  return lackingTypes.find(({ commands }) => commands.test(name));
}

/** Names a value of a module in messages. */
export function valueOfModule(module: string): string {
  const type = lackingTypes.find(({ modules }) => modules.includes(module));
  return type?.what ?? `data of the module ${module}`;
}

/** Kiwi has commands for the values of these modules, but cannot read every form of them. */
const commandPrefixes: ReadonlyMap<string, string> = new Map([
  [valueOfModule('bloomfltr'), 'bf.'],
  [valueOfModule('MBbloom--'), 'bf.'],
  [valueOfModule('ReJSON-RL'), 'json.'],
]);

/** Whether a command of Kiwi works on such a value on the server that has it. */
export function isCommandFor(what: string, commandName: string): boolean {
  const prefix = commandPrefixes.get(what);
  return prefix !== undefined && commandName.startsWith(prefix);
}
