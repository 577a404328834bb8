import type { DataCommand } from '@kiwi/commands';
import type { Keyspace } from '@kiwi/keyspace';
import type { Executor } from '../executor.ts';
import type { ScriptEngine } from '../scripts/script-engine.ts';
import { FollowedRedis } from './followed-redis.ts';
import type { FollowedPiece, StoredFollowing } from './followed-redis.ts';
import { linkFrame, resyncFrame, syncedFrame } from './following-frames.ts';

// Redis's exact texts, because clients compare them.
export const readOnlyReplica = "READONLY You can't write against a read only replica.";
const loading = 'LOADING Redis is loading the dataset in memory';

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
  readonly following = new FollowedRedis();
  readonly #host: FollowedDataHost;

  constructor(host: FollowedDataHost) {
    this.#host = host;
    this.following.onChanged = () => this.#guard();
  }

  /** Null while the cluster follows no Redis. */
  get state(): StoredFollowing | null {
    return this.following.state;
  }

  /** Whether the Redis decides when keys end. */
  get isFollowing(): boolean {
    return this.state !== null;
  }

  /** Why a client's command must not run on the present data, as an error line. Null: it may. */
  refusalOf({ flags, runsScript }: Pick<DataCommand, 'flags' | 'runsScript'>): string | null {
    const { state } = this;
    if (state === null) return null;
    if (flags.includes('write')) return readOnlyReplica;
    const isReader = flags.includes('readonly') || runsScript === true;
    return state.data === 'partial' && isReader ? loading : null;
  }

  /** Applies a frame of `followingArguments`. Returns false for any other frame. */
  apply(args: readonly string[]): boolean {
    const { following } = this;
    const [name, first = '', second = '', third = '', fourth = ''] = args;
    const { nowMs } = this.#host.executor;
    if (name === linkFrame) following.link(first, second);
    else if (name === resyncFrame) {
      // The address may belong to this cluster. It would delete its own data.
      const isItself = second !== '' && second === this.#host.ownStream();
      if (!isItself && following.beginResync(first)) this.#deleteAll();
    } else if (name === syncedFrame) {
      const position = { offset: Number(second), database: Number(third), replicationId: fourth };
      following.synchronized(first, position, nowMs);
    } else return false;
    return true;
  }

  /** Whether the commands of a piece must be applied. */
  admits(piece: FollowedPiece): boolean {
    return this.following.admit(piece, this.#host.executor.nowMs);
  }

  /** Begins to run commands of the followed Redis. Call `endCommands` after them. */
  beginCommands(): void {
    const { keyspace, executor, scripts } = this.#host;
    keyspace.clock.keepsExpired = true;
    executor.refusalOf = null;
    if (scripts !== null) scripts.isReplica = false;
  }

  endCommands(): void {
    this.#host.keyspace.clock.keepsExpired = false;
    this.#guard();
  }

  /** REPLICAOF with an address. */
  begin(host: string, port: number): void {
    this.following.begin(host, port);
    this.#host.endWritingWaits();
  }

  /** REPLICAOF NO ONE. Partial data are worthless, so they are deleted. */
  end(): void {
    const isPartial = this.state?.data === 'partial';
    this.following.end();
    if (isPartial) this.#deleteAll();
  }

  #deleteAll(): void {
    this.#host.endOwnStream();
    this.#host.keyspace.flushAll();
    this.#host.scripts?.functions.clear();
  }

  #guard(): void {
    const { executor, scripts } = this.#host;
    executor.refusalOf = this.isFollowing ? (command) => this.refusalOf(command) : null;
    if (scripts !== null) scripts.isReplica = this.isFollowing;
  }
}
