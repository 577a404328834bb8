import { unshared } from '@kiwi/datatypes';
import { sumOf } from '@kiwi/kernel';

/** The memory of a message besides its text, and that of each place in a queue. */
const messageBytes = 64;
const holderBytes = 16;
/** The subscribers of a message ask for it at about the same time, so a short index is enough. */
const indexedMax = 4096;
/** V8 hashes only the length of a longer string. */
const hashedLengthMax = 16_383;
const sampleLength = 256;
/** A shorter text may be a slice that keeps a whole chunk from another shard in memory. */
const copiedLengthMax = 256 * 1024;

export interface SharedMessage {
  readonly text: string;
  holders: number;
}

/**
 * The messages that wait for slow clients, each held once. It finds them by their content, because
 * invalidations and the messages of other shards arrive as one copy for each client.
 */
export class SharedMessages {
  bytes = 0;
  readonly #recent = new Map<string, SharedMessage>();
  #lastParts: readonly string[] = [];
  #lastJoined = '';

  /**
   * One text for the messages of a turn, or null if it would be long. It saves a call into Node.js
   * for each message, and the next subscriber usually gets the same ones.
   */
  join(parts: readonly string[]): string | null {
    if (parts.length === 1) return parts[0] as string;
    const last = this.#lastParts;
    if (parts.length !== last.length || parts.some((part, i) => part !== last[i])) {
      if (sumOf(parts, ({ length }) => length) > copiedLengthMax) return null;
      this.#lastParts = parts;
      this.#lastJoined = parts.join('');
    }
    return this.#lastJoined;
  }

  hold(text: string): SharedMessage {
    let message = this.#recent.get(keyOf(text));
    if (message?.text !== text) {
      message = { text: text.length > copiedLengthMax ? text : unshared(text), holders: 0 };
      if (this.#recent.size >= indexedMax) this.#recent.clear();
      this.#recent.set(keyOf(message.text), message);
      this.bytes += messageBytes + text.length;
    }
    message.holders++;
    this.bytes += holderBytes;
    return message;
  }

  release(message: SharedMessage): void {
    this.bytes -= holderBytes;
    if (--message.holders > 0) return;
    this.bytes -= messageBytes + message.text.length;
    const key = keyOf(message.text);
    if (this.#recent.get(key) === message) this.#recent.delete(key);
  }
}

function keyOf(text: string): string {
  if (text.length <= hashedLengthMax) return text;
  return unshared(text.slice(0, sampleLength) + text.slice(-sampleLength));
}
