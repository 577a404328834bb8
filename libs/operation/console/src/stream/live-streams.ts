import { Readable } from 'node:stream';
import { pause } from '@kiwi/kernel';
import type { Timers } from '@kiwi/kernel';
import type { StreamUpdate } from '../browser/console-data.ts';
import type { Reports } from './reports.ts';

/** Enough for every screen of a team. More would only cost. */
const streamsMax = 32;
/** A page that does not read is dropped. It connects again. */
const unreadBytesMax = 4 * 1024 * 1024;
/** Most members answer within this time. */
const answerMs = 50;
const firstStepMs = 10;

export interface Watch {
  readonly reports: Reports;
  /** How long the first message to a page waits for all reports. */
  readonly firstWaitMs: number;
  /** The latest state, and the points and events that are newer than `seen`, which is updated. */
  update(seen: Map<string, number>): StreamUpdate;
}

interface Viewer {
  readonly stream: Readable;
  readonly seen: Map<string, number>;
  readonly mayStay: () => boolean;
  /** Whether it has had its first message. */
  hasBegun: boolean;
}

/** Server-sent events with the state of the cluster, once per second to every open page. */
export class LiveStreams {
  readonly #watch: Watch;
  readonly #clock: Timers;
  readonly #viewers = new Set<Viewer>();

  constructor(watch: Watch, clock: Timers) {
    this.#clock = clock;
    this.#watch = watch;
  }

  get isFull(): boolean {
    return this.#viewers.size >= streamsMax;
  }

  /** @param mayStay whether the user still may watch. It is asked before each message. */
  open(mayStay: () => boolean): Readable {
    const stream = new Readable({ read: () => undefined, highWaterMark: unreadBytesMax });
    const viewer = { stream, seen: new Map<string, number>(), mayStay, hasBegun: false };
    // Sends the head of the response at once.
    stream.push(': kiwi\n\n');
    stream.once('close', () => this.#leave(viewer));
    this.#viewers.add(viewer);
    void this.#begin(viewer);
    return stream;
  }

  /** Call it once per second. */
  tick(): void {
    if (this.#viewers.size === 0) return;
    this.#watch.reports.ask();
    const send = (): void => {
      for (const viewer of this.#viewers) if (viewer.hasBegun) this.#send(viewer);
    };
    this.#clock.schedule(answerMs, send);
  }

  stop(): void {
    for (const viewer of this.#viewers) this.#end(viewer);
  }

  async #begin(viewer: Viewer): Promise<void> {
    this.#watch.reports.ask();
    const { firstWaitMs } = this.#watch;
    for (let ms = 0; ms < firstWaitMs && !this.#watch.reports.areSettled; ms += firstStepMs) {
      await pause(this.#clock, firstStepMs);
    }
    if (this.#viewers.has(viewer)) this.#send(viewer);
  }

  #send(viewer: Viewer): void {
    const { stream, seen, mayStay } = viewer;
    viewer.hasBegun = true;
    if (!mayStay() || stream.readableLength > unreadBytesMax) this.#end(viewer);
    else stream.push(`data: ${JSON.stringify(this.#watch.update(seen))}\n\n`);
  }

  #end(viewer: Viewer): void {
    this.#leave(viewer);
    viewer.stream.push(null);
  }

  #leave(viewer: Viewer): void {
    this.#viewers.delete(viewer);
    if (this.#viewers.size === 0) this.#watch.reports.clear();
  }
}
