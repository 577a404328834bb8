import type { Services, Session } from '@kiwi/redis-server';
import { tagValuesOf } from '@kiwi/search';
import type { Query, ShardContent, ShardResult } from '@kiwi/search';
import type { CatalogOutcome } from '@kiwi/state-machine';
import type { Calls } from '../calls/calls.ts';
import type { Call } from '../calls/call.ts';
import { outcomeOf } from '../calls/task.ts';
import type { Task } from '../calls/task.ts';
import { statusOf } from '../upkeep/index-set.ts';
import type { Upkeep } from '../upkeep/upkeep.ts';
import { indexChanged } from './corpus.ts';
import type { Catalog, Corpus, FrameOf, IndexFigures, Target } from './corpus.ts';
import { walkDocuments } from './documents.ts';
import { commit, readPoint, unlink } from './log-requests.ts';
import type { Versions, Work } from './pinned-run.ts';
import { Views } from './views.ts';
import type { Narrow } from './views.ts';

/** A read index, and how much its connection had received when the node asked for it. */
interface KnownPoint {
  readonly bytesIn: number;
  readonly readMs: number;
  readonly askedMs: number;
}

/** After a command that has waited, such as BLPOP, a query takes a new read index. */
const sharedPointMs = 50;

function* countsOf({ view }: ShardContent) {
  yield;
  return { documents: view.size, failures: view.failures };
}

type Context = Services<'clock' | 'commands' | 'coordinator' | 'keyspace' | 'shards'>;

/** The definitions and documents of this node. */
export class LocalCorpus implements Corpus {
  readonly #context: Context;
  readonly #upkeep: Upkeep;
  readonly #views: Views;
  readonly #points = new WeakMap<Session, KnownPoint>();

  constructor(context: Context, versions: Versions, calls: Calls) {
    this.#context = context;
    this.#upkeep = versions.upkeep;
    this.#views = new Views(context, versions, calls);
  }

  /**
   * Takes the call's read index. One serves all queries of a pipeline that had arrived before it,
   * because the writes between them are applied on this node before their replies.
   */
  *catalog(call: Call): Task<Catalog> {
    const { coordinator, shards, clock } = this.#context;
    if (call.isImmediate) return coordinator.stateMachine.catalog;
    const session = shards === null ? call.session : null;
    const bytesIn = session?.traffic.bytesIn ?? 0;
    const known = session === null ? undefined : this.#points.get(session);
    const askedMs = clock.now();
    if (known?.bytesIn === bytesIn && askedMs - known.askedMs < sharedPointMs) {
      call.readMs = known.readMs;
    } else {
      call.readMs = yield* outcomeOf(readPoint(coordinator));
      if (session !== null && session.queryBufferBytes > 0) {
        this.#points.set(session, { bytesIn, readMs: call.readMs, askedMs });
      }
    }
    return coordinator.stateMachine.catalog;
  }

  *change(call: Call, frameOf: FrameOf): Task<CatalogOutcome> {
    let outcome: CatalogOutcome = 'changed';
    call.isCommitted = true;
    yield commit(this.#context.coordinator, [frameOf((told) => (outcome = told))]);
    return outcome;
  }

  /** Runs stage 2 of a query. The call must have had `catalog`. */
  withView<T>(call: Call, target: Target, work: Work<T>, narrow?: Narrow): Task<T> {
    return this.#views.with(call, target, work, narrow);
  }

  *results(call: Call, target: Target, query: Query): Task<ShardResult[]> {
    return [yield* this.withView(call, target, (content) => query.partial(content, null))];
  }

  *figures(call: Call, target: Target, mayWait: boolean, narrow?: Narrow): Task<IndexFigures[]> {
    this.#upkeep.refresh();
    const own = (): IndexFigures => {
      const kept = this.#upkeep.indexes.get(target.stored.name);
      if (kept?.stored.serial !== target.stored.serial) throw indexChanged;
      const { failures, bytes, progress, fault } = statusOf(kept);
      const lastFailure = failures > 0 ? (kept.live?.lastFailure ?? null) : null;
      const details = kept.live && { ...kept.live.work, ...kept.live.index.sizes };
      const fieldFailures = target.definition.fields.map(
        ({ position }) => kept.live?.index.fieldFailures.get(position) ?? 0,
      );
      return {
        documents: null,
        failures,
        lastFailure,
        details,
        fieldFailures,
        bytes,
        progress,
        fault,
      };
    };
    if (!mayWait && own().progress < 1) return [own()];
    const counts = yield* this.withView(call, target, countsOf, narrow);
    return [{ ...own(), ...counts, progress: 1, fault: null }];
  }

  *tagValues(call: Call, target: Target, field: number, narrow?: Narrow): Task<string[][]> {
    return [yield* this.withView(call, target, ({ view }) => tagValuesOf(view, field), narrow)];
  }

  deleteDocuments(call: Call, { stored, definition }: Target): Task {
    const context = this.#context;
    const { keyspace, coordinator } = context;
    return walkDocuments(keyspace, definition, function* (keys) {
      const present = coordinator.stateMachine.catalog.find(stored.name);
      if (present?.serial !== stored.serial) throw indexChanged;
      call.isCommitted = true;
      yield unlink(context, keys);
      call.hasDeleted = true;
    });
  }
}
