import { dispatcher, peerMessage } from '@kiwi/coordinator';
import type { Cancel, Clock } from '@kiwi/kernel';
import type { PeerMessages } from './announcements.ts';

/** A member repeats that it is busy, so that the others do not wait for one that has died. */
const repeatMs = 500;
const noticeLastsMs = 3 * repeatMs;
/** Each member waits this much longer than the one before it, whose notice arrives meanwhile. */
const headStartMs = 250;

export interface CheckpointTurnsOptions {
  readonly id: string;
  /** Returns the members, in the same order on each of them. */
  readonly members: () => readonly { readonly id: string }[];
  readonly transport: Omit<PeerMessages, 'onPeerState'>;
  readonly clock: Pick<Clock, 'now' | 'schedule'>;
  /**
   * Whether this member neither waits nor is waited for. A standby is part of no quorum, and a
   * member with data on disk writes small checkpoints all the time.
   */
  readonly isExempt: () => boolean;
}

/**
 * Lets the members write their checkpoints one after the other, so that a majority is free of them.
 * It is a courtesy and no lock: after a lost notice, two overlap.
 */
export class CheckpointTurns {
  readonly #options: CheckpointTurnsOptions;
  readonly #busyUntilMs = new Map<string, number>();
  /** The next checkpoint may begin just before the end of the last one is reported. */
  #running = 0;
  #cancel: Cancel = () => undefined;

  constructor(options: CheckpointTurnsOptions) {
    this.#options = options;
    const { transport, members, clock } = options;
    const notice = peerMessage.checkpointing.to((from, isBusy) => {
      this.#busyUntilMs.set(from, clock.now() + (isBusy ? noticeLastsMs : 0));
      for (const peer of this.#busyUntilMs.keys()) {
        if (!members().some(({ id }) => id === peer)) this.#busyUntilMs.delete(peer);
      }
    });
    transport.onPeerMessage(dispatcher(notice));
  }

  /** Whether it is the turn of this member, whose checkpoint has been due for this time. */
  mayBegin(dueForMs: number): boolean {
    const { id, members, clock, isExempt } = this.#options;
    const freeForMs = clock.now() - Math.max(...this.#busyUntilMs.values());
    const place = members().findIndex((member) => member.id === id);
    return isExempt() || Math.min(dueForMs, freeForMs) >= place * headStartMs;
  }

  /** Asks the others to wait until this promise resolves. */
  async take(ended: Promise<unknown>): Promise<void> {
    if (this.#options.isExempt()) return;
    this.#running++;
    this.#tell();
    await ended;
    this.#running--;
    this.#tell();
  }

  #tell(): void {
    const { id: own, members, transport, clock } = this.#options;
    const isBusy = this.#running > 0;
    for (const { id } of members()) {
      if (id !== own) transport.sendPeer(id, ...peerMessage.checkpointing.of(isBusy));
    }
    this.#cancel();
    if (isBusy) this.#cancel = clock.schedule(repeatMs, () => this.#tell());
  }
}
