import type { RaftMessage } from '../core/messages.ts';
import type { NodeId, WriteTicket } from '../core/types.ts';

interface Held {
  readonly to: NodeId;
  readonly message: RaftMessage;
  readonly after: WriteTicket;
}

/** A disk that hangs must not fill the memory. Raft repeats what is lost. */
const heldMax = 4_096;

/** Messages that must not be sent before the write they depend on is durable. Every driver of a
 * `RaftCore` needs it. */
export class HeldMessages {
  readonly #send: (to: NodeId, message: RaftMessage) => void;
  #held: Held[] = [];
  #persistedTicket: WriteTicket = 0;

  constructor(send: (to: NodeId, message: RaftMessage) => void) {
    this.#send = send;
  }

  /** Number of messages that wait for the disk. */
  get length(): number {
    return this.#held.length;
  }

  /** Sends a message now, or once the write `after` is durable. */
  send(to: NodeId, message: RaftMessage, after: WriteTicket | null): void {
    if (after === null || after <= this.#persistedTicket) this.#send(to, message);
    else this.#held.push({ to, message, after });
    // Some messages of every age stay, so that each write that ends still releases one.
    if (this.#held.length > heldMax) this.#held = this.#held.filter((_, i) => i % 2 === 0);
  }

  /** All writes up to this one are durable. */
  persisted(ticket: WriteTicket): void {
    this.#persistedTicket = ticket;
    if (this.#held.length === 0) return;
    const released = this.#held.filter((held) => held.after <= ticket);
    if (released.length === this.#held.length) this.#held = [];
    else this.#held = this.#held.filter((held) => held.after > ticket);
    for (let i = 0; i < released.length; i++) {
      const held = released[i];
      if (held !== undefined && !isSuperseded(held, released, i + 1)) {
        this.#send(held.to, held.message);
      }
    }
  }
}

/**
 * An acknowledgement includes all earlier ones, so only the highest of those released together is
 * sent.
 */
function isSuperseded(held: Held, released: readonly Held[], from: number): boolean {
  const { to, message } = held;
  if (message.type !== 'appendResponse' || !message.success) return false;
  for (let i = from; i < released.length; i++) {
    const later = released[i];
    if (
      later !== undefined &&
      later.to === to &&
      later.message.type === 'appendResponse' &&
      later.message.success &&
      later.message.term === message.term &&
      later.message.index >= message.index
    ) {
      return true;
    }
  }
  return false;
}
