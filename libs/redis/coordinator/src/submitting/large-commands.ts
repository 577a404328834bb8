import type { Clock, PeerStatus } from '@kiwi/raft-core';
import {
  BatchBuilder,
  batchHeaderBytes,
  encodeAbort,
  encodeChunk,
  encodeUploaded,
} from '@kiwi/state-machine';
import type { Incarnation, KiwiStateMachine, SessionFrame } from '@kiwi/state-machine';
import type { LogFeatures } from '../cluster/log-features.ts';
import type { CoordinatorClient } from '../operations/client.ts';
import { tooSlow } from '../operations/operation.ts';
import type { LoggedCall, LoggedEffect } from '../operations/operation.ts';
import type { LogSubmitter } from './log-submitter.ts';

/**
 * Commands with frames of this length or more are uploaded. Smaller ones need no upload, because a
 * normal batch may be as large.
 */
export const largeFrameBytesMin = 1024 * 1024;
/** Each chunk delays other commands only while its entry is processed: a few milliseconds. */
const chunkBytes = 512 * 1024;
/**
 * The maximum number of this node's chunks in flight: while one is applied, the next one is being
 * written.
 */
const chunksUnderWayMax = 2;
/** After this long without a message from a node, its uploads are aborted. */
export const lostUploadMs = 60_000;

export interface LargeCommandsHost {
  /** The current run of this node. */
  readonly run: Incarnation;
  readonly clock: Clock;
  readonly stateMachine: Pick<KiwiStateMachine, 'uploads'>;
  readonly logFeatures: LogFeatures;
  readonly log: LogSubmitter;
}

/** A large command of a client of this node. */
interface LargeCommand {
  readonly upload: number;
  readonly client: CoordinatorClient;
  readonly db: number;
  readonly frame: Buffer;
  /** Runs the command on the client's node. */
  readonly effect: LoggedEffect;
  readonly calls: readonly LoggedCall[];
  readonly submitted: () => void;
  submittedBytes: number;
  /** The last chunk was applied at this time, in monotonic ms. */
  progressMs: number;
  isOver: boolean;
}

/**
 * Large commands of this node's clients that are being uploaded to the log. Their frames are
 * uploaded in chunks, so that small commands of other clients fit in between; see `Uploads` in
 * `@kiwi/state-machine`. Several large commands take turns.
 *
 * The client may submit nothing else until its command is in the log; see
 * `CoordinatorClient.isHeldBack`.
 */
export class LargeCommands {
  readonly #host: LargeCommandsHost;
  /** Commands with chunks still to submit. The first one is next. */
  #waiting: LargeCommand[] = [];
  #chunksUnderWay = 0;
  #lastUpload = 0;

  constructor(host: LargeCommandsHost) {
    this.#host = host;
  }

  get isIdle(): boolean {
    return this.#waiting.length === 0;
  }

  /** Whether a command of this client must be uploaded. */
  takes(client: CoordinatorClient, frameBytes: number): boolean {
    const isLarge = frameBytes >= largeFrameBytesMin;
    return isLarge && client.isHeldBack === false && this.#host.logFeatures.isSupported('uploads');
  }

  /**
   * @param frame must not change afterwards
   * @param submitted called when the command has its position in the log or was refused. Then the
   * client may submit again.
   */
  submit(
    client: CoordinatorClient,
    db: number,
    frame: Buffer,
    effect: LoggedEffect,
    calls: readonly LoggedCall[],
    submitted: () => void = () => undefined,
  ): void {
    client.pending++;
    client.isHeldBack = true;
    this.#waiting.push({
      ...{ upload: ++this.#lastUpload, client, db, frame, effect, calls, submitted },
      ...{ submittedBytes: 0, progressMs: this.#host.clock.now(), isOver: false },
    });
    this.#submitChunks();
  }

  /** Answers the clients whose commands have made no progress after `latestMs` with an error. */
  expire(latestMs: number, line: string): void {
    for (const command of this.#waiting.filter(({ progressMs }) => progressMs <= latestMs)) {
      this.#fail(command, line);
    }
  }

