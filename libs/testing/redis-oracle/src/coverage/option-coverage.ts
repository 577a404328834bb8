import { CommandTable } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import { parseSyntax } from '@kiwi/commands/testing';
import type { Argument } from '@kiwi/commands/testing';
import { followedRelease, isAmong, isKnownTo } from '@kiwi/redis-recording';
import { groupsWithoutServer, incomparableCommands, isKiwisOwn } from '../differences.ts';

/** HELP subcommands are excluded, because their text is our own. */
const isHelp = ({ name }: CommandInfo): boolean => name.endsWith('|help');

function isComparable(name: string): boolean {
  const [container = ''] = name.split('|');
  return incomparableCommands[container] === undefined && incomparableCommands[name] === undefined;
}

/**
 * Records which commands and options have been called. An option counts only in a call that
 * succeeded.
 */
export class OptionCoverage {
  readonly #release: string;
  readonly #table: CommandTable;
  readonly #commands: readonly CommandInfo[];
  readonly #syntaxes = new Map<CommandInfo, readonly Argument[]>();
  readonly #called = new Set<CommandInfo>();
  readonly #used = new Set<Argument>();

  /** Considers only commands and options that came up to this release and can be compared. */
  constructor(commands: readonly CommandInfo[], release = followedRelease) {
    this.#release = release;
    this.#table = new CommandTable(commands);
    this.#commands = commands
      .flatMap((command) => command.subcommands ?? [command])
      .filter((command) => isKnownTo(release, command) && !isHelp(command))
      .filter(({ group }) => !(group in groupsWithoutServer))
      .filter(({ name }) => !isKiwisOwn(name) && isComparable(name));
    for (const command of this.#commands) {
      this.#syntaxes.set(command, parseSyntax(command.syntax ?? ''));
    }
  }

  /** The number of different commands called. Each subcommand counts separately. */
  get commandCount(): number {
    return this.#called.size;
  }

  /** Records a call to which Redis did not reply with an error. */
  record(args: readonly string[]): void {
    const command = this.#table.resolve(args);
    const syntax = command && this.#syntaxes.get(command);
    if (command === undefined || syntax === undefined) return;
    this.#called.add(command);
    const words = args.slice(command.name.includes('|') ? 2 : 1);
    for (const argument of matchSyntax(syntax, words) ?? []) this.#used.add(argument);
  }

  /** The names of the commands that were never called. */
  unreachedCommands(): readonly string[] {
    return this.#commands.filter((command) => !this.#called.has(command)).map(({ name }) => name);
  }

  /**
   * The options that were never used, of commands that were called: `set EXAT unix-time-seconds`.
   */
  unusedOptions(): readonly string[] {
    return [...this.#syntaxes]
      .filter(([command]) => this.#called.has(command))
      .flatMap(([{ name }, syntax]) =>
        [...this.#unused(syntax)].map((argument) => `${name} ${labelOf(argument)}`),
      )
      .filter((option) => incomparableCommands[option] === undefined);
  }

  *#unused(syntax: readonly Argument[]): Generator<Argument> {
    for (const argument of syntax) {
      if (!isAmong(this.#release, argument)) continue;
      if (!this.#used.has(argument)) yield argument;
      // Arguments inside an unused option are not listed separately.
      else if (argument.arguments !== undefined) yield* this.#unused(argument.arguments);
    }
  }
}

function labelOf({ name, token, type }: Argument): string {
  if (type === 'pure-token') return String(token);
  return token === undefined ? name : `${token} ${name}`;
}

/** Longer calls are not matched, because that could take too long. */
const wordsMax = 64;
const integerForm = /^-?\d+$/;

/** The end of a match, and the arguments it used. */
interface Match {
  readonly end: number;
  readonly used: readonly Argument[];
}

/**
 * The arguments of a syntax that a call uses, by the first possible parse. Null when there is none.
 * Required arguments must be in the order of the syntax; optional ones may be anywhere.
 * @param words the arguments after the command's name
 */
export function matchSyntax(
  syntax: readonly Argument[],
  words: readonly string[],
): readonly Argument[] | null {
  return words.length > wordsMax ? null : new SyntaxMatcher(syntax, words).match();
}

/** Backtracks over all possible parses of a call. */
class SyntaxMatcher {
  readonly #syntax: readonly Argument[];
  readonly #words: readonly string[];
  readonly #tokens: ReadonlySet<string>;

  constructor(syntax: readonly Argument[], words: readonly string[]) {
    this.#syntax = syntax;
    this.#words = words;
    this.#tokens = new Set(tokensOf(syntax));
  }

  match(): readonly Argument[] | null {
    for (const { end, used } of this.#sequence(this.#syntax, 0)) {
      if (end === this.#words.length) return used;
    }
    return null;
  }

  *#sequence(left: readonly Argument[], at: number): Generator<Match> {
    const required = left.find(({ optional }) => !optional);
    for (const argument of left) {
      if (!argument.optional && argument !== required) continue;
      const others = left.filter((one) => one !== argument);
      for (const { end, used } of this.#argument(argument, at)) {
        if (end === at) continue;
        for (const rest of this.#sequence(others, end)) {
          yield { end: rest.end, used: [...used, ...rest.used] };
        }
      }
    }
    if (required === undefined) yield { end: at, used: [] };
  }

  /** Matches the argument once or, if it may be repeated, as often as possible first. */
  *#argument(argument: Argument, at: number, withToken = true): Generator<Match> {
    const hasToken = withToken && argument.token !== undefined && argument.type !== 'pure-token';
    if (hasToken && !this.#isToken(argument, at)) return;
    for (const { end, used } of this.#content(argument, hasToken ? at + 1 : at)) {
      const together = [argument, ...used];
      if (argument.multiple && end > at && this.#mayRepeat(argument, end)) {
        for (const rest of this.#argument(argument, end, argument.multipleToken)) {
          yield { end: rest.end, used: [...together, ...rest.used] };
        }
      }
      yield { end, used: together };
    }
  }

  /** A word that could be the token of an option is not one of several values. */
  #mayRepeat({ multipleToken }: Argument, at: number): boolean {
    return multipleToken || !this.#tokens.has((this.#words[at] ?? '').toUpperCase());
  }

  *#content(argument: Argument, at: number): Generator<Match> {
    const parts = argument.arguments ?? [];
    if (argument.type === 'block') yield* this.#sequence(parts, at);
    else if (argument.type === 'oneof') {
      // Try tokens before values.
      const values = parts.filter(({ token }) => token === undefined);
      const tokens = parts.filter(({ token }) => token !== undefined);
      for (const one of [...tokens, ...values]) yield* this.#argument(one, at);
    } else if (this.#isValue(argument, at)) yield { end: at + 1, used: [] };
  }

  #isValue(argument: Argument, at: number): boolean {
    const word = this.#words[at];
    if (word === undefined) return false;
    switch (argument.type) {
      case 'pure-token':
        return this.#isToken(argument, at);
      case 'integer':
      case 'unix-time':
        return integerForm.test(word);
      case 'double':
        return word !== '' && isDouble(word);
      default:
        return true;
    }
  }

  #isToken({ token }: Argument, at: number): boolean {
    return this.#words[at]?.toUpperCase() === token?.toUpperCase();
  }
}

function tokensOf(syntax: readonly Argument[]): string[] {
  return syntax.flatMap(({ token, arguments: parts = [] }) => [
    ...(token === undefined ? [] : [token.toUpperCase()]),
    ...tokensOf(parts),
  ]);
}

function isDouble(word: string): boolean {
  return !Number.isNaN(Number(word)) || /^[+-]?inf(?:inity)?$/i.test(word);
}
