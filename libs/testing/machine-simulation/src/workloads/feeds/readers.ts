import { violationBy } from '../../clients/call.ts';
import type { Call } from '../../clients/call.ts';
import type { Turn } from '../../clients/client-group.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { mayHaveShards } from '../../plan/plan.ts';
import type { Stage } from '../../stage/stage.ts';
import { drawWait, earliestTimeOutMs } from '../waiting/waits.ts';
import {
  idIn,
  mayBeTrimmed,
  rankOf,
  recordsAfter,
  recordsOf,
  shifted,
  trimmedAt,
} from './records.ts';
import type { FeedRecord } from './records.ts';
import { twins } from './twin-feeds.ts';
import type { FeedHistory, Twin } from './twin-feeds.ts';
import type { Writers } from './writers.ts';

interface Read {
  readonly feed: Twin;
  /** An id, `0` or `$`. */
  readonly after: string;
  readonly count: number;
  readonly call: Call;
  /** For a read that may wait. */
  readonly timesOutAtMs?: number;
}

/** Reads whole feeds at any node. Each reply must have the next records, or say that they went. */
export class Readers {
  readonly #stage: Stage;
  readonly #reads: Read[] = [];

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  /** A reader that continues from its last id, and sometimes begins again. */
  follower(): Turn {
    const { random } = this.#stage;
    const feed = random.pick(twins);
    let last = '0';
    return async (client) => {
      if (random.chance(0.1)) last = random.pick(['0', '$']);
      if (random.chance(0.05))
        last = idIn(await client.send(['FEED', 'INFO', feed]), 'position') ?? last;
      const call = await this.#read(client, feed, last, random.chance(0.5));
      const ids = recordsOf(call).map(({ id }) => id);
      last = trimmedAt(call) ?? (isReverse(call) ? undefined : ids.at(-1)) ?? last;
    };
  }

  /** Reads just below the floor, at it, or just above. */
  async tryFloor(client: SimulatedClient): Promise<void> {
    const { random } = this.#stage;
    const feed = random.pick(twins);
    const info = await client.send(['FEED', 'INFO', feed]);
    const floor = idIn(info, 'floor');
    if (floor === null) return;
    const distance = random.pick([-1, -1, 0, 0, 1]);
    // The floor of a new feed is its position, and an id beyond that would be an error.
    if (distance > 0 && floor === idIn(info, 'position')) return;
    const call = await this.#read(client, feed, shifted(floor, distance), false);
    if (distance < 0 && call.outcome.kind === 'reply' && trimmedAt(call) === null)
      throw violationBy('feeds', `a read below the floor ${floor} got no error`, call);
  }

  check(history: FeedHistory, writers: Writers): void {
    for (const read of this.#reads) {
      if (read.call.outcome.kind !== 'reply') continue;
      const floor = trimmedAt(read.call);
      if (floor === null) this.#checkRecords(read, history[read.feed], writers);
      else this.#checkFloor(read, floor, history[read.feed]);
    }
  }

  async #read(client: SimulatedClient, feed: Twin, after: string, mayWait: boolean) {
    const { random } = this.#stage;
    const key = `__feed__:${feed}`;
    const count = random.pick([1, 2, 5, 1_000]);
    const limit = ['COUNT', String(count)];
    if (mayWait) {
      const { timeoutMs, sending } = drawWait(this.#stage);
      const command = ['XREAD', ...limit, 'BLOCK', String(timeoutMs), 'STREAMS', key, after];
      const call = await client.send(command, { ...sending, ...mayBeTrimmed });
      const timesOutAtMs = earliestTimeOutMs(this.#stage, call, timeoutMs);
      this.#reads.push({ feed, after, count, call, timesOutAtMs });
      return call;
    }
    const start = after === '0' ? '-' : `(${after}`;
    const xread = ['XREAD', ...limit, 'STREAMS', key, after];
    const ranges = [
      ['XRANGE', key, start, '+', ...limit],
      ['XREVRANGE', key, '+', start, ...limit],
    ];
    const command = after === '$' ? xread : random.pick([xread, xread, ...ranges]);
    const call = await client.send(command, mayBeTrimmed);
    this.#reads.push({ feed, after, count, call });
    return call;
  }

  #mayLackOldest(feed: Twin, { endedMs }: Call): boolean {
    return feed === 'tiny' || endedMs >= this.#stage.cluster.slots.retiringFromMs;
  }

  #checkFloor({ feed, after, call }: Read, floor: string, all: readonly FeedRecord[]): void {
    this.#stage.reached('a reader of a feed gets TRIMMED');
    if (after !== '$' && rankOf(after) >= rankOf(floor))
      throw violationBy('feeds', 'a read at or above the floor got an error', call);
    const isFirst =
      recordsAfter(all, floor).length === all.length && after !== '0' && after !== '$';
    if (isFirst || (this.#mayLackOldest(feed, call) && all.some(({ id }) => id === floor))) return;
    throw violationBy('feeds', 'no record was trimmed at this floor', call);
  }

  #checkRecords(read: Read, all: readonly FeedRecord[], writers: Writers): void {
    const { feed, after, count, call, timesOutAtMs } = read;
    const got = isReverse(call) ? recordsOf(call).reverse() : recordsOf(call);
    if (got.length === 0 && call.endedMs < (timesOutAtMs ?? 0))
      throw violationBy('time-outs', 'a wait ended early', call);
    const isKnownStart = after !== '$' && (after !== '0' || !this.#mayLackOldest(feed, call));
    const isCutOff = isReverse(call) && got.length === count;
    const firstId = got[0]?.id;
    let due = isKnownStart && !isCutOff ? recordsAfter(all, after) : [];
    if (firstId !== undefined && (!isKnownStart || isCutOff))
      due = recordsAfter(all, shifted(firstId, -1));
    if (JSON.stringify(due.slice(0, got.length)) !== JSON.stringify(got))
      throw violationBy('feeds', `the next records are ${idsOf(due, got.length)}`, call);
    if (got.length > 0) this.#stage.reached('a reader of a feed gets records');

    const causeBefore = (record: FeedRecord | undefined, ms: number): Call[] => {
      const cause = record && writers.causeOf(record);
      return cause !== undefined && cause.endedMs < ms ? [cause] : [];
    };
    const old = after === '$' ? causeBefore(got[0], call.sentMs) : [];
    if (old.length > 0) throw violationBy('feeds', 'a read got an old record', call, ...old);
    if (got.length === count && !isCutOff) return;
    // With shards, a wait may end without a last look, and that is as linearizable.
    const isWoken = got.length === 0 && !mayHaveShards(this.#stage.plan);
    const dueMs = (isWoken ? timesOutAtMs : undefined) ?? call.sentMs;
    const [missed] = due.slice(got.length).flatMap((record) => causeBefore(record, dueMs));
    if (missed !== undefined) throw violationBy('feeds', 'a read missed a write', missed, call);
  }
}

function isReverse({ command }: Call): boolean {
  return command[0] === 'XREVRANGE';
}

function idsOf(records: readonly FeedRecord[], count: number): string {
  return `[${records
    .slice(0, Math.min(count, 12))
    .map(({ id }) => id)
    .join(', ')}]`;
}
