import { parseArgs } from 'node:util';
import type { ParseArgsOptionsConfig } from 'node:util';

/** The options of a program by kind and name, and the texts of its help. */
export interface Definition {
  command: string;
  summary: string;
  numbers: Record<
    string,
    readonly [initial: number, lowest: number, highest: number, what: string]
  >;
  texts?: Record<string, readonly [initial: string | null, what: string]>;
  /** Without an initial value, a list has all its choices. */
  lists?: Record<string, readonly [choices: Words, what: string, initial?: Words]>;
  switches?: Record<string, string>;
}

type Words = readonly string[];
type TextOf<Row> = Row extends readonly [string, string] ? string : string | null;
type ListOf<Row> = Row extends readonly [readonly (infer Word)[], ...unknown[]] ? Word[] : never;

export type OptionsOf<D extends Pick<Definition, 'numbers'> & Partial<Definition>> = Record<
  keyof D['numbers'],
  number
> & { [Name in keyof D['texts']]: TextOf<D['texts'][Name]> } & {
  [Name in keyof D['lists']]: ListOf<D['lists'][Name]>;
} & Record<keyof D['switches'], boolean> & { nodeFlags: string[] };

/**
 * Parses the options of a definition, `--no-build`, `--help`, and flags for every Kiwi node after
 * `--`. Returns null for `--help`.
 *
 * @throws Error with a sentence for the user
 */
export function parseOptions<D extends Definition>(argv: string[], definition: D) {
  const { numbers, texts = {}, lists = {}, switches = {} } = definition;
  const split = argv.indexOf('--');
  const flag = { type: 'boolean', default: false } as const;
  const options: ParseArgsOptionsConfig = { 'no-build': flag, help: flag };
  for (const name of Object.keys({ ...numbers, ...texts, ...lists }))
    options[name] = { type: 'string' };
  for (const name of Object.keys(switches)) options[name] = flag;
  const { values } = parseArgs({ args: split < 0 ? argv : argv.slice(0, split), options });
  const given = (name: string) => values[name]?.toString();
  const each = <Row>(kind: Record<string, Row>, valueOf: (name: string, row: Row) => unknown) =>
    Object.entries(kind).map(([name, row]) => [name, valueOf(name, row)]);
  const chosen = [
    ...each(numbers, (name, [initial, lowest, highest]) =>
      number(name, given(name) ?? `${initial}`, lowest, highest),
    ),
    ...each(texts, (name, [initial]) => given(name) ?? initial),
    ...each(lists, (name, [all, , initial = all]) => choices(name, given(name), all, initial)),
    ...each(switches, (name) => values[name]),
    ['nodeFlags', split < 0 ? [] : argv.slice(split + 1)],
  ];
  return values.help ? null : (Object.fromEntries(chosen) as OptionsOf<D>);
}

export function helpText({
  command,
  summary,
  numbers,
  texts = {},
  lists = {},
  switches,
}: Definition) {
  const others = { ...switches, 'no-build': 'do not compile first', help: 'this text' };
  const lines = [
    ...Object.entries(numbers).map(([name, [initial, , , what]]) => [`${name} N`, what, initial]),
    ...Object.entries(texts).map(([name, [initial, what]]) => [`${name} TEXT`, what, initial]),
    ...Object.entries(lists).map(([name, [all, what, initial]]) => [
      `${name} LIST`,
      `${what}: ${all.join()}`,
      initial === undefined ? 'all' : initial.join() || 'none',
    ]),
    ...Object.entries(others),
  ].map(([name, what, initial = null]) => {
    return `  ${`--${name}`.padEnd(19)} ${what}${initial === null ? '' : ` (${initial})`}`;
  });
  const usage = `npm run ${command} [options] [-- flags for every node]`;
  return `${summary}\n\n${usage}\n\n${lines.join('\n')}\n`;
}

function choices(name: string, text: string | undefined, all: Words, initial: Words) {
  if (text === undefined) return initial;
  if (text === 'all') return all;
  const chosen = text.split(',');
  const wrong = chosen.find((choice) => !all.includes(choice));
  if (wrong === undefined) return all.filter((choice) => chosen.includes(choice));
  throw new Error(`--${name} knows ${all.join(', ')}, not "${wrong}".`);
}

function number(name: string, text: string, lowest: number, highest: number) {
  const value = Number(text);
  if (text !== '' && value >= lowest && value <= highest) return value;
  throw new Error(`--${name} must be a number from ${lowest} to ${highest}, not "${text}".`);
}
