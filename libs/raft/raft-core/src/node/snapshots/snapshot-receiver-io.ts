import { crc32 } from 'node:zlib';
import type { RaftEffect } from '../../core/events.ts';
import type { LogIndex } from '../../core/types.ts';
import { RaftError } from '../../errors.ts';
import type { SnapshotReceiver, SnapshotStore } from '../../ports/snapshot-store.ts';

type StoreEffect = Extract<RaftEffect, { type: 'storeSnapshot' }>;

interface Incoming {
  readonly from: string;
  readonly transfer: number;
  readonly index: LogIndex;
  readonly receiver: SnapshotReceiver;
  checksum: number;
}

export interface SnapshotReceiverIoOptions {
  readonly store: Pick<SnapshotStore, 'receive'>;
  readonly stored: (effect: StoreEffect, stored: boolean) => void;
  /**
   * From when this resolves until `installed` or `kept`, nothing may be applied and no snapshot
   * created. Resolves with the index up to which the state machine has applied the log.
   */
  readonly beforeInstall: () => Promise<LogIndex>;
  /** Runs `SnapshotReceiver.loadInstalled`. */
  readonly replaceState: (load: () => Promise<void>) => Promise<void>;
  readonly installed: (effect: StoreEffect) => void;
  /** Nothing was installed, and the state is unchanged. */
  readonly kept: () => void;
  readonly failed: (error: Error) => void;
}

/** Receives a leader's snapshot chunk by chunk. Each chunk is checked before it is stored. */
export class SnapshotReceiverIo {
  readonly #options: SnapshotReceiverIoOptions;
  #incoming: Incoming | null = null;
  /**
   * Chunks are processed one after another, even when a new transfer starts while a chunk of the
   * old one is being written.
   */
  #work: Promise<void> = Promise.resolve();
  #stopped = false;

  constructor(options: SnapshotReceiverIoOptions) {
    this.#options = options;
  }

  store(effect: StoreEffect): void {
    this.#work = this.#work.then(() => this.#take(effect));
  }

  /**
   * The state machine has reached `index`. Drops received parts of a snapshot that is not newer,
   * because they would only take up space.
   */
  applied(index: LogIndex): void {
    const incoming = this.#incoming;
    if (incoming === null || incoming.index > index) return;
    this.#work = this.#work.then(async () => {
      if (this.#incoming === incoming) await this.#abort();
    });
  }

  /** Resolves when all received chunks are processed. */
  idle(): Promise<void> {
    return this.#work;
  }

  /** Accepts no more chunks. Resolves when none is being written. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#work;
    await this.#abort();
  }

  async #take(effect: StoreEffect): Promise<void> {
    if (this.#stopped) return;
    try {
      const incoming = await this.#incomingFor(effect);
      incoming.checksum = crc32(effect.chunk.data, incoming.checksum);
      if (incoming.checksum !== effect.chunk.checksum) {
        const place = `chunk ${effect.sequence} of the snapshot from ${effect.from}`;
        throw new RaftError('RAFT_REJECTED', `${place} does not have its checksum`);
      }
      await incoming.receiver.write(effect.chunk.data);
      if (effect.chunk.last) await this.#install(incoming, effect);
      else this.#options.stored(effect, true);
    } catch (error) {
      await this.#abort();
      this.#options.failed(error instanceof Error ? error : new Error(String(error)));
      this.#options.stored(effect, false);
    }
  }

  async #incomingFor(effect: StoreEffect): Promise<Incoming> {
    const { from, transfer, snapshot, sequence } = effect;
    if (sequence === 0) {
      await this.#abort();
      const receiver = await this.#options.store.receive(snapshot);
      this.#incoming = { from, transfer, index: snapshot.index, receiver, checksum: 0 };
    }
    const incoming = this.#incoming;
    if (incoming?.from !== from || incoming.transfer !== transfer) {
      throw new RaftError('RAFT_REJECTED', `the snapshot from ${from} has no beginning`);
    }
    return incoming;
  }

  async #install(incoming: Incoming, effect: StoreEffect): Promise<void> {
    const appliedIndex = await this.#options.beforeInstall();
    if (effect.snapshot.index <= appliedIndex) {
      // Entries have overtaken the snapshot while its last chunk was in flight. The state must not
      // go back.
      this.#options.kept();
      await this.#abort();
      this.#options.stored(effect, false);
      return;
    }
    try {
      await incoming.receiver.install();
    } catch (error) {
      this.#options.kept();
      throw error;
    }
    this.#incoming = null;
    const load = incoming.receiver.loadInstalled?.bind(incoming.receiver);
    if (load !== undefined) await this.#options.replaceState(load);
    this.#options.installed(effect);
  }

  async #abort(): Promise<void> {
    const incoming = this.#incoming;
    this.#incoming = null;
    await incoming?.receiver.abort().catch(() => undefined);
  }
}
