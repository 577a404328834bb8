import type { CoreState } from './core-state.ts';
import type { Entry, EntryKind, LogIndex, RequestId } from './types.ts';

interface Uncommitted {
  readonly lastIndex: LogIndex;
  readonly count: number;
  readonly bytes: number;
}

/** Appends a leader's own entries, and limits the uncommitted ones. */
export class Proposals {
  readonly #state: CoreState;
  #uncommitted: Uncommitted[] = [];
  #count = 0;
  #bytes = 0;

  constructor(state: CoreState) {
    this.#state = state;
  }

  reset(): void {
    this.#uncommitted = [];
    this.#count = 0;
    this.#bytes = 0;
  }

  /**
   * Appends one entry per element, all or none, and answers the request. Returns whether anything
   * was appended.
   */
  propose(id: RequestId, data: readonly Uint8Array[]): boolean {
    const { log, term } = this.#state;
    if (data.length === 0) {
      this.#state.respond(id, { type: 'rejected', reason: 'an empty proposal' });
      return false;
    }
    let bytes = 0;
    for (const bytesOfOne of data) bytes += bytesOfOne.byteLength;
    if (this.#count > 0 && !this.#hasRoom(data.length, bytes)) {
      this.#state.respond(id, { type: 'overloaded' });
      return false;
    }
    const firstIndex = log.lastIndex + 1;
    this.append('command', data);
    this.#uncommitted.push({ lastIndex: log.lastIndex, count: data.length, bytes });
    this.#count += data.length;
    this.#bytes += bytes;
    this.#state.respond(id, { type: 'accepted', term, firstIndex, lastIndex: log.lastIndex });
    return true;
  }

  #hasRoom(count: number, bytes: number): boolean {
    const { uncommittedBytesMax, uncommittedEntriesMax } = this.#state.config.limits;
    if (this.#count + count > uncommittedEntriesMax) return false;
    // A proposal that exceeds the limit by itself is accepted once. If it had to wait until nothing
    // else is uncommitted, it would never be accepted, because small proposals leave no such
    // moment.
    const isOverByItself = bytes > uncommittedBytesMax;
    return this.#bytes + (isOverByItself ? 0 : bytes) <= uncommittedBytesMax;
  }

  append(kind: EntryKind, data: readonly Uint8Array[]): void {
    const { log, term } = this.#state;
    const firstIndex = log.lastIndex + 1;
    const entries: Entry[] = data.map((bytes, i) => ({
      index: firstIndex + i,
      term,
      kind,
      data: bytes,
    }));
    this.#state.append(entries);
  }

  committed(): void {
    const { commitIndex } = this.#state.log;
    let done = 0;
    for (const { lastIndex, count, bytes } of this.#uncommitted) {
      if (lastIndex > commitIndex) break;
      this.#count -= count;
      this.#bytes -= bytes;
      done++;
    }
    if (done > 0) this.#uncommitted.splice(0, done);
  }
}
