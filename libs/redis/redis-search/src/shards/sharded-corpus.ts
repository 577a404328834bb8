/**
 * The definitions and documents of all shards, for a client of any process.
 *
 * Steps of a query:
 *
 * 1. Shard 0 tells the catalog, after a read index.
 * 2. If scores need them, the shards give their statistics, and this process adds them up.
 *    For BM25STD.NORM, they then give their best hits.
 * 3. The shards give their results. Each takes a read index of its own.
 *
 * No call is `isCommitted`, because it reaches the shards only while its client is connected.
 *
 * Invariants:
 *
 * - Every part is of the same definition. A shard with an earlier copy waits for the present one,
 *   and one with a later copy makes the command begin again.
 * - Every slot is in exactly one part of a round. A shard is asked for certain slots, and names
 *   those that it had at its pin. The rest is asked for again, and no slot twice.
 */
import { CommandError } from '@kiwi/commands';
import { slotCount } from '@kiwi/keyspace';
import type { Services, Session } from '@kiwi/redis-server';
import { reachOf } from '@kiwi/redis-shards';
import type { ShardReach } from '@kiwi/redis-shards';
import { sumOfStatistics } from '@kiwi/search';
import type { Query, ShardResult, TermStatistics } from '@kiwi/search';
import { allSlots, differenceOf } from '@kiwi/sharding';
import type { CatalogOutcome, StoredCatalog, StoredIndex } from '@kiwi/state-machine';
import type { Calls } from '../calls/calls.ts';
import type { Call } from '../calls/call.ts';
import { outcomeOf } from '../calls/task.ts';
import type { Task } from '../calls/task.ts';
import { indexChanged } from '../corpus/corpus.ts';
import type {
  Catalog,
  Corpus,
  FrameOf,
  IndexFigures,
  QueryRequest,
  Target,
} from '../corpus/corpus.ts';
import type { LocalCorpus } from '../corpus/local-corpus.ts';
import { serverLimits } from '../limits.ts';
import { stampOf } from './messages.ts';
import type { AboutIndex, DocumentPage, Job, Message, Part } from './messages.ts';
import { decode, encode, tooLarge } from './wire.ts';

const notInOneShard = new CommandError(
  'CROSSSLOT A transaction runs in one shard, and a query needs all of them. Send it outside MULTI',
);

/** An answer takes about this much more once it is decoded. */
const heapPerByte = 4;

interface ShardPart<T> {
  readonly shard: number;
  readonly result: T;
}

type Context = Services<'coordinator'>;

export class ShardedCorpus implements Corpus {
  readonly #context: Context;
  /** It serves a transaction, which the router has sent to the shard with all of database 0. */
  readonly #local: LocalCorpus;
  readonly #calls: Calls;
  /** The newest that shard 0 has told. */
  #known = catalogOf({ version: 0, indexes: [], aliases: [] });

  constructor(context: Context, local: LocalCorpus, calls: Calls) {
    this.#calls = calls;
    this.#context = context;
    this.#local = local;
  }

