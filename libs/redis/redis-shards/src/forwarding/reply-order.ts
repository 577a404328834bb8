import { Queue } from '@kiwi/redis-server';
import type { Session } from '@kiwi/redis-server';
import { OrderedCall } from './forwarded-call.ts';
import type { ForwardedCall } from './forwarded-call.ts';

/** Limits for what one client has on its way to shards. Further input waits. */
const callsMax = 8192;
const requestBytesMax = 16 * 1024 * 1024;

/** Writes the replies of several shards in the order of the client's commands. */
export class ReplyOrder {
  /** The number of replies that it has written. */
  deliveries = 0;
  private readonly session: Session;
  /** A function writes something of this process in its turn. */
  private readonly waiting = new Queue<OrderedCall | (() => void)>();
  /** What belongs to commands of this process, since one of them was turned back. It goes first. */
  private readonly early = new Queue<OrderedCall | (() => void)>();
  private isDiverting = false;
  /** While it is set, a new call stands for this one instead of taking a place. */
  private replaced: OrderedCall | null = null;
  private requestBytes = 0;

  constructor(session: Session) {
    this.session = session;
  }

  get length(): number {
    return this.early.length + this.waiting.length;
  }

  get isFull(): boolean {
    return this.length >= callsMax || this.requestBytes >= requestBytesMax;
  }

  /** Whether the client gets another reply before the one to this call. */
  isBehind({ place }: ForwardedCall): boolean {
    return place?.standsFor === null && this.next.at(0) !== place;
  }

  add(next: OrderedCall | (() => void)): void {
    if (typeof next === 'function') return this.waiting.push(next);
    next.standsFor = this.replaced;
    if (this.replaced !== null) return void (next.turnedBackMs = this.replaced.turnedBackMs);
    this.waiting.push(next);
    next.endsPipeline = this.session.queryBufferBytes === 0;
    this.requestBytes += next.requestBytes;
  }

  /**
   * Gives a place to an operation that was submitted in this process. The replies of the later ones
   * must wait behind it, so they are diverted from the session until none is pending.
   */
  addEarly(next: OrderedCall | (() => void)): void {
    this.isDiverting = true;
    this.divert();
    this.early.push(next);
  }

  divert(): void {
    const { reply, pending } = this.session;
    if (!this.isDiverting) return;
    this.isDiverting = pending > 0;
    if (reply.length === 0) return;
    const written = new OrderedCall();
    // As pieces, they do not count as one reply of a shard.
    written.reply = [reply.take()].flat();
    this.early.push(written);
  }

  /** The call that `send` adds brings the reply of one that was turned back. */
  replace(turnedBack: OrderedCall, send: () => void): void {
    this.replaced = turnedBack;
    send();
    this.replaced = null;
  }

  /** Runs an action once every reply that has arrived so far is written. */
  afterReceived(action: () => void): void {
    for (let position = this.waiting.length - 1; position >= 0; position--) {
      const call = this.waiting.at(position);
      if (typeof call !== 'object' || !call.hasReceived) continue;
      return call.afterReply(action);
    }
    action();
  }

  /**
   * Writes the replies whose turn has come. Commands that run in this process came before them.
   * Returns whether the client may be waiting for no more than these.
   */
  deliver(): boolean {
    let hasPipelineEnded = false;
    const { reply: output, pending } = this.session;
    this.divert();
    while (pending === 0 && this.length > 0) {
      const queue = this.next;
      const next = queue.at(0) as OrderedCall | (() => void);
      if (typeof next === 'function') next();
      else {
        const { reply } = next;
        if (reply === null) break;
        hasPipelineEnded ||= next.endsPipeline;
        if (typeof reply === 'string') output.relay(reply);
        else for (const piece of reply) output.raw(piece);
        this.requestBytes -= next.requestBytes;
        this.deliveries++;
        next.delivered();
      }
      queue.shift();
    }
    return hasPipelineEnded || this.length === 0;
  }

  private get next(): Queue<OrderedCall | (() => void)> {
    return this.early.length > 0 ? this.early : this.waiting;
  }
}
