import { crc32 } from 'node:zlib';
import { copyOf } from '../bytes.ts';
import type { LogIndex, SnapshotMeta } from '../core/types.ts';
import { RaftError } from '../errors.ts';
import type { SnapshotReader, SnapshotReceiver, SnapshotStore } from '../ports/snapshot-store.ts';
import type { AsyncSnapshottingStateMachine } from '../ports/state-machine.ts';
import { readsLiveState, snapshotPieces } from '../ports/snapshot-pieces.ts';

interface StoredSnapshot {
  readonly meta: SnapshotMeta;
  /** The output of the state machine, with a checksum. */
  readonly bytes: Uint8Array;
}

const checksumBytes = 4;

/** Snapshots in memory, for tests and examples. */
export class MemorySnapshotStore implements SnapshotStore {
  readonly #stateMachine: AsyncSnapshottingStateMachine;
  #newest: StoredSnapshot | null;
  #isStateOnDisk = false;

  /**
   * @param before the store of the same node's last incarnation, whose content remains, as on a
   * disk after
   *   a restart
   */
  constructor(stateMachine: AsyncSnapshottingStateMachine, before?: MemorySnapshotStore) {
    this.#stateMachine = stateMachine;
    this.#newest = before === undefined ? null : before.#newest;
  }

  /** Metadata of the newest snapshot. */
  get meta(): SnapshotMeta | null {
    return this.#newest?.meta ?? null;
  }

  async open(): Promise<SnapshotMeta | null> {
    if (this.#newest !== null)
      await this.#stateMachine.restore(piecesOf(checked(this.#newest.bytes)));
    return this.meta;
  }

  async openKeeping(appliedIndex: LogIndex): Promise<SnapshotMeta | null> {
    this.#isStateOnDisk = true;
    return appliedIndex > (this.meta?.index ?? 0) ? this.meta : this.open();
  }

  get readsLiveState(): boolean {
    return readsLiveState(this.#stateMachine);
  }

  save(meta: SnapshotMeta): Promise<void> {
    return this.#keep(meta, snapshotPieces(this.#stateMachine));
  }

  async #keep(meta: SnapshotMeta, pieces: AsyncIterable<Uint8Array>): Promise<void> {
    const collected: Uint8Array[] = [];
    let checksum = 0;
    for await (const piece of pieces) {
      collected.push(copyOf(piece));
      checksum = crc32(piece, checksum);
    }
    const end = new Uint8Array(checksumBytes);
    new DataView(end.buffer).setUint32(0, checksum);
    collected.push(end);
    this.#newest = { meta, bytes: joined(collected) };
  }

  read(): Promise<SnapshotReader | null> {
    const newest = this.#newest;
    if (newest === null) return Promise.resolve(null);
    const { meta, bytes } = newest;
    let position = 0;
    return Promise.resolve({
      meta,
      next: (bytesMax) => {
        const chunk = bytes.subarray(position, position + bytesMax);
        position += chunk.byteLength;
        return Promise.resolve(chunk.byteLength > 0 ? chunk : null);
      },
      close: () => Promise.resolve(),
    });
  }

  receive(meta: SnapshotMeta): Promise<SnapshotReceiver> {
    let chunks: Uint8Array[] | null = [];
    return Promise.resolve({
      write: (chunk) => {
        chunks?.push(copyOf(chunk));
        return Promise.resolve();
      },
      install: async () => {
        if (chunks === null) throw new RaftError('RAFT_REJECTED', 'the snapshot was given up');
        const bytes = joined(chunks);
        const state = checked(bytes);
        if (!this.#isStateOnDisk) await this.#stateMachine.restore(piecesOf(state));
        this.#newest = { meta, bytes };
      },
      ...(this.#isStateOnDisk && { loadInstalled: async () => void (await this.open()) }),
      abort: () => {
        chunks = null;
        return Promise.resolve();
      },
    });
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}

/** Verifies the checksum and returns the output of the state machine. */
function checked(bytes: Uint8Array): Uint8Array {
  const length = bytes.byteLength - checksumBytes;
  const written = bytes.subarray(0, Math.max(0, length));
  const end = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  if (length < 0 || end.getUint32(length) !== crc32(written)) {
    throw new RaftError('RAFT_REJECTED', 'the snapshot is not whole, or was altered');
  }
  return written;
}

async function* piecesOf(bytes: Uint8Array): AsyncGenerator<Uint8Array, void, undefined> {
  yield await Promise.resolve(bytes);
}

function joined(pieces: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(pieces.reduce((sum, piece) => sum + piece.byteLength, 0));
  let position = 0;
  for (const piece of pieces) {
    bytes.set(piece, position);
    position += piece.byteLength;
  }
  return bytes;
}
