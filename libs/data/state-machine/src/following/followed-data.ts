import { CommandError, feedKeysIn, firstKeyOf } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { hook } from '@kiwi/kernel';
import { revision } from '@kiwi/keyspace';
import type { Keyspace, Revision } from '@kiwi/keyspace';
import { NullReply } from '@kiwi/resp-protocol';
import type { Executor } from '../executor.ts';
import { readOnlyReplica } from '../scripts/callable-commands.ts';
import type { ScriptEngine } from '../scripts/script-engine.ts';
import { FollowedRedis } from './followed-redis.ts';
import type { FollowedPiece, StoredFollowing } from './followed-redis.ts';

const loading = 'LOADING Redis is loading the dataset in memory';

/** Longer keys are cut off in the text of a fault. */
const shownKeyBytesMax = 100;

/** Keeps the error of a command whose reply nobody reads. */
class FailureReply extends NullReply {
  line: string | null = null;

  override error(line = ''): void {
    this.line = line;
  }
}

export interface FollowedDataHost {
  readonly keyspace: Keyspace;
  readonly executor: Executor;
  readonly scripts: ScriptEngine | null;
  /** Ends the waits of commands that would write. */
  endWritingWaits(): void;
  /** The id of the stream that Redis replicas of Kiwi get. Empty if there is none. */
  ownStream(): string;
  /** Ends this stream, so that the replicas must copy all data again. */
  endOwnStream(): void;
}

/**
 * What changes for the data while the cluster follows a Redis. Clients cannot write, and no key
 * expires or is evicted until the Redis says so.
 */
export class FollowedData {
  readonly following = new FollowedRedis(() => this.#guard());
  /** Whether `refusalOf` applies. It does not to the commands of the Redis itself. */
  isRefusing = false;
  /** Called inside `apply` with the last state of the link. */
  readonly onTakeover = hook<StoredFollowing, boolean>();
  readonly #host: FollowedDataHost;
  readonly #reply = new FailureReply();

  constructor(host: FollowedDataHost) {
    this.#host = host;
  }

  /** Null while the cluster follows no Redis. */
  get state(): StoredFollowing | null {
    return this.following.state;
  }

  /** The rules under which the commands of the Redis run. */
  get revision(): Revision {
    return this.#host.keyspace.revision;
  }

  /** Whether the Redis decides when keys end. */
  get isFollowing(): boolean {
    return this.state !== null;
  }

  /** Why a client's command must not run on the present data, as an error line. Null: it may. */
  refusalOf(command: DataCommand, args: readonly string[]): string | null {
    const { flags, runsScript } = command;
    const { state } = this;
    if (state === null) return null;
    // Feeds and their groups belong to Kiwi.
    if (feedKeysIn(this.#host.keyspace, command, args).length > 0) return null;
    if (flags.includes('write')) return readOnlyReplica;
    const isReader = flags.includes('readonly') || runsScript === true;
    return state.data === 'partial' && isReader ? loading : null;
  }

  /** Deletes all data for a full sync, unless there is a newer link. */
  resync(link: string, replicationId: string): void {
    // The address may belong to this cluster. It would delete its own data.
    const isItself = replicationId !== '' && replicationId === this.#host.ownStream();
    if (!isItself && this.following.beginResync(link)) this.#deleteAll();
    this.#host.executor.feeds?.endStep();
  }

  /** The commands until `endCommands` are a transaction of the followed Redis. */
  beginCommands(): void {
    const { keyspace, executor, scripts } = this.#host;
    executor.beginTransaction();
    keyspace.clock.keepsExpired = true;
    this.isRefusing = false;
    executor.repeat(true);
    if (scripts !== null) scripts.isReplica = false;
  }

  /**
   * Runs a command of the admitted piece. It has succeeded on the Redis, so a failure means that
   * the data differ from here on. Then every member halts, at the offset before the piece.
   *
   * @returns the fault, for people, or null
   */
  run(
    piece: FollowedPiece,
    command: DataCommand,
    args: readonly string[],
    db: number,
  ): string | null {
    if (this.state?.loss?.isHalted === true) return null;
    const reply = this.#reply;
    this.#write(command, args, db);
    if (reply.line === null) return null;
    const fault = failureOf(command, args, reply.line);
    reply.line = null;
    if (this.revision >= revision.second) this.following.halt(piece.link, fault, piece.from);
    return fault;
  }

  endCommands(): void {
    this.#host.executor.endTransaction();
    this.#host.keyspace.clock.keepsExpired = false;
    this.#host.executor.repeat(false);
    this.#guard();
  }

  /** REPLICAOF with an address. */
  begin(host: string, port: number): void {
    this.following.begin(host, port);
    this.#host.endWritingWaits();
  }

  /** The takeover. Partial data are worthless, so they are deleted. */
  end(isForced: boolean): void {
    const { state } = this;
    this.following.end();
    if (state?.data === 'partial') this.#deleteAll();
    if (state !== null) this.onTakeover.emit(state, isForced);
  }

  #write(command: DataCommand, args: readonly string[], db: number): void {
    try {
      const call = this.following.leftOut.follow({ command, args, db }, this.revision);
      if (call !== null) this.#host.executor.write(call.command, call.args, call.db, this.#reply);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      this.#reply.error(error.message);
    }
  }

  #deleteAll(): void {
    this.#host.endOwnStream();
    this.#host.keyspace.flushAll();
    this.#host.scripts?.functions.clear();
  }

  #guard(): void {
    const { scripts } = this.#host;
    this.isRefusing = this.isFollowing;
    if (scripts !== null) scripts.isReplica = this.isFollowing;
  }
}

function failureOf(command: DataCommand, args: readonly string[], line: string): string {
  const key = firstKeyOf(command, args)?.slice(0, shownKeyBytesMax);
  const name = command.name.replace('|', ' ').toUpperCase();
  const call = key === undefined ? name : `${name} of the key ${JSON.stringify(key)}`;
  return `its ${call} failed in Kiwi: ${line}`;
}
