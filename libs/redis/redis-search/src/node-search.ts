import { sumOf } from '@kiwi/kernel';
import type { IndexStatus, RedisServerOptions, ServerContext, Session } from '@kiwi/redis-server';
import type { ShardedExtension } from '@kiwi/redis-shards';
import { Calls } from './calls/calls.ts';
import { Slices } from './calls/slices.ts';
import type { SearchPace } from './calls/slices.ts';
import type { SearchParts } from './commands/search-command.ts';
import { QueryCounts } from './commands/query-counts.ts';
import { searchCommands } from './commands/search-commands.ts';
import type { Corpus } from './corpus/corpus.ts';
import { LocalCorpus } from './corpus/local-corpus.ts';
import { accountFor } from './cursors/cursor-memory.ts';
import { Cursors } from './cursors/cursors.ts';
import { LeaseCalls } from './cursors/lease-calls.ts';
import { ShardAnswers } from './shards/shard-answers.ts';
import { ShardedCorpus } from './shards/sharded-corpus.ts';
import { Leases } from './snapshots/leases.ts';
import { Snapshots } from './snapshots/snapshots.ts';
import { Centres } from './upkeep/centres.ts';
import { synonymBytesOf } from './upkeep/definitions.ts';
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
  readonly queryCounts = new QueryCounts();
  readonly openCursors: Cursors;
  readonly leaseCalls: LeaseCalls;
  readonly #snapshots: Snapshots;
  readonly #leases: Leases;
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
      const { workingCapacity, droppable, accounts } = coordinator.memory.ledger;
      // Clients that do not read must not take the whole room from the queries of others.
      const left = (room: number, unread: number) => room - Math.min(unread, room / 2);
      return Math.min(
        left(workingCapacity.heapBytes, accounts.cursors.heapBytes),
        left(workingCapacity.totalBytes, droppable.bytes),
      );
    });
    const snapshots = (this.#snapshots = new Snapshots(context));
    const leases = (this.#leases = new Leases(context));
    this.leaseCalls = new LeaseCalls(context, leases, this.calls);
    this.openCursors =
      predecessor?.openCursors.handOver(context, this.leaseCalls) ??
      new Cursors(context, this.leaseCalls);
    accountFor(context, this.openCursors, snapshots);
    this.#centres = new Centres(context, this.#upkeep, this.calls);
    const local = new LocalCorpus(context, { upkeep: this.#upkeep, snapshots, leases }, this.calls);
    const hasShards = context.shards !== null;
    this.corpus = hasShards ? new ShardedCorpus(context, local, this.calls) : local;
    this.#answers = new ShardAnswers(context, local, this.calls);
  }

  get bytes(): number {
    return this.#synonymBytes + sumOf(this.#upkeep.indexes.builds, ({ bytes }) => bytes);
  }

  get heapBytes(): number {
    return this.#synonymBytes + sumOf(this.#upkeep.indexes.builds, (live) => live.heapBytes);
  }

  get #synonymBytes(): number {
    const { catalog } = this.#context.coordinator.stateMachine;
    return synonymBytesOf(catalog.current);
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

  answerProcess(proxy: Session, request: string): void {
    this.#answers.answer(proxy, request);
  }

  answerDirectly(request: string): Promise<string> {
    return this.leaseCalls.answer(request);
  }

  tick(): void {
    this.#leases.expire();
    this.openCursors.expire();
    this.#upkeep.indexes.retry();
    this.#centres.look();
    // Nobody may have asked, and an index from now on must not count as one from the start.
    if (this.#context.access.catchUp.isDone) this.#upkeep.isRestoring();
  }

  stop(): void {
    // With shards, the calls of clients do not need this member, and outlive it with their process.
    this.calls.stop(this.#context.shards !== null);
    this.#snapshots.endAll();
    this.#upkeep.stop();
  }
}
