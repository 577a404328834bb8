const newline = '\n'.charCodeAt(0);
const minus = '-'.charCodeAt(0);
const dollar = '$'.charCodeAt(0);
const star = '*'.charCodeAt(0);
const zero = '0'.charCodeAt(0);

/** Counts replies of RESP2 as they arrive, without creating them. */
export class ReplyCounter {
  /** How many replies, or elements of them, are still to come. */
  missing = 0;
  /** The first byte of the current line, or 0 between lines. */
  #kind = 0;
  #number = 0;
  /** The bytes of a string that are still to come, with its line break. */
  #skip = 0;

  /** Returns null, or the description of a reply that is an error or holds nothing. */
  read(bytes: Buffer, length: number): string | null {
    for (let i = 0; i < length;) {
      if (this.#skip > 0) {
        const step = Math.min(this.#skip, length - i);
        i += step;
        this.#skip -= step;
        if (this.#skip === 0) this.missing--;
        continue;
      }
      const byte = bytes[i++] as number;
      const hasLength = this.#kind === dollar || this.#kind === star;
      if (this.#kind === 0) {
        if (byte === minus) return bytes.toString('latin1', i, length).split('\r')[0] ?? '';
        this.#kind = byte;
      } else if (byte === newline) {
        if (this.#kind === star && this.#number === 0) return 'an empty array';
        this.#endLine();
      } else if (hasLength && byte === minus) return 'nil';
      else if (hasLength && byte >= zero) this.#number = 10 * this.#number + byte - zero;
    }
    return null;
  }

  #endLine() {
    if (this.#kind === dollar) this.#skip = this.#number + 2;
    else this.missing += this.#number - 1;
    this.#kind = 0;
    this.#number = 0;
  }
}
