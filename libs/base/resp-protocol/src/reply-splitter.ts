/** An encoded reply as a byte string. A large one comes in pieces. */
export type RawReply = string | readonly string[];

const codeOf = (type: string): number => type.charCodeAt(0);
const [bulk, verbatim, notice] = ['$', '=', '@'].map(codeOf);
const [array, set, push, map] = ['*', '~', '>', '%'].map(codeOf);

/**
 * Finds where replies end, without decoding them. It also knows the notices (`@`) that Kiwi sends
 * between shards, which are framed like bulk strings.
 */
export class ReplySplitter {
  private readonly onReply: (reply: RawReply) => void;
  /** The beginning of the current reply, from earlier chunks. */
  private pieces: string[] = [];
  private unfinishedLine = '';
  private valuesLeft = 1;
  private bodyBytesLeft = 0;

  constructor(onReply: (reply: RawReply) => void) {
    this.onReply = onReply;
  }

  feed(chunk: string): void {
    const text = this.unfinishedLine + chunk;
    let start = 0;
    let at = 0;
    for (;;) {
      if (this.bodyBytesLeft === 0) {
        const lineEnd = text.indexOf('\n', at);
        if (lineEnd < 0) break;
        this.readLine(text, at);
        at = lineEnd + 1;
      }
      const skipped = Math.min(this.bodyBytesLeft, text.length - at);
      at += skipped;
      this.bodyBytesLeft -= skipped;
      if (this.bodyBytesLeft > 0) break;
      if (--this.valuesLeft > 0) continue;
      this.valuesLeft = 1;
      const end = text.slice(start, at);
      this.onReply(this.pieces.length === 0 ? end : [...this.pieces.splice(0), end]);
      start = at;
    }
    if (at > start) this.pieces.push(text.slice(start, at));
    this.unfinishedLine = text.slice(at);
  }

  private readLine(text: string, at: number): void {
    const type = text.charCodeAt(at);
    if (type === bulk || type === verbatim || type === notice) {
      if (text[at + 1] !== '-') this.bodyBytesLeft = numberAt(text, at + 1) + 2;
    } else if (type === array || type === set || type === push) {
      this.valuesLeft += numberAt(text, at + 1);
    } else if (type === map) this.valuesLeft += 2 * numberAt(text, at + 1);
  }
}

/** 0 for the -1 of a null. */
function numberAt(text: string, start: number): number {
  let value = 0;
  for (let at = start; text.charCodeAt(at) >= 48; at++)
    value = 10 * value + text.charCodeAt(at) - 48;
  return value;
}

/** The character that begins a reply. */
export function typeOf(reply: RawReply): string | undefined {
  return typeof reply === 'string' ? reply[0] : reply[0]?.[0];
}

export function textOf(reply: RawReply): string {
  return typeof reply === 'string' ? reply : reply.join('');
}

/** The content of a bulk string or a notice. */
export function contentOf(reply: RawReply): string {
  const text = textOf(reply);
  return text.slice(text.indexOf('\n') + 1, -2);
}
