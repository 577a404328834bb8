import type { ContentText, ContentVisitor } from '@kiwi/keyspace';

const { imul } = Math;

/** One pass over a page reads this many bytes of each text. Longer texts need more passes. */
const windowBytes = 4096;
/** Hashing this many bytes takes about as long as visiting one element. */
const bytesPerUnit = 128;
/** A pass that needs another has done at least this much work. */
export const workPerWindow = windowBytes / bytesPerUnit;

/**
 * A 64-bit hash of pages of content. It finds accidents, and is not meant to resist an attacker:
 * members trust each other.
 */
export class ContentHash implements ContentVisitor {
  /** The work so far, in elements. It depends on the content alone, so all members stop alike. */
  work = 0;
  /** Whether the page has a text that goes on behind the window of this pass. */
  needsAnotherPass = false;
  wantsShortPages = false;
  #offset = 0;
  /** The two halves of the hash of the current item. */
  #high = 0;
  #low = 0;
  /** The sum of all items. Those whose order matters include their number. */
  #sumHigh = 0;
  #sumLow = 0;
  #elements = 0;
  /** Ties the items to their key, so that two keys cannot exchange them unnoticed. */
  #owner = 0;

  /** Begins a pass over a page of what these facts name. */
  beginPage(pass: number, ...owner: readonly (string | number)[]): void {
    this.#offset = pass * windowBytes;
    this.needsAnotherPass = false;
    this.#elements = this.#owner = 0;
    this.detail(...owner);
    this.#owner = this.#high;
  }

  element(text: ContentText): void {
    this.#beginItem(++this.#elements);
    this.#addText(text);
    this.#endItem();
  }

  member(name: string, value?: string | number): void {
    this.#beginItem(0);
    this.#addText(name);
    if (value !== undefined) this.#addText(String(value));
    this.#endItem();
  }

  detail(...facts: readonly (string | number | bigint)[]): void {
    this.#beginItem(-1);
    for (const fact of facts) this.#addText(String(fact));
    this.#endItem();
  }

  /** Takes over a pass that another hash has made. */
  add(pass: ContentHash): void {
    this.#sumHigh = (this.#sumHigh + pass.#sumHigh) | 0;
    this.#sumLow = (this.#sumLow + pass.#sumLow) | 0;
    this.work += pass.work;
    this.needsAnotherPass = pass.needsAnotherPass;
  }

  /** Returns the hash of everything since the last call. */
  take(): string {
    const digest = `${(this.#sumHigh >>> 0).toString(36)}.${(this.#sumLow >>> 0).toString(36)}`;
    this.#sumHigh = this.#sumLow = 0;
    return digest;
  }

  #beginItem(kind: number): void {
    this.#high = scramble(this.#owner ^ scramble(kind));
    this.#low = scramble(this.#owner + kind + 1);
    this.work++;
  }

  #addText(text: ContentText): void {
    const end = this.#offset + windowBytes;
    if (text.length > end) this.needsAnotherPass = true;
    const window = text.length > this.#offset ? text.slice(this.#offset, end) : '';
    let high = scramble(this.#high ^ text.length);
    let low = scramble(this.#low + text.length);
    for (let i = 0; i < window.length; i++) {
      const byte = window.charCodeAt(i);
      high = imul(high ^ byte, 0x01000193);
      low = imul(((low << 13) | (low >>> 19)) + byte, 0x9e3779b1);
    }
    this.#high = high;
    this.#low = low;
    this.work += window.length / bytesPerUnit;
  }

  #endItem(): void {
    this.#sumHigh = (this.#sumHigh + scramble(this.#high)) | 0;
    this.#sumLow = (this.#sumLow + scramble(this.#low)) | 0;
  }
}

/** Makes each bit depend on all others. */
function scramble(value: number): number {
  const first = imul(value ^ (value >>> 16), 0x85ebca6b);
  const second = imul(first ^ (first >>> 13), 0xc2b2ae35);
  return second ^ (second >>> 16);
}
