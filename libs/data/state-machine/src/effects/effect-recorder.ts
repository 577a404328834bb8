import { keyedIn, keysOf } from '@kiwi/commands';
import type { DataCommand, Effects } from '@kiwi/commands';
import { revision } from '@kiwi/keyspace';
import type { Database, KeyObserver, Keyspace } from '@kiwi/keyspace';
import type { EffectStream } from './effect-stream.ts';

/**
 * Adds the effects of logged commands to the stream. Most commands are their own effect. The others
 * replace themselves (`Effects`). Scripts have the effects of the commands that they call.
 *
 * A Redis replica deletes expired keys only when it is told to, and its commands see them until
 * then. So their deletion comes before any command that would find them.
 */
export class EffectRecorder implements Effects, KeyObserver {
  readonly #keyspace: Keyspace;
  readonly #stream: EffectStream;
  #replacement: readonly (readonly string[])[] | null = null;
  #changesBefore = 0;

  constructor(keyspace: Keyspace, stream: EffectStream) {
    this.#keyspace = keyspace;
    this.#stream = stream;
  }

  replace(...commands: readonly (readonly string[])[]): void {
    this.#replacement = commands;
  }

  replaceAll(commands: readonly (readonly string[])[]): void {
    this.#replacement = commands;
  }

  /** Call it before a logged command runs, and {@link end} or {@link failed} after it. */
  begin(command: DataCommand, args: readonly string[]): void {
    this.#stream.beginGroup();
    const { clock } = this.#keyspace;
    if ((this.#keyspace.nextDeadline() ?? Infinity) <= clock.appliedMs) {
      const names = this.#fieldsFoundBy(command, args);
      const keys = keysOf(keyedIn(this.#keyspace.revision, command), args);
      for (const key of keys) this.#deleteOverdue(key, names);
    }
    this.#replacement = null;
    this.#changesBefore = this.#keyspace.changes;
  }

  end(command: DataCommand, args: readonly string[], db: Database): void {
    if (command.flags.includes('write') && this.#hasEffect(command)) {
      for (const effect of this.#replacement ?? [args]) this.#stream.add(db.index, effect);
    }
    this.#stream.endGroup();
  }

  /** The command has replied with an error, and has changed nothing. */
  failed(): void {
    this.#stream.endGroup();
  }

  beginTransaction(): void {
    this.#stream.beginGroup();
  }

  endTransaction(): void {
    this.#stream.endGroup();
  }

  /** Functions are not part of the keyspace. */
  #hasEffect({ group }: DataCommand): boolean {
    return group === 'scripting' || this.#keyspace.changes !== this.#changesBefore;
  }

  /**
   * The arguments that may name fields. Other expired fields do not affect a write, and a replica
   * deletes them when this member does. Undefined stands for all fields.
   */
  #fieldsFoundBy({ group, flags }: DataCommand, args: readonly string[]): string[] | undefined {
    if (this.#keyspace.revision < revision.fifth) return undefined;
    return group === 'hash' && flags.includes('write') ? args.slice(2) : [];
  }

  /** A command such as MOVE also finds the key in another database. */
  #deleteOverdue(key: string, names: readonly string[] | undefined): void {
    for (const database of this.#keyspace.databases) {
      if (database.isOverdue(key)) this.#stream.add(database.index, ['DEL', key]);
      const fields = names?.length === 0 ? [] : database.overdueFields(key, names);
      if (fields.length > 0) this.#stream.add(database.index, ['HDEL', key, ...fields]);
    }
  }

  keyExpired(db: number, key: string, field?: string): void {
    this.#stream.add(db, field === undefined ? ['DEL', key] : ['HDEL', key, field]);
  }
}
