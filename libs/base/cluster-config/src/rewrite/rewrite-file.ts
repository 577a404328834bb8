import { createHash } from 'node:crypto';
import { parse } from 'smol-toml';
import { isRedisConf, redisConfWord, splitWords } from '../redis/redis-conf.ts';
import { tomlLiteral } from '../schema/literals.ts';
import { configNameOf } from '../schema/names.ts';
import { settings } from '../schema/settings.ts';
import type { SettingValue } from '../schema/settings.ts';
import { tidyToml } from '../sources/tidy-toml.ts';

/** A parameter of CONFIG SET, and its new value in the file. */
export interface ParameterChange {
  readonly name: string;
  readonly value: string;
}

/**
 * Sets parameters in a configuration file of either format. Keeps its comments and line ends.
 *
 * Throws an Error if the file cannot represent a value.
 */
export function rewriteFile(bytes: Uint8Array, changes: readonly ParameterChange[]): Uint8Array {
  const original = Buffer.from(bytes);
  const text = original.toString();
  const rewritten = isRedisConf(text)
    ? rewriteRedisConf(text, changes)
    : rewriteToml(text, tomlChanges(text, changes));
  return withCommentsOf(original, Buffer.from(rewritten));
}

/** Gives the comments their original bytes, of which decoding keeps only those in UTF-8. */
function withCommentsOf(original: Buffer, rewritten: Buffer): Buffer {
  const comment = /#[^#\r\n]*/g;
  const textOf = (bytes: string): string => Buffer.from(bytes, 'latin1').toString();
  const originals = Map.groupBy(original.toString('latin1').match(comment) ?? [], textOf);
  const restored = (bytes: string): string => originals.get(textOf(bytes))?.shift() ?? bytes;
  return Buffer.from(rewritten.toString('latin1').replaceAll(comment, restored), 'latin1');
}

/**
 * A parameter belongs in the section `parameters` if it is already there, or if it has no setting
 * in the schema.
 */
function tomlChanges(text: string, changes: readonly ParameterChange[]): readonly TomlChange[] {
  const { parameters = {} } = parse(tidyToml(text));
  return changes.map(({ name, value }) => {
    const setting = settings.find((one) => configNameOf(one) === name);
    if (setting === undefined || Object.hasOwn(Object(parameters), name)) {
      return { section: 'parameters', key: name, value };
    }
    const { section, key, type } = setting;
    const isNumber = type === 'integer' && value !== 'unlimited';
    return { section, key, value: isNumber ? Number(value) : value };
  });
}

/**
 * Sets directives in the text of a redis.conf and leaves the rest unchanged. Missing directives are
 * added at the end.
 */
function rewriteRedisConf(text: string, changes: readonly ParameterChange[]): string {
  const newline = /\r\n|\n|\r/.exec(text)?.[0] ?? '\n';
  let lines = text.replace(/(\r\n|\n|\r)$/, '').split(/\r\n|\n|\r/);
  for (const { name, value } of changes) {
    const own = new RegExp(`^\\s*${name}(\\s|$)`, 'i');
    if (name === 'requirepass') lines = withDefaultPassword(lines, value);
    const at = lines.findIndex((line) => own.test(line));
    // `client-output-buffer-limit` takes its words as separate arguments.
    const words = name === 'client-output-buffer-limit' ? value.split(' ') : [value];
    const changed = [name, ...words.map(redisConfWord)].join(' ');
    lines = lines.flatMap((line, i) => {
      if (!own.test(line)) return line;
      const comment = commentOf(line);
      if (i === at) return line.replace(/\S.*/s, () => changed + comment);
      return comment === '' ? [] : comment.trimStart();
    });
    if (at < 0) lines.push(changed);
  }
  return `${lines.join(newline)}${newline}`;
}

