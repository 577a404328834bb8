import type { SettingValue } from '../sources/origin.ts';
import { formatQuantity } from './quantity.ts';
import type { Unit } from './quantity.ts';

export type Section =
  | 'server'
  | 'tls'
  | 'cluster'
  | 'raft'
  | 'storage'
  | 'checkpoint'
  | 'backup'
  | 'log';

interface SettingBase {
  readonly section: Section;
  /** The key is spelled as in the file: lower case with underscores, ending with the unit. */
  readonly key: string;
  /** One or more sentences for the sample file, `--help` and `docs/configuration.md`. */
  readonly doc: string;
  /** A second, shorter flag without its dashes: `node-id` for `--cluster-node-id`. */
  readonly shortFlag?: string;
  /** Its name in CONFIG GET and SET, in redis.conf, and as a flag of redis-server. */
  readonly redisName?: string;
  /** Its name in Valkey, where that differs. */
  readonly valkeyName?: string;
  /**
   * Other words that people try, in lower case with dashes. Faults about unknown names suggest this
   * setting for them.
   */
  readonly synonyms?: readonly string[];
  /** The value is never shown. */
  readonly secret?: true;
}

export interface IntegerSetting extends SettingBase {
  readonly type: 'integer';
  /** A setting whose default is `unlimited` accepts that word beside numbers. */
  readonly default: number | 'unlimited';
  readonly min: number;
  readonly max: number;
  /** A setting with a unit accepts values with a suffix: `2gb`, `5s`. */
  readonly unit?: Unit;
}

export interface StringSetting extends SettingBase {
  readonly type: 'string';
  readonly default: string;
  /** The format of a value, and its description in words. */
  readonly pattern?: RegExp;
  readonly patternText?: string;
}

export interface ChoiceSetting extends SettingBase {
  readonly type: 'choice';
  readonly default: string;
  readonly choices: readonly string[];
  /** Choices with a different name in Redis: its word, and ours. */
  readonly redisChoices?: Readonly<Record<string, string>>;
}

export interface BooleanSetting extends SettingBase {
  readonly type: 'boolean';
  readonly default: boolean;
}

export interface ListSetting extends SettingBase {
  readonly type: 'list';
  readonly default: readonly string[];
  /** Each item has several words, as a line of redis.conf. Line breaks separate the items. */
  readonly hasLines?: true;
  /** The items are numbers, so TOML needs no quotes around them. */
  readonly hasNumbers?: true;
}

/**
 * One row of the schema. Validation, names, `--help`, the sample file and the docs are derived from
 * it.
 */
export type Setting = IntegerSetting | StringSetting | ChoiceSetting | BooleanSetting | ListSetting;

/** Returns `section.key`, which is unique. */
export function pathOf(setting: Setting): string {
  return `${setting.section}.${setting.key}`;
}

/** The accepted values, in words. */
export function allowedText(setting: Setting): string {
  switch (setting.type) {
    case 'integer':
      return rangeText(setting) + (setting.default === 'unlimited' ? ', or "unlimited"' : '');
    case 'string':
      return setting.patternText ?? 'any text';
    case 'choice':
      return setting.choices.map((choice) => `"${choice}"`).join(' or ');
    case 'boolean':
      return 'true or false';
    case 'list':
      return `a list of ${setting.hasNumbers === true ? 'numbers' : 'strings'}`;
  }
}

function rangeText({ min, max, unit }: IntegerSetting): string {
  if (unit === undefined) return `an integer from ${min} to ${max}`;
  const what = unit === 'bytes' ? 'a size' : 'a duration';
  if (max === Number.MAX_SAFE_INTEGER) return `${what}, like "512mb" or "2gb"`;
  return `${what} from ${formatQuantity(min, unit)} to ${formatQuantity(max, unit)}`;
}

/** The default in the form that people write in a TOML file: `"1gb"` rather than 1073741824. */
export function defaultLiteral(setting: Setting): string {
  if (setting.type !== 'integer' || setting.unit === undefined) return tomlLiteral(setting.default);
  if (setting.default === 'unlimited') return tomlLiteral(setting.default);
  const text = formatQuantity(setting.default, setting.unit);
  return /^\d+$/.test(text) ? text : tomlLiteral(text);
}

/** The value as TOML. */
export function tomlLiteral(value: SettingValue): string {
  if (typeof value === 'string') return JSON.stringify(value).replaceAll('\u007f', '\\u007f');
  if (typeof value === 'object') return `[${value.map((item) => tomlLiteral(item)).join(', ')}]`;
  return String(value);
}
