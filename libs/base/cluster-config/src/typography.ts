/**
 * Characters that word processors, web pages and other languages use instead of `"` and `'`, for
 * character classes.
 */
export const typographicQuotes = '“”„‟«»‹›‘’‚‛`´＂＇';

const quoted = new RegExp(`^["'${typographicQuotes}](.*)["'${typographicQuotes}]$`, 's');
/** From web pages and word processors, for character classes. */
const oddSpaces = '\\u00A0\\u2000-\\u200A\\u202F\\u205F\\u3000';
const invisible = '\\u200B-\\u200D\\u2060\\uFEFF';
/** Everything that looks like a space or like nothing. */
export const blankCharacters = ` \\t${oddSpaces}${invisible}`;

/** The text between the quotes that surround it, or the text itself. */
export function unquoted(text: string): string {
  return quoted.exec(text)?.[1] ?? text;
}

/** With plain spaces, and without characters that nobody sees. */
export function withPlainSpaces(text: string): string {
  return text
    .replaceAll(new RegExp(`[${oddSpaces}]`, 'g'), ' ')
    .replaceAll(new RegExp(`[${invisible}]`, 'g'), '');
}