  /** On the leader, aborts the uploads of nodes that are presumably lost for good. */
  abortLost(peers: readonly PeerStatus[]): void {
    const { run, stateMachine, log } = this.#host;
    for (const { upload, ...owner } of stateMachine.uploads.list()) {
      if (owner.node === run.node) continue;
      const peer = peers.find(({ id }) => id === String(owner.node));
      if (peer !== undefined && peer.lastContactMs <= lostUploadMs) continue;
      const frame = encodeAbort(owner, upload);
      log.submitOwn([{ db: 0, frame }], () => stateMachine.uploads.abort(owner, upload));
    }
  }

  #submitChunks(): void {
    while (this.#chunksUnderWay < chunksUnderWayMax) {
      const command = this.#waiting.shift();
      if (command === undefined) return;
      this.#submitChunk(command);
      if (command.isOver) continue;
      if (command.submittedBytes < command.frame.length) this.#waiting.push(command);
      else this.#complete(command);
    }
  }

  #submitChunk(command: LargeCommand): void {
    const { run, clock, stateMachine, log } = this.#host;
    const { upload, frame } = command;
    const offset = command.submittedBytes;
    const bytes = Math.min(chunkBytes, frame.length - offset);
    command.submittedBytes += bytes;
    const applied = () => {
      this.#chunksUnderWay--;
      command.progressMs = clock.now();
      this.#submitChunks();
    };
    const lost = (line: string) => {
      // The chunk took effect through a snapshot, which contains the upload so far.
      if (line.startsWith('INDETERMINATE')) applied();
      else {
        this.#chunksUnderWay--;
        this.#fail(command, line);
      }
    };
    this.#chunksUnderWay++;
    const add = () => {
      stateMachine.uploads.addOwn(run, upload, frame, offset, bytes);
      applied();
    };
    log.submitOwn([{ db: 0, frame: encodeChunk(upload, frame, offset, bytes) }], add, lost);
  }

  /** All chunks are in the log. Now submit the command itself. */
  #complete(command: LargeCommand): void {
    const { run, stateMachine, log } = this.#host;
    const { client, db, upload, effect, calls } = command;
    this.#release(command);
    let isUploaded: boolean | null = null;
    const runUpload: LoggedEffect = (reply) => {
      // A command that pauses comes here several times.
      isUploaded ??= stateMachine.uploads.take(run, upload) !== null;
      if (isUploaded) return effect(reply);
      reply?.error(tooSlow);
      return 'done';
    };
    log.submit(client, [{ db, frame: encodeUploaded(upload) }], runUpload, { calls });
    // A time-out or a fence may still withdraw the command, and nothing would take its upload.
    this.#abort(upload);
    command.submitted();
  }

  #fail(command: LargeCommand, line: string): void {
    if (command.isOver) return;
    this.#waiting = this.#waiting.filter((waiting) => waiting !== command);
    this.#release(command);
    this.#host.log.refuse(command.client, line);
    command.submitted();
    this.#abort(command.upload);
  }

  #release(command: LargeCommand): void {
    command.isOver = true;
    command.client.pending--;
    command.client.isHeldBack = false;
  }

  #abort(upload: number): void {
    const { run, stateMachine, log } = this.#host;
    log.submitOwn(
      [{ db: 0, frame: encodeAbort(run, upload) }],
      () => stateMachine.uploads.abort(run, upload),
      () => log.submitLater(() => this.#abort(upload)),
    );
  }
}

/** Joins the frames of a transaction into one upload. It begins in database 0. */
export function joinedFrames(frames: readonly SessionFrame[]): Buffer {
  const builder = new BatchBuilder();
  for (const { db, frame } of frames) builder.add(db, frame, 0, frame.length);
  const origin = { node: 0, incarnation: 0, sequence: 0 };
  return builder.build(origin, 0).subarray(batchHeaderBytes);
}
