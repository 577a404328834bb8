import type { ReplySink } from '@kiwi/resp-protocol';

/** Writes one part of a reply. */
type Writer<Value> = (reply: ReplySink, value: Value) => void;

const writers: { readonly [Name in keyof Values]: Writer<Values[Name]> } = {
  ok: (reply) => reply.ok(),
  simple: (reply, text) => reply.simple(text),
  error: (reply, line) => reply.error(line),
  integer: (reply, value) => reply.integer(value),
  bulkOrNull: (reply, value) => reply.bulkOrNull(value),
  nullArray: (reply) => reply.nullArray(),
  array: (reply, length) => reply.array(length),
  map: (reply, entries) => reply.map(entries),
  set: (reply, length) => reply.set(length),
  push: (reply, length) => reply.push(length),
  double: (reply, text) => reply.double(text),
  boolean: (reply, value) => reply.boolean(value),
  bigNumber: (reply, decimal) => reply.bigNumber(decimal),
  verbatim: (reply, [format, text]) => reply.verbatim(format, text),
};

type Values = Record<'ok' | 'nullArray', null> &
  Record<'simple' | 'error' | 'double' | 'bigNumber', string> &
  Record<'array' | 'map' | 'set' | 'push', number> & {
    integer: number | bigint;
    bulkOrNull: string | null | undefined;
    boolean: boolean;
    verbatim: readonly [format: string, text: string];
  };

/** What a part takes beyond the bytes of its text. */
const partBytes = 40;

/** Keeps a reply until it is complete. */
export class DeferredReply implements ReplySink {
  protocol: 2 | 3 = 2;
  /** Most replies have one part, which needs no array. */
  #firstWriter: Writer<unknown> | null = null;
  #firstValue: unknown = null;
  /** Each writer is followed by its value. A closure for each would need five times the memory. */
  #rest: unknown[] | null = null;
  #bytes = 0;
  #bytesMax = Infinity;
  /** Whether the reply has gone on after its limit. It is incomplete then. */
  isDropped = false;

  start(protocol: 2 | 3, bytesMax = Infinity): void {
    this.#bytes = 0;
    this.#bytesMax = bytesMax;
    this.isDropped = false;
    this.protocol = protocol;
    this.#firstWriter = this.#firstValue = this.#rest = null;
  }

  writeTo(reply: ReplySink): void {
    this.#firstWriter?.(reply, this.#firstValue);
    const parts = this.#rest;
    if (parts === null) return;
    for (let i = 0; i < parts.length; i += 2) (parts[i] as Writer<unknown>)(reply, parts[i + 1]);
  }

  #add<Value>(writer: Writer<Value>, value: Value): void {
    if (this.#bytes > this.#bytesMax) {
      this.isDropped = true;
      this.#firstWriter = this.#firstValue = this.#rest = null;
      return;
    }
    this.#bytes += partBytes + (typeof value === 'string' ? value.length : 0);
    if (this.#firstWriter === null) {
      this.#firstWriter = writer as Writer<unknown>;
      this.#firstValue = value;
    } else if (this.#rest === null) this.#rest = [writer, value];
    else this.#rest.push(writer, value);
  }

  ok(): void {
    this.#add(writers.ok, null);
  }
  simple(text: string): void {
    this.#add(writers.simple, text);
  }
  error(line: string): void {
    this.#add(writers.error, line);
  }
  integer(value: number | bigint): void {
    this.#add(writers.integer, value);
  }
  bulk(value: string): void {
    this.#add(writers.bulkOrNull, value);
  }
  bulkOrNull(value: string | null | undefined): void {
    this.#add(writers.bulkOrNull, value);
  }
  null(): void {
    this.#add(writers.bulkOrNull, null);
  }
  nullArray(): void {
    this.#add(writers.nullArray, null);
  }
  array(length: number): void {
    this.#add(writers.array, length);
  }
  map(entries: number): void {
    this.#add(writers.map, entries);
  }
  set(length: number): void {
    this.#add(writers.set, length);
  }
  push(length: number): void {
    this.#add(writers.push, length);
  }
  double(text: string): void {
    this.#add(writers.double, text);
  }
  boolean(value: boolean): void {
    this.#add(writers.boolean, value);
  }
  bigNumber(decimal: string): void {
    this.#add(writers.bigNumber, decimal);
  }
  verbatim(format: string, text: string): void {
    this.#add(writers.verbatim, [format, text]);
  }
}
