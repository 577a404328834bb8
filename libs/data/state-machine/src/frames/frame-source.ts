import type { DataCommand } from '@kiwi/commands';
import type { RewindableReply } from '../rewindable-reply.ts';

/** A command, or a frame of the log itself. */
export interface Frame {
  /** Null for a frame of the log itself; see `FrameKind`. */
  readonly command: DataCommand | null;
  readonly args: readonly string[];
  readonly db: number;
  /** The raw bytes behind a `KIWI.PART`. */
  readonly part?: Buffer;
  /** The node that uploads has all parts in this buffer, so it needs no copy of them. */
  readonly allParts?: Buffer;
  /** Tells the node that has submitted the frame what became of it. */
  onOutcome?(outcome: unknown, reply: RewindableReply | null): void;
}

/** A frame on its way to the log. */
export interface EncodedFrame extends Frame {
  readonly frame: Buffer;
}

/** The frames of one batch. Its own node still has them parsed, and the others read the entry. */
export interface FrameSource {
  /** The place for the reply to the current frame. Null unless its client waits on this node. */
  readonly reply: RewindableReply | null;
  /** The epoch at which the current frame was routed; see `SlotGate`. */
  readonly epoch: number;
  /** Who has sent the current frame; see `Revocations`. */
  readonly stamp: string;
  /** Returns the same frame until `advance` is called, and null after the last one. */
  current(): Frame | null;
  /** The current frame has been applied. */
  advance(): void;
  /** Leaves out the frames behind the current one that belong to it. */
  skip(count: number): void;
  /** The frames that `skip` would leave out. */
  peek(count: number): readonly Frame[];
  /** The gate has turned back the current frame, so its client must send it again. */
  turnBack?(): void;
  /** Its stamp is refused, so its client gets an error. */
  refuse?(): void;
  /** The frames of this upload come next. Null: the upload was dropped. */
  insert(upload: Buffer | null): void;
  /** The batch pauses, and the node does other work meanwhile. */
  pause?(): void;
}
