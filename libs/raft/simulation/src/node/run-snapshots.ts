import type {
  LogIndex,
  NodeId,
  RaftEffect,
  RaftEvent,
  SnapshotChunk,
  SnapshotMeta,
} from '@kiwi/raft-core';
import { refuseAsynchronous } from '../application/simulated-state-machine.ts';
import type { SimulatedStateMachine } from '../application/simulated-state-machine.ts';
import { violated } from '../check/violation-error.ts';
import type { DurableSnapshot } from '../disk/simulated-snapshot-store.ts';
import type { NodeOptions, SnapshotBehaviour } from './node-options.ts';
import type { SimulatedCore } from './simulated-core.ts';
import type { RunningNode } from './simulated-process.ts';

type Store = Extract<RaftEffect, { type: 'storeSnapshot' }>;

interface Incoming {
  readonly from: NodeId;
  readonly transfer: number;
  readonly pieces: Uint8Array[];
  checksum: number;
}

/** What the snapshots of a run need from the rest of it. */
export interface SnapshotHost {
  readonly core: SimulatedCore;
  readonly stateMachine: SimulatedStateMachine;
  step(event: RaftEvent): void;
  pauseApply(): void;
  /** Resumes applying after the installed snapshot, or where it stopped if `installed` is null. */
  resumeApply(installed: SnapshotMeta | null): void;
}

/** The snapshots of one run of a node. It makes, sends and receives them as `RaftNode` does. */
export class RunSnapshots {
  readonly #node: RunningNode;
  readonly #options: NodeOptions;
  readonly #host: SnapshotHost;
  readonly #sender = new SnapshotSender();
  #snapshotIndex: LogIndex;
  #saving = false;
  /** An installation that is in progress or waits until the current snapshot is saved. */
  #install: (() => void) | null = null;
  #installing = false;
  #incoming: Incoming | null = null;
  /** Received chunks, stored one after the other. */
  #waiting: Store[] = [];
  #storing = false;

  constructor(node: RunningNode, options: NodeOptions, host: SnapshotHost) {
    this.#node = node;
    this.#options = options;
    this.#host = host;
    this.#snapshotIndex = node.snapshotStore.newest?.meta.index ?? 0;
  }

  /** Whether no snapshot is being saved, sent or received. */
  get idle(): boolean {
    return (
      !this.#saving && !this.#storing && !this.#installing && this.#sender.indexes.length === 0
    );
  }

