import type { Unit } from './quantity.ts';

export const mebibyte = 1024 * 1024;

interface Described {
  /** One or more sentences for the sample file, `--help` and `docs/reference/configuration.md`. */
  readonly doc: string;
  /** A second, shorter flag without its dashes: `node-id` for `--cluster-node-id`. */
  readonly shortFlag?: string;
  /** Its name in CONFIG GET and SET, in redis.conf, and as a flag of redis-server. */
  readonly redisName?: string;
  /** Its name in Valkey, where that differs. */
  readonly valkeyName?: string;
  /**
   * `get`: CONFIG GET shows it. `set`: CONFIG SET changes it too, so its user must read it from the
   * settings of the running server. Its name there is `redisName`, or else its full flag.
   * `cluster`: CONFIG SET changes it for all nodes, through the log. Use it for whatever clients
   * observe, but never for a secret.
   */
  readonly config?: 'get' | 'set' | 'cluster';
  /**
   * Other words that people try, in lower case with dashes. Faults about unknown names suggest this
   * setting for them.
   */
  readonly synonyms?: readonly string[];
  /** The value is never shown. */
  readonly secret?: true;
}

interface IntegerRules extends Described {
  /** A setting whose default is `unlimited` accepts that word beside numbers. */
  readonly default: number | 'unlimited';
  readonly range: readonly [min: number, max: number];
  /** The largest value for CONFIG SET, where that differs from the largest at the start. */
  readonly configMax?: number;
  /** A setting with a unit accepts values with a suffix: `2gb`, `5s`. */
  readonly unit?: Unit;
}

interface TextRules extends Described {
  /** Without a default, the text is empty. */
  readonly default?: string;
  /** The format of a value, and its description in words. */
  readonly form?: { readonly pattern: RegExp; readonly text: string };
}

interface ChoiceRules extends Described {
  readonly default: string;
  readonly choices: readonly string[];
  /** Choices with a different name in Redis: its word, and ours. */
  readonly redisChoices?: Readonly<Record<string, string>>;
}

interface BooleanRules extends Described {
  readonly default: boolean;
}

interface ListRules extends Described {
  /** CONFIG has no format for lists. */
  readonly config?: never;
  /** Without a default, the list is empty. */
  readonly default?: readonly string[];
  /** Each item has several words, as a line of redis.conf. Line breaks separate the items. */
  readonly hasLines?: true;
  /** The items are numbers, so TOML needs no quotes around them. */
  readonly hasNumbers?: true;
}

/** All that there is to say about a setting, except for its name. */
export type Declaration =
  | (IntegerRules & { readonly type: 'integer' })
  | (TextRules & { readonly type: 'string'; readonly default: string })
  | (ChoiceRules & { readonly type: 'choice' })
  | (BooleanRules & { readonly type: 'boolean' })
  | (ListRules & { readonly type: 'list'; readonly default: readonly string[] });

/** The type of a setting's value. Null stands for `unlimited`. */
export type ValueOf<D> = D extends Declaration
  ? {
      integer: D['default'] extends number ? number : number | null;
      string: string;
      choice: D extends ChoiceRules ? D['choices'][number] : never;
      boolean: boolean;
      list: readonly string[];
    }[D['type']]
  : never;

/** A type argument may have more properties than its bound, so a misspelt rule would pass. */
type Only<Rules, Bound> = Rules & Record<Exclude<keyof Rules, keyof Bound>, never>;

/** Makes the function that declares one kind of setting. The types of its rules are kept. */
function kind<Bound>() {
  return <const Given>(given: Given) =>
    <const Rules extends Bound>(rules: Only<Rules, Bound>): Omit<Given, keyof Rules> & Rules => ({
      ...given,
      ...rules,
    });
}

export const integer = kind<IntegerRules>()({ type: 'integer' });
export const bytes = kind<IntegerRules>()({ type: 'integer', unit: 'bytes' });
export const milliseconds = kind<IntegerRules>()({ type: 'integer', unit: 'ms' });
export const text = kind<TextRules>()({ type: 'string', default: '' });
export const choice = kind<ChoiceRules>()({ type: 'choice' });
export const boolean = kind<BooleanRules>()({ type: 'boolean' });
export const list = kind<ListRules>()({ type: 'list', default: [] });
