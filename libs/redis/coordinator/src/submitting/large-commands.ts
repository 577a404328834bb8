import type { Clock, PeerStatus } from '@kiwi/raft-core';
import {
  BatchBuilder,
  batchHeaderBytes,
  abortFrame,
  chunkOf,
  noStamp,
  uploadedFrame,
} from '@kiwi/state-machine';
import type { EncodedFrame, Incarnation, StateView } from '@kiwi/state-machine';
import type { CoordinatorClient } from '../operations/client.ts';
import { isLogged, tooSlow } from '../operations/operation.ts';
import type { Step, Submission } from '../operations/operation.ts';
import { LogRelease } from '../operations/unheard-operation.ts';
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
  readonly serialsFrom?: number | undefined;
  /** The current run of this node. */
  readonly run: Incarnation;
  readonly clock: Clock;
  readonly stateMachine: Pick<StateView, 'uploads'>;
  readonly log: LogSubmitter;
}

/** A large command of a client of this node. */
interface LargeCommand {
  readonly upload: number;
  readonly client: CoordinatorClient;
  /** That of the command's check. Its client may get a newer one during the upload. */
  readonly stamp: string;
  readonly db: number;
  readonly frame: Buffer;
  readonly steps: readonly Step[];
  readonly submitted: () => void;
  readonly turnedBack: Submission['turnedBack'];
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
  #lastUpload: number;

  constructor(host: LargeCommandsHost) {
    this.#host = host;
    this.#lastUpload = host.serialsFrom ?? 0;
  }

  get isIdle(): boolean {
    return this.#waiting.length === 0;
  }

  /**
   * Submits steps that stay together in one entry, and uploads their frames first if necessary.
   * @param submitted called when the steps have their position in the log or were refused. Then the
   * client may submit again.
   */
  submit(
    client: CoordinatorClient,
    steps: readonly Step[],
    submitted = (): void => undefined,
    turnedBack?: Submission['turnedBack'],
  ): void {
    const { log } = this.#host;
    const frames = steps.filter(isLogged);
    const isLarge = frames.reduce((sum, { frame }) => sum + frame.length, 0) >= largeFrameBytesMin;
    if (!isLarge || client.isHeldBack !== false) {
      log.submit(client, steps, { frames, turnedBack });
      return submitted();
    }
    const { db, frame } = frames.length === 1 ? (frames[0] as EncodedFrame) : joined(frames);
    client.pending++;
    client.isHeldBack = true;
    this.#waiting.push({
      upload: ++this.#lastUpload,
      client,
      stamp: client.stamp ?? noStamp,
      db,
      frame,
      steps,
      submitted,
      turnedBack,
      submittedBytes: 0,
      progressMs: this.#host.clock.now(),
      isOver: false,
    });
    this.#submitChunks();
  }

  /** Answers the clients whose commands have made no progress after `latestMs` with an error. */
  expire(latestMs: number, line: string): void {
    for (const command of this.#waiting.filter(({ progressMs }) => progressMs <= latestMs)) {
      this.#fail(command, line);
    }
  }

  /** Answers the clients that have left with an error. */
  withdrawAbandoned(line: string): void {
    for (const command of this.#waiting.filter(({ client }) => client.closing?.hasLeft([]))) {
      command.client.closing?.withdrawn();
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
      log.submitOwn([abortFrame.of({ ...owner, upload })]);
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
    const { clock, log } = this.#host;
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
    log.submitOwn([chunkOf(upload, frame, offset, bytes)], { applied, lost });
  }

  /** All chunks are in the log. Now submit the command itself. */
  #complete(command: LargeCommand): void {
    const { client, db, upload, steps, turnedBack, stamp } = command;
    this.#release(command);
    const uploaded = uploadedFrame.of({ upload }, db, (isComplete, reply) => {
      if (!isComplete) (client instanceof LogRelease ? client.reply : reply)?.error(tooSlow);
    });
    this.#host.log.submit(client, [uploaded, ...steps], { frames: [uploaded], turnedBack, stamp });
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
    this.#host.log.insistOn(abortFrame.of({ ...this.#host.run, upload }));
  }
}

function joined(frames: readonly EncodedFrame[]): Pick<EncodedFrame, 'db' | 'frame'> {
  const builder = new BatchBuilder();
  for (const { db, frame } of frames) builder.add(db, frame, 0, frame.length);
  const origin = { node: 0, incarnation: 0, sequence: 0 };
  return { db: 0, frame: builder.build(origin, 0).subarray(batchHeaderBytes) };
}