/** The comment after a directive, with the blanks before it. */
function commentOf(line: string): string {
  const isAfterValue = (at: number) => (splitWords(line.slice(0, at))?.length ?? 0) > 1;
  const start = line.matchAll(/\s+#/g).find(({ index }) => isAfterValue(index));
  return start === undefined ? '' : line.slice(start.index);
}

/**
 * Redis repeats `requirepass` as a hash in the line of the default user. That hash must change as
 * well, or the old password would be valid again at the next start.
 */
function withDefaultPassword(lines: readonly string[], password: string): string[] {
  const line = lines.findLast((one) => /^\s*requirepass\s/i.test(one));
  const [, old = ''] = splitWords(line ?? '') ?? [];
  const rule = (text: string): string =>
    text === '' ? 'nopass' : `#${createHash('sha256').update(text).digest('hex')}`;
  const isRepeated = (one: string): boolean => old !== '' && /^\s*user\s+default\s/i.test(one);
  return lines.map((one) => (isRepeated(one) ? one.replace(rule(old), rule(password)) : one));
}

/** A new value for a configuration file. */
export interface TomlChange {
  readonly section: string;
  /** A bare key: letters, digits, `_` and `-`. */
  readonly key: string;
  readonly value: SettingValue;
}

/** A value on one line: a string, or anything else up to a comment. */
const assignment = /^(\s*[\w-]+\s*=\s*)("(?:[^"\\]|\\.)*"|'[^']*'|[^\s#"'][^#]*?)(\s*(?:#.*)?)$/;

/**
 * Sets values in the text of a TOML file and leaves the rest unchanged, including comments. A
 * missing key is inserted after its commented-out line, otherwise at the end of its section. A
 * missing section is added at the end of the file.
 *
 * Throws an Error if the current value spans several lines.
 */
export function rewriteToml(text: string, changes: readonly TomlChange[]): string {
  const newline = /\r\n|\n|\r/.exec(text)?.[0] ?? '\n';
  const lines = text === '' ? [] : text.replace(/(\r\n|\n|\r)$/, '').split(/\r\n|\n|\r/);
  for (const change of changes) setValue(lines, change);
  return `${lines.join(newline)}${newline}`;
}

function setValue(lines: string[], { section, key, value }: TomlChange): void {
  const literal = tomlLiteral(value);
  const header = lines.findIndex((line) => sectionOf(line) === section);
  if (header < 0) {
    if (lines.length > 0) lines.push('');
    lines.push(`[${section}]`, `${key} = ${literal}`);
    return;
  }
  const next = lines.findIndex((line, i) => i > header && sectionOf(line) !== null);
  const end = next < 0 ? lines.length : next;
  const own = indexOfKey(lines, new RegExp(`^\\s*${key}\\s*=`), header, end);
  if (own < 0) {
    lines.splice(placeFor(lines, key, header, end), 0, `${key} = ${literal}`);
    return;
  }
  const parts = assignment.exec(lines[own] as string);
  if (parts === null || /^\[[^\]]*$/.test(parts[2] as string)) {
    throw new Error(`line ${own + 1}: the value of ${key} spans several lines`);
  }
  lines[own] = `${parts[1]}${literal}${parts[3]}`;
}

function placeFor(lines: readonly string[], key: string, header: number, end: number): number {
  const hint = indexOfKey(lines, new RegExp(`^\\s*#\\s*${key}\\s*=`), header, end);
  if (hint >= 0) return hint + 1;
  let last = end - 1;
  while (last > header && /^\s*(?:#.*)?$/.test(lines[last] as string)) last--;
  return last + 1;
}

function indexOfKey(lines: readonly string[], key: RegExp, header: number, end: number): number {
  return lines.findIndex((line, i) => i > header && i < end && key.test(line));
}

/** The name in a section's header; null for any other line. */
function sectionOf(line: string): string | null {
  return /^\s*\[\s*([\w-]+)\s*\]\s*(?:#.*)?$/.exec(line)?.[1] ?? null;
}
