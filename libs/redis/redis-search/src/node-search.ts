import { sumOf } from '@kiwi/kernel';
import type { IndexStatus, RedisServerOptions, ServerContext, Session } from '@kiwi/redis-server';
import type { ShardedExtension } from '@kiwi/redis-shards';
import { Calls } from './calls/calls.ts';
import { Slices } from './calls/slices.ts';
import type { SearchPace } from './calls/slices.ts';
import type { SearchParts } from './commands/search-command.ts';
import { searchCommands } from './commands/search-commands.ts';
import type { Corpus } from './corpus/corpus.ts';
import { LocalCorpus } from './corpus/local-corpus.ts';
import { Cursors } from './cursors/cursors.ts';
import { ShardAnswers } from './shards/shard-answers.ts';
import { ShardedCorpus } from './shards/sharded-corpus.ts';
import { Centres } from './upkeep/centres.ts';
import { statusOf } from './upkeep/index-set.ts';
import { Upkeep } from './upkeep/upkeep.ts';

export interface SearchOptions {
  readonly pace?: SearchPace | undefined;
}

/** The option `extension` of a `RedisServer` that has search. */
export function searchExtension(
  options: SearchOptions = {},
): NonNullable<RedisServerOptions['extension']> {
  return {
    commands: searchCommands,
    create: (context, predecessor) =>
      new NodeSearch(context, options, predecessor as NodeSearch | null),
  };
}

/** The indexes, queries and cursors of one node. */
class NodeSearch implements SearchParts, ShardedExtension {
  readonly calls: Calls;
  readonly corpus: Corpus;
  readonly openCursors: Cursors;
  readonly #context: ServerContext;
  readonly #upkeep: Upkeep;
  readonly #centres: Centres;
  readonly #answers: ShardAnswers;

  constructor(context: ServerContext, { pace }: SearchOptions, predecessor: NodeSearch | null) {
    const { clock, coordinator, persistence } = context;
    const slices = new Slices({
      clock,
      pace,
      isBlocked: () => coordinator.stateMachine.isPaused || persistence.loading !== null,
      isUrgent: () => this.#upkeep.isUrgent,
    });
    this.#context = context;
    this.#upkeep = new Upkeep(context, slices);
    this.calls = new Calls(clock, slices, () => {
      const { heapBytes, totalBytes } = coordinator.memory.ledger.workingRoom;
      // Clients that do not read must not take the whole room from the queries of others.
      const unreadBytes = Math.min(context.memory.accounts.output.bytes, totalBytes / 2);
      return Math.min(heapBytes, totalBytes - unreadBytes);
    });
    this.openCursors = predecessor?.openCursors ?? new Cursors(context);
    this.#centres = new Centres(context, this.#upkeep, this.calls);
    const local = new LocalCorpus(context, this.#upkeep, this.calls);
    const hasShards = context.shards !== null;
    this.corpus = hasShards ? new ShardedCorpus(context, local, this.calls) : local;
    this.#answers = new ShardAnswers(context, local, this.calls);
  }

  get bytes(): number {
    return this.openCursors.bytes + sumOf(this.#upkeep.indexes.builds, ({ bytes }) => bytes);
  }

  get heapBytes(): number {
    return this.openCursors.bytes + sumOf(this.#upkeep.indexes.builds, (live) => live.heapBytes);
  }

  get lagMs(): number {
    return this.#upkeep.lagMs;
  }

  get obstacle(): string | null {
    return this.#upkeep.isRestoring() ? 'the search indexes are being built' : null;
  }

  get cursors(): number {
    return this.openCursors.size;
  }

  indexes(): readonly IndexStatus[] {
    return this.#upkeep.indexes.all.map(statusOf);
  }

  answerProcess(guest: Session, request: string): void {
    this.#answers.answer(guest, request);
  }

  tick(): void {
    this.openCursors.expire();
    this.#upkeep.indexes.retry();
    this.#centres.look();
    // Nobody may have asked, and an index from now on must not count as one from the start.
    if (this.#context.access.catchUp.isDone) this.#upkeep.isRestoring();
  }

  stop(): void {
    // With shards, the calls of clients do not need this member, and outlive it with their process.
    this.calls.stop(this.#context.shards !== null);
    this.#upkeep.stop();
  }
}
