import { CommandError } from '@kiwi/commands';
import type { Services } from '@kiwi/redis-server';
import type { Answer } from '@kiwi/search';
import { serverLimits } from '../limits.ts';
import type { PlacedLease } from '../snapshots/leases.ts';
import { newId } from '../snapshots/new-id.ts';
import type { LeaseCalls } from './lease-calls.ts';

/** The rest of an answer. Later writes neither change nor delay it. */
export interface Cursor {
  /** It is 0 while no client can name it. */
  id: number;
  readonly answer: Answer;
  readonly leases: readonly PlacedLease[];
  readonly indexName: string;
  /** Its reader needs the same permissions as for a query. */
  readonly prefixes: readonly string[];
  readonly userName: string;
  readonly idleMs: number;
  /** The rows of a page, and the first row of the next one. */
  count: number;
  position: number;
  usedMs: number;
  /** The pages that are being read. The leases outlast them. */
  readers: number;
}

type Context = Services<'clock' | 'memory' | 'random'>;

/** The cursors of this node. Any connection of their user may read them. */
export class Cursors {
  bytes = 0;
  #context: Context;
  #leases: LeaseCalls;
  readonly #byId = new Map<number, Cursor>();

  constructor(context: Context, leases: LeaseCalls) {
    this.#context = context;
    this.#leases = leases;
  }

  /** The cursors of a process outlive its member of a shard. */
  handOver(context: Context, leases: LeaseCalls): this {
    this.#context = context;
    this.#leases = leases;
    return this;
  }

  get all(): Cursor[] {
    return [...this.#byId.values()];
  }

  get size(): number {
    return this.#byId.size;
  }

  countOf(indexName: string): number {
    return this.all.filter((cursor) => cursor.indexName === indexName).length;
  }

  /** Keeps a cursor whose first page is about to be sent, and gives it its id. */
  open(cursor: Cursor): void {
    const { answer } = cursor;
    if (this.#refusalOf(answer) !== null) this.expire();
    const refusal = this.#refusalOf(answer);
    if (refusal !== null) throw new CommandError(refusal);
    cursor.id = newId(this.#context.random, this.#byId);
    this.#byId.set(cursor.id, cursor);
    this.bytes += answer.bytes;
  }

  /** Returns undefined for a cursor of another user too. */
  find(id: number, userName: string): Cursor | undefined {
    const cursor = this.#byId.get(id);
    if (cursor !== undefined && this.#isExpired(cursor)) return void this.close(cursor);
    return cursor?.userName === userName ? cursor : undefined;
  }

  close(cursor: Cursor): void {
    if (this.#byId.delete(cursor.id)) this.bytes -= cursor.answer.bytes;
    cursor.id = 0;
    if (cursor.readers === 0) for (const lease of cursor.leases) this.#leases.end(lease);
  }

  /** Call it once a second. */
  expire(): void {
    for (const cursor of this.#byId.values()) if (this.#isExpired(cursor)) this.close(cursor);
  }

  #isExpired({ usedMs, idleMs, readers }: Cursor): boolean {
    return readers === 0 && this.#context.clock.now() - usedMs > idleMs;
  }

  #refusalOf({ bytes }: Answer): string | null {
    const { cursors } = serverLimits;
    const remedy = 'Read the others to their end, or use FT.CURSOR DEL';
    if (this.size >= cursors) return `ERR A node can have at most ${cursors} cursors. ${remedy}`;
    const bytesMax = this.bytes + Math.floor(this.#context.memory.accounts.cursors.remaining());
    if (this.bytes + bytes <= bytesMax) return null;
    return `OOM The cursors of this node can take ${bytesMax} bytes. This one needs ${bytes}, and the others have ${this.bytes}. ${remedy}`;
  }
}