  /** Makes a snapshot if one is due. */
  saveIfDue(): void {
    const { snapshots, world } = this.#options;
    const { core, stateMachine } = this.#host;
    if (snapshots === null || this.#saving || this.#installing) return;
    if (this.#node.appliedIndex - this.#snapshotIndex < snapshots.everyEntries) return;
    const meta = core.snapshotMeta();
    const bytes = stateMachine.snapshot?.();
    if (meta === null || bytes === undefined) return;
    if (!ArrayBuffer.isView(bytes)) refuseAsynchronous('a snapshot in one Uint8Array');
    world.checker.snapshots.saving(this.#node, meta, stateMachine.digest?.() ?? null);
    this.#saving = true;
    this.#node.snapshotStore.begin({ meta, bytes });
    this.#later(snapshots.saveMeanMs, `snapshot at ${meta.index} saved`, () => {
      this.#saved(meta, snapshots);
    });
  }

  load(effect: Extract<RaftEffect, { type: 'loadSnapshot' }>): void {
    const { snapshots } = this.#options;
    this.#sender.open(effect, this.#node.snapshotStore.newest);
    const { peer, transfer, sequence } = effect;
    this.#later(this.#node.disk.faults.readMeanMs, `piece ${sequence} for ${peer} read`, () => {
      const bytesMax = snapshots?.chunkBytesMax ?? Number.MAX_SAFE_INTEGER;
      const loaded = this.#fails() ? null : this.#sender.read(effect, bytesMax);
      this.#host.step({ type: 'snapshotLoaded', peer, transfer, sequence, loaded });
    });
  }

  end({ peer, transfer }: Extract<RaftEffect, { type: 'endSnapshot' }>): void {
    this.#sender.end(peer, transfer);
  }

  store(effect: Store): void {
    this.#waiting.push(effect);
    if (!this.#storing) this.#storeNext();
  }

  compact({ index, term }: Extract<RaftEffect, { type: 'compact' }>): void {
    const { checker } = this.#options.world;
    checker.snapshots.compacting(this.#node, index, term, this.#sender.indexes);
    this.#node.disk.compact(index);
  }

  #saved(meta: SnapshotMeta, { trailingEntries }: SnapshotBehaviour): void {
    this.#saving = false;
    if (this.#fails()) {
      this.#node.snapshotStore.abandon();
    } else {
      if (this.#completeOrDie(meta)) return;
      const compactTo = Math.max(0, meta.index - trailingEntries);
      this.#host.step({ type: 'snapshotSaved', index: meta.index, compactTo });
    }
    this.#install?.();
  }

  #storeNext(): void {
    const effect = this.#waiting.shift();
    this.#storing = effect !== undefined;
    if (effect === undefined) return;
    const what = `piece ${effect.sequence} from ${effect.from} stored`;
    this.#later(this.#options.snapshots?.chunkMeanMs ?? 0, what, () => this.#stored(effect));
  }

  #stored(effect: Store): void {
    const { from, transfer, sequence, chunk } = effect;
    if (sequence === 0) this.#incoming = { from, transfer, pieces: [], checksum: 0 };
    const incoming = this.#incoming;
    if (
      incoming?.from !== from ||
      incoming.transfer !== transfer ||
      incoming.pieces.length !== sequence
    ) {
      violated(
        'snapshot-whole',
        `${this.#node.id} stores ${transfer}.${sequence} of ${from} out of order`,
      );
    }
    if (this.#fails()) {
      this.#refuse(effect);
      return;
    }
    incoming.pieces.push(chunk.data);
    incoming.checksum = checksumOf(chunk.data, incoming.checksum);
    if (incoming.checksum !== chunk.checksum) {
      violated(
        'snapshot-whole',
        `${this.#node.id}: a piece from ${from} belongs to another snapshot`,
      );
    }
    if (chunk.last) {
      this.#beginInstall(effect, new Uint8Array(Buffer.concat(incoming.pieces)));
      return;
    }
    this.#host.step({ type: 'snapshotStored', from, transfer, sequence, stored: true });
    this.#storeNext();
  }

  #beginInstall(effect: Store, bytes: Uint8Array): void {
    this.#installing = true;
    this.#host.pauseApply();
    const begin = (): void => {
      this.#install = null;
      const { index } = effect.snapshot;
      // While the last chunk was in flight, the node may have received and applied entries from
      // elsewhere.
      if (index <= this.#node.appliedIndex) {
        this.#giveUpInstall(effect);
        return;
      }
      this.#node.snapshotStore.begin({ meta: effect.snapshot, bytes });
      const what = `snapshot at ${index} from ${effect.from} installed`;
      this.#later(this.#options.snapshots?.saveMeanMs ?? 0, what, () => {
        this.#installed(effect, { meta: effect.snapshot, bytes });
      });
    };
    if (this.#saving) this.#install = begin;
    else begin();
  }

  #installed(effect: Store, { meta, bytes }: DurableSnapshot): void {
    const { core, stateMachine } = this.#host;
    if (this.#fails()) {
      this.#node.snapshotStore.abandon();
      this.#giveUpInstall(effect);
      return;
    }
    if (this.#completeOrDie(meta)) return;
    stateMachine.restore?.(bytes);
    const digest = stateMachine.digest?.() ?? null;
    this.#options.world.checker.installing(this.#node, meta, digest);
    this.#installing = false;
    this.#incoming = null;
    const { from, transfer } = effect;
    this.#host.step({ type: 'snapshotInstalled', from, transfer, snapshot: meta });
    this.#host.resumeApply(meta);
    // A core whose disk has failed no longer takes part.
    if (core.appliedIndex !== meta.index && !core.status.writeFailed) {
      const text = `${this.#node.id} has applied ${core.appliedIndex}, its snapshot says ${meta.index}`;
      violated('status-consistent', text);
    }
    this.#storeNext();
  }

  #giveUpInstall(effect: Store): void {
    this.#installing = false;
    this.#host.resumeApply(null);
    this.#refuse(effect);
  }

  #refuse({ from, transfer, sequence }: Store): void {
    this.#incoming = null;
    this.#host.step({ type: 'snapshotStored', from, transfer, sequence, stored: false });
    this.#storeNext();
  }

  /** The snapshot is durable. Returns true if the process dies before it is notified. */
  #completeOrDie(meta: SnapshotMeta): boolean {
    const before = this.#node.snapshot;
    this.#node.snapshotStore.complete();
    this.#options.world.checker.snapshots.saved(this.#node, before, meta);
    this.#snapshotIndex = meta.index;
    const { random, world } = this.#options;
    const dies = random.chance(this.#node.snapshotFaults.crashRate);
    if (dies) world.die(this.#node.position);
    return dies;
  }

  #fails(): boolean {
    return this.#options.random.chance(this.#node.snapshotFaults.failureRate);
  }

  #later(meanMs: number, what: string, run: () => void): void {
    const delayMs = this.#options.random.exponential(meanMs);
    this.#options.world.schedule(delayMs, this.#node.position, { type: 'snapshot', what, run });
  }
}

