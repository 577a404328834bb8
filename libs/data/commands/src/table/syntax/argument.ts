/** The type of an argument in COMMAND DOCS. */
export type ArgumentType =
  | 'key'
  | 'string'
  | 'integer'
  | 'double'
  | 'pattern'
  | 'unix-time'
  | 'pure-token'
  | 'oneof'
  | 'block';

/** An argument of a command, or a group of them (Redis documentation, "Command arguments"). */
export interface Argument {
  /** Usually lower case. The name of a `pure-token` is mostly its token. */
  readonly name: string;
  readonly type: ArgumentType;
  /** The text that usage lines show instead of the name. */
  readonly displayText?: string;
  /** The key specification that finds this key argument. */
  readonly keySpecIndex?: number;
  /** The word before the argument, or the word itself for a `pure-token`. */
  readonly token?: string;
  /** The first release of Redis that has the argument, if later than the command. */
  readonly since?: string;
  readonly deprecatedSince?: string;
  readonly optional: boolean;
  /** Whether the argument may be repeated. */
  readonly multiple: boolean;
  /** Whether its token is repeated with it. */
  readonly multipleToken: boolean;
  /** The alternatives of a `oneof`, or the parts of a `block`. */
  readonly arguments?: readonly Argument[];
}

/**
 * The minimum and maximum number of words for these arguments. The maximum is `Infinity` when they
 * may be repeated.
 */
export function wordCounts(args: readonly Argument[]): { least: number; most: number } {
  const counts = args.map(wordCount);
  return {
    least: counts.reduce((sum, { least }) => sum + least, 0),
    most: counts.reduce((sum, { most }) => sum + most, 0),
  };
}

function wordCount(argument: Argument): { least: number; most: number } {
  const { least, most } = contentCount(argument);
  const ofToken = argument.token === undefined || argument.type === 'pure-token' ? 0 : 1;
  return {
    least: argument.optional ? 0 : ofToken + least,
    most: argument.multiple ? Infinity : ofToken + most,
  };
}

function contentCount({ type, arguments: parts = [] }: Argument): { least: number; most: number } {
  if (type === 'block') return wordCounts(parts);
  if (type !== 'oneof') return { least: 1, most: 1 };
  const counts = parts.map(wordCount);
  return {
    least: Math.min(...counts.map(({ least }) => least)),
    most: Math.max(...counts.map(({ most }) => most)),
  };
}
