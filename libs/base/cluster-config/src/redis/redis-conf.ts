import { typographicQuotes } from '../typography.ts';

/** A line of redis.conf: `maxmemory 2gb`. */
export interface Directive {
  /** The name is in lower case. */
  readonly name: string;
  readonly words: readonly string[];
  /** Counted from 1. */
  readonly line: number;
}

const assignment = /^\s*(?:\[[\w .-]+\]\s*(?:#.*)?$|["\w.-]+\s*=)/;
const directive = /^\s*[a-z][\w-]*[ \t]+[^\s=]/i;

/**
 * Whether a file has the format of redis.conf rather than TOML. The format that more of its lines
 * have decides.
 */
export function isRedisConf(text: string): boolean {
  const lines = text.split(/\r\n?|\n/);
  const count = (syntax: RegExp): number => lines.filter((line) => syntax.test(line)).length;
  return count(directive) > count(assignment);
}

/** Returns the directives. A line with an unclosed quote is represented by its number. */
export function parseRedisConf(text: string): readonly (Directive | number)[] {
  return text.split(/\r\n?|\n/).flatMap((content, i): readonly (Directive | number)[] => {
    if (/^\s*(#|$)/.test(content)) return [];
    const words = splitWords(content);
    const [name = ''] = words ?? [];
    return words === null
      ? [i + 1]
      : [{ name: name.toLowerCase(), words: words.slice(1), line: i + 1 }];
  });
}

const word = new RegExp(
  [
    '"((?:[^"\\\\]|\\\\.)*)"',
    "'((?:[^'\\\\]|\\\\'|\\\\)*)'",
    `[${typographicQuotes}]([^${typographicQuotes}]*)[${typographicQuotes}]`,
    '([^\\s"\']+)',
  ]
    .map((alternative) => `${alternative}(?=\\s|$)`)
    .join('|'),
  'y',
);

/**
 * Splits a line as Redis does. Unlike Redis, it allows a comment at the end. Returns null if a
 * quote is not closed.
 */
export function splitWords(line: string, isCommented = true): readonly string[] | null {
  const words: string[] = [];
  const end = line.trimEnd().length;
  for (let at = 0; at < end;) {
    at += /^\s*/.exec(line.slice(at))?.[0].length ?? 0;
    if (isCommented && words.length > 1 && beginsComment(line.slice(at), words)) break;
    word.lastIndex = at;
    const found = word.exec(line);
    if (found === null) return null;
    const [all, double, single, typographic, plain] = found;
    words.push(
      double === undefined
        ? (single?.replaceAll("\\'", "'") ?? typographic ?? plain ?? '')
        : unescaped(double),
    );
    at += all.length;
  }
  return words;
}

/** In the rules of a user, `#` also begins the hash of a password. */
function beginsComment(rest: string, [name = '']: readonly string[]): boolean {
  return name.toLowerCase() === 'user' ? /^#(\s|$)/.test(rest) : rest.startsWith('#');
}

const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };

/** Consecutive `\xHH` are the bytes of characters in UTF-8. */
function unescaped(text: string): string {
  return text.replaceAll(/((?:\\x[\da-f]{2})+)|\\(.)/gi, (_, bytes?: string, letter = '') =>
    bytes === undefined
      ? (escapes[letter] ?? letter)
      : Buffer.from(bytes.replaceAll('\\x', ''), 'hex').toString('utf8'),
  );
}

/** Quotes a word for redis.conf if necessary. */
export function redisConfWord(text: string): string {
  if (/^[\w.:/@%+*,-]+$/.test(text)) return text;
  return `"${text.replaceAll(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r')}"`;
}