type Load = Extract<RaftEffect, { type: 'loadSnapshot' }>;
type Loaded = Extract<RaftEvent, { type: 'snapshotLoaded' }>;

interface Sending {
  readonly transfer: number;
  /** Stays readable although newer ones replace it. */
  readonly snapshot: DurableSnapshot | null;
  sequence: number;
  checksum: number;
}

/** The snapshots that a node is sending, read in chunks as its core requests them. */
class SnapshotSender {
  readonly #sendings = new Map<NodeId, Sending>();

  /** Indexes of the snapshots that peers are receiving. The entries after them must stay. */
  get indexes(): readonly LogIndex[] {
    return [...this.#sendings.values()].map(({ snapshot }) => snapshot?.meta.index ?? 0);
  }

  open({ peer, transfer, sequence }: Load, newest: DurableSnapshot | null): void {
    if (sequence > 0) return;
    this.#sendings.set(peer, { transfer, snapshot: newest, sequence: 0, checksum: 0 });
  }

  /** The next chunk, or null if there is none. */
  read({ peer, transfer, sequence }: Load, bytesMax: number): Loaded['loaded'] {
    const sending = this.#sendings.get(peer);
    if (sending?.transfer !== transfer || sending.sequence !== sequence) return null;
    if (sending.snapshot === null) return null;
    const { meta, bytes } = sending.snapshot;
    const from = sequence * bytesMax;
    const data = bytes.subarray(from, from + bytesMax);
    sending.sequence += 1;
    sending.checksum = checksumOf(data, sending.checksum);
    const last = from + bytesMax >= bytes.length;
    const chunk: SnapshotChunk = { data, checksum: sending.checksum, last };
    return { snapshot: meta, chunk };
  }

  end(peer: NodeId, transfer: number): void {
    if (this.#sendings.get(peer)?.transfer === transfer) this.#sendings.delete(peer);
  }
}

/**
 * FNV-1a over all bytes so far. The CRC-32 of real nodes would cost more and show nothing more
 * here.
 */
function checksumOf(data: Uint8Array, before: number): number {
  let hash = before ^ 0x811c9dc5;
  for (const byte of data) hash = Math.imul(hash ^ byte, 0x01000193);
  return hash >>> 0;
}
