import { blankCharacters, typographicQuotes, withPlainSpaces } from '../typography.ts';

const marks = typographicQuotes;
/** Code fences of Markdown that were copied with the text between them. */
const fences = /^[ \t]*(?:```|~~~)\w*[ \t]*$/gm;

/** The next piece of a line, by what it begins with. */
const pieces = {
  blanks: new RegExp(`[${blankCharacters}]+`, 'y'),
  comment: /#.*/y,
  closed: /"""[^]*?"""|'''[^]*?'''|"(?:[^"\\\n]|\\.)*"|'[^'\n]*'/y,
  /** A path that ends with a backslash, or quotes that a word processor has changed. */
  loose: new RegExp(`["${marks}]([^"\\n${marks}]*)["${marks}](?=\\s*(?:[,\\]#\\n]|$))`, 'y'),
  bareItem: /[^,\]\n#"']+/y,
  bareValue: /[^\n]+/y,
};

/** Values whose text does not change when TOML reads and prints them. */
const plainScalar = /^(?:true|false|0|-?[1-9]\d{0,14})$/;
/** `C:\data` or `\\server\share`, with single backslashes. */
const windowsPath = /^(?:[A-Za-z]:(?:\\[^\\]+)*|\\(?:\\[^\\]+){2,})\\?$/;

/**
 * Rewrites what people type or save in place of TOML where its meaning is clear, line by line:
 * values without quotes (`enabled = yes`, `binding = 127.0.0.1`), typographic quotes, Windows paths
 * in double quotes, odd spaces, old line ends, code fences. The rest stays as it is, for the parser
 * to accept or to refuse.
 */
export function tidyToml(text: string): string {
  const lines = text.replaceAll(/\r\n?/g, '\n').replaceAll(fences, '');
  return new TomlScanner(lines).tidy();
}

class TomlScanner {
  readonly #text: string;
  #at = 0;
  #tidied = '';
  /** Between `=` and the end of the value. */
  #inValue = false;
  /** Open brackets of the value. */
  #depth = 0;

  constructor(text: string) {
    this.#text = text;
  }

  tidy(): string {
    while (this.#at < this.#text.length) {
      const blanks = this.#take(pieces.blanks);
      this.#tidied +=
        blanks === undefined
          ? (this.#take(pieces.comment) ?? this.#piece())
          : withPlainSpaces(blanks);
    }
    return this.#tidied;
  }

  #piece(): string {
    const character = this.#text.charAt(this.#at);
    if (character === '\n' && this.#depth === 0) this.#inValue = false;
    if (!this.#inValue) return this.#outsideOfValue(character);
    if (character === '[') this.#depth++;
    if (character === ']') this.#depth--;
    if ('[],\n'.includes(character)) {
      this.#at++;
      if (this.#depth === 0) this.#inValue = false;
      return character;
    }
    return this.#value(character);
  }

  #outsideOfValue(character: string): string {
    const quoted = this.#take(pieces.closed);
    if (quoted !== undefined) return quoted;
    this.#at++;
    this.#inValue = character === '=';
    return character;
  }

  #value(character: string): string {
    if (this.#depth === 0) this.#inValue = false;
    const closed = this.#take(pieces.closed);
    if (closed !== undefined) return tidyString(closed);
    const loose = this.#take(pieces.loose);
    if (loose !== undefined) return tidyString(`"${loose.slice(1, -1)}"`);
    // Inline tables are left to the parser.
    if (character === '{') return this.#take(pieces.bareValue) ?? '';
    return this.#bare(
      this.#take(this.#depth === 0 ? pieces.bareValue : pieces.bareItem) ?? this.#skip(),
    );
  }

  /**
   * A value without quotes, perhaps with a comment. `a#b` may be either, so the parser refuses it.
   */
  #bare(rest: string): string {
    const [, before = '', comment = ''] = /^(.*?)(\s+#.*)?$/s.exec(rest) ?? [];
    const word = withPlainSpaces(before).trim();
    const isClear = word !== '' && !plainScalar.test(word) && !/^'|'$|["#]/.test(word);
    return `${isClear ? JSON.stringify(word) : word}${comment}`;
  }

  #skip(): string {
    return this.#text.charAt(this.#at++);
  }

  #take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text)?.[0];
    this.#at += found?.length ?? 0;
    return found;
  }
}

function tidyString(literal: string): string {
  const content = literal.slice(1, -1);
  return literal.startsWith('"') && windowsPath.test(content) ? JSON.stringify(content) : literal;
}
