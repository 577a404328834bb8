import { CommandError, notEveryMember } from '@kiwi/commands';
import { finish, isUnreadable, keySlot, slotCount, unreadableLine } from '@kiwi/keyspace';
import type { Services, Session } from '@kiwi/redis-server';
import { coversKey, documentOf } from '@kiwi/search';
import { allSlots, differenceOf, hasSlot, intersectionOf, isInRange } from '@kiwi/sharding';
import type { SlotRanges } from '@kiwi/sharding';
import {
  aliasFrame,
  alterIndexFrame,
  createIndexFrame,
  dropEmptiedFrame,
  dropIndexFrame,
  emptyIndexFrame,
  synonymsFrame,
  unaliasFrame,
} from '@kiwi/state-machine';
import type { CatalogOutcome } from '@kiwi/state-machine';
import { stopping } from '../calls/calls.ts';
import type { Calls } from '../calls/calls.ts';
import type { Call } from '../calls/call.ts';
import { Signal } from '../calls/task.ts';
import type { Task } from '../calls/task.ts';
import { indexChanged, requestedQuery, targetOf } from '../corpus/corpus.ts';
import type { Target } from '../corpus/corpus.ts';
import type { LocalCorpus } from '../corpus/local-corpus.ts';
import type { Narrow } from '../corpus/views.ts';
import { pageOfKeys } from '../upkeep/backfill.ts';
import { sightOf } from '../upkeep/definitions.ts';
import { stampOf } from './messages.ts';
import type { AboutIndex, DocumentPage, Job, Message, Part } from './messages.ts';
import { decode, encode } from './wire.ts';

const changes = [
  createIndexFrame,
  alterIndexFrame,
  dropIndexFrame,
  emptyIndexFrame,
  dropEmptiedFrame,
  aliasFrame,
  unaliasFrame,
  synonymsFrame,
];

type Context = Services<'clock' | 'coordinator' | 'keyspace' | 'logger'>;

/** What the member of a shard does for the commands of other processes' clients, and of its own. */
export class ShardAnswers {
  readonly #context: Context;
  readonly #local: LocalCorpus;
  readonly #calls: Calls;
  readonly #copies = new Signal();

