import { latin1Text } from '../arena/bytes.ts';
import { MalformedPage } from '../pages/page-reader.ts';
import type { Steps } from '../pages/steps.ts';

interface Chunks {
  readonly bytes: Uint8Array[];
  received: number;
  /** The number of chunks; 0 until the last one arrived. */
  count: number;
}

/** Collects the pages of content that does not fit in one page. */
export class PageChunks {
  readonly #incomplete = new Map<string, Chunks>();

  /** An example of content with missing pages, or null. */
  get missing(): string | null {
    return this.#incomplete.keys().next().value ?? null;
  }

  /**
   * Returns all chunks in order if this was the last missing one, else null.
   *
   * @param base the page's key without the chunk number
   */
  add(
    base: string,
    chunk: number,
    isLast: boolean,
    bytes: Uint8Array,
  ): readonly Uint8Array[] | null {
    if (isLast && chunk === 0 && !this.#incomplete.has(base)) return [bytes];
    const chunks = this.#incomplete.getOrInsert(base, { bytes: [], received: 0, count: 0 });
    if (chunks.bytes[chunk] !== undefined || (isLast && chunks.count > 0)) {
      throw new MalformedPage('it comes twice');
    }
    chunks.bytes[chunk] = bytes;
    chunks.received++;
    if (isLast) chunks.count = chunk + 1;
    if (chunks.received !== chunks.count) return null;
    if (chunks.bytes.length !== chunks.count) throw new MalformedPage('a page follows the last');
    this.#incomplete.delete(base);
    return chunks.bytes;
  }
}

export function* joinedBytes(chunks: readonly Uint8Array[]): Steps<Uint8Array> {
  const [first] = chunks;
  if (chunks.length === 1 && first !== undefined) return first;
  const bytes = new Uint8Array(chunks.reduce((sum, chunk) => sum + chunk.length, 0));
  let at = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, at);
    at += chunk.length;
    yield;
  }
  return bytes;
}

/** A string that V8 concatenates only when it is first needed as a whole. */
export function* joinedText(chunks: readonly Uint8Array[]): Steps<string> {
  let text = '';
  for (const chunk of chunks) {
    if (text !== '') yield;
    text += latin1Text(chunk);
  }
  return text;
}
