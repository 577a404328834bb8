/**
 * In Redis, a waiting client gets an element at once, however short the TTL of its key is. Here the
 * element may first be reserved, and its key may expire before the client's node has taken it.
 *
 * So a reservation holds a copy of its elements while their key is about to expire. Each change of
 * the key renews that copy. The key then expires like any other, and the copy stays as it is. When
 * the waiter takes its reservation, the elements return for just that step. If its node never shows
 * that it is alive, they end with the wait.
 */
import { copied, formatDouble, formatStreamId, streamIdAfter, streamIdMax } from '@kiwi/datatypes';
import { typeOf } from '@kiwi/keyspace';
import type { Keyspace, ReadonlyValue, ValueOfType } from '@kiwi/keyspace';
import type { LoggedCommands } from '../entry/logged-commands.ts';
import type { Executor } from '../executor.ts';
import { argumentBytes } from './reservations.ts';
import type { Reservation } from './reservations.ts';
import type { ReadyKey, Waiter, Waiters } from './waiters.ts';

/** A key with a later deadline outlasts its reservations, so it needs no copies. */
const horizonMs = 60_000;
/** The size of all copies. Elements beyond it expire with their key. */
const copiedBytesMax = 32 * 1024 * 1024;

interface ExpiringElementsHost {
  readonly keyspace: Keyspace;
  readonly waiters: Waiters;
  readonly executor: Executor;
  readonly commands: LoggedCommands;
}

type Command = readonly string[];

export class ExpiringElements {
  readonly #host: ExpiringElementsHost;

  constructor(host: ExpiringElementsHost) {
    this.#host = host;
  }

  /** Whether the key of a reservation has expired, so that only its copy has the elements. */
  hasExpired({ copy }: Reservation): boolean {
    return copy !== undefined && copy.deadlineMs <= this.#host.keyspace.clock.appliedMs;
  }

  /** Whether a key may expire before the elements that are reserved in it are taken. */
  needsCopies(db: number, key: string): boolean {
    const { keyspace } = this.#host;
    return (
      (keyspace.databases[db]?.deadline(key) ?? Infinity) <= keyspace.clock.appliedMs + horizonMs
    );
  }

  /** Brings the copies up to date. Call it after a key or its reservations have changed. */
  renew({ db, key }: ReadyKey): void {
    const { keyspace, waiters } = this.#host;
    if (waiters.reservations.isEmpty) return;
    const database = keyspace.databases[db];
    const deadlineMs = database?.deadline(key) ?? Infinity;
    const value = this.needsCopies(db, key) ? database?.peek(key) : undefined;
    if (value === undefined && waiters.reservations.copiedBytes === 0) return;
    const copier = value === undefined ? null : new Copier(key, value);
    const reserved = [...(waiters.waitingFor({ db, key })?.reserved ?? [])];
    for (const waiter of reserved.sort((a, b) => a.order - b.order)) {
      const { reservation } = waiter;
      if (reservation?.key !== key) continue;
      if (this.hasExpired(reservation)) {
        // It has no claim to the elements of a new key with this name.
        waiters.reserve(waiter, { ...reservation, count: 0 });
        continue;
      }
      const bare = { ...reservation, copy: undefined };
      waiters.reserve(waiter, bare);
      const freeBytes = copiedBytesMax - waiters.reservations.copiedBytes;
      const commands = copier?.next(waiter, reservation, freeBytes) ?? [];
      if (commands.length > 0) waiters.reserve(waiter, { ...bare, copy: { deadlineMs, commands } });
    }
  }

  /** Lets a waiter run while the elements of its expired reservation are back in their key. */
  restoreFor({ db, command }: Waiter, { key, copy }: Reservation, run: () => void): void {
    const database = this.#host.keyspace.databases[db];
    const present = database?.peek(key);
    const type = command?.waitsFor?.type;
    // Another stream has its own ids and groups.
    const fits = present === undefined || (typeOf(present) === type && type !== 'stream');
    if (fits) for (const args of copy?.commands ?? []) this.#write(db, args);
    run();
    if (present === undefined && database?.has(key) === true) this.#write(db, ['DEL', key]);
  }

  #write(db: number, args: Command): void {
    const { executor, commands } = this.#host;
    executor.runFor(commands.commandOf(args), args, db, null, true);
  }
}

/** Divides the elements of a value among its reservations, in their order. */
class Copier {
  readonly #key: string;
  readonly #value: ReadonlyValue;
  /** The elements that earlier reservations have got from each end. */
  readonly #given = { first: 0, last: 0 };
  /** The place of each consumer group behind the entries that earlier reservations have got. */
  readonly #cursors = new Map<string, ReturnType<ValueOfType<'stream'>['entries']>>();
  #freeBytes = 0;

  constructor(key: string, value: ReadonlyValue) {
    this.#key = key;
    this.#value = value;
  }

  /** The commands that restore the elements of the next reservation, or none if they do not fit. */
  next({ command }: Waiter, reservation: Reservation, freeBytes: number): readonly Command[] {
    const value = this.#value;
    if (typeof value !== 'object' || value.type !== command?.waitsFor?.type) return [];
    this.#freeBytes = freeBytes;
    let commands: readonly Command[] = [];
    if (value.type === 'stream') commands = this.#ofStream(value, reservation);
    else if (value.type === 'list' || value.type === 'zset')
      commands = this.#ofEnd(value, reservation);
    return this.#freeBytes < 0 ? [] : commands;
  }

  #ofEnd(value: ValueOfType<'list' | 'zset'>, { count: wanted, isLast }: Reservation): Command[] {
    const given = this.#given;
    const count = Math.min(wanted, value.size - given.first - given.last);
    if (count <= 0) return [];
    const start = isLast === true ? value.size - given.last - count : given.first;
    given[isLast === true ? 'last' : 'first'] += count;
    const elements: string[] = [];
    if (value.type === 'zset') {
      value.forRange(start, count, (member, score) => {
        this.#add(elements, formatDouble(score));
        this.#add(elements, member);
      });
      return [['ZADD', this.#key, 'NX', ...elements]];
    }
    value.forRange(start, count, (element) => this.#add(elements, element));
    if (isLast === true) return [['RPUSH', this.#key, ...elements]];
    return [['LPUSH', this.#key, ...elements.reverse()]];
  }

  #ofStream(stream: ValueOfType<'stream'>, { group, count }: Reservation): Command[] {
    const lastId = stream.group(group)?.lastId;
    const start = lastId === undefined ? null : streamIdAfter(lastId);
    if (start === null) return [];
    const cursor = this.#cursors.get(group) ?? stream.entries(start, streamIdMax);
    this.#cursors.set(group, cursor);
    const entries: Command[] = [];
    while (entries.length < count && cursor.next()) {
      const args: string[] = [];
      for (const arg of ['XADD', this.#key, formatStreamId(cursor.id), ...cursor.fields()])
        this.#add(args, arg);
      if (this.#freeBytes < 0) return [];
      entries.push(args);
    }
    if (entries.length === 0) return [];
    return [['XGROUP', 'CREATE', this.#key, group, '0', 'MKSTREAM'], ...entries];
  }

  #add(args: string[], arg: string): void {
    this.#freeBytes -= argumentBytes(arg);
    if (this.#freeBytes >= 0) args.push(copied(arg));
  }
}
