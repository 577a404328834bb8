import { ClusterError } from '@kiwi/admin-api';
import type { CheckpointOffer, CheckpointPiece, PieceRequest } from '@kiwi/admin-api';
import type { NodeData } from '@kiwi/data-directory';
import type { Cancel, Timers } from '@kiwi/kernel';
import type { RaftNode } from '@kiwi/raft-core';

/** A response of gRPC may have 4 MiB. */
const pieceBytes = 2 * 1024 * 1024;
const transfersMax = 4;
/** A transfer keeps old files on the disk, so it ends when its receiver is silent for this long. */
const silenceMsMax = 20_000;

export interface CheckpointDonorOptions {
  readonly raft: Pick<RaftNode, 'status' | 'snapshot'>;
  readonly files: Pick<NodeData['checkpoints'], 'read'>;
  readonly isDamaged: () => boolean;
  /** Returns a text that no other transfer has, also after a restart. */
  readonly newId: () => string;
  readonly clock: Timers;
}

interface Transfer {
  readonly reader: NonNullable<ReturnType<NodeData['checkpoints']['read']>>;
  /** The piece that was asked for last, and its number. */
  piece: Promise<Uint8Array | null>;
  sequence: number;
  cancelEnd?: Cancel;
}

/** Sends this node's checkpoint to members whose own is damaged. It verifies what it reads. */
export class CheckpointDonor implements CheckpointOffer {
  readonly #options: CheckpointDonorOptions;
  readonly #transfers = new Map<string, Transfer>();

  constructor(options: CheckpointDonorOptions) {
    this.#options = options;
  }

  get isOpen(): boolean {
    return !this.#options.isDamaged();
  }

  async read(request: PieceRequest): Promise<CheckpointPiece> {
    const id = request.transfer === '' ? await this.#begin(request.indexMin) : request.transfer;
    const transfer = this.#transfers.get(id);
    if (transfer === undefined) throw new ClusterError('refused', 'the transfer has ended');
    if (request.sequence === transfer.sequence + 1) {
      transfer.sequence++;
      transfer.piece = transfer.piece.then(() => transfer.reader.next(pieceBytes));
    } else if (request.sequence !== transfer.sequence || transfer.sequence < 0) {
      throw new ClusterError('refused', `piece ${request.sequence} is out of turn`);
    }
    this.#awaitNext(id, transfer);
    const data = await transfer.piece.catch((error: Error) => {
      this.#end(id);
      throw new ClusterError('refused', error.message, { cause: error });
    });
    if (data === null) this.#end(id);
    return { transfer: id, data: data ?? new Uint8Array() };
  }

  async #begin(indexMin: number): Promise<string> {
    const { raft, files, newId } = this.#options;
    if (!this.isOpen) throw new ClusterError('refused', 'its checkpoint is damaged too');
    const isOld = (): boolean => raft.status.snapshotIndex < Math.max(1, indexMin);
    if (isOld()) await raft.snapshot();
    if (isOld()) throw new ClusterError('refused', `it has not applied entry ${indexMin} yet`);
    if (this.#transfers.size >= transfersMax) {
      throw new ClusterError('refused', `it sends ${transfersMax} checkpoints already`);
    }
    const reader = files.read();
    if (reader === null) throw new ClusterError('refused', 'it has no checkpoint');
    const id = newId();
    const transfer: Transfer = { reader, piece: Promise.resolve(null), sequence: -1 };
    this.#transfers.set(id, transfer);
    this.#awaitNext(id, transfer);
    return id;
  }

  #awaitNext(id: string, transfer: Transfer): void {
    transfer.cancelEnd?.();
    transfer.cancelEnd = this.#options.clock.schedule(silenceMsMax, () => this.#end(id));
  }

  #end(id: string): void {
    const transfer = this.#transfers.get(id);
    this.#transfers.delete(id);
    transfer?.cancelEnd?.();
    void transfer?.reader.close();
  }
}
