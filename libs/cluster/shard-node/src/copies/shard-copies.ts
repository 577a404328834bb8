/**
 * Shard 0 decides the definitions that all shards need, and its leader gives the other shards
 * copies for their logs. A copy takes effect only if its version is higher. So any member of
 * shard 0 may send one at any time, and a new leader need not know what an earlier one has done.
 */
import type { Coordinator } from '@kiwi/coordinator';
import { messageOf, pause } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import { reachReadPoint } from '@kiwi/redis-server';
import { integer, message, orMissing, repeated, rpc, text } from '@kiwi/rpc';
import { allShards } from '@kiwi/sharding';
import type { ShardPeers } from '../shard-peers.ts';

/** Another group may have taken the index of a shard, so its answer counts only this long. */
const confirmedMs = 5_000;
const retryMs = 100;

/** A member of shard 0 answers when the other shards have its definitions of the named kind. */
const spreadCopies = rpc(
  'spreadCopies',
  text,
  // The list is always empty, but Kiwi 1.4 requires it.
  message({ unsupported: orMissing(repeated(integer)) }),
);

/** One kind of definitions, as a member of shard 0 sees it. */
export interface CopiedKind {
  /** A plural noun. It appears in errors, and identifies the kind between processes. */
  readonly name: string;
  /** It rises with each change. While it is 0, the leader sends nothing by itself. */
  version(): number;
  /** Resolves when a shard has the present version or a later one. */
  give(shard: number): Promise<void>;
}

export interface CopyingNode {
  readonly index: number;
  /** The number of shards in use. */
  readonly count: number;
  readonly requestTimeoutMs: number;
  readonly peers: Pick<ShardPeers, 'serve' | 'call' | 'callLeader' | 'votersOf'>;
  readonly coordinator: Coordinator;
}

interface Attempt {
  readonly version: number;
  readonly outcome: Promise<void>;
  /** When the same version is due again. It is null while the attempt is in flight. */
  dueMs: number | null;
}

export class ShardCopies {
  readonly #node: CopyingNode;
  readonly #clock: Pick<Clock, 'now' | 'schedule'>;
  /** The last attempt for each kind, by shard. */
  readonly #attempts: ReadonlyMap<CopiedKind, Attempt[]>;

  constructor(
    node: CopyingNode,
    clock: Pick<Clock, 'now' | 'schedule'>,
    kinds: readonly CopiedKind[],
  ) {
    this.#node = node;
    this.#clock = clock;
    this.#attempts = new Map(kinds.map((kind) => [kind, []]));
    node.peers.serve(spreadCopies, (name) => this.#giveEverywhere(name));
  }

  /** Call it ten times a second. */
  tick(): void {
    if (this.#node.index > 0 || !this.#node.coordinator.isLeader) return;
    for (const [kind, attempts] of this.#attempts) {
      const version = kind.version();
      if (version === 0) continue;
      for (const shard of this.#otherShards) {
        const last = attempts[shard];
        if (last?.version !== version || this.#clock.now() >= (last.dueMs ?? Infinity))
          this.#attempt(kind, shard);
      }
    }
  }

  /** Resolves when a shard in use has all kinds. Call it in a member of shard 0. */
  async giveAll(shard: number): Promise<void> {
    for (const kind of this.#attempts.keys()) if (kind.version() > 0) await this.#give(kind, shard);
  }

  /** See `ShardNetwork.spreadDefinitions`. Any process may call it. */
  async spread(name: string): Promise<void> {
    const { requestTimeoutMs } = this.#node;
    for (const endMs = this.#clock.now() + requestTimeoutMs; ; await pause(this.#clock, retryMs)) {
      try {
        await this.#askFirstShard(name);
        return;
      } catch (error) {
        if (this.#clock.now() >= endMs) throw error;
      }
    }
  }

  async #giveEverywhere(name: string): Promise<{ unsupported: number[] }> {
    const kind = this.#attempts.keys().find((one) => one.name === name);
    if (kind === undefined || this.#node.index > 0)
      throw new Error(`this process spreads no ${name}`);
    const failure = await reachReadPoint(this.#node.coordinator);
    if (failure !== null) throw new Error(failure);
    await Promise.all(this.#otherShards.map((shard) => this.#give(kind, shard)));
    return { unsupported: [] };
  }

  /**
   * This process may not have heard of new shards yet, so it asks even if it knows only one. The
   * leader of that one may still run without shards and take no calls, so any voter will do.
   */
  #askFirstShard(name: string): Promise<unknown> {
    const { peers, count } = this.#node;
    if (count > 1) return peers.callLeader(0, spreadCopies, name);
    const answers = peers.votersOf(0).map((voter) => peers.call(voter, spreadCopies, name));
    return Promise.any(answers).catch(({ errors }: AggregateError) => {
      throw errors[0] ?? new Error('shard 0 has no voter');
    });
  }

  get #otherShards(): number[] {
    return allShards(this.#node.count).slice(1);
  }

  async #give(kind: CopiedKind, shard: number): Promise<void> {
    const wanted = kind.version();
    const running = this.#attempt(kind, shard);
    await running.outcome;
    if (running.version < wanted) await this.#attempt(kind, shard).outcome;
  }

  /** Returns the attempt in flight, or begins one. */
  #attempt(kind: CopiedKind, shard: number): Attempt {
    const attempts = this.#attempts.get(kind) as Attempt[];
    const last = attempts[shard];
    if (last?.dueMs === null) return last;
    const version = kind.version();
    const outcome = kind.give(shard).catch((cause: unknown) => {
      throw new Error(`shard ${shard} has not confirmed the ${kind.name}: ${messageOf(cause)}`, {
        cause,
      });
    });
    const attempt: Attempt = { version, outcome, dueMs: null };
    attempts[shard] = attempt;
    outcome.then(
      () => {
        attempt.dueMs = this.#clock.now() + confirmedMs;
        this.tick();
      },
      () => void (attempt.dueMs = this.#clock.now() + retryMs),
    );
    return attempt;
  }
}

/** @throws Error unless this member's shard can take a copy of functions or feeds */
export function checkTakesCopies({ stateMachine: { features, slots } }: Coordinator): void {
  // A late copy may be meant for a retired group with the same index.
  if (slots.index >= slots.count) throw new Error('it is not in use yet');
  if (!features.has('sixthRevision')) throw new Error('it has not enabled its features yet');
}
