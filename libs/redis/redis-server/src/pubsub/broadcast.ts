import { peerMessage } from '@kiwi/coordinator';
import { Queue } from '../queue.ts';
import type { Member } from './member.ts';
import { memberRoute } from './order/stamp.ts';
import { encodeBatch } from './published-codec.ts';
import type { Sent } from './published-codec.ts';

/**
 * The maximum size of the messages that wait for the end of the turn. Above it they are sent at
 * once.
 */
const unsentBytesMax = 1024 * 1024;
/** A member that lags by more than this must disconnect its subscribers. */
export const keptBytesMax = 32 * 1024 * 1024;
export const keptTicksMax = 60;
/** The memory of a kept batch besides its bytes. */
const overheadBytes = 256;

interface Kept {
  /** The position of its last message. */
  readonly position: number;
  readonly payload: Uint8Array;
  readonly tick: number;
}

/**
 * Sends the messages of plain PUBLISH to the other members, and keeps them until all have
 * acknowledged them. Each incarnation of a member is a route; see `Stamp` and `Arrivals`.
 */
export class Broadcast {
  /** The route of this member. */
  readonly route: string;
  /** The position of its last message. */
  position = 0;
  keptBytes = 0;
  readonly #member: Member;
  readonly #atEndOfTurn: (task: () => void) => void;
  #unsent: Sent[] = [];
  #unsentBytes = 0;
  readonly #kept = new Queue<Kept>();
  /** The position of the last message that is no longer kept. */
  #floor = 0;
  readonly #acknowledged = new Map<string, number>();
  #ticks = 0;
  #bytesMax = keptBytesMax;

  constructor(member: Member, atEndOfTurn: (task: () => void) => void) {
    this.#member = member;
    this.#atEndOfTurn = atEndOfTurn;
    this.route = memberRoute(member.shard, member.node, member.incarnation);
  }

  /** The position of the last message that has left. */
  get sentPosition(): number {
    return this.position - this.#unsent.length;
  }

  /** Sends a message to the others, and returns its position. */
  send(sent: Sent): number {
    if (this.#unsent.length === 0) this.#atEndOfTurn(() => this.#flush());
    this.#unsent.push(sent);
    this.position++;
    this.#unsentBytes += sent.channel.length + sent.message.length + sent.after.length;
    if (this.#unsentBytes > unsentBytesMax) this.#flush();
    return this.position;
  }

  /** A peer has the messages up to this position. It may ask for the later ones. */
  acknowledged(peer: string, position: number, isMissing: boolean): void {
    const { peers } = this.#member;
    if (!peers.ids.includes(peer)) return;
    this.#acknowledged.set(peer, position);
    if (!isMissing) return;
    if (position < this.#floor) return this.#tellEnd(peer);
    for (let i = 0; i < this.#kept.length; i++) {
      const { position: last, payload } = this.#kept.at(i) as Kept;
      if (last > position && !peers.send(peer, peerMessage.publishedBatch.kind, payload)) return;
    }
  }

  /** Without a later message, a peer would not notice that it lacks the last ones. */
  tick(): void {
    const { ids } = this.#member.peers;
    for (const peer of this.#acknowledged.keys()) {
      if (!ids.includes(peer)) this.#acknowledged.delete(peer);
    }
    const positionAt = (peer: string) => this.#acknowledged.get(peer) ?? 0;
    const everywhere = Math.min(...ids.map(positionAt));
    const oldest = ++this.#ticks - keptTicksMax;
    this.#dropWhile(({ position, tick }) => position <= everywhere || tick < oldest);
    for (const peer of ids) if (positionAt(peer) < this.sentPosition) this.#tellEnd(peer);
  }

  /** Kept messages give way to keys. This much more memory is free for them, or less than none. */
  limit(remainingBytes: number): void {
    this.#bytesMax = Math.min(keptBytesMax, this.keptBytes + remainingBytes);
    this.#dropWhile(this.#isTooLarge);
  }

  readonly #isTooLarge = (): boolean => this.keptBytes > this.#bytesMax;

  #tellEnd(peer: string): void {
    const { peers, incarnation } = this.#member;
    const end = { incarnation, position: this.sentPosition, floor: this.#floor };
    peers.send(peer, ...peerMessage.publishedEnd.of(end));
  }

  #flush(): void {
    const messages = this.#unsent;
    if (messages.length === 0) return;
    this.#unsent = [];
    this.#unsentBytes = 0;
    const { position } = this;
    const { peers, incarnation } = this.#member;
    const { ids } = peers;
    if (ids.length === 0) {
      this.#dropWhile(() => true);
      this.#floor = position;
      return;
    }
    const revocations = this.#member.revocations();
    const payload = encodeBatch({ incarnation, position, messages, revocations });
    for (const peer of ids) peers.send(peer, peerMessage.publishedBatch.kind, payload);
    this.#kept.push({ position, payload, tick: this.#ticks });
    this.keptBytes += payload.length + overheadBytes;
    this.#dropWhile(this.#isTooLarge);
  }

  #dropWhile(isDue: (oldest: Kept) => boolean): void {
    while (this.#kept.length > 0 && isDue(this.#kept.at(0) as Kept)) {
      const { position, payload } = this.#kept.shift();
      this.#floor = position;
      this.keptBytes -= payload.length + overheadBytes;
    }
  }
}
