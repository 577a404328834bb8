import { pageRow, positionFrom, runFrom } from '../format/catalog.ts';
import type { PageLocation } from '../ports.ts';
import { beforeAll } from '../records/record-view.ts';
import { DiscardedRanges } from '../writing/discarded-ranges.ts';
import { RunMerger } from '../writing/run-merger.ts';
import { ChangeCursor } from './change-stream.ts';
import { Inbox } from './messages.ts';
import type { Changes, CompactionData, FromThread, MergeOrder, ToThread } from './messages.ts';

/** What the thread has of the outside. */
interface ThreadHost {
  send(message: FromThread): void;
  /** Fills the target from a file, or throws. */
  read(path: string, position: number, target: Uint8Array): void;
}

/** The side of the `Compactor` that runs on the thread. It reads files, and never changes one. */
export class CompactionService {
  readonly #host: ThreadHost;
  readonly #merger: RunMerger;
  readonly #changes: ChangeCursor;
  readonly #page: Buffer;
  readonly #sentChanges = new Inbox<Changes>();
  /** It holds a token while the shared page is free. */
  readonly #freePage = new Inbox<void>();
  readonly #numbers = { nextPage: 0 };
  #locations: MergeOrder['locations'] = new Map();
  #bytesRead = 0;

  constructor({ limits, changes, page }: CompactionData, host: ThreadHost) {
    this.#host = host;
    this.#changes = new ChangeCursor(changes);
    this.#page = Buffer.from(page);
    this.#freePage.add();
    this.#merger = new RunMerger({
      // A read waits for no event loop here, so small ones are as fast.
      limits: { ...limits, mergeBufferBytes: 4 * limits.readAheadBytes },
      numbers: this.#numbers,
      read: async (from, offset, target) => this.#read(from.nameAt(0), offset, target),
      sink: { put: (name, data) => this.#put(name, data), drop: () => undefined },
      pace: { over: false, yield: () => Promise.resolve() },
      onPage: (summary) =>
        host.send({ kind: 'summary', page: pageRow(summary.page), bytes: summary.bytes }),
      check: () => undefined,
    });
  }

  /** If this rejects, the thread must end. */
  async receive(message: ToThread): Promise<void> {
    if (message.kind === 'changes') this.#sentChanges.add(message);
    else if (message.kind === 'pageTaken') this.#freePage.add();
    else await this.#merge(message);
  }

  async #merge(order: MergeOrder): Promise<void> {
    this.#locations = order.locations;
    this.#numbers.nextPage = order.nextPage;
    this.#bytesRead = 0;
    await this.#takeChanges();
    await this.#merger.merge({
      changes: () => this.#changes,
      loadChanges: () => (this.#changes.isStalled ? this.#takeChanges() : undefined),
      runs: order.runs.map((row) => runFrom(row, new Map())),
      from: positionFrom(order.from) ?? beforeAll,
      discarded: new DiscardedRanges(order.discarded),
      older: order.older,
    });
    this.#host.send({ kind: 'merged', bytesRead: this.#bytesRead });
  }

  async #takeChanges(): Promise<void> {
    const changes = await this.#sentChanges.take();
    this.#changes.take(changes);
    if (!changes.isLast) this.#host.send({ kind: 'changesTaken' });
  }

  #read(name: string, offset: number, target: Uint8Array): void {
    const { path, position } = this.#locations.get(name) as PageLocation;
    this.#host.read(path, position + offset, target);
    this.#bytesRead += target.length;
  }

  async #put(name: string, data: Uint8Array): Promise<void> {
    await this.#freePage.take();
    this.#page.set(data);
    this.#host.send({ kind: 'page', name, length: data.length });
  }
}