  *catalog(call: Call): Task<Catalog> {
    if (call.isImmediate) {
      const { index, hasAllKeys, pinned } = this.#context.coordinator.stateMachine.slots;
      if (index > 0 || (!hasAllKeys && !pinned.includes(0))) throw notInOneShard;
      return yield* this.#local.catalog(call);
    }
    const known = this.#known;
    const { version } = known.current;
    const told = yield* askFirst<StoredCatalog | null>(call, { type: 'catalog', version });
    if (told === null) return known;
    const catalog = catalogOf(told);
    if (told.version > this.#known.current.version) this.#known = catalog;
    return catalog;
  }

  *change(call: Call, frameOf: FrameOf): Task<CatalogOutcome> {
    const frame = frameOf(() => undefined).args;
    return yield* askFirst<CatalogOutcome>(call, { type: 'change', frame });
  }

  *results(call: Call, target: Target, query: Query, asked: QueryRequest): Task<ShardResult[]> {
    if (call.isImmediate) return yield* this.#local.results(call, target, query);
    const request = { ...asked, takesLeases: query.cursor !== null };
    const reach = reachFor(call);
    if (reach.sharesOf(allSlots).length === 1) {
      const job = { type: 'onlyResult', query: request } as const;
      const message = { ...this.#about(target), type: 'job', job, wanted: allSlots } as const;
      const only = (yield* ask<Part<ShardResult>>(reach, 0, message))?.result ?? null;
      if (only !== null) return [only];
    }
    let sums: TermStatistics | null = null;
    if (query.needsStatistics) {
      const job = { type: 'statistics', query: request } as const;
      sums = yield* sumOfStatistics(
        resultsOf(yield* this.#round<TermStatistics>(call, target, job)),
      );
    }
    const { topScoreRound } = query;
    if (sums !== null && topScoreRound !== null) {
      const job: Job = { type: 'topScore', query: request, sums };
      const best = resultsOf(yield* this.#round<ShardResult>(call, target, job));
      sums = yield* topScoreRound.finish(best, sums);
    }
    const job = { type: 'results', query: request, sums } as const;
    return resultsOf(yield* this.#round<ShardResult>(call, target, job));
  }

  *figures(call: Call, target: Target, mayWait: boolean): Task<IndexFigures[]> {
    if (call.isImmediate) return yield* this.#local.figures(call, target, mayWait);
    const parts = yield* this.#round<IndexFigures>(call, target, { type: 'figures', mayWait });
    // Each part of a shard has the memory of its whole index.
    return parts.map(({ shard, result }, i) =>
      parts.findIndex((part) => part.shard === shard) === i
        ? result
        : { ...result, bytes: 0, details: null, fieldFailures: null },
    );
  }

  *tagValues(call: Call, target: Target, field: number): Task<string[][]> {
    if (call.isImmediate) return yield* this.#local.tagValues(call, target, field);
    return resultsOf(yield* this.#round<string[]>(call, target, { type: 'tagValues', field }));
  }

  /** It walks the slots in order, as SCAN does, so it meets each key wherever that is by then. */
  *deleteDocuments(call: Call, target: Target): Task {
    const reach = reachFor(call);
    for (let cursor = 0, hasProgressed = true; ;) {
      const slot = cursor % slotCount;
      const [share] = reach.sharesOf([{ first: slot, last: slot }]);
      const message = { ...this.#about(target), type: 'documents', cursor } as const;
      const page =
        (share && (yield* ask<DocumentPage | null>(reach, share.shard, message))) ?? null;
      if (page === null) yield reach.awaitSlots(hasProgressed);
      else if (page.keys.length > 0) {
        // The keys may go to several shards, of which only the last one fails.
        call.hasDeleted = true;
        yield reach.unlink(page.keys);
      }
      hasProgressed = page !== null;
      if (page?.next === 0) return;
      cursor = page?.next ?? cursor;
    }
  }

  #about({ stored }: Target): AboutIndex {
    return { index: stampOf(stored), version: this.#known.current.version };
  }

  /** Runs a job for every slot once. It fails if one shard does. */
  *#round<T>(call: Call, target: Target, job: Job): Task<ShardPart<T>[]> {
    const reach = reachFor(call);
    const parts: ShardPart<T>[] = [];
    const hold = this.#calls.holder(call);
    let left = allSlots;
    let bytes = 0;
    for (;;) {
      const asked: { shard: number; answer: Promise<string | null> }[] = [];
      for (const { shard, slots: wanted } of reach.sharesOf(left)) {
        const request = yield* encode({
          ...this.#about(target),
          type: 'job',
          job,
          wanted,
        } satisfies Message);
        asked.push({ shard, answer: send(reach, shard, 'read', request) });
      }
      const partsBefore = parts.length;
      for (const { shard, answer } of asked) {
        const text = yield* outcomeOf(answer);
        if (text === null) continue;
        if ((bytes += text.length) > serverLimits.travellingBytes) throw tooLarge;
        hold(bytes * heapPerByte);
        const { covered, result } = (yield* decode(text)) as Part<T>;
        if (result !== null) parts.push({ shard, result });
        left = differenceOf(left, covered);
      }
      if (left.length === 0) return parts;
      yield reach.awaitSlots(parts.length > partsBefore);
    }
  }
}

/** Every call of a command has a client. */
const reachFor = ({ session }: Call): ShardReach => reachOf(session as Session);

const resultsOf = <T>(parts: readonly ShardPart<T>[]): T[] => parts.map(({ result }) => result);

/** Returns undefined if the message has not been delivered, because the table of slots is old. */
function* ask<T>(reach: ShardReach, shard: number, message: Message): Task<T | undefined> {
  const kind = message.type === 'change' ? 'unrepeatable' : 'read';
  const text = yield* outcomeOf(send(reach, shard, kind, yield* encode(message)));
  return text === null ? undefined : ((yield* decode(text)) as T);
}

/** Asks shard 0, which is always in use. */
function* askFirst<T>(call: Call, message: Message): Task<T> {
  for (const reach = reachFor(call); ; yield reach.awaitSlots(false)) {
    const answer = yield* ask<T>(reach, 0, message);
    if (answer !== undefined) return answer;
  }
}

function send(reach: ShardReach, ...call: Parameters<ShardReach['ask']>): Promise<string | null> {
  const answer = reach.ask(...call).catch((error: CommandError) => {
    throw error.message === indexChanged.message ? indexChanged : error;
  });
  // The command may end before it looks at this answer.
  answer.catch(() => undefined);
  return answer;
}

function catalogOf(current: StoredCatalog): Catalog {
  const byName = new Map(current.indexes.map((index) => [index.name, index]));
  for (const [alias, name] of current.aliases) byName.set(alias, byName.get(name) as StoredIndex);
  return { current, find: (name) => byName.get(name) };
}
