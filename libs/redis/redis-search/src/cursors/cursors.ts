import { CommandError } from '@kiwi/commands';
import type { ServerContext } from '@kiwi/redis-server';
import type { Answer, CursorOptions } from '@kiwi/search';
import { serverLimits } from '../limits.ts';

/** The rest of an answer. It is a copy, so later writes neither change nor delay it. */
export interface Cursor {
  readonly id: number;
  readonly answer: Answer;
  readonly indexName: string;
  /** Its reader needs the same permissions as for a query. */
  readonly prefixes: readonly string[];
  readonly userName: string;
  readonly idleMs: number;
  /** The rows of a page, and the first row of the next one. */
  count: number;
  position: number;
  usedMs: number;
}

type Origin = Pick<Cursor, 'indexName' | 'prefixes' | 'userName'>;

/** The cursors of this node. Any connection of their user may read them. */
export class Cursors {
  bytes = 0;
  readonly #context: ServerContext;
  readonly #byId = new Map<number, Cursor>();

  constructor(context: ServerContext) {
    this.#context = context;
  }

  get size(): number {
    return this.#byId.size;
  }

  countOf(indexName: string): number {
    return [...this.#byId.values()].filter((cursor) => cursor.indexName === indexName).length;
  }

  /** Keeps an answer whose first page is about to be sent. */
  open(answer: Answer, { count, idleMs }: CursorOptions, origin: Origin): Cursor {
    if (this.#refusalOf(answer) !== null) this.expire();
    const refusal = this.#refusalOf(answer);
    if (refusal !== null) throw new CommandError(refusal);
    const cursor: Cursor = {
      ...origin,
      id: this.#newId(),
      answer,
      idleMs: Math.min(idleMs ?? Infinity, serverLimits.cursorIdleMs),
      count,
      position: count,
      usedMs: this.#context.clock.now(),
    };
    this.#byId.set(cursor.id, cursor);
    this.bytes += answer.bytes;
    return cursor;
  }

  /** Returns undefined for a cursor of another user too. */
  find(id: number, userName: string): Cursor | undefined {
    const cursor = this.#byId.get(id);
    if (cursor !== undefined && this.#isExpired(cursor)) return void this.close(cursor);
    return cursor?.userName === userName ? cursor : undefined;
  }

  close(cursor: Cursor): void {
    if (this.#byId.delete(cursor.id)) this.bytes -= cursor.answer.bytes;
  }

  /** Call it once a second. */
  expire(): void {
    for (const cursor of this.#byId.values()) if (this.#isExpired(cursor)) this.close(cursor);
  }

  #isExpired({ usedMs, idleMs }: Cursor): boolean {
    return this.#context.clock.now() - usedMs > idleMs;
  }

  #refusalOf({ bytes }: Answer): string | null {
    const { cursors, cursorBytes, cursorHeapShare } = serverLimits;
    const remedy = 'Read the others to their end, or use FT.CURSOR DEL';
    if (this.size >= cursors) return `ERR A node can have at most ${cursors} cursors. ${remedy}`;
    const { heapBytes } = this.#context.coordinator.memory.ledger.capacity;
    const bytesMax = Math.floor(Math.min(cursorBytes, heapBytes * cursorHeapShare));
    if (this.bytes + bytes <= bytesMax) return null;
    return `OOM The cursors of this node can take ${bytesMax} bytes. This one needs ${bytes}, and the others have ${this.bytes}. ${remedy}`;
  }

  /** It is random, so that a client that reaches another node gets an error and no foreign rows. */
  #newId(): number {
    for (;;) {
      const id = this.#context.random.bytes(6).readUIntBE(0, 6);
      if (id !== 0 && !this.#byId.has(id)) return id;
    }
  }
}
