import { splitWords } from '../redis/redis-conf.ts';
import { settingsByFlag, suggestedFlag } from '../schema/names.ts';
import type { Setting } from '../schema/settings.ts';
import type { Findings } from './findings.ts';
import { configFileVariable } from './environment.ts';
import { acceptNamed, repeatedDirectives } from './named-value.ts';
import { booleanWord } from './setting-value.ts';
import { withoutPasswords } from './without-passwords.ts';

/** The requested action. Default: `run`. */
type CommandLineAction = 'run' | (typeof actionFlags)[number]['action'];

export interface CommandLine {
  readonly action: CommandLineAction;
  /**
   * The file to read: `--config`, or the first argument as with redis-server, else `KIWI_CONFIG`,
   * else null.
   */
  readonly configFile: string | null;
}

/** The flags that request an action other than `run`, with their descriptions. */
export const actionFlags = [
  { action: 'help', doc: 'Prints this text.' },
  { action: 'version', doc: 'Prints the version.' },
  { action: 'check-config', doc: 'Checks the configuration and reports any errors.' },
  { action: 'print-config', doc: 'Prints the effective settings and where each comes from.' },
  { action: 'sample-config', doc: 'Prints a configuration file that explains every setting.' },
] as const;

const actions: ReadonlySet<string> = new Set(actionFlags.map(({ action }) => action));

/**
 * Determines the requested action from the arguments (without node and script), before any file is
 * read. Never fails: `parseConfig` reports faulty arguments together with all other faults.
 */
export function parseCommandLine(
  argv: readonly string[],
  env: Readonly<Record<string, string | undefined>> = {},
): CommandLine {
  const flags = parseArguments(argv);
  const action = actionFlags.find((flag) => flags.some(({ name }) => name === flag.action));
  const file = flags.findLast(({ name }) => name === 'config')?.words[0];
  const fromEnvironment = env[configFileVariable];
  const fallback = fromEnvironment === '' ? undefined : fromEnvironment;
  return { action: action?.action ?? 'run', configFile: file ?? fallback ?? null };
}

/**
 * Collects the settings of the flags. The last value of a repeated flag applies; lists are joined.
 */
export function readFlags(argv: readonly string[], findings: Findings): void {
  const lists = new Map<Setting, readonly string[]>();
  const all = parseArguments(argv);
  for (const [i, { name, label, words }] of all.entries()) {
    const setting = settingsByFlag.get(name);
    if (actions.has(name)) continue;
    if (name === '') {
      findings.refuse(shownLabel(all, i), null, 'unexpected argument');
    } else if (name === 'config') {
      if (words.length === 0) findings.refuse(label, null, 'needs a value');
    } else if (setting?.type === 'boolean' && words.length === 0) {
      acceptNamed(name, ['true'], { kind: 'flag', label }, findings);
    } else {
      if (setting?.type === 'list') {
        words.unshift(...(lists.get(setting) ?? []));
        lists.set(setting, words);
      }
      if (!acceptNamed(name, words, { kind: 'flag', label }, findings)) {
        const nearest = suggestedFlag(name, ['config', ...actions, ...findings.parameterNames]);
        const hint = nearest === null ? '' : `; did you mean --${nearest}?`;
        const text = flagWithWords.test(label)
          ? 'the quotes do not balance'
          : `unknown flag${hint}`;
        findings.refuse(shownLabel(all, i), null, text);
      }
    }
  }
}

/** Names an argument that is not understood, unless it may be a password or the rest of one. */
function shownLabel(all: readonly Argument[], index: number): string {
  const { name, label, position } = all[index] as Argument;
  const before = all.slice(0, index);
  const flag = before.findLast((one) => one.name !== '');
  const setting = flag && (settingsByFlag.get(flag.name) ?? repeatedDirectives.get(flag.name));
  if (setting?.secret === true && (name === '' || flag?.words.length === 0)) {
    return `a word after ${flag?.label}`;
  }
  const last = before.at(-1);
  const followsUnknown = last !== undefined && !settingsByFlag.has(last.name);
  return followsUnknown && !label.startsWith('-') ? `word ${position}` : withoutPasswords(label);
}

const flagWithWords = /^--[\w-]+\s/;

/** Like redis-server, Kiwi takes a flag and its value as one argument: `'--port 7000'`. */
function wordsOf(argument: string): readonly string[] {
  return (flagWithWords.test(argument) ? splitWords(argument, false) : null) ?? [argument];
}

interface Argument {
  /** Its place among the words of the command line, from 1. */
  readonly position: number;
  /** The name of the flag without dashes. It is empty for a word without a flag. */
  readonly name: string;
  /** The flag as the user wrote it, without the value. */
  readonly label: string;
  readonly words: string[];
}

/**
 * Groups the arguments by flag. Flags of Redis may have several words (`--save 60 1`). As with
 * redis-server, a word before all flags names the configuration file. So does a word after
 * `--check-config` or `--print-config`.
 */
function parseArguments(argv: readonly string[]): readonly Argument[] {
  const found: Argument[] = [];
  let room = 0;
  for (const [i, text] of argv.flatMap(wordsOf).entries()) {
    const position = i + 1;
    const [, name, , value] = /^--([^=]+)(=([^]*))?$/.exec(text) ?? [];
    const last = found.at(-1);
    if (text === '-h' && room === 0) {
      found.push({ position, name: 'help', label: text, words: [] });
    } else if (name !== undefined) {
      found.push({ position, name, label: `--${name}`, words: value === undefined ? [] : [value] });
      room = value === undefined ? wordsMax(name) : 0;
    } else if ((last === undefined || actions.has(last.name)) && !text.startsWith('-')) {
      found.push({ position, name: 'config', label: text, words: [text] });
      room = 0;
    } else if (last !== undefined && room > 0 && accepts(last.name, text)) {
      last.words.push(text);
      room--;
    } else if (text !== '--') {
      found.push({ position, name: '', label: text, words: [] });
    }
  }
  return found;
}

/** Whether a word after a flag is its value. A boolean flag may have none. */
function accepts(name: string, text: string): boolean {
  return settingsByFlag.get(name)?.type !== 'boolean' || booleanWord.test(text);
}

/**
 * Maximum number of words after a flag. It is greater than 1 for lists, and for flags of Redis,
 * which check their words themselves.
 */
function wordsMax(name: string): number {
  if (actions.has(name)) return 0;
  const setting = settingsByFlag.get(name);
  const isSingle = name === 'config' || (setting !== undefined && setting.type !== 'list');
  return isSingle && name !== 'bind' ? 1 : Infinity;
}
