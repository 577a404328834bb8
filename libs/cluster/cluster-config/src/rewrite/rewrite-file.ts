import { parse } from 'smol-toml';
import { isRedisConf } from '../redis/redis-conf.ts';
import { settings } from '../schema/settings.ts';
import { decodeText, detectEncoding } from '../sources/text-encoding.ts';
import type { TextEncoding } from '../sources/text-encoding.ts';
import { tidyToml } from '../sources/tidy-toml.ts';
import { rewriteRedisConf } from './rewrite-redis-conf.ts';
import { rewriteToml } from './rewrite-toml.ts';
import type { TomlChange } from './rewrite-toml.ts';

/** A parameter of CONFIG SET, and its new value in the file. */
export interface ParameterChange {
  readonly name: string;
  readonly value: string;
}

/**
 * Sets parameters in a configuration file of either format. Keeps its encoding, comments and line
 * ends.
 *
 * Throws an Error if the file cannot represent a value.
 */
export function rewriteFile(bytes: Uint8Array, changes: readonly ParameterChange[]): Uint8Array {
  const encoding = detectEncoding(bytes);
  const text = decodeText(bytes);
  if (encoding === 'unknown' && changes.some(({ value }) => /[^\0-\x7F]/.test(value))) {
    throw new Error('the file is not in UTF-8, so it cannot hold this value; save it as UTF-8');
  }
  const original = decodeWhole(bytes, encoding);
  const rewritten = isRedisConf(text)
    ? rewriteRedisConf(original, changes)
    : rewriteToml(original, tomlChanges(text, changes));
  return encode(rewritten, encoding);
}

/**
 * A parameter belongs in the section `parameters` if it is already there, or if it has no setting
 * in the schema.
 */
function tomlChanges(text: string, changes: readonly ParameterChange[]): readonly TomlChange[] {
  const { parameters = {} } = parse(tidyToml(text));
  return changes.map(({ name, value }) => {
    const setting = settings.find(({ redisName }) => redisName === name);
    if (setting === undefined || Object.hasOwn(Object(parameters), name)) {
      return { section: 'parameters', key: name, value };
    }
    const { section, key, type } = setting;
    const isNumber = type === 'integer' && value !== 'unlimited';
    return { section, key, value: isNumber ? Number(value) : value };
  });
}

/** Includes the byte-order mark. If the code page is unknown, each byte becomes one character. */
function decodeWhole(bytes: Uint8Array, encoding: TextEncoding): string {
  if (encoding === 'unknown') return Buffer.from(bytes).toString('latin1');
  return new TextDecoder(encoding, { ignoreBOM: true }).decode(bytes);
}

function encode(text: string, encoding: TextEncoding): Uint8Array {
  if (encoding === 'unknown') return Buffer.from(text, 'latin1');
  if (encoding === 'utf-8') return Buffer.from(text, 'utf8');
  const bytes = Buffer.from(text, 'utf16le');
  return encoding === 'utf-16le' ? bytes : bytes.swap16();
}
