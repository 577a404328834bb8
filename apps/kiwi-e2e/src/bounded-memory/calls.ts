/** Turns a case into the commands that a client sends. `command-cases.ts` explains the words. */
import { payloadOf } from '@kiwi/rdb';
import { keysOf, shapes } from './values.ts';
import type { Command, Shape } from './values.ts';

/** A payload of DUMP for a string of about this length. LZF makes it 88 times shorter. */
function compressedPayload(bytes: number): string {
  const repeats = Math.ceil(bytes / 264);
  const lzf = `\x00x${'\xe0\xff\x00'.repeat(repeats)}`;
  const lengthOf = (length: number) =>
    Buffer.from(`80${length.toString(16).padStart(8, '0')}`, 'hex').toString('latin1');
  const value = `\xc3${lengthOf(lzf.length)}${lengthOf(1 + 264 * repeats)}${lzf}`;
  return payloadOf({
    kind: 'key',
    database: 0,
    key: '',
    deadlineMs: null,
    idleSeconds: null,
    frequency: null,
    type: 0,
    value: Buffer.from(value, 'latin1'),
    offset: 0,
  }).toString('latin1');
}

/** Calls each command, and keeps no reply. The calls in ARGV have equal lengths. */
const script = `
  local width = tonumber(ARGV[1])
  for at = 2, #ARGV, width do redis.pcall(unpack(ARGV, at, at + width - 1)) end`;

/** The ways to send several calls. */
export const forms = {
  alone: (calls) => calls.slice(0, 1),
  pipeline: (calls) => calls,
  multi: (calls) => [['MULTI'], ...calls, ['EXEC']],
  script: (calls, keys) => [
    ['EVAL', script, `${keys.length}`, ...keys, `${calls[0]?.length}`, ...calls.flat()],
  ],
} as const satisfies Record<
  string,
  (calls: readonly Command[], keys: readonly string[]) => readonly Command[]
>;

export type Form = keyof typeof forms;

export const isRefused = (line: string): boolean => line.startsWith('!');

/** The names under which COMMAND LIST may have the command of a case. */
export function namesOf(line: string): string[] {
  const [name = '', subcommand = ''] = line.replace('!', '').toLowerCase().split(' ');
  return [name, `${name}|${subcommand}`];
}

export function callsOf(line: string, shape: Shape): Command[] {
  const keys = keysOf(shape);
  const isSmall = shape === shapes.small;
  const repeats = isSmall ? 2 : 5_000;
  const times = (count: number, word: string) => Array<string>(count).fill(word);
  const expand = (word: string, key: string): string[] => {
    if (word === 'KEY') return [key];
    if (word === 'NEW') return [`${key}-new`];
    if (word === 'KEYS') return keys;
    if (word === '#KEYS') return [`${keys.length}`];
    if (word === '#*') return [`${repeats}`];
    if (word.startsWith('DUMP:')) return [compressedPayload(isSmall ? 1 : Number(word.slice(5)))];
    if (word === 'COUNTED') return times(repeats, '').map((_, i) => `${i}`);
    if (word.startsWith('*KEYS:')) return times(keys.length, word.slice(6));
    if (word.startsWith('KEYS:')) return keys.flatMap((one) => [one, ...word.slice(5).split(',')]);
    if (/^\*./.test(word)) return times(repeats, word.slice(1));
    const [all, text] = isSmall ? ['9', 'x'] : ['400000000', 'x'.repeat(1_000_000)];
    return [word.replace(/\bALL\b/, all).replace('TEXT', text)];
  };
  const [name = '', ...words] = line.replace('!', '').split(' ');
  const isPerKey = words.includes('KEY') || words.includes('NEW');
  return keys
    .slice(0, isPerKey ? undefined : 1)
    .map((key) => [name, ...words.flatMap((word) => expand(word, key))]);
}
