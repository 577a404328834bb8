import { databaseCount, keySlot, revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { del } from '../generic/keys/exists-and-del.ts';
import { CommandError } from '../table/command-error.ts';
import { keyArguments, keysOf } from '../table/command-keys.ts';
import type { DataCommand } from '../table/command.ts';
import { isCommandFor, mayBeOfAnyType } from './lacking-data.ts';
import { leaveOut, trimmedSlots, trimSlots } from './replicated-commands.ts';

/** The names are part of every checkpoint. */
const keysMax = 250_000;
const nameBytesMax = 32 * 1024 * 1024;

/** The key is null for data that are no key. */
export type LeftOutKey = readonly [db: number, key: string | null, what: string];

/** A call in its database. */
export interface ReplicatedCall {
  readonly command: DataCommand;
  readonly args: readonly string[];
  readonly db: number;
}

/**
 * The keys that another server has and Kiwi has left out, because it lacks their type. It sees each
 * later write of that server, and turns those that depend on such a key into what Kiwi must do. A
 * server replicates only calls that took effect, so their conditions are known to hold.
 */
export class LeftOutKeys {
  /** What each key holds, by database. */
  readonly #databases = Array.from({ length: databaseCount }, () => new Map<string, string>());
  readonly #keyless = new Set<string>();
  #size = 0;
  #nameBytes = 0;

  /** The number of keys, plus that of the kinds of data that are no key. */
  get size(): number {
    return this.#size + this.#keyless.size;
  }

  *[Symbol.iterator](): Generator<LeftOutKey, void, undefined> {
    for (const what of this.#keyless) yield [0, null, what];
    for (const [db, keys] of this.#databases.entries()) {
      for (const [key, what] of keys) yield [db, key, what];
    }
  }

  replaceWith(keys: readonly LeftOutKey[]): void {
    this.#keyless.clear();
    for (const database of this.#databases) database.clear();
    this.#size = this.#nameBytes = 0;
    for (const [db, key, what] of keys) {
      if (key === null) this.#keyless.add(what);
      else this.#add(db, key, what);
    }
  }

  /**
   * Notes a write of the server, and returns the call with its effect on the keys that Kiwi holds.
   * Null if it has none.
   * @throws CommandError if the effect cannot be known
   */
  follow(call: ReplicatedCall, rules: Revision): ReplicatedCall | null {
    const { command, args, db } = call;
    if (command.name === leaveOut.name) {
      const [, what = '', ...keys] = args;
      if (keys.length === 0) this.#keyless.add(what);
      for (const key of keys) this.#add(db, key, what);
      return call;
    }
    if (this.#size === 0 || command.changesOnlyDeadline === true) return call;
    if (command.transfer !== undefined) return this.#transfer(call);
    const whole = command.flags.includes('write') ? command.wholeDatabases : undefined;
    if (whole === 'named') this.#swap(Number(args[1]), Number(args[2]));
    else if (whole !== undefined) this.#forgetAll((index) => whole === 'all' || index === db);
    else if (command.name === trimSlots.name) {
      const slots = trimmedSlots(args);
      this.#forgetAll((_, key) => slots.has(keySlot(key)));
    } else return this.#write(call, rules);
    return call;
  }

  /** The target gets the value of the call's first key. */
  #transfer(call: ReplicatedCall): ReplicatedCall {
    const { command, args } = call;
    const db = Number(command.databasesOf?.(args).at(-1) ?? call.db);
    const key = keysOf(command, args).at(-1) ?? '';
    // The command itself reports a database that Kiwi does not have.
    if (this.#databases[db] === undefined) return call;
    const source = args[1] ?? '';
    const what = this.#databases[call.db]?.get(source);
    if (what === undefined) {
      this.#forget(db, key);
      return call;
    }
    if (command.transfer === 'move') this.#forget(call.db, source);
    this.#add(db, key, what);
    return { command: del, args: ['DEL', key], db };
  }

  /**
   * A command of another type has succeeded, so it has replaced the value or found it gone. If the
   * type is unknown, only a command that ignores the former value is sure to have replaced it.
   */
  #write(call: ReplicatedCall, rules: Revision): ReplicatedCall | null {
    const { command, args, db } = call;
    if (command.runsScript === true) {
      throw new CommandError('ERR the script may depend on a key that was left out');
    }
    const leftOut = this.#databases[db] as Map<string, string>;
    const keys = keysOf(command, args);
    const named = keys.filter((key) => leftOut.has(key));
    if (named.length === 0) return call;
    const used = rules >= revision.seventh ? usedKeysOf(call) : new Set();
    const unchanged = named.filter((key) => {
      const what = leftOut.get(key) ?? '';
      return isCommandFor(what, command.name) || (mayBeOfAnyType(what) && used.has(key));
    });
    if (unchanged.length === keys.length) return null;
    if (unchanged.length > 0) throw new CommandError('ERR it also writes a key that was left out');
    const plain = withoutExistence(call);
    for (const key of named) this.#forget(db, key);
    return plain;
  }

  #swap(one: number, other: number): void {
    const first = this.#databases[one];
    const second = this.#databases[other];
    if (first === undefined || second === undefined) return;
    this.#databases[one] = second;
    this.#databases[other] = first;
  }

  #add(db: number, key: string, what: string): void {
    const database = this.#databases[db] as Map<string, string>;
    if (!database.has(key)) {
      if (this.#size >= keysMax || this.#nameBytes + key.length > nameBytesMax) {
        throw new CommandError(`ERR at most ${keysMax} keys with 32 MB of names can be left out`);
      }
      this.#size++;
      this.#nameBytes += key.length;
    }
    database.set(key, what);
  }

  #forget(db: number, key: string): void {
    if (this.#databases[db]?.delete(key) !== true) return;
    this.#size--;
    this.#nameBytes -= key.length;
  }

  #forgetAll(isMeant: (db: number, key: string) => boolean): void {
    for (const [db, key] of this) if (key !== null && isMeant(db, key)) this.#forget(db, key);
  }
}

/** The keys on whose former values the result of a call depends. */
function usedKeysOf({ command, args }: ReplicatedCall): ReadonlySet<string> {
  const keys = command.setOptionsAt === undefined ? (keyArguments(command, args) ?? []) : [];
  const used = keys.filter(({ flags }) => !flags.includes('OW') && !flags.includes('RM'));
  return new Set(used.map(({ key }) => key));
}

/** SET and MSETEX without XX, which would not find the key in Kiwi. */
function withoutExistence(call: ReplicatedCall): ReplicatedCall {
  const { command, args } = call;
  const start = command.setOptionsAt?.(args);
  if (start === undefined) return call;
  if (args.slice(start).some((word) => /^keepttl$/i.test(word))) {
    throw new CommandError('ERR it keeps the deadline of a key that was left out');
  }
  return { ...call, args: args.filter((word, i) => i < start || !/^xx$/i.test(word)) };
}
