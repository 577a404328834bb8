import { CommandError } from '@kiwi/commands';
import { definitionBytesMax, fieldsMax, prefixesMax, stopWordsMax } from '../limits.ts';
import { foldCase } from '../text/fold-case.ts';
import { quoted } from '../text/quoted.ts';
import { ArgumentReader } from './argument-reader.ts';
import type { Field, IndexDefinition } from './index-definition.ts';
import { flagsOfType, readFieldDefinition } from './parse-field.ts';

const leaveItOut = 'leave it out';

/** The options of Redis that Kiwi refuses, and what to do instead. */
const refusedOptions: ReadonlyMap<string, string> = new Map([
  ['FILTER', 'choose the keys with PREFIX, or filter in queries'],
  ['TEMPORARY', 'drop the index with FT.DROPINDEX'],
  ['SKIPINITIALSCAN', 'an index always covers the keys that exist'],
  ['LANGUAGE_FIELD', 'only English is stemmed'],
  ['SCORE_FIELD', 'index the score as a NUMERIC field'],
  ['PAYLOAD_FIELD', 'ask for that field with RETURN'],
  ['NOOFFSETS', leaveItOut],
  ['NOFIELDS', leaveItOut],
  ['NOFREQS', leaveItOut],
  ['INDEXALL', leaveItOut],
]);

/**
 * Parses the arguments that follow the name in FT.CREATE. Throws a `CommandError`. Logs and
 * checkpoints hold such arguments, so what it accepts once, it must accept in all later releases.
 */
export function parseDefinition(name: string, args: readonly string[]): IndexDefinition {
  if (args.reduce((sum, it) => sum + it.length + 1, name.length) > definitionBytesMax) {
    throw new CommandError(
      `ERR the definition of an index may have up to ${definitionBytesMax} bytes`,
    );
  }
  const reader = new ArgumentReader(args);
  const options = readIndexOptions(reader);
  return { name, ...options, fields: readSchema(reader, options.keyType, []) };
}

/**
 * The arguments of an index after FT.ALTER. Throws a `CommandError`.
 *
 * @param change the arguments that follow the name in FT.ALTER
 */
export function alteredArguments(
  name: string,
  args: readonly string[],
  change: readonly string[],
): string[] {
  const { keyType, fields } = parseDefinition(name, args);
  const reader = new ArgumentReader(change);
  refuseOption(reader);
  if (!reader.accept('SCHEMA') || !reader.accept('ADD')) {
    throw reader.error('FT.ALTER needs SCHEMA ADD, followed by fields');
  }
  const added = change.slice(2);
  readSchema(reader, keyType, fields);
  // A field that is called like a flag would become a flag of the field before it.
  const flags: readonly string[] = flagsOfType[(fields.at(-1) as Field).type];
  if (flags.includes(new ArgumentReader(added).keyword())) {
    throw new CommandError(
      `ERR a field cannot be called ${quoted(added[0] ?? '')}, as an option is`,
    );
  }
  const altered = args.concat(added);
  // The whole must be within the limits too.
  parseDefinition(name, altered);
  return altered;
}

function readIndexOptions(reader: ArgumentReader): Omit<IndexDefinition, 'name' | 'fields'> {
  let keyType: IndexDefinition['keyType'] = 'HASH';
  let prefixes: string[] = [];
  let score = 1;
  let stopWords: ReadonlySet<string> | null = null;
  while (!reader.accept('SCHEMA')) {
    refuseOption(reader);
    const option = reader.keyword();
    const text = reader.text('SCHEMA');
    if (option === 'ON') keyType = reader.choice(option, ['HASH', 'JSON']);
    else if (option === 'PREFIX') prefixes = reader.list(option, 0, prefixesMax);
    else if (option === 'SCORE') score = reader.number(option, 0, 1);
    else if (option === 'LANGUAGE') readLanguage(reader);
    else if (option === 'STOPWORDS') {
      stopWords = new Set(reader.list(option, 0, stopWordsMax).map(foldCase));
    } else if (option !== 'MAXTEXTFIELDS' && option !== 'NOHL') {
      // Those two ask for what holds anyway: many text fields, and no highlighting.
      throw reader.error(`Unknown argument ${quoted(text)}; the fields follow SCHEMA`);
    }
  }
  return { keyType, prefixes: prefixes.length === 0 ? [''] : prefixes, score, stopWords };
}

function refuseOption(reader: ArgumentReader): void {
  const advice = refusedOptions.get(reader.keyword());
  if (advice !== undefined) throw reader.refusal(reader.keyword(), advice);
}

function readLanguage(reader: ArgumentReader): void {
  if (reader.accept('ENGLISH')) return;
  const language = quoted(reader.text('the value of LANGUAGE'));
  throw reader.refusal(`LANGUAGE ${language}`, 'only English is stemmed, so use NOSTEM instead');
}

function readSchema(
  reader: ArgumentReader,
  keyType: IndexDefinition['keyType'],
  earlier: readonly Field[],
): Field[] {
  if (reader.remaining === 0) throw reader.error('Fields arguments are missing');
  const fields = [...earlier];
  const names = new Set(fields.map(({ name }) => name));
  while (reader.remaining > 0) {
    if (fields.length === fieldsMax) {
      throw new CommandError(`ERR an index may have up to ${fieldsMax} fields`);
    }
    const field = readFieldDefinition(reader, keyType, fields.length);
    if (names.has(field.name)) {
      throw new CommandError(`ERR Duplicate field in schema - ${quoted(field.name).slice(1, -1)}`);
    }
    names.add(field.name);
    fields.push(field);
  }
  return fields;
}
