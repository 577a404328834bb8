import type { RaftMessage } from '@kiwi/raft-core';

/**
 * The maximum number of messages that one closed link holds. Further ones are lost, as the
 * transport contract allows.
 */
export const heldMessagesMax = 64;

/** A link from one node to another. Each direction has its own link. */
export class Link {
  /** `blocked` loses messages. `clogged` holds them until the link opens. */
  state: 'open' | 'blocked' | 'clogged' = 'open';
  /** The start of the lag, which grows gradually from this time up to its limit. */
  lagSinceMs = 0;
  lagMaxMs = 0;
  /**
   * Latest arrivals so far of control messages and of data. Later messages of the same kind arrive
   * after them.
   */
  lastControlArrivalMs = 0;
  lastDataArrivalMs = 0;
  #held: RaftMessage[] = [];

  /**
   * The delay of a message that leaves now. It grows by half a millisecond per millisecond, so
   * there is no silence that would reveal it.
   */
  lagMs(nowMs: number): number {
    return this.lagMaxMs === 0 ? 0 : Math.min(this.lagMaxMs, (nowMs - this.lagSinceMs) / 2);
  }

  /** Holds a message of a clogged link. Returns false if there is no room. */
  hold(message: RaftMessage): boolean {
    if (this.#held.length >= heldMessagesMax) return false;
    this.#held.push(message);
    return true;
  }

  /** Removes and returns all held messages, oldest first. */
  release(): readonly RaftMessage[] {
    const held = this.#held;
    this.#held = [];
    return held;
  }
}