  constructor(context: Context, local: LocalCorpus, calls: Calls) {
    this.#context = context;
    this.#local = local;
    this.#calls = calls;
    context.coordinator.stateMachine.catalog.onChanged(() => this.#copies.raise());
  }

  answer(proxy: Session, request: string): void {
    const { coordinator } = this.#context;
    const busy = coordinator.longScripts.running && coordinator.busyErrorFor(proxy);
    if (busy !== null) return proxy.refuse(busy);
    const work = this.#calls.run((call) => this.#handle(call, proxy, request), {
      isCancelled: () => proxy.closed,
    });
    proxy.replyLater(work.catch((error: unknown) => () => this.#fail(proxy, error)));
  }

  #fail(proxy: Session, error: unknown): void {
    // A broken stream makes the client's process repeat a read at another member.
    if (error === stopping) proxy.destroy();
    else proxy.refuse(this.#lineOf(error));
  }

  *#handle(call: Call, proxy: Session, request: string): Task<() => void> {
    const message = (yield* decode(request)) as Message;
    if (message.type === 'change') return () => this.#change(proxy, message.frame);
    const answer = yield* encode(yield* this.#read(call, message));
    return () => proxy.reply.bulk(answer);
  }

  /** The proxy itself submits it, so that its fence stops a change that the client has given up. */
  #change(proxy: Session, frame: readonly string[]): void {
    const kind = changes.find(({ name }) => name === frame[0]) as
      | typeof createIndexFrame
      | undefined;
    if (kind === undefined) return proxy.refuse(notEveryMember);
    let outcome: CatalogOutcome = 'changed';
    this.#context.coordinator.changeFor(
      proxy,
      kind.of(kind.read(frame), 0, (told) => (outcome = told)),
      () => proxy.reply.bulk(finish(encode(outcome))),
    );
  }

  *#read(call: Call, message: Message): Task<unknown> {
    switch (message.type) {
      case 'catalog': {
        const { current } = yield* this.#local.catalog(call);
        return current.version === message.version ? null : current;
      }
      case 'job':
        return yield* this.#partOf(call, message, message.job, message.wanted);
      case 'documents':
        return yield* this.#documentsAt(yield* this.#targetOf(call, message), message.cursor);
      default:
        throw new CommandError(notEveryMember);
    }
  }

  /** Takes the read index. The result has the very definition that the client's process has. */
  *#targetOf(call: Call, about: AboutIndex): Task<Target> {
    const { coordinator } = this.#context;
    const { catalog, slots } = coordinator.stateMachine;
    const { name, serial, centres } = about.index;
    yield* this.#local.catalog(call);
    const late = () =>
      new CommandError(`CLUSTERDOWN Shard ${slots.index} has not got the index from shard 0 yet`);
    for (;;) {
      const stored = catalog.find(name);
      if (stored?.serial === serial && stampOf(stored).centres === centres) return targetOf(stored);
      if (catalog.version >= about.version) throw indexChanged;
      yield* call.waitingAtMost(coordinator.requestTimeoutMs, late, waitFor(this.#copies.next));
    }
  }

  /** The slots in which this shard has the keys of database 0. */
  get #owned(): SlotRanges {
    const { pinned, index, slots } = this.#context.coordinator.stateMachine.slots;
    if (!pinned.includes(0)) return slots;
    return index === 0 ? allSlots : [];
  }

  /** The index also has the keys that are arriving or leaving, so each pin decides what counts. */
  *#partOf(call: Call, about: AboutIndex, job: Job, wanted: SlotRanges): Task<Part> {
    const target = yield* this.#targetOf(call, about);
    let covered: SlotRanges = [];
    const narrow: Narrow = () => {
      const owned = this.#owned;
      const shown = (covered = intersectionOf(wanted, owned));
      const { isMoving } = this.#context.coordinator.stateMachine.slots;
      if (!isMoving && differenceOf(owned, wanted).length === 0) return null;
      return (slot) => !hasSlot(shown, slot);
    };
    const isUseless = () =>
      covered.length === 0 ||
      (job.type === 'onlyResult' && differenceOf(allSlots, covered).length > 0);
    narrow();
    const result = isUseless() ? null : yield* this.#work(call, target, job, narrow);
    return isUseless() ? { covered: [], result: null } : { covered, result };
  }

  *#work(call: Call, target: Target, job: Job, narrow: Narrow): Task<unknown> {
    const local = this.#local;
    if (job.type === 'figures') return (yield* local.figures(call, target, job.mayWait, narrow))[0];
    if (job.type === 'tagValues')
      return (yield* local.tagValues(call, target, job.field, narrow))[0];
    const query = requestedQuery(target, job.query, this.#context.clock);
    call.limitTime(query.timeoutMs);
    if (job.type === 'statistics')
      return yield* local.withView(call, target, (content) => query.statistics(content), narrow);
    const round = query.topScoreRound;
    if (job.type === 'topScore' && round !== null)
      return yield* local.withView(call, target, (it) => round.partial(it, job.sums), narrow);
    const [sums, isAlone] = job.type === 'results' ? [job.sums, false] : [null, true];
    const noLease = job.query.takesLeases === true ? null : { lease: undefined };
    return yield* local.withView(
      call,
      target,
      (content) => query.partial({ ...content, ...noLease, isAlone }, sums),
      narrow,
    );
  }

  /** It needs no index, so it also serves one that does not fit into memory. */
  *#documentsAt({ definition }: Target, cursor: number): Task<DocumentPage | null> {
    const { keyspace } = this.#context;
    const page = yield* pageOfKeys(keyspace, cursor);
    const range = this.#owned.find((one) => isInRange(one, cursor % slotCount));
    if (range === undefined) return null;
    const keys: string[] = [];
    for (const key of page.keys) {
      if (!coversKey(definition, key) || !isInRange(range, keySlot(key))) continue;
      const { value } = sightOf(keyspace, definition, key, keyspace.clock.appliedMs);
      if (value !== null && (yield* documentOf(definition, key, value))?.kind === 'document')
        keys.push(key);
      yield;
    }
    // A key that has left meanwhile would be taken for deleted.
    if (differenceOf([range], this.#owned).length > 0) return null;
    const goesOn = page.next !== 0 && isInRange(range, page.next % slotCount);
    return { keys, next: goesOn ? page.next : (range.last + 1) % slotCount };
  }

  #lineOf(error: unknown): string {
    if (error instanceof CommandError) return error.message;
    if (isUnreadable(error)) return unreadableLine(error);
    this.#context.logger.error('command_failed', { command: 'ft.search', error });
    return 'ERR internal error in the search of a shard';
  }
}

function* waitFor(promise: Promise<void>): Task {
  yield promise;
}
